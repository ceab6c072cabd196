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
 * With DNS discovery, resolves the DNS name while the client has no leader or no read
 * server. In database mode, the {@link DatabaseConnector} supplies the addresses instead.
 * Only a small sample of the listed instances is contacted, because every instance
 * reports the current voters. Must be used only on the client thread.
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

	/**
	 * Creates a search for the given DNS name. If the name is {@code null}, the search
	 * does nothing.
	 */
	InstanceSearch(@Nullable ServerAddress name, ClientThread thread, ServerRoutes routes, Connector connector,
			RandomGenerator random) {
		this.name = name;
		this.thread = thread;
		this.routes = routes;
		this.connector = connector;
		this.random = random;
		this.lookedUpAt = thread.nanoTime() - PAUSE;
	}

	/**
	 * Starts a DNS lookup, unless one is in progress or finished less than a second ago.
	 */
	void lookUp(Consumer<ServerAddress> onNew) {
		if (this.name != null && !this.lookingUp && this.thread.nanoTime() - this.lookedUpAt >= PAUSE) {
			this.lookingUp = true;
			this.connector.lookUp(this.name, (found) -> this.thread.execute(() -> take(found, onNew)));
		}
	}

	/**
	 * Selects a new sample of instances from a lookup result. An empty result leaves the
	 * current sample unchanged, because it may only mean that DNS is unavailable.
	 */
	private void take(List<ServerAddress> found, Consumer<ServerAddress> onNew) {
		this.lookingUp = false;
		this.lookedUpAt = this.thread.nanoTime();
		if (found.isEmpty()) {
			return;
		}
		List<ServerAddress> before = this.sample;
		List<ServerAddress> next = new ArrayList<>(found);
		// Keep the instances that respond. If every lookup chose a new sample, the
		// search would eventually open connections to all instances.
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
