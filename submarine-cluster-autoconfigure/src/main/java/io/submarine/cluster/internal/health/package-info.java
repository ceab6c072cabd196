/**
 * The health of a cluster: see
 * {@link io.submarine.cluster.internal.health.ClusterHealthIndicator}. Needs Spring
 * Boot's health module on the class path.
 */
@NullMarked
package io.submarine.cluster.internal.health;

import org.jspecify.annotations.NullMarked;
