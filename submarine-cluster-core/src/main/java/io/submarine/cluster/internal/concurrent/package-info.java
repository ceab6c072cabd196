/**
 * Time and threads. No other package reads a clock of the machine or creates a thread.
 * <p>
 * A part with state is a plain object that is confined to a
 * {@link io.submarine.cluster.internal.concurrent.Loop}, and reads the loop's
 * {@link io.submarine.cluster.internal.concurrent.Clock}. Code that may block, such as
 * the user's, runs on a {@link io.submarine.cluster.internal.concurrent.Pool}. A
 * {@link io.submarine.cluster.internal.concurrent.Scheduler} creates both. The
 * simulations replace it by one that has no threads and whose clock they move, so that a
 * seed replays a whole run.
 */
@NullMarked
package io.submarine.cluster.internal.concurrent;

import org.jspecify.annotations.NullMarked;
