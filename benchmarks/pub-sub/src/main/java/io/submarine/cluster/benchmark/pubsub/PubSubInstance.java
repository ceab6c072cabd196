package io.submarine.cluster.benchmark.pubsub;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.topic.ClusterTopics;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/**
 * Publishes and receives messages through topics or through Redis, with the same code for
 * both. Each message contains the time at which it was published. That time is comparable
 * between processes, because they share the machine's monotonic clock.
 */
public final class PubSubInstance {

	private static final int MESSAGE_BYTES = 256;

	private static final int SUBSCRIBERS = 3;

	/** Subscribers acknowledge the last message of each block. */
	private static final int BLOCK = 500;

	/** Without a limit, both systems would drop messages instead of slowing down. */
	private static final int BLOCKS_IN_FLIGHT = 8;

	private final BiConsumer<String, byte[]> publisher;

	private final List<Semaphore> windows = Stream.generate(() -> new Semaphore(BLOCKS_IN_FLIGHT))
		.limit(SUBSCRIBERS)
		.toList();

	private volatile LatencyHistogram latencies = new LatencyHistogram();

	private PubSubInstance(BiConsumer<String, byte[]> publisher) {
		this.publisher = publisher;
	}

	/**
	 * Runs an instance.
	 * @param arguments the index of the instance, followed by a Redis URL or by Spring
	 * Boot arguments
	 */
	public static void main(String[] arguments) {
		byte index = Byte.parseByte(arguments[0]);
		if (!arguments[1].startsWith("redis:")) {
			ClusterTopics topics = SpringApplication.run(Application.class, arguments).getBean(ClusterTopics.class);
			new PubSubInstance(topics::publish).run(index,
					(topic, listener) -> topics.subscribe(topic, byte[].class, listener::accept));
			return;
		}
		RedisClient redis = RedisClient.create(arguments[1]);
		RedisCodec<String, byte[]> codec = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);
		RedisAsyncCommands<String, byte[]> commands = redis.connect(codec).async();
		new PubSubInstance((topic, message) -> {
			var unused = commands.publish(topic, message);
		}).run(index, (topic, listener) -> {
			StatefulRedisPubSubConnection<String, byte[]> connection = redis.connectPubSub(codec);
			// Like Spring's listener container and like topics, keep application code off
			// the network thread.
			Executor executor = Executors.newSingleThreadExecutor();
			connection.addListener(new RedisPubSubAdapter<>() {
				@Override
				public void message(String channel, byte[] message) {
					executor.execute(() -> listener.accept(message));
				}
			});
			connection.sync().subscribe(topic);
		});
	}

	private void run(byte index, BiConsumer<String, Consumer<byte[]>> subscriber) {
		subscriber.accept("acknowledged-" + index, (message) -> this.windows.get(message[0]).release());
		if (index < SUBSCRIBERS) {
			subscriber.accept("messages", (message) -> {
				ByteBuffer content = ByteBuffer.wrap(message);
				this.latencies.record(System.nanoTime() - content.getLong());
				if (content.getInt() == BLOCK) {
					this.publisher.accept("acknowledged-" + content.get(), new byte[] { index });
				}
			});
		}
		CommandLoop.run(Map.of("publish", (request) -> publish(index, request), "received", (request) -> received()));
	}

	private Message publish(byte index, Message request) throws InterruptedException {
		long pause = request.number("pause");
		long start = System.nanoTime();
		long count = 0;
		do {
			acquire(1);
			for (int i = 1; i <= BLOCK; i++) {
				LockSupport.parkNanos(pause);
				this.publisher.accept("messages",
						ByteBuffer.allocate(MESSAGE_BYTES).putLong(System.nanoTime()).putInt(i).put(index).array());
			}
			count += BLOCK;
		}
		while (System.nanoTime() - start < request.number("nanos"));
		acquire(BLOCKS_IN_FLIGHT);
		this.windows.forEach((window) -> window.release(BLOCKS_IN_FLIGHT));
		return Message.of("done").with("count", count).with("rate", count * 1e9 / (System.nanoTime() - start));
	}

	private void acquire(int blocks) throws InterruptedException {
		for (Semaphore window : this.windows) {
			if (!window.tryAcquire(blocks, 30, TimeUnit.SECONDS)) {
				throw new IllegalStateException("A subscriber did not acknowledge its messages within 30 s");
			}
		}
	}

	private Message received() {
		LatencyHistogram last = this.latencies;
		this.latencies = new LatencyHistogram();
		return Message.of("done")
			.with("count", last.count())
			.with("p50", last.percentile(0.5))
			.with("p99", last.percentile(0.99));
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
