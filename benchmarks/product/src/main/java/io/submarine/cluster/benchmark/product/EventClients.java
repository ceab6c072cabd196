package io.submarine.cluster.benchmark.product;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.event.ClusterEventListeners;
import io.submarine.cluster.internal.event.ClusterEventTemplate;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.EventContent;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.metadata.JsonMetadataSerializer;

import org.springframework.util.backoff.FixedBackOff;

/**
 * A process that publishes events and contains many clients with listeners. Each client
 * has its own connection, threads and position, as in a process of its own.
 */
public final class EventClients {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final int MOST_UNDER_WAY = 512;

	private static final ClusterEventTemplate.Settings SETTINGS = new ClusterEventTemplate.Settings(
			new FixedBackOff(0, 0), LIMIT, false, LIMIT, ObservationRegistry.NOOP);

	private final List<ServerAddress> servers;

	private final RoutedClusterClient client;

	private final ClusterEventTemplate events;

	private final ClusterEventListeners listeners = new ClusterEventListeners(0);

	private volatile Arrivals arrivals = new Arrivals(1);

	private EventClients(List<ServerAddress> servers) {
		this.servers = servers;
		this.client = ProductClient.start(EventServer.CLUSTER, "publisher", servers);
		this.events = events(this.client, "publisher");
	}

	private static ClusterEventTemplate events(RoutedClusterClient client, String name) {
		return new ClusterEventTemplate(client, List.of(Stamp.class), JsonMetadataSerializer.mapperBuilder().build(),
				() -> name, ClusterMember.Kind.CLIENT, null, SETTINGS);
	}

	/**
	 * Starts the process for the given servers.
	 * @param arguments all addresses
	 */
	public static void main(String[] arguments) {
		EventClients clients = new EventClients(ProductClient.addresses(arguments[0]));
		CommandLoop.run(Map.of("listen", clients::listen, "stop", (request) -> clients.stopListening(), "reset",
				(request) -> clients.arrivals.reset(), "arrivals", (request) -> clients.arrivals.state(), "publish",
				clients::publish, "flood", clients::flood, "catch-up",
				(request) -> CatchUp.run(clients.events, request)));
	}

	private Message listen(Message request) throws Exception {
		int count = (int) request.number("clients");
		Arrivals all = new Arrivals(count);
		this.arrivals = all;
		for (int i = 0; i < count; i++) {
			String name = "listener-" + i;
			RoutedClusterClient own = ProductClient.start(EventServer.CLUSTER, name, this.servers);
			this.listeners.listen(events(own, name), name, Stamp.class, (event) -> all.arrived(event.payload()));
		}
		this.listeners.start();
		this.listeners.positioned(EventServer.CLUSTER).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
		return Message.of("done");
	}

	private Message stopListening() {
		this.listeners.stop();
		return Message.of("done");
	}

	/** Does not wait, like many concurrent threads. */
	private CompletableFuture<Reply> publish(Stamp stamp) {
		Command command = Command.newBuilder()
			.setPublish(EventContent.publish(this.client.eventEncoder().encode(stamp, "")))
			.build();
		return this.client.write("publish a stamp", command, LIMIT);
	}

	/** Publishes at a fixed rate, without waiting for acknowledgements. */
	private Message publish(Message request) throws Exception {
		long count = request.number("events");
		long pause = (long) (1e9 / request.number("rate"));
		long begun = System.nanoTime();
		AtomicLong published = new AtomicLong();
		List<CompletableFuture<?>> outcomes = new ArrayList<>();
		for (long i = 0; i < count; i++) {
			long due = begun + i * pause;
			for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
				LockSupport.parkNanos(left);
			}
			outcomes.add(publish(new Stamp(due))
				.handle((event, failure) -> (failure == null) ? published.incrementAndGet() : 0));
		}
		CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0])).get(1, TimeUnit.MINUTES);
		return Message.of("done").with("published", published.get());
	}

	/** Publishes as fast as the cluster accepts events. */
	private Message flood(Message request) throws Exception {
		long first = this.events.publish(new Stamp(System.nanoTime())).revision();
		AtomicLong failed = new AtomicLong();
		Semaphore free = new Semaphore(MOST_UNDER_WAY);
		for (long i = 1; i < request.number("events"); i++) {
			free.acquire();
			var unused = publish(new Stamp(System.nanoTime())).whenComplete((event, failure) -> {
				failed.addAndGet((failure != null) ? 1 : 0);
				free.release();
			});
		}
		free.acquire(MOST_UNDER_WAY);
		if (failed.get() > 0) {
			throw new IllegalStateException(failed + " events were not published");
		}
		return Message.of("done").with("from", first);
	}

}
