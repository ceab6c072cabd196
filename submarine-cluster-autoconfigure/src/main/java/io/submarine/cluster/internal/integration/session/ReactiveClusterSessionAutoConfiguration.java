package io.submarine.cluster.internal.integration.session;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.properties.HttpSessionProperties;
import io.submarine.cluster.internal.properties.WebNamespaceProperties;
import io.submarine.cluster.session.ReactiveClusterSessionRepository;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.config.annotation.web.server.SpringWebSessionConfiguration;
import org.springframework.web.server.session.WebSessionManager;

/**
 * Auto-configuration that stores the sessions of a WebFlux application in the cluster. It
 * is separate from {@link ClusterSessionAutoConfiguration} because it must run before
 * Spring Boot's WebFlux configuration, when the servlet stores have not run yet.
 */
@AutoConfiguration(afterName = "io.submarine.cluster.autoconfigure.ClusterAutoConfiguration",
		beforeName = { "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration",
				"org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ Session.class, SessionAutoConfiguration.class })
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnBean(ClusterInstance.class)
@ConditionalOnBooleanProperty(name = "submarine.cluster.sessions.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ HttpSessionProperties.class, WebNamespaceProperties.class })
final class ReactiveClusterSessionAutoConfiguration {

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnMissingBean({ ReactiveSessionRepository.class, WebSessionManager.class })
	@Import(SpringWebSessionConfiguration.class)
	static final class ReactiveConfiguration {

		@Bean("submarine.sessionStore")
		SessionStore sessionStore(ApplicationContext context) {
			return ClusterSessionAutoConfiguration.createStore(context, "server.reactive.session.timeout");
		}

		@Bean("submarine.sessionRepository")
		ReactiveClusterSessionRepository sessionRepository(SessionStore store) {
			return new WebFluxSessionRepository(store);
		}

		@Bean("submarine.storedSessionAttributes")
		StoredAttributes storedAttributes(SessionStore store, ObjectProvider<ClusterInstance> instances,
				Cluster cluster) {
			return new ClusterStoredAttributes(store, ClusterParts.findServices(cluster, instances).orElseThrow());
		}

		@Bean("submarine.sessionEvents")
		SessionEvents sessionEvents(SessionStore store, ReactiveClusterSessionRepository repository,
				ApplicationContext context) {
			return new SessionEvents(store, repository, context);
		}

		@Bean("submarine.sessionFilter")
		ClusterSessionWebFilter sessionFilter() {
			return new ClusterSessionWebFilter();
		}

	}

}
