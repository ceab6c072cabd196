/**
 * The application instance of the benchmark that compares topics with Redis pub/sub.
 */
@NullMarked
package io.submarine.cluster.benchmark.pubsub;

import org.jspecify.annotations.NullMarked;
