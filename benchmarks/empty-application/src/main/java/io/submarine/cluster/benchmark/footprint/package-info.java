/**
 * What the starter adds to an application that does nothing: time to start, memory,
 * threads, lines of log, size. Run by {@code benchmarks/footprint}.
 */
@NullMarked
package io.submarine.cluster.benchmark.footprint;

import org.jspecify.annotations.NullMarked;
