/**
 * Measures what the starter and its alternatives add to an application that does nothing.
 * The script {@code benchmarks/footprint} runs the benchmark.
 */
@NullMarked
package io.submarine.cluster.benchmark.footprint;

import org.jspecify.annotations.NullMarked;
