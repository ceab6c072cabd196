package io.submarine.cluster.internal.integration.outbox;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.integration.transaction.TransactionManagers;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Auto-configuration that stores the tasks, events and cache evictions of database
 * transactions in the table {@code submarine_outbox}.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(JdbcTemplate.class)
@ConditionalOnBean(Cluster.class)
@Import(TransactionManagers.Registration.class)
final class OutboxAutoConfiguration {

	@Bean(OutboxRegistrar.BEAN)
	static OutboxRegistrar outboxes(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment,
			TransactionManagers managers) {
		return new OutboxRegistrar(beans, environment, managers);
	}

}
