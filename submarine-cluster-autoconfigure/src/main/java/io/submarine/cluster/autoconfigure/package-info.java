/**
 * Auto-configuration that creates the cluster beans from {@code submarine.server.addr},
 * {@code workbench.server.addr} and the properties under {@code submarine.cluster}.
 * {@link io.submarine.cluster.autoconfigure.ClusterAutoConfiguration} describes the
 * beans. To change settings that have no property, define a
 * {@link io.submarine.cluster.autoconfigure.ClusterCustomizer} bean.
 * <p>
 * If a property is invalid or a server cannot start, application startup fails with a
 * message that explains how to fix the problem.
 * <h2>Guide to the implementation</h2>
 * <p>
 * This package only contains wiring. {@code ClusterFactory} runs the checks of
 * {@code internal.check}, and obtains the role, the addresses and the data directory from
 * {@code internal.setup}. {@code EngineSettings} converts the properties and the
 * customized options into the settings of the core module, from which the factory creates
 * a {@code ClusterInstance}.
 * <p>
 * The startup and shutdown steps are described in the {@code internal.instance} package.
 * {@code ClusterLifecycle} connects those steps to Spring's lifecycle phases, and
 * {@code ClusterAvailability} connects them to Spring Boot's readiness state.
 */
@NullMarked
package io.submarine.cluster.autoconfigure;

import org.jspecify.annotations.NullMarked;
