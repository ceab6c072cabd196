package io.submarine.cluster.benchmark.application;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Workload;

import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;

/** The peers on Redis, apart from Spring Session, which Spring Boot configures. */
@Profile("redis")
class Redis implements Workloads, Broadcast {

	private static final RedisCodec<String, byte[]> CODEC = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);

	/** Like Spring's listener container, keeps listeners off the network thread. */
	private final Executor listeners = Executors.newSingleThreadExecutor();

	private final RedisClient client;

	private final StatefulRedisConnection<String, byte[]> connection;

	private final CacheManager caches;

	Redis(Environment environment, CacheManager caches) {
		this.client = RedisClient.create("redis://127.0.0.1:" + environment.getProperty("spring.data.redis.port"));
		this.connection = this.client.connect(CODEC);
		this.caches = caches;
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		addBroadcastsTo(all, this.caches);
		all.put("rate limit",
				(trial) -> RateLimits.blocking(trial, Bucket4jLettuce.casBasedBuilder(this.connection).build()));
	}

	@Override
	public CompletableFuture<?> publish(String channel, byte[] message) {
		return this.connection.async().publish(channel, message).toCompletableFuture();
	}

	@Override
	public AutoCloseable subscribe(String channel, Consumer<byte[]> listener) {
		StatefulRedisPubSubConnection<String, byte[]> subscription = this.client.connectPubSub(CODEC);
		subscription.addListener(new RedisPubSubAdapter<>() {

			@Override
			public void message(String source, byte[] message) {
				Redis.this.listeners.execute(() -> listener.accept(message));
			}

		});
		subscription.sync().subscribe(channel);
		return subscription;
	}

}
