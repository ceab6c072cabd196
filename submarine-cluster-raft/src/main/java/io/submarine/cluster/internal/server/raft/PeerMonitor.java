package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs a single message on the leader when another server stops responding, and another
 * when that server responds again. This replaces JRaft's logging, which reports every
 * failed request. This class must only be used by one thread.
 */
public final class PeerMonitor {

	private static final Logger logger = Loggers.get(PeerMonitor.class);

	/**
	 * How much later than the Raft leader another server may start without a warning.
	 */
	static final Duration START_SPREAD = Duration.ofMinutes(5);

	/**
	 * How long a connected server may be missing without a warning. JRaft counts a server
	 * as missing if its responses take about a second, which is normal while a new JVM
	 * with little CPU time catches up with the log.
	 */
	static final Duration SLOW_SERVER_GRACE = Duration.ofSeconds(10);

	private final ServerAddress self;

	private final Supplier<List<ServerAddress>> peers;

	private final Supplier<List<ServerAddress>> alive;

	private final Predicate<ServerAddress> down;

	private final Predicate<ServerAddress> restarting;

	private final Predicate<ServerAddress> neverReached;

	private final LongSupplier nanoTime;

	/**
	 * The absent servers that may still be starting, and when their absence was logged.
	 */
	private final Map<ServerAddress, Long> starting = new HashMap<>();

	/**
	 * The servers that were unresponsive at the previous check, and since when.
	 */
	private final Map<ServerAddress, Long> missed = new HashMap<>();

	private Set<ServerAddress> silent = Set.of();

	/**
	 * Creates a monitor for all servers except this one.
	 * @param self the address of this server, which is excluded explicitly because, if
	 * port 0 is configured, JRaft still identifies this server by the port it had when it
	 * first started
	 * @param peers supplies all servers
	 * @param alive supplies the servers that are responding to the leader, or an empty
	 * list if this server is not the leader
	 * @param down tests whether the connection to a server is down
	 * @param restarting tests whether a server has shut down gracefully, in which case
	 * its absence is not logged as a warning
	 * @param neverReached tests whether this server has had no connection to a server yet
	 * @param nanoTime the monotonic clock
	 */
	public PeerMonitor(ServerAddress self, Supplier<List<ServerAddress>> peers, Supplier<List<ServerAddress>> alive,
			Predicate<ServerAddress> down, Predicate<ServerAddress> restarting, Predicate<ServerAddress> neverReached,
			LongSupplier nanoTime) {
		this.self = self;
		this.peers = peers;
		this.alive = alive;
		this.down = down;
		this.restarting = restarting;
		this.neverReached = neverReached;
		this.nanoTime = nanoTime;
	}

	/**
	 * Logs changes in reachability, and returns the servers that were unresponsive at
	 * both this check and the previous one. Two checks are required because a server that
	 * is just being promoted to voter can appear unresponsive in a single check. A server
	 * that is still connected is returned only after {@link #SLOW_SERVER_GRACE}.
	 */
	public Set<ServerAddress> check() {
		List<ServerAddress> answering = this.alive.get();
		Set<ServerAddress> before = this.silent;
		Set<ServerAddress> missing = new TreeSet<>();
		Set<ServerAddress> now = new TreeSet<>(this.missed.keySet());
		if (!answering.isEmpty()) {
			missing.addAll(this.peers.get());
			missing.removeAll(answering);
			missing.remove(this.self);
		}
		now.retainAll(missing);
		now.removeIf((server) -> !before.contains(server) && mayBeSlow(server));
		if (!answering.isEmpty()) {
			now.stream()
				.filter((server) -> !before.contains(server) || isOverdue(server))
				.forEach((server) -> logAbsence(server, answering.size()));
			// A server that was removed is no longer missing either, but has not
			// returned.
			before.stream()
				.filter(answering::contains)
				.forEach((server) -> logger.info("Server {} is responding to the Raft leader again", server));
		}
		this.starting.keySet().retainAll(now);
		this.missed.keySet().retainAll(missing);
		missing.forEach((server) -> this.missed.putIfAbsent(server, this.nanoTime.getAsLong()));
		this.silent = now;
		return now;
	}

	private boolean mayBeSlow(ServerAddress server) {
		Long since = this.missed.get(server);
		return since != null && !this.down.test(server)
				&& this.nanoTime.getAsLong() - since <= SLOW_SERVER_GRACE.toNanos();
	}

	private boolean isOverdue(ServerAddress server) {
		Long since = this.starting.get(server);
		return since != null && this.nanoTime.getAsLong() - since > START_SPREAD.toNanos();
	}

	private void logAbsence(ServerAddress server, int answering) {
		if (this.starting.remove(server) == null && this.neverReached.test(server) && !this.restarting.test(server)) {
			this.starting.put(server, this.nanoTime.getAsLong());
			logger.info("Server {} has not responded yet and may still be starting. {} of {} servers are reachable.",
					server, answering, this.peers.get().size());
			return;
		}
		boolean orderly = this.restarting.test(server);
		logger.atLevel(orderly ? Level.INFO : Level.WARN)
			.log("Server {} {}. {} of {} servers are reachable.", server,
					orderly ? "has shut down gracefully" : "is not responding to the Raft leader", answering,
					this.peers.get().size());
	}

}
