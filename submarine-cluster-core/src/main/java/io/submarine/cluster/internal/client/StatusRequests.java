package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StatusQuery;
import org.jspecify.annotations.Nullable;

/**
 * Sends status requests to servers, with at most one request in flight per server, and
 * tracks which servers knew no leader. Must be used only on the client thread.
 */
final class StatusRequests {

	/**
	 * The maximum number of consecutive leader hints to follow. Following a hint means
	 * immediately querying the server that a response names as the leader.
	 */
	static final int MAX_HINTS = 3;

	/**
	 * The timeout for a status request. A server that does not respond within this time
	 * and the client's timeout extension is considered lost.
	 */
	private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

	/**
	 * The minimum interval between two rounds that query all servers. It prevents callers
	 * that retry constantly during an outage from causing a flood of status requests.
	 */
	private static final long ASK_ALL_PAUSE = Duration.ofMillis(100).toNanos();

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final Listener listener;

	/**
	 * The servers whose latest status request failed or reported no usable leader, mapped
	 * to the time at which that request was sent.
	 */
	private final Map<ServerAddress, Long> leaderless = new HashMap<>();

	/**
	 * The time of the latest call to {@link #askAllAgain}. Every server must be sent a
	 * status request after this time.
	 */
	private long askAllFrom;

	private long askedAllAt;

	private final AtomicBoolean askAllPlanned = new AtomicBoolean();

	StatusRequests(ClientThread thread, ServerRoutes routes, Listener listener) {
		this.thread = thread;
		this.routes = routes;
		this.listener = listener;
		this.askedAllAt = thread.nanoTime() - ASK_ALL_PAUSE;
	}

	void ask(@Nullable ServerRoute route) {
		ask(route, MAX_HINTS);
	}

	void ask(@Nullable ServerRoute route, int hints) {
		if (route != null && !route.asked) {
			route.noteStatusRequest(this.thread.nanoTime());
			new StatusRequest(route, hints).send(CallRequest.newBuilder().setStatus(StatusQuery.getDefaultInstance()));
		}
	}

	/**
	 * Follows a leader hint by requesting the status of the server that another server
	 * reports as the leader.
	 */
	void askHinted(String hint, ServerRoute from, int hints) {
		if (!hint.isEmpty() && hints > 0) {
			ServerRoute hinted = this.routes.to(ServerAddress.parse(hint));
			if (hinted != from) {
				ask(hinted, hints - 1);
			}
		}
	}

	/**
	 * Schedules a new status request to every server. A server that already has a request
	 * in flight is queried again afterward, because the response to that request may be
	 * outdated.
	 */
	void askAllAgain() {
		this.askAllFrom = this.thread.nanoTime();
		planAskAll();
	}

	private void planAskAll() {
		long pause = Math.max(0, this.askedAllAt + ASK_ALL_PAUSE - this.thread.nanoTime());
		this.thread.loop.scheduleOnce(this.askAllPlanned, this::askAll, pause);
	}

	private void askAll() {

		this.askedAllAt = this.thread.nanoTime();
		for (ServerAddress server : this.routes.servers()) {
			ServerRoute route = this.routes.to(server);
			if (route.wasAskedSince(this.askAllFrom)) {
				continue;
			}
			if (route.asked) {
				planAskAll();
				continue;
			}
			if (!route.isLocal() && !route.reached) {
				// Force a new connection. On the existing one, the request would fail
				// immediately with the error of the last connection attempt.
				this.routes.drop(route);
			}
			ask(this.routes.to(server));
		}
	}

	/**
	 * Returns a predicate that tests, for a time on the monotonic clock, whether every
	 * server has been queried since that time and none has reported a leader. All servers
	 * must be checked, because a single server without a leader may just be partitioned
	 * from the others.
	 */
	LongPredicate leaderlessSince() {
		List<@Nullable Long> asked = new ArrayList<>();
		this.routes.servers().forEach((server) -> asked.add(this.leaderless.get(server)));
		return (moment) -> asked.stream().allMatch((at) -> at != null && at - moment >= 0);
	}

	void forgetAnswers() {
		this.leaderless.clear();
	}

	/**
	 * A status request to one server.
	 */
	final class StatusRequest extends EngineCall {

		final int hints;

		StatusRequest(ServerRoute route, int hints) {
			super(StatusRequests.this.thread, route, ANSWER_LIMIT);
			this.hints = hints;
		}

		@Override
		void answered(CallReply reply) {
			StatusRequests.this.listener.answered(this, reply.hasStatus()
					? new ReportedStatus(reply.getStatus(), StatusRequests.this.thread.nanoTime()) : null);
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			end(false);
			StatusRequests.this.listener.unanswered(this.server, failure, silent);
		}

		/**
		 * Records the result of this request and allows the next status request to the
		 * same server.
		 * @param knowsLeader whether the server reported a leader that this client may
		 * use
		 */
		void end(boolean knowsLeader) {
			this.server.asked = false;
			for (ServerAddress listed : StatusRequests.this.routes.servers()) {
				if (this.server.isTo(listed)) {
					StatusRequests.this.leaderless.compute(listed, (same, before) -> knowsLeader ? null : this.begin);
				}
			}
		}

	}

	interface Listener {

		/**
		 * Called when a server has responded. The implementation must call
		 * {@link StatusRequest#end}.
		 * @param status the reported status, or {@code null} if the server rejected the
		 * request
		 */
		void answered(StatusRequest request, @Nullable ReportedStatus status);

		/**
		 * Called when a status request has failed because of a connection error or a
		 * timeout. {@code silent} is {@code true} for a timeout.
		 */
		void unanswered(ServerRoute route, LinkException failure, boolean silent);

	}

}
