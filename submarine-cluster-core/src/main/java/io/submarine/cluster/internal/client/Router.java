package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.support.concurrent.BackOff;

/**
 * Tracks the two servers to which calls are routed: the leader for writes, and the
 * <em>read server</em> for reads, streams and keep-alives. Looking up either of them
 * costs one volatile read. The router decides when to request the status of servers
 * ({@link StatusRequests}), and passes the responses to {@link ServerChoice},
 * {@link LeaderSearch} and {@link Rejections} on the client thread.
 * <p>
 * Each status response contains the server's role, its term and the leader that it knows.
 * While the leader or the read server is unknown, the router queries the servers in
 * round-robin order. If a response names a leader, that leader is queried immediately as
 * well.
 */
final class Router implements StatusRequests.Listener {

	private static final long VERIFY_PAUSE = Duration.ofMillis(250).toNanos();

	/**
	 * The interval at which the local server's status is polled while that server is not
	 * serving requests.
	 */
	private static final long LOCAL_PAUSE = Duration.ofMillis(100).toNanos();

	/**
	 * The number of consecutive status requests that must time out before a connection is
	 * considered broken.
	 */
	private static final int TIMEOUTS_BEFORE_RECONNECT = 3;

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final DataSetChoice dataSets;

	private final StatusRequests statusRequests;

	private final ServerChoice servers;

	private final LeaderSearch leaders;

	private final Rejections rejections;

	private final SearchRounds rounds;

	private final Listener listener;

	private final long statusInterval;

	private final AtomicBoolean askLocalPlanned = new AtomicBoolean();

	private volatile long verifiedAt;

	/**
	 * The time at which the read server last included its status in a keep-alive reply.
	 */
	private long statusAt;

	Router(ClientSettings settings, ClientThread thread, ServerRoutes routes, DataSetChoice dataSets, BackOff backOff,
			Listener listener) {
		this.thread = thread;
		this.routes = routes;
		this.dataSets = dataSets;
		this.statusRequests = new StatusRequests(thread, routes, this);
		this.servers = new ServerChoice(routes, dataSets, this.statusRequests, listener::serverFound);
		this.leaders = new LeaderSearch(settings.displayName(), routes, this.statusRequests, listener);
		this.rejections = new Rejections(settings.displayName(), routes);
		this.rounds = new SearchRounds(thread, backOff, this::searchRound);
		this.listener = listener;
		this.statusInterval = settings.statusInterval().toNanos();
		this.verifiedAt = thread.nanoTime() - VERIFY_PAUSE;
	}

	void start() {
		this.thread.execute(() -> {
			this.rounds.begin(true);
			searchRound();
		});
		this.statusAt = this.thread.nanoTime() - this.statusInterval;
		schedulePoll();
	}

	/**
	 * Returns the read server, which handles reads and streams, or {@code null} if there
	 * is none. The local server is preferred whenever it is serving requests.
	 */
	@Nullable ServerRoute readServer() {
		return this.servers.readServer;
	}

	@Nullable ServerRoute leader() {
		return this.leaders.leader;
	}

	/**
	 * Returns the next server in round-robin order, for retrying a read.
	 */
	ServerRoute other() {
		// Until a data set is selected, use only the local server. A request without a
		// data set ID would be accepted even by a server of a different cluster.
		ServerRoute local = this.routes.local();
		return (local != null && dataSet() == 0) ? local : this.routes.next();
	}

	/**
	 * Returns the data set ID to send with requests, or 0 if none has been selected and
	 * any data set is acceptable.
	 */
	long dataSet() {
		return this.dataSets.chosen();
	}

	/**
	 * Returns the highest leader term that has been seen in the current data set.
	 */
	long term() {
		return this.leaders.term;
	}

	/**
	 * Returns the latest status reported by the read server, or {@code null} if there is
	 * none yet.
	 */
	@Nullable ReportedStatus lastStatus() {
		return this.servers.lastStatus;
	}

	/**
	 * Returns whether the client bypasses the local server because that server is not
	 * serving requests.
	 */
	boolean bypassesLocal() {
		ServerRoute local = this.routes.local();
		return local != null && !local.serves && readServer() != local;
	}

	/**
	 * Returns the reason why a responding server was most recently rejected as the read
	 * server. The reason is reset to {@code null} when a read server is selected.
	 */
	@Nullable String skipReason() {
		return this.servers.skipReason;
	}

