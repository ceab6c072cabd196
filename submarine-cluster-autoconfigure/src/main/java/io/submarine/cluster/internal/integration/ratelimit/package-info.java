/**
 * Rate limits with Bucket4j. The entry point is {@code DefaultClusterProxyManager}.
 * {@code SharedBuckets} stores each bucket as a transient entry, and {@code LocalBuckets}
 * serves the calls that fail or time out if the application has chosen that.
 * <p>
 * All classes are thread-safe. They run on the client's callback threads and own no
 * threads.
 */
@NullMarked
package io.submarine.cluster.internal.integration.ratelimit;

import org.jspecify.annotations.NullMarked;
