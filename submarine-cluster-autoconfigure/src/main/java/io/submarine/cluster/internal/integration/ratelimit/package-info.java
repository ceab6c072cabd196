/**
 * Rate limits with Bucket4j. The entry point is {@code DefaultClusterProxyManager}.
 * {@code SharedBuckets} stores each bucket as a transient entry, and {@code LocalBuckets}
 * serves the calls that fail or time out if the application has chosen that.
 * <p>
 * All classes are thread-safe. They own no threads, and must not block, because they also
 * run on the client's engine threads.
 */
@NullMarked
package io.submarine.cluster.internal.integration.ratelimit;

import org.jspecify.annotations.NullMarked;
