package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs on the leader when another server stops or starts to answer, in one line. JRaft
 * would log it with every message that fails. Used by one thread.
 */
public final class PeerMonitor {

	private static final Logger logger = LoggerFactory.getLogger(PeerMonitor.class);

	private final ServerAddress self;

	private final Supplier<List<ServerAddress>> peers;

	private final Supplier<List<ServerAddress>> alive;

	private final Predicate<ServerAddress> restarting;

	/** The servers that the last check missed. */
	private Set<ServerAddress> missed = Set.of();

	private Set<ServerAddress> silent = Set.of();

	/**
	 * Monitors all servers except this one.
	 * @param self this server, which is not monitored: with port 0, JRaft knows it by the
	 * port of its first run
	 * @param peers all servers
	 * @param alive the servers that answer the leader; empty if this server does not lead
	 * @param restarting whether a server has stopped in order, which is no reason to warn
	 */
	public PeerMonitor(ServerAddress self, Supplier<List<ServerAddress>> peers, Supplier<List<ServerAddress>> alive,
			Predicate<ServerAddress> restarting) {
		this.self = self;
		this.peers = peers;
		this.alive = alive;
		this.restarting = restarting;
	}

	/**
	 * Returns the servers that this check and the one before have missed. One check alone
	 * may miss a server that is just getting its vote.
	 */
	public Set<ServerAddress> check() {
		List<ServerAddress> answering = this.alive.get();
		Set<ServerAddress> before = this.silent;
		Set<ServerAddress> missing = new TreeSet<>();
		Set<ServerAddress> now = new TreeSet<>(this.missed);
		if (!answering.isEmpty()) {
			missing.addAll(this.peers.get());
			missing.removeAll(answering);
			missing.remove(this.self);
		}
		now.retainAll(missing);
		if (!answering.isEmpty()) {
			now.stream()
				.filter((server) -> !before.contains(server))
				.forEach((server) -> logAbsence(server, answering.size()));
			before.stream()
				.filter((server) -> !now.contains(server))
				.forEach((server) -> logger.info("Server {} answers again", server));
		}
		this.missed = missing;
		this.silent = now;
		return now;
	}

	private void logAbsence(ServerAddress server, int answering) {
		boolean orderly = this.restarting.test(server);
		logger.atLevel(orderly ? Level.INFO : Level.WARN)
			.log("Server {} {}; {} of {} servers answer", server, orderly ? "has stopped" : "does not answer",
					answering, this.peers.get().size());
	}

}
