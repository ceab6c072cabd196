package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Concludes from the answers of servers which one leads. While writes wait for a leader,
 * only a server that says so of itself is taken for it. Confined to the client's thread,
 * but for the methods that only read.
 */
final class LeaderSearch {

	private static final Logger logger = LoggerFactory.getLogger(LeaderSearch.class);

	/** No leader stays in office for so long after the election of another one. */
	private static final long OLDER_TERM_LIMIT = Duration.ofSeconds(10).toNanos();

	/** The followers of a leader that has died have noticed it by then. */
	private static final long UNREACHABLE_LIMIT = Duration.ofSeconds(3).toNanos();

	private final String cluster;

	private final ServerRoutes routes;

	private final StatusQuestions questions;

	private final Router.Listener listener;

	private volatile @Nullable ServerRoute leader;

	private volatile long term;

	/** The leader by the word of the server in use, while it does not answer here. */
	private volatile @Nullable Lost lost;

	/** Since when only leaders of an older term are found. */
	private @Nullable Long olderTermSince;

	LeaderSearch(String cluster, ServerRoutes routes, StatusQuestions questions, Router.Listener listener) {
		this.cluster = cluster;
		this.routes = routes;
		this.questions = questions;
		this.listener = listener;
	}

	@Nullable ServerRoute leader() {
		return this.leader;
	}

	long term() {
		return this.term;
	}

	/** The leader that the server in use still names long after it was lost here. */
	@Nullable ServerAddress unreachable(ReportedStatus ofUsed) {
		Lost named = this.lost;
		return (named != null && this.leader == null && ofUsed.receivedAt() - named.since > UNREACHABLE_LIMIT)
				? named.server : null;
	}

	/** Takes the status of a server with the chosen data set. */
	void answered(ServerRoute route, ReportedStatus status, boolean used, int hints) {
		Lost named = this.lost;
		if (used && named != null
				&& (!named.server.toString().equals(status.leader()) || status.term() != named.term)) {
			this.lost = null;
		}
		if (route.serves() && status.isLeader()) {
			follow(route, status);
			return;
		}
		doesNotLead(route);
		if (!route.serves() || (this.leader != null && status.term() <= this.term)) {
			return;
		}
		// While no write waits for a leader, the word of the server in use is enough: a
		// later write finds out. So an election does not bring all clients to the new
		// leader.
		if (!used || !status.knowsLeader() || this.listener.needsLeader() || this.lost != null) {
			this.questions.askHinted(status.leader(), route, hints);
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
		this.term = newTerm;
		logger.info("Cluster %s: requests go to the leader %s, term %s".formatted(this.cluster, route, newTerm));
		this.leader = route;
		this.listener.leaderFound(route);
	}

	/** An older copy of the data directories has the same data set, but a lower term. */
	private boolean hasTermGoneBack(ServerRoute olderLeader, long now) {
		if (this.leader != null || this.olderTermSince == null) {
			this.olderTermSince = (this.leader != null) ? null : now;
			return false;
		}
		if (now - this.olderTermSince < OLDER_TERM_LIMIT) {
			return false;
		}
		logger.warn(
				"Cluster {}: {} leads in a term before {}. If older copies of the data directories were put back, restart this process: its watches and leases cannot be trusted",
				this.cluster, olderLeader, this.term);
		return true;
	}

	void doesNotLead(ServerRoute route) {
		if (route == this.leader) {
			this.leader = null;
		}
	}

	/** A server does not answer. */
	void lose(ServerRoute route, @Nullable ReportedStatus ofUsed, long now) {
		if (this.lost == null && ofUsed != null && ofUsed.knowsLeader()) {
			ServerAddress named = ServerAddress.parse(ofUsed.leader());
			this.lost = route.isTo(named) ? new Lost(named, ofUsed.term(), now) : null;
		}
		if (route == this.leader) {
			logger.info("Cluster %s: lost the leader %s, looking for a new one".formatted(this.cluster, route));
			this.leader = null;
		}
	}

	/** Another data set has leaders and terms of its own. */
	void reset() {
		this.leader = null;
		this.term = 0;
	}

	private record Lost(ServerAddress server, long term, long since) {
	}

}
