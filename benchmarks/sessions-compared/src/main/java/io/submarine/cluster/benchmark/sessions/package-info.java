/**
 * Compares the latency that different session stores add to an HTTP request.
 */
@NullMarked
package io.submarine.cluster.benchmark.sessions;

import org.jspecify.annotations.NullMarked;
