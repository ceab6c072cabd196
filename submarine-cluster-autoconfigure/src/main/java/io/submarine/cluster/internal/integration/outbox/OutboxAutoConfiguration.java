package io.submarine.cluster.internal.integration.outbox;

import java.util.Arrays;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.properties.ClusterName;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Auto-configuration that stores the events and cache evictions of database transactions
 * in the table {@code submarine_outbox}, if that table exists.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(JdbcTemplate.class)
@ConditionalOnBean(Cluster.class)
final class OutboxAutoConfiguration {

	@Bean("submarine.outboxes")
	static Outboxes outboxes(Environment environment) {
		return new Outboxes((cluster) -> nameOf(cluster, environment));
	}

	/**
	 * Distinguishes the clusters that can share a database. An instance without an
	 * address, for example on a developer's machine, must not take a deployment's rows.
	 */
	private static String nameOf(Services cluster, Environment properties) {
		if (!cluster.displayName().equals(cluster.clusterName())) {
			// The name of a cluster in database mode includes its environment.
			return cluster.displayName();
		}
		boolean listed = Arrays.stream(ClusterName.values())
			.anyMatch((name) -> name.cluster().equals(cluster.clusterName()) && name.isListed(properties));
		String environment = properties.getProperty(ClusterName.SUBMARINE.property("environment"));
		return (listed ? "" : "standalone-") + cluster.clusterName() + ((environment != null) ? "/" + environment : "");
	}

}
