/**
 * Reports the health of a cluster through
 * {@link io.submarine.cluster.internal.actuator.health.ClusterHealthIndicator}. This
 * package requires Spring Boot's health module on the class path.
 */
@NullMarked
package io.submarine.cluster.internal.actuator.health;

import org.jspecify.annotations.NullMarked;