	/**
	 * Returns the address of the leader if other servers can reach the leader but this
	 * client cannot, and {@code null} otherwise. Writes fail in this situation, because
	 * followers do not forward them.
	 */
	@Nullable ServerAddress unreachableLeader() {
		ReportedStatus last = lastStatus();
		return (last != null && readServer() != null) ? this.leaders.unreachable(last) : null;
	}

	/**
	 * Returns the reason if all servers reject this client, and {@code null} otherwise.
	 * See {@link Rejections#reason}.
	 */
	@Nullable String rejection() {
		return this.rejections.reason();
	}

	/**
	 * Returns a predicate that tests whether every server has been queried since a given
	 * time without reporting a leader. See {@link StatusRequests#leaderlessSince}.
	 */
	LongPredicate leaderlessSince() {
		return this.statusRequests.leaderlessSince();
	}

	/**
	 * Handles a call that failed with a connection error. If the request was sent, the
	 * server is treated as lost. If it was not sent, the connection may be either broken
	 * or just congested, so a status request is sent to find out which.
	 */
	void failed(ServerRoute route, LinkException failure) {
		if (route == leader() || route == readServer()) {
			this.thread.execute(failure.sent() ? () -> lose(route) : () -> this.statusRequests.ask(route));
		}
	}

	/**
	 * Stops using a server on which streams keep failing, and starts looking for another
	 * server.
	 */
	void abandon(ServerRoute route) {
		this.thread.execute(() -> lose(route));
	}

	/**
	 * Handles a write that was rejected by the presumed leader, by checking which server
	 * is the leader now.
	 */
	void rejected(ServerRoute route, Refusal refusal) {
		if (refusal.getCode() != Refusal.Code.NOT_LEADER) {
			verify();
			return;
		}
		this.thread.execute(() -> {
			if (route == leader()) {
				this.leaders.markNotLeader(route);
				searchIfIncomplete();
				this.statusRequests.askHinted(refusal.getLeader(), route, StatusRequests.MAX_HINTS);
			}
		});
	}

	/**
	 * Re-checks the status of the read server and the leader, for example because a
	 * response is overdue or the leader rejected a request. Calls are rate-limited.
	 */
	void verify() {
		if (this.thread.nanoTime() - this.verifiedAt >= VERIFY_PAUSE) {
			this.verifiedAt = this.thread.nanoTime();
			this.thread.execute(() -> askServers(!readServerTracksLeader()));
		}
	}

	/**
	 * Requests the status of every server, because the information that the router has
	 * may be outdated.
	 */
	void refresh() {
		this.thread.execute(this.statusRequests::askAllAgain);
	}

	/**
	 * Speeds up the search for a leader because a write is waiting.
	 */
	void hurry() {
		this.thread.execute(this.rounds::hurry);
	}

	private void schedulePoll() {
		this.thread.schedule(this::poll, this.statusInterval);
	}

	private void poll() {
		schedulePoll();
		this.routes.closeIdle(readServer(), leader(), this.thread.nanoTime());
		this.statusRequests.ask(this.routes.local());
		if (this.thread.nanoTime() - this.statusAt >= this.statusInterval) {
			this.statusRequests.ask(readServer());
		}
		ServerRoute leader = leader();
		if (leader != null && !leader.isDisconnected()) {
			this.statusRequests.ask(leader);
		}
		this.listener.statusChanged();
	}

	private boolean isComplete() {
		return leader() != null && this.servers.isServed();
	}

	private boolean isSearchNeeded() {
		return readServer() == null || this.listener.needsLeader();
	}

	private void searchIfIncomplete() {
		if (!isComplete()) {
			this.rounds.begin(isSearchNeeded());
		}
		ServerRoute local = this.routes.local();
		if (local != null && (readServer() != local || !local.serves)) {
			this.thread.loop.scheduleOnce(this.askLocalPlanned, () -> this.statusRequests.ask(local), LOCAL_PAUSE);
		}
	}

	private void searchRound() {
		if (isComplete()) {
			this.rounds.end();
			return;
		}
		this.rounds.planNext(isSearchNeeded());
		askServers(true);
	}

	private void askServers(boolean includeNext) {
		this.statusRequests.ask(readServer());
		this.statusRequests.ask(leader());
		if (includeNext) {
			this.statusRequests.ask(this.routes.next());
		}
	}

	/**
	 * Returns whether the read server can be expected to report a change of the leader. A
	 * slow response is then no reason to connect to further servers, whose handshakes
	 * would slow down a busy cluster even more. A remote leader may be paused, and would
	 * report nothing.
	 */
	private boolean readServerTracksLeader() {
		ServerRoute server = readServer();
		ReportedStatus status = lastStatus();
		return server != null && (server.isLocal() || server != leader()) && isComplete() && status != null
				&& status.knowsLeader() && !status.isDegraded();
	}

