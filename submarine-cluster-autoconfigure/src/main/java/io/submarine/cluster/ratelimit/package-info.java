/**
 * Rate limits that all instances of an application share. If Bucket4j is on the class
 * path, you can inject the thread-safe
 * {@link io.submarine.cluster.ratelimit.ClusterProxyManager} to create buckets. By
 * default, calls fail while the cluster is unavailable.
 */
@NullMarked
package io.submarine.cluster.ratelimit;

import org.jspecify.annotations.NullMarked;
