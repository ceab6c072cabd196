/**
 * Infrastructure shared by the REST controllers: raw JSON request bodies, problem details
 * for errors, streams of server-sent events, and protection against cross-site requests.
 */
@NullMarked
package io.submarine.sample.web;

import org.jspecify.annotations.NullMarked;
