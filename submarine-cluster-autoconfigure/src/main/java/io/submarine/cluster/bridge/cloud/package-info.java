/**
 * A thread-safe {@code DiscoveryClient} for Spring Cloud, if that library is present. It
 * reads the {@link io.submarine.cluster.discovery.ClusterDirectory}, and fails as that
 * does.
 */
@NullMarked
package io.submarine.cluster.bridge.cloud;

import org.jspecify.annotations.NullMarked;
