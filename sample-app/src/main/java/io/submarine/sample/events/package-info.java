/**
 * REST API for publishing cluster events and for receiving them as server-sent events.
 */
@NullMarked
package io.submarine.sample.events;

import org.jspecify.annotations.NullMarked;
