/**
 * The {@code cluster} and {@code clusterbackup} Actuator endpoints, and the cluster's
 * contribution to the {@code info} endpoint. This package requires Actuator on the class
 * path. Start reading at
 * {@link io.submarine.cluster.internal.actuator.endpoint.ClusterEndpoint}.
 * <p>
 * Read operations use local state and never wait for the cluster, except when creating a
 * backup. Write operations block until they have completed. Over HTTP, a failure is
 * returned as problem details that state whether the operation may have taken effect.
 * <p>
 * The web console consists of the JavaScript modules in this package's resource directory
 * {@code modules}. Start reading at {@code views.js}. The modules need no build step or
 * third-party library, and call the same endpoint operations as any other HTTP client.
 */
@NullMarked
package io.submarine.cluster.internal.actuator.endpoint;

import org.jspecify.annotations.NullMarked;
