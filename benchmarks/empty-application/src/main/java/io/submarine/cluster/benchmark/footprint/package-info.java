/**
 * What the starter adds to an application that does nothing: time to start, memory,
 * threads, lines of log, size. Run by {@code benchmarks/footprint}.
 * {@code benchmarks/restarts} starts three of these applications as a cluster.
 */
@NullMarked
package io.submarine.cluster.benchmark.footprint;

import org.jspecify.annotations.NullMarked;
