package io.submarine.cluster.bridge.scheduling;

import java.util.Objects;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.node.ClusterNode;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Puts a {@link ClusterScheduler} in front of the scheduler that the application has
 * chosen. It is not a bean, because Boot would then create no scheduler.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@ConditionalOnBean(Cluster.class)
final class ClusterSchedulingAutoConfiguration implements SchedulingConfigurer {

	private final ObjectProvider<Cluster> cluster;

	private final ObjectProvider<ClusterNode> nodes;

	private final Environment environment;

	ClusterSchedulingAutoConfiguration(ObjectProvider<Cluster> cluster, ObjectProvider<ClusterNode> nodes,
			Environment environment) {
		this.environment = environment;
		this.cluster = cluster;
		this.nodes = nodes;
	}

	/** Runs after the configurers of the application, whose beans are defined earlier. */
	@Override
	public void configureTasks(ScheduledTaskRegistrar registrar) {
		registrar.setTaskScheduler(new ClusterScheduler(Objects.requireNonNull(registrar.getScheduler()),
				() -> ClusterNode.find(this.nodes, this.cluster.getObject()).map(ClusterNode::locks),
				this.environment));
	}

}
