/**
 * The Actuator endpoints {@code cluster} and {@code clusterbackup}, and the details of
 * the endpoint {@code info}. Start at
 * {@link io.submarine.cluster.internal.endpoint.ClusterEndpoint}. Needs Actuator on the
 * class path. Read operations never wait, except for a backup; write operations block
 * until they are done.
 */
@NullMarked
package io.submarine.cluster.internal.endpoint;

import org.jspecify.annotations.NullMarked;
