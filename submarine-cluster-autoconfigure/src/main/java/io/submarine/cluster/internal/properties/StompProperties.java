package io.submarine.cluster.internal.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for the STOMP bridge.
 *
 * @param enabled Whether to forward the messages of Spring's simple STOMP broker to the
 * other instances of the application.
 * @param closeOnGap Whether to close the STOMP connections that may have missed messages,
 * so that browsers reconnect and reload their state.
 */
@ConfigurationProperties("submarine.cluster.stomp")
public record StompProperties(@DefaultValue("true") boolean enabled, @DefaultValue("true") boolean closeOnGap) {
}
