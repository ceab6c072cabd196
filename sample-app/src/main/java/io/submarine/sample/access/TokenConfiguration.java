package io.submarine.sample.access;

import io.submarine.sample.cluster.Clusters;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.HandlerExceptionResolver;

/**
 * Configures the login with a token. Only the exact value {@code none} disables it, so
 * that a typing error cannot open the sample.
 */
@Configuration(proxyBeanMethods = false)
@Profile("!secured")
@ConditionalOnExpression("!'none'.equalsIgnoreCase(environment.getProperty('sample.login'))")
@EnableConfigurationProperties(LoginProperties.class)
class TokenConfiguration {

	@Bean
	Tokens tokens(Clusters clusters, LoginProperties properties, Environment environment) {
		return new Tokens(clusters.primary().metadata(), properties.token(),
				environment.matchesProfiles("interpreter"));
	}

	@Bean
	TokenFilter tokenFilter(Tokens tokens, Environment environment,
			@Qualifier("handlerExceptionResolver") HandlerExceptionResolver problems) {
		if (ManagementPortType.get(environment) == ManagementPortType.DIFFERENT) {
			throw new IllegalStateException("The login with a token cannot protect a separate management port. "
					+ "Remove management.server.port, or use the Spring profile 'secured'.");
		}
		return new TokenFilter(tokens, problems);
	}

}
