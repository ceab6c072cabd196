/**
 * Auto-configuration that creates the cluster beans from {@code submarine.server.addr},
 * {@code workbench.server.addr} and the properties defined in
 * {@link io.submarine.cluster.autoconfigure.ClusterProperties}.
 * <p>
 * Start reading at {@link io.submarine.cluster.autoconfigure.ClusterAutoConfiguration}.
 * {@code ModeSetup} selects a server list or database mode, and determines whether this instance is a server or a client.
 * {@code EngineSettings} converts the properties into the settings of the core module,
 * from which {@code ClusterFactory} creates a {@code ClusterNode}. The startup and
 * shutdown steps are described in the {@code internal.node} package.
 * {@code ClusterLifecycle} and {@code ClusterCloser} only connect those steps to Spring's
 * lifecycle phases, and {@code ClusterAvailability} connects them to Spring Boot's
 * readiness state. {@code DeploymentCheck} reports mistakes in the deployment.
 * <p>
 * This package only contains wiring. If a property is invalid or a server cannot start,
 * application startup fails with a message that explains how to fix the problem.
 */
@NullMarked
package io.submarine.cluster.autoconfigure;

import org.jspecify.annotations.NullMarked;
