package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Chooses the instances that a client contacts in database mode while it has no leader or
 * no read server. Only a small sample of the running instances is contacted, because
 * every instance reports the current voters. Must be used only on the client thread.
 */
final class InstanceSample implements ClientMode.AddressSearch {

	private static final Logger logger = Loggers.get(InstanceSample.class);

	private static final int SAMPLE = 5;

	private static final long PAUSE = Duration.ofSeconds(1).toNanos();

	private final String cluster;

	private final Supplier<List<ServerAddress>> running;

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final RandomGenerator random;

	private List<ServerAddress> sample = List.of();

	private final LogLimiter absenceMessage = new LogLimiter();

	private long lookedUpAt;

	InstanceSample(String cluster, Supplier<List<ServerAddress>> running, ClientThread thread, ServerRoutes routes,
			RandomGenerator random) {
		this.cluster = cluster;
		this.running = running;
		this.thread = thread;
		this.routes = routes;
		this.random = random;
		this.lookedUpAt = thread.nanoTime() - PAUSE;
	}

	/**
	 * Selects a new sample, at most once per second. If the database shows no running
	 * instance, the current sample is kept.
	 */
	@Override
	public List<ServerAddress> findNew() {
		if (this.thread.nanoTime() - this.lookedUpAt < PAUSE) {
			return List.of();
		}
		List<ServerAddress> found = this.running.get();
		if (found.isEmpty()) {
			if (this.sample.isEmpty() && this.routes.local() == null && this.absenceMessage.once()) {
				logger.info("No running instance of cluster '{}' has been found in the table submarine_instance yet. "
						+ "This instance will keep trying.", this.cluster);
			}
			return List.of();
		}
		this.lookedUpAt = this.thread.nanoTime();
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
		return this.sample.stream().filter((instance) -> !before.contains(instance)).toList();
	}

}