	/**
	 * Processes a status that a server has included in the reply to another call.
	 */
	void statusReceived(ServerRoute route, StatusReply reply) {
		if (route == readServer()) {
			this.statusAt = this.thread.nanoTime();
			ReportedStatus status = new ReportedStatus(reply, this.statusAt);
			chooseDataSet(route, status);
			consider(route, status, StatusRequests.MAX_HINTS);
		}
	}

	@Override
	public void answered(StatusRequests.StatusRequest request, @Nullable ReportedStatus status) {
		ServerRoute route = request.server;
		this.rejections.notRejectedBy(route);
		if (status == null) {
			request.end(false);
			lose(route);
			return;
		}
		route.identity = ServerAddress.parse(status.reply().getSelf());
		chooseDataSet(route, status);
		request.end(status.knowsLeader() && !status.isClient() && this.dataSets.allows(status.dataSet()));
		consider(route, status, request.hints);
	}

	private void chooseDataSet(ServerRoute route, ReportedStatus status) {
		if (this.servers.chooseDataSet(route, status)) {
			this.servers.leave(readServer());
			this.leaders.reset();
			// Close the other connections, because responses that are still in flight on
			// them would refer to the old data set.
			this.routes.dropAllBut(route);
			this.listener.dataReplaced();
		}
	}

	private void consider(ServerRoute route, ReportedStatus status, int hints) {
		route.noteStatus(this.dataSets.allows(status.dataSet()) && status.serves());
		List<ServerAddress> peers = status.reply().getPeersList().stream().map(ServerAddress::parse).toList();
		if (route.serves && status.knowsLeader() && status.term() >= term()) {
			this.routes.learn(peers);
		}
		else {
			this.routes.add(peers);
		}
		if (this.servers.answered(route, status, leader())) {
			this.leaders.answered(route, status, route == readServer(), hints);
			if (!route.serves || !status.isLeader()) {
				this.servers.leaveIfIsolated(route, status, leader());
			}
		}
		else {
			this.leaders.markNotLeader(route);
		}
		if (!route.serves && !isComplete()) {
			this.statusRequests.ask(leader(), 0);
			this.statusRequests.askHinted(status.leader(), route, hints);
		}
		searchIfIncomplete();
		this.listener.statusChanged();
	}

	/**
	 * Handles a status request that failed or timed out. What a timeout means depends on
	 * the history of the connection:
	 * <ul>
	 * <li>If the server has replied to other calls in the meantime, it is only slow and
	 * remains in use.
	 * <li>If the server has never responded, the transport is still connecting, so the
	 * connection is kept.
	 * <li>Otherwise, the client switches to other servers. The connection is closed only
	 * after several timeouts, because a new handshake would add to the load of a server
	 * that is merely busy. Closing it immediately fails the calls that are pending on it.
	 * </ul>
	 */
	@Override
	public void unanswered(ServerRoute route, LinkException failure, boolean silent) {
		if (failure.refused()) {
			this.rejections.rejectedBy(route, failure, this.thread.nanoTime());
		}
		else {
			this.rejections.notRejectedBy(route);
			if (lastStatus() == null) {
				this.rejections.logBeforeFirstAnswer(failure);
			}
		}
		if (silent && route.replied) {
			return;
		}
		if (silent && route.answered && ++route.timeouts >= TIMEOUTS_BEFORE_RECONNECT) {
			this.routes.drop(route);
		}
		lose(route);
	}

	private void lose(ServerRoute route) {
		route.reached = false;
		this.leaders.lose(route, lastStatus(), this.thread.nanoTime());
		this.servers.leave(route);
		searchIfIncomplete();
		this.listener.statusChanged();
	}

	/**
	 * Callback for routing changes. All methods are called on the client thread.
	 */
	interface Listener {

		/**
		 * Called when a new leader has been found, or when the same leader has been
		 * re-elected in a new term.
		 */
		void leaderFound(ServerRoute leader);

		/**
		 * Called when a server has been selected for reads and streams.
		 */
		void serverFound();

		/**
		 * Called when the client has switched to a different data set.
		 */
		void dataReplaced();

		/**
		 * Called when the view of the cluster may have changed, because a server has
		 * reported its status or has failed to respond in time.
		 */
		void statusChanged();

		/**
		 * Returns whether a write is waiting for a leader.
		 */
		boolean needsLeader();

	}

}
