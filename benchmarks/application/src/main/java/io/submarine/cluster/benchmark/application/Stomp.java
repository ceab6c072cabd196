package io.submarine.cluster.benchmark.application;

import java.lang.reflect.Type;
import java.util.Map;

import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;

import org.springframework.context.ApplicationContext;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.messaging.simp.stomp.StompHeaders;
import org.springframework.messaging.simp.stomp.StompSession;
import org.springframework.messaging.simp.stomp.StompSessionHandler;
import org.springframework.messaging.simp.stomp.StompSessionHandlerAdapter;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;
import org.springframework.web.socket.messaging.WebSocketStompClient;

/** Sends STOMP messages to a WebSocket client of the listening process. */
@EnableWebSocketMessageBroker
class Stomp implements WebSocketMessageBrokerConfigurer, Workloads {

	private final ApplicationContext context;

	Stomp(ApplicationContext context) {
		this.context = context;
	}

	@Override
	public void registerStompEndpoints(StompEndpointRegistry registry) {
		registry.addEndpoint("/stomp");
	}

	@Override
	public void configureMessageBroker(MessageBrokerRegistry registry) {
		registry.enableSimpleBroker("/topic");
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		all.put("stomp", (trial) -> {
			String destination = "/topic/" + trial.name();
			if (trial.listens()) {
				subscribe(trial, destination);
			}
			SimpMessagingTemplate template = this.context.getBean(SimpMessagingTemplate.class);
			return trial.blockingDelivery((order) -> template.convertAndSend(destination, order));
		});
	}

	private void subscribe(Trial trial, String destination) {
		WebSocketStompClient client = new WebSocketStompClient(new StandardWebSocketClient());
		client.setMessageConverter(new JacksonJsonMessageConverter());
		StompSessionHandler handler = new StompSessionHandlerAdapter() {

			@Override
			public Type getPayloadType(StompHeaders headers) {
				return Order.class;
			}

			@Override
			public void handleFrame(StompHeaders headers, Object payload) {
				trial.received((Order) payload);
			}

		};
		String port = this.context.getEnvironment().getProperty("local.server.port");
		StompSession session = client.connectAsync("ws://127.0.0.1:" + port + "/stomp", handler).join();
		trial.atEnd(session::disconnect);
		session.subscribe(destination, handler);
	}

}
