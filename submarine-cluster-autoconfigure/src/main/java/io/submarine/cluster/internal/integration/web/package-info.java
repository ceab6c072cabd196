/**
 * Responds with status 503 if an HTTP request fails because the cluster is unavailable.
 * There is one thread-safe filter for servlet applications and one for WebFlux. The
 * filters see only the exceptions that the application has not handled. They also mark
 * the thread of a request, so that its calls are not mistaken for startup code, and so
 * that a lock that the request stores does not protect the next request.
 */
@NullMarked
package io.submarine.cluster.internal.integration.web;

import org.jspecify.annotations.NullMarked;
