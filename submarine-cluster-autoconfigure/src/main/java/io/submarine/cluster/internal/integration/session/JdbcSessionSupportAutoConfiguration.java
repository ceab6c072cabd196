package io.submarine.cluster.internal.integration.session;

import javax.sql.DataSource;

import io.submarine.cluster.internal.instance.ClusterInstance;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.session.SaveMode;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.jdbc.config.annotation.SpringSessionDataSource;
import org.springframework.session.jdbc.config.annotation.web.http.JdbcHttpSessionConfiguration;

/**
 * Auto-configuration for applications that store their sessions with Spring Session JDBC.
 * It does not create tables, because an existing application manages its own schema.
 */
@AutoConfiguration(afterName = { "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
		"org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(JdbcIndexedSessionRepository.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(ClusterInstance.class)
@ConditionalOnSingleCandidate(JdbcIndexedSessionRepository.class)
final class JdbcSessionSupportAutoConfiguration {

	@Bean("submarine.sessionUpserts")
	@ConditionalOnBean(JdbcHttpSessionConfiguration.class)
	SessionRepositoryCustomizer<JdbcIndexedSessionRepository> sessionUpserts(
			@SpringSessionDataSource ObjectProvider<DataSource> dedicated, ObjectProvider<DataSource> primary,
			Environment environment) {
		return new SessionUpserts(dedicated.getIfAvailable(primary::getObject),
				Binder.get(environment)
					.bind("spring.session.jdbc.table-name", String.class)
					.orElseGet(() -> JdbcIndexedSessionRepository.DEFAULT_TABLE_NAME)
					.trim());
	}

	@Bean(StoredAttributes.JDBC_BEAN)
	StoredAttributes storedAttributes(BeanFactory beans, Environment environment) {
		return new JdbcStoredAttributes(beans,
				Binder.get(environment)
					.bind("spring.session.jdbc.save-mode", SaveMode.class)
					.orElseGet(() -> SaveMode.ON_SET_ATTRIBUTE));
	}

}
