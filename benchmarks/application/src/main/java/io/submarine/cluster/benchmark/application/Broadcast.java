package io.submarine.cluster.benchmark.application;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.client.Workload;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/** The messaging of a peer, on which its topics and cache evictions are built. */
interface Broadcast {

	CompletableFuture<?> publish(String channel, byte[] message);

	AutoCloseable subscribe(String channel, Consumer<byte[]> listener);

	default void addBroadcastsTo(Map<String, Workload> all, CacheManager caches) {
		all.put("topic", (trial) -> {
			if (trial.listens()) {
				trial.atEnd(subscribe(trial.name(), (message) -> trial.received(Json.read(message, Order.class))));
			}
			return trial.delivery((order) -> publish(trial.name(), Json.write(order)));
		});
		all.put("cache eviction", (trial) -> {
			Cache cache = caches.getCache("orders");
			if (trial.listens()) {
				trial.atEnd(subscribe(trial.name(), (message) -> cache.evict(Json.read(message, Long.class))));
			}
			return trial.delivery((order) -> {
				cache.evict(order.number());
				return publish(trial.name(), Json.write(order.number()));
			});
		});
	}

}
