package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Determines the Raft leader from the status responses of the servers. While writes are
 * waiting for a leader, a server is accepted as the leader only if it reports that role
 * itself. Otherwise, a hint from the current read server is sufficient.
 * <p>
 * Must be used only on the client thread, but any thread can read the volatile fields and
 * call {@link #unreachable}.
 */
final class LeaderSearch {

	private static final Logger logger = Loggers.get(LeaderSearch.class);

	/**
	 * How long a leader with an older term is ignored. A deposed leader steps down well
	 * within this time, so a leader that persists longer is not merely stale.
	 */
	private static final long OLDER_TERM_LIMIT = Duration.ofSeconds(10).toNanos();

	/**
	 * How long followers may keep naming a leader that this client cannot reach before
	 * the leader is reported as unreachable. If the leader had crashed, its followers
	 * would have noticed within this time.
	 */
	private static final long UNREACHABLE_LIMIT = Duration.ofSeconds(3).toNanos();

	/**
	 * How often the loss of the same leader is logged. A leader that rejects requests,
	 * for example because its disk is full, is lost and found again on every retry.
	 */
	private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

	private final String cluster;

	private final ServerRoutes routes;

	private final StatusRequests statusRequests;

	private final Router.Listener listener;

	volatile @Nullable ServerRoute leader;

	volatile long term;

	/**
	 * The leader that the current read server reports but that does not respond to this
	 * client, or {@code null} if there is no such leader.
	 */
	private volatile @Nullable Lost lost;

	/**
	 * The time since which the client has found only leaders whose term is older than the
	 * highest known term.
	 */
	private @Nullable Long olderTermSince;

	/**
	 * The leader that the log currently names, or {@code null} if its loss was logged.
	 */
	private @Nullable ServerRoute loggedLeader;

	/**
	 * Limits the messages about the loss of the leader in the current term.
	 */
	private final LogLimiter lossMessage = new LogLimiter();

	LeaderSearch(String cluster, ServerRoutes routes, StatusRequests statusRequests, Router.Listener listener) {
		this.cluster = cluster;
		this.routes = routes;
		this.statusRequests = statusRequests;
		this.listener = listener;
	}

	/**
	 * Returns the address of the leader if the current read server still reports that
	 * leader well after this client lost contact with it. Returns {@code null} otherwise.
	 */
	@Nullable ServerAddress unreachable(ReportedStatus ofUsed) {
		Lost named = this.lost;
		return (named != null && this.leader == null && ofUsed.receivedAt() - named.since > UNREACHABLE_LIMIT)
				? named.server : null;
	}

	/**
	 * Updates the known leader from the status response of a server that has the selected
	 * data set.
	 */
	void answered(ServerRoute route, ReportedStatus status, boolean used, int hints) {
		Lost named = this.lost;
		if (used && named != null
				&& (!named.server.toString().equals(status.leader()) || status.term() != named.term)) {
			this.lost = null;
		}
		if (route.serves && status.isLeader()) {
			follow(route, status);
			return;
		}
		markNotLeader(route);
		if (!route.serves || (this.leader != null && status.term() <= this.term)) {
			return;
		}
		// If no write is waiting for a leader, trust the read server's hint without
		// contacting the leader. A later write will reveal a wrong hint. This prevents
		// all clients from connecting to the new leader after an election.
		if (!used || !status.knowsLeader() || this.listener.needsLeader() || this.lost != null) {
			this.statusRequests.askHinted(status.leader(), route, hints);
			return;
		}
		ServerRoute hinted = this.routes.to(ServerAddress.parse(status.leader()));
		if (hinted != route) {
			follow(hinted, status);
		}
	}

	private void follow(ServerRoute route, ReportedStatus status) {
		long newTerm = status.term();
		if ((newTerm < this.term && !hasTermGoneBack(route, status.receivedAt()))
				|| (newTerm == this.term && route == this.leader)) {
			return;
		}
		this.olderTermSince = null;
		this.lost = null;
		boolean repeated = newTerm == this.term && route == this.loggedLeader;
		if (newTerm != this.term) {
			this.lossMessage.reset();
		}
		this.loggedLeader = route;
		this.term = newTerm;
		logger.atLevel(logLevel(repeated))
			.log("Found the Raft leader of cluster '%s' at %s in term %s".formatted(this.cluster, route, newTerm));
		this.leader = route;
		this.listener.leaderFound(route);
	}

	/**
	 * Returns whether the cluster's term has permanently gone backward, so that a leader
	 * with an older term has to be accepted. This happens when the data directories are
	 * replaced with older copies, which have the same data set ID but a lower term.
	 */
	private boolean hasTermGoneBack(ServerRoute olderLeader, long now) {
		if (this.leader != null || this.olderTermSince == null) {
			this.olderTermSince = (this.leader != null) ? null : now;
			return false;
		}
		if (now - this.olderTermSince < OLDER_TERM_LIMIT) {
			return false;
		}
		logger.warn("The Raft term of cluster '{}' has gone backward. Server {} is the leader in a term "
				+ "lower than {}, which this instance has already seen. If the data directories were "
				+ "replaced with older copies, restart this instance, because its watches and leases are "
				+ "no longer reliable.", this.cluster, olderLeader, this.term);
		return true;
	}

	void markNotLeader(ServerRoute route) {
		if (route == this.leader) {
			this.leader = null;
		}
	}

	/**
	 * Handles a server that does not respond. If that server was the known leader, the
	 * leader becomes unknown.
	 */
	void lose(ServerRoute route, @Nullable ReportedStatus ofUsed, long now) {
		if (this.lost == null && ofUsed != null && ofUsed.knowsLeader()) {
			ServerAddress named = ServerAddress.parse(ofUsed.leader());
			this.lost = route.isTo(named) ? new Lost(named, ofUsed.term(), now) : null;
		}
		if (route == this.leader) {
			boolean repeated = !this.lossMessage.atMostEvery(LOG_INTERVAL, now);
			if (!repeated) {
				this.loggedLeader = null;
			}
			logger.atLevel(logLevel(repeated))
				.log("Lost contact with the Raft leader of cluster '%s' at %s. Searching for the current leader."
					.formatted(this.cluster, route));
			this.leader = null;
		}
	}

	private Level logLevel(boolean repeated) {
		// A local server already logs each new leader.
		return (repeated || this.routes.local() != null) ? Level.DEBUG : Level.INFO;
	}

	/**
	 * Forgets the leader and the term after a switch to another data set, whose terms are
	 * unrelated to those of the previous data set.
	 */
	void reset() {
		this.leader = null;
		this.term = 0;
	}

	private record Lost(ServerAddress server, long term, long since) {
	}

}
