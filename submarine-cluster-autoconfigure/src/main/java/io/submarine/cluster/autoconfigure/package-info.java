/**
 * Auto-configuration: creates the beans of a cluster from {@code submarine.server.addr},
 * {@code workbench.server.addr} and the properties in
 * {@link io.submarine.cluster.autoconfigure.ClusterProperties}. Start at
 * {@link io.submarine.cluster.autoconfigure.ClusterAutoConfiguration}.
 * {@code ProcessRoleResolver} decides whether this process is a server,
 * {@code EngineSettings} turns the properties into settings of the engine, and
 * {@code ClusterFactory} creates a node from them. {@code internal.node} describes what
 * happens at a start and at a stop; {@code ClusterLifecycle} and {@code ClusterCloser}
 * only tie those steps to the phases of Spring.
 * <p>
 * Wiring only. An invalid property, or a server that cannot start, fails the start of the
 * application with a message that says what to do.
 */
@NullMarked
package io.submarine.cluster.autoconfigure;

import org.jspecify.annotations.NullMarked;
