/**
 * Records Micrometer observations for cluster operations and event listeners. Start
 * reading at {@link io.submarine.cluster.internal.client.observation.ObservedClient}.
 * <p>
 * All classes are thread-safe. The observation of an operation is stopped on the calling
 * thread, or on a callback thread if the call is asynchronous. If an observation handler
 * throws an exception at that point, the result of the operation is not affected.
 */
@NullMarked
package io.submarine.cluster.internal.client.observation;

import org.jspecify.annotations.NullMarked;
