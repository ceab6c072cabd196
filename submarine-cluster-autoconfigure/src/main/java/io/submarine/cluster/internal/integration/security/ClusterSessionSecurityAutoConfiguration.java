package io.submarine.cluster.internal.integration.security;

import io.submarine.cluster.internal.integration.session.StoredAttributes;
import io.submarine.cluster.session.ClusterSessionRepository;
import io.submarine.cluster.session.ReactiveClusterSessionRepository;
import io.submarine.cluster.session.ReactiveTokenRefreshLock;
import io.submarine.cluster.session.TokenRefreshLock;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.security.core.session.ReactiveSessionRegistry;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClient;
import org.springframework.security.oauth2.client.OAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.ReactiveOAuth2AuthorizedClientService;
import org.springframework.security.oauth2.client.registration.ClientRegistrationRepository;
import org.springframework.security.oauth2.client.registration.ReactiveClientRegistrationRepository;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.server.ServerOAuth2AuthorizedClientRepository;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.security.SpringSessionBackedReactiveSessionRegistry;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;

/**
 * Auto-configuration of Spring Security for sessions that are stored in the cluster or
 * with Spring Session JDBC.
 */
@AutoConfiguration(afterName = { "io.submarine.cluster.internal.integration.session.ClusterSessionAutoConfiguration",
		"io.submarine.cluster.internal.integration.session.JdbcSessionSupportAutoConfiguration",
		"io.submarine.cluster.internal.integration.session.ReactiveClusterSessionAutoConfiguration" })
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass({ Session.class, SessionRegistry.class })
final class ClusterSessionSecurityAutoConfiguration {

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	@ConditionalOnBean(StoredAttributes.class)
	static final class ServletConfiguration {

		@Bean("submarine.sessionRegistry")
		@ConditionalOnBean(ClusterSessionRepository.class)
		@ConditionalOnMissingBean(SessionRegistry.class)
		SpringSessionBackedSessionRegistry<Session> sessionRegistry(ClusterSessionRepository sessions) {
			return new SpringSessionBackedSessionRegistry<>(sessions);
		}

		@Bean("submarine.samlCookieCheck")
		@ConditionalOnClass(name = SamlCookieCheck.FILTER)
		SamlCookieCheck samlCookieCheck(ConfigurableListableBeanFactory beans) {
			return new SamlCookieCheck(beans);
		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(JdbcIndexedSessionRepository.class)
		@ConditionalOnBean(name = StoredAttributes.JDBC_BEAN)
		static final class JdbcConfiguration {

			@Bean("submarine.jdbcSessionRegistry")
			@ConditionalOnMissingBean(SessionRegistry.class)
			SpringSessionBackedSessionRegistry<?> sessionRegistry(JdbcIndexedSessionRepository sessions) {
				FindByIndexNameSessionRepository<?> indexed = sessions;
				return new SpringSessionBackedSessionRegistry<>(indexed);
			}

		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(OAuth2AuthorizedClient.class)
		@ReplacesInMemoryTokens(service = OAuth2AuthorizedClientService.class,
				repository = OAuth2AuthorizedClientRepository.class)
		static final class OAuth2Configuration {

			@Bean("submarine.authorizedClientRepository")
			OAuth2AuthorizedClientRepository authorizedClientRepository(
					ObjectProvider<ClientRegistrationRepository> registrations,
					ObjectProvider<OAuth2AuthorizedClientService> service, StoredAttributes attributes,
					ConfigurableListableBeanFactory beans, Environment environment) {
				// An application that already uses Spring Session JDBC must keep working
				// unchanged. If its beans are lazy, we cannot tell which of them use the
				// service.
				boolean jdbc = beans.containsBean(StoredAttributes.JDBC_BEAN);
				return new SessionAuthorizedClientRepository(registrations::getObject, service::getObject, attributes,
						() -> jdbc && (environment.getProperty("spring.main.lazy-initialization", Boolean.class, false)
								|| new AuthorizedClientServiceCheck(beans, OAuth2AuthorizedClientService.class)
									.isUsed()),
						jdbc);
			}

			@Bean("submarine.tokenRefreshLock")
			TokenRefreshLock tokenRefreshLock() {
				return LockedRefresh::new;
			}

			@Bean("submarine.lockedRefreshPostProcessor")
			static LockedRefreshPostProcessor lockedRefreshPostProcessor() {
				return new LockedRefreshPostProcessor();
			}

			@Bean("submarine.authorizedClientServiceCheck")
			@ConditionalOnBean(ClusterSessionRepository.class)
			AuthorizedClientServiceCheck authorizedClientServiceCheck(ConfigurableListableBeanFactory beans) {
				return new AuthorizedClientServiceCheck(beans, OAuth2AuthorizedClientService.class);
			}

		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	@ConditionalOnBean(ReactiveClusterSessionRepository.class)
	static final class ReactiveConfiguration {

		@Bean("submarine.reactiveSessionRegistry")
		@ConditionalOnMissingBean(ReactiveSessionRegistry.class)
		SpringSessionBackedReactiveSessionRegistry<Session> sessionRegistry(ReactiveClusterSessionRepository sessions) {
			return new SpringSessionBackedReactiveSessionRegistry<>(sessions, sessions);
		}

		@Configuration(proxyBeanMethods = false)
		@ConditionalOnClass(OAuth2AuthorizedClient.class)
		@ReplacesInMemoryTokens(service = ReactiveOAuth2AuthorizedClientService.class,
				repository = ServerOAuth2AuthorizedClientRepository.class)
		static final class OAuth2Configuration {

			@Bean("submarine.reactiveAuthorizedClientRepository")
			ServerOAuth2AuthorizedClientRepository authorizedClientRepository(
					ObjectProvider<ReactiveClientRegistrationRepository> registrations,
					ObjectProvider<ReactiveOAuth2AuthorizedClientService> service, StoredAttributes cluster) {
				return new WebSessionAuthorizedClientRepository(registrations::getObject, service::getObject, cluster);
			}

			@Bean("submarine.reactiveTokenRefreshLock")
			ReactiveTokenRefreshLock tokenRefreshLock() {
				return ReactiveLockedRefresh::new;
			}

			@Bean("submarine.lockedRefreshPostProcessor")
			static LockedRefreshPostProcessor lockedRefreshPostProcessor() {
				return new LockedRefreshPostProcessor();
			}

			@Bean("submarine.reactiveAuthorizedClientServiceCheck")
			AuthorizedClientServiceCheck authorizedClientServiceCheck(ConfigurableListableBeanFactory beans) {
				return new AuthorizedClientServiceCheck(beans, ReactiveOAuth2AuthorizedClientService.class);
			}

		}

	}

}
