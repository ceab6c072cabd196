/**
 * Provides a thread-safe {@code DiscoveryClient} when Spring Cloud is on the classpath.
 * The client reads the {@link io.submarine.cluster.member.ClusterMembers} and propagates
 * any exceptions that the directory throws.
 */
@NullMarked
package io.submarine.cluster.internal.integration.cloud;

import org.jspecify.annotations.NullMarked;
