package io.submarine.cluster.internal.properties;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.StringUtils;

/**
 * Settings that HTTP sessions, STOMP messages and rate limits have in common.
 *
 * @param namespace Name that separates the HTTP sessions, STOMP destinations and rate
 * limits of applications that share a cluster. Defaults to the application name.
 */
@ConfigurationProperties("submarine.cluster.web")
public record WebNamespaceProperties(@Nullable String namespace) {

	public String namespaceOr(String applicationName) {
		return StringUtils.hasText(this.namespace) ? this.namespace : applicationName;
	}

}
