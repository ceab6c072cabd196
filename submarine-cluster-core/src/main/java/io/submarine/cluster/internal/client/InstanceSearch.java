package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Connector;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the instances under a DNS name, while a client lacks a leader or a server.
 * Each instance names the voters, so a few are enough. Confined to the client's thread.
 */
final class InstanceSearch {

	private static final int SAMPLE = 5;

	private static final long PAUSE = Duration.ofSeconds(1).toNanos();

	private final @Nullable ServerAddress name;

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final Connector connector;

	private final RandomGenerator random;

	private List<ServerAddress> sample = List.of();

	private boolean lookingUp;

	private long lookedUpAt;

	/** Does nothing without a name. */
	InstanceSearch(@Nullable ServerAddress name, ClientThread thread, ServerRoutes routes, Connector connector,
			RandomGenerator random) {
		this.name = name;
		this.thread = thread;
		this.routes = routes;
		this.connector = connector;
		this.random = random;
		this.lookedUpAt = thread.nanoTime() - PAUSE;
	}

	/** Begins a look-up, unless the last one is recent. */
	void lookUp(Consumer<ServerAddress> onNew) {
		if (this.name != null && !this.lookingUp && this.thread.nanoTime() - this.lookedUpAt >= PAUSE) {
			this.lookingUp = true;
			this.connector.lookUp(this.name, (found) -> this.thread.execute(() -> take(found, onNew)));
		}
	}

	/** An empty answer changes nothing: the DNS may be down. */
	private void take(List<ServerAddress> found, Consumer<ServerAddress> onNew) {
		this.lookingUp = false;
		this.lookedUpAt = this.thread.nanoTime();
		if (found.isEmpty()) {
			return;
		}
		List<ServerAddress> before = this.sample;
		List<ServerAddress> next = new ArrayList<>(found);
		// One that answers is kept, so that a search does not open connections to all.
		List<ServerAddress> kept = before.stream()
			.filter((instance) -> found.contains(instance) && this.routes.isReached(instance))
			.limit(SAMPLE - 1)
			.toList();
		next.removeAll(kept);
		while (next.size() > SAMPLE - kept.size()) {
			next.remove(this.random.nextInt(next.size()));
		}
		next.addAll(kept);
		this.sample = List.copyOf(next);
		this.routes.configure(this.sample);
		this.sample.stream().filter((instance) -> !before.contains(instance)).forEach(onNew);
	}

}
