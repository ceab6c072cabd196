/**
 * Auto-configuration for the Actuator integration, which consists of the {@code cluster}
 * and {@code clusterbackup} endpoints, the health indicator, the info contributor and the
 * metrics.
 */
@NullMarked
package io.submarine.cluster.autoconfigure.actuate;

import org.jspecify.annotations.NullMarked;
