/**
 * Connects the simple STOMP brokers of an application's instances through a topic. The
 * entry point is {@code StompBridgeAutoConfiguration}.
 * <p>
 * Messages are forwarded on the threads of Spring's channels, and received on a dedicated
 * thread. A failure to forward is logged and does not affect local delivery. An instance
 * that has missed messages closes the connections that have subscribed to them.
 */
@NullMarked
package io.submarine.cluster.internal.integration.stomp;

import org.jspecify.annotations.NullMarked;
