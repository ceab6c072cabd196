/**
 * Micrometer observations of calls and event listeners. Start at
 * {@link io.submarine.cluster.internal.observation.ObservedClient}. Thread-safe.
 * Observations end on threads of the client. An exception of a handler does not change
 * the result of the call.
 */
@NullMarked
package io.submarine.cluster.internal.observation;

import org.jspecify.annotations.NullMarked;
