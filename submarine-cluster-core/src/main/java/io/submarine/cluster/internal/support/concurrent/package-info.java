/**
 * Abstractions for time and threads. The other packages use these abstractions instead of
 * reading a system clock or creating threads directly.
 * <p>
 * A stateful component is a plain object that is confined to a
 * {@link io.submarine.cluster.internal.support.concurrent.Loop} and reads the time from
 * the loop's {@link io.submarine.cluster.internal.support.concurrent.Clock}. Code that
 * may block, such as application callbacks, runs on a
 * {@link io.submarine.cluster.internal.support.concurrent.Pool}. On both, a task that
 * throws an exception or an {@link java.lang.Error} is logged and does not affect later
 * tasks. A component whose tasks schedule their successors can use a
 * {@link io.submarine.cluster.internal.support.concurrent.RecoveringLoop} to resume its
 * work after such a failure.
 * <p>
 * Threads are started on demand, and the JVM may be unable to create one at that moment.
 * Submitting a task succeeds nevertheless. The task stays queued while
 * {@code ThreadStarter} retries from a timer thread, which keeps running for as long as
 * any client or server runs.
 * <p>
 * Loggers come from {@link io.submarine.cluster.internal.support.concurrent.Loggers}, so
 * that a blocked log appender cannot block a loop or a pool.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.support.concurrent.Scheduler},
 * which creates loops and pools. Simulation tests replace the scheduler with one that
 * uses no threads and a virtual clock, so that a whole simulation can be reproduced from
 * its random seed.
 */
@NullMarked
package io.submarine.cluster.internal.support.concurrent;

import org.jspecify.annotations.NullMarked;
