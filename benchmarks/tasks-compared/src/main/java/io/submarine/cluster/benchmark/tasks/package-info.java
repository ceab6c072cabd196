/**
 * The application instance of the benchmarks that compare tasks with db-scheduler and
 * JobRunr. {@code TaskProcess} answers the benchmark's requests on its main thread, and
 * the handlers of all systems call the same thread-safe {@code Recorder}.
 */
@NullMarked
package io.submarine.cluster.benchmark.tasks;

import org.jspecify.annotations.NullMarked;
