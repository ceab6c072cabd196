package io.submarine.cluster.architecture.wrong.internal.client;

import java.net.InetSocketAddress;

import io.micrometer.core.instrument.Counter;
import io.submarine.cluster.internal.client.ClusterClient;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEventPublisher;

final class CallsForeignCode {

	void logs() {
		LoggerFactory.getLogger(CallsForeignCode.class).warn("The lock is lost");
	}

	void prints() {
		System.err.println("The lock is lost");
	}

	InetSocketAddress resolves(String host) {
		return new InetSocketAddress(host, 1);
	}

	void counts(Counter counter) {
		counter.increment();
	}

	void publishes(ApplicationEventPublisher publisher) {
		publisher.publishEvent("event");
	}

	void waitsForWatches(ClusterClient client, Runnable task) {
		client.watchers().execute(task);
	}

	void waitsForFutures(ClusterClient client, Runnable task) {
		client.callbacks().execute(task);
	}

}
