package io.submarine.cluster.internal.integration.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.socket.server.HandshakeInterceptor;
import org.springframework.web.socket.server.support.WebSocketHandlerMapping;
import org.springframework.web.socket.server.support.WebSocketHttpRequestHandler;
import org.springframework.web.socket.sockjs.support.SockJsHttpRequestHandler;
import org.springframework.web.socket.sockjs.transport.TransportHandlingSockJsService;

/**
 * Adds {@link SessionSockets} to all plain WebSocket, STOMP and SockJS endpoints. Spring
 * has no callback that applies to all endpoints, so this class replaces their request
 * handlers. The mapping still starts and stops the original request handlers, which have
 * the same handshake handler or SockJS service as their replacements.
 */
record SessionSocketsPostProcessor(ObjectProvider<SessionSockets> sockets) implements BeanPostProcessor {

	private static final Logger logger = Loggers.get(SessionSockets.class);

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (bean instanceof WebSocketHandlerMapping mapping) {
			for (Map.Entry<String, ?> endpoint : mapping.getUrlMap().entrySet()) {
				String path = endpoint.getKey().startsWith("/") ? endpoint.getKey() : "/" + endpoint.getKey();
				mapping.unregisterHandler(path);
				mapping.registerHandler(path, decorate(path, endpoint.getValue()));
			}
		}
		return bean;
	}

	private Object decorate(String path, Object handler) {
		SessionSockets tracker = this.sockets.getObject();
		if (handler.getClass() == WebSocketHttpRequestHandler.class) {
			WebSocketHttpRequestHandler original = (WebSocketHttpRequestHandler) handler;
			WebSocketHttpRequestHandler replacement = new WebSocketHttpRequestHandler(
					tracker.decorate(original.getWebSocketHandler()), original.getHandshakeHandler());
			replacement.setHandshakeInterceptors(append(original.getHandshakeInterceptors(), tracker));
			return replacement;
		}
		if (handler.getClass() == SockJsHttpRequestHandler.class) {
			SockJsHttpRequestHandler original = (SockJsHttpRequestHandler) handler;
			if (original.getSockJsService() instanceof TransportHandlingSockJsService service) {
				service.setHandshakeInterceptors(append(service.getHandshakeInterceptors(), tracker));
				return new SockJsHttpRequestHandler(service, tracker.decorate(original.getWebSocketHandler()));
			}
		}
		logger.warn(
				"WebSocket connections to '{}' remain open after a logout, because the endpoint has a custom "
						+ "request handler ({}). Close them in a listener for Spring Session's SessionDestroyedEvent.",
				path, handler.getClass().getName());
		return handler;
	}

	private static List<HandshakeInterceptor> append(List<HandshakeInterceptor> existing, HandshakeInterceptor last) {
		List<HandshakeInterceptor> all = new ArrayList<>(existing);
		// Several paths can share a SockJS service.
		all.remove(last);
		all.add(last);
		return all;
	}

}
