package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the leader, and the server that this client uses for reads and streams, and finds
 * both again when they are lost. Calls read the result with one volatile read; all else
 * runs on the client's thread.
 * <p>
 * The router asks servers for their status. Each answers with its role, its term and the
 * leader it knows. A search asks one server after the other, and at once also the leader
 * that an answer names. While writes wait for a leader, only a server that says of itself
 * that it leads is taken for the leader.
 * <p>
 * A server with the role of a client only tells where the others are. A server that
 * starts or stops is used only until another one answers. The server in this process is
 * used whenever it serves. Servers with other data than that of the {@link DataSetChoice}
 * are not used at all.
 */
final class Router {

	private static final Logger logger = LoggerFactory.getLogger(Router.class);

	/** A server that does not answer the question for its status in time is lost. */
	private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

	/**
	 * Callers that retry all the time while no server answers cause no more questions.
	 */
	private static final long ASK_ALL_PAUSE = Duration.ofMillis(100).toNanos();

	private static final long VERIFY_PAUSE = Duration.ofMillis(250).toNanos();

	/** How often the server in this process is asked while it does not serve. */
	private static final long LOCAL_PAUSE = Duration.ofMillis(100).toNanos();

	/** No leader stays in office for so long after the election of another one. */
	private static final long OLDER_TERM_LIMIT = Duration.ofSeconds(10).toNanos();

	/** How many times in a row the leader that an answer names is asked at once. */
	private static final int MAX_HINTS = 3;

	/** Servers that all start at the same time may not know their clusters yet. */
	private static final long REJECTION_DELAY = Duration.ofSeconds(1).toNanos();

	private static final int MAX_LOGGED_FAILURES = 16;

	/** The followers of a leader that has died have noticed it by then. */
	private static final long UNREACHABLE_LIMIT = Duration.ofSeconds(3).toNanos();

	/** After so many answers without a leader, while there is one, a server is left. */
	private static final int MAX_ANSWERS_WITHOUT_LEADER = 2;

	private final String cluster;

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final DataSetChoice dataSets;

	private final Search search;

	private final Listener listener;

	private final long statusInterval;

	private volatile @Nullable ServerRoute used;

	private volatile @Nullable ServerRoute leader;

	private volatile long term;

	private volatile @Nullable Status lastStatus;

	/** When each server was asked that then did not answer, or knew no leader. */
	private final Map<ServerAddress, Long> leaderless = new HashMap<>();

	/** Servers that reject this client. */
	private final Set<ServerAddress> rejecting = new HashSet<>();

	private long rejectedByAllSince;

	/** Why servers were not reached, as logged before the first answer. */
	private final Set<String> loggedFailures = new HashSet<>();

	private volatile @Nullable String rejection;

	/** All servers are to be asked after this moment. */
	private long askAllFrom;

	private long askedAllAt;

	private boolean askAllPlanned;

	/** Since when only leaders of an older term are found. */
	private @Nullable Long olderTermSince;

	private boolean askLocalPlanned;

	/** Whether all servers were asked for the first choice of a data set. */
	private boolean surveyed;

	/**
	 * The data set that the server in this process has or joins, unless it is a client.
	 * No other is used: a listed server may belong to another cluster.
	 */
	private @Nullable Long localDataSet;

	private volatile @Nullable String passedOver;

	/** The leader by the word of the server in use, while it does not answer here. */
	private volatile @Nullable Lost lostLeader;

	private volatile long verifiedAt;

	/** When the server in use last sent its status with another answer. */
	private long statusAt;

	Router(ClientSettings settings, ClientThread thread, ServerRoutes routes, DataSetChoice dataSets, BackOff backOff,
			Listener listener) {
		this.cluster = settings.cluster();
		this.thread = thread;
		this.routes = routes;
		this.dataSets = dataSets;
		this.search = new Search(thread, backOff, this::searchRound);
		this.listener = listener;
		this.statusInterval = settings.statusInterval().toNanos();
		this.askedAllAt = thread.nanoTime() - ASK_ALL_PAUSE;
		this.verifiedAt = thread.nanoTime() - VERIFY_PAUSE;
	}

	void start() {
		this.used = this.routes.local();
		this.thread.execute(() -> {
			this.search.begin(true);
			searchRound();
		});
		this.statusAt = this.thread.nanoTime() - this.statusInterval;
		this.thread.schedule(this::poll, this.statusInterval);
	}

	/**
	 * Whether the server in this process does not serve, and other servers are used
	 * instead.
	 */
	boolean bypassesLocal() {
		ServerRoute local = this.routes.local();
		return local != null && !local.serves && this.used != local;
	}

	/** Why a server that answered was last not used; none once another one is. */
	@Nullable String passedOver() {
		return this.passedOver;
	}

	/** The server for reads and streams: that in this process, if it serves. */
	@Nullable ServerRoute used() {
		return this.used;
	}

	@Nullable ServerRoute leader() {
		return this.leader;
	}

	/**
	 * The leader, if only other servers reach it. Writes are not relayed, so they fail.
	 */
	@Nullable ServerAddress unreachableLeader() {
		Lost lost = this.lostLeader;
		Status last = this.lastStatus;
		return (lost != null && last != null && this.leader == null && this.used != null
				&& last.receivedAt - lost.since > UNREACHABLE_LIMIT) ? lost.server : null;
	}

	/** The data set that requests name; 0 for any. */
	long dataSet() {
		return this.dataSets.chosen();
	}

	/** The highest term of a leader that was found in this data set. */
	long term() {
		return this.term;
	}

	/** What the server in use last said about the cluster. */
	@Nullable Status lastStatus() {
		return this.lastStatus;
	}

	/**
	 * Why no server can be used, and waiting does not help: all have rejected this client
	 * for a while. A server that cannot be reached may be starting with other settings.
	 */
	@Nullable String rejection() {
		return this.rejection;
	}

	/**
	 * Tells of a moment on the monotonic clock whether every server was asked after it
	 * and none knows a leader. A single server may be cut off from the others.
	 */
	LongPredicate leaderlessSince() {
		List<@Nullable Long> asked = new ArrayList<>();
		this.routes.servers().forEach((server) -> asked.add(this.leaderless.get(server)));
		return (moment) -> asked.stream().allMatch((at) -> at != null && at - moment >= 0);
	}

	/** The next server in turn, for the second attempt of a read. */
	ServerRoute other() {
		// A request without a data set would be answered by a server of any cluster.
		ServerRoute local = this.routes.local();
		return (local != null && dataSet() == 0) ? local : this.routes.next();
	}

	/**
	 * A call failed. If it was not sent, the connection may be broken or just full: the
	 * next question to the server shows which.
	 */
	void failed(ServerRoute route, LinkException failure) {
		if (route == this.leader || route == this.used) {
			this.thread.execute(failure.sent() ? () -> lose(route) : () -> ask(route, MAX_HINTS));
		}
	}

	/** The server in use does not serve streams: another one is looked for. */
	void abandon(ServerRoute route) {
		this.thread.execute(() -> lose(route));
	}

	/** The server that was taken for the leader rejected a write. */
	void rejected(ServerRoute route, Refusal refusal) {
		if (refusal.getCode() != Refusal.Code.NOT_LEADER) {
			verify();
			return;
		}
		this.thread.execute(() -> {
			if (route == this.leader) {
				this.leader = null;
				searchIfIncomplete();
				askHinted(refusal.getLeader(), route, MAX_HINTS);
			}
		});
	}

	/** Checks the servers in use: an answer is late, or the leader cannot do its work. */
	void verify() {
		if (this.thread.nanoTime() - this.verifiedAt >= VERIFY_PAUSE) {
			this.verifiedAt = this.thread.nanoTime();
			this.thread.execute(this::askUsedAndNext);
		}
	}

	/** Asks every server for its status, because what is known may be out of date. */
	void refresh() {
		this.thread.execute(() -> {
			this.askAllFrom = this.thread.nanoTime();
			planAskAll();
		});
	}

	private void planAskAll() {
		if (!this.askAllPlanned) {
			this.askAllPlanned = true;
			this.thread.schedule(this::askAll, Math.max(0, this.askedAllAt + ASK_ALL_PAUSE - this.thread.nanoTime()));
		}
	}

	private void askAll() {
		this.askAllPlanned = false;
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
				// The question would fail with the last attempt to connect.
				this.routes.drop(route);
			}
			ask(this.routes.to(server), MAX_HINTS);
		}
	}

	/** A write waits for a leader. */
	void hurry() {
		this.thread.execute(this.search::hurry);
	}

	/** A server has sent its status with the answer to another call. */
	void statusReceived(ServerRoute route, StatusReply status) {
		if (route == this.used) {
			this.statusAt = this.thread.nanoTime();
			chooseDataSet(route, status);
			answered(route, status, MAX_HINTS);
		}
	}

	private void poll() {
		this.thread.schedule(this::poll, this.statusInterval);
		this.routes.closeIdle(this.used, this.leader, this.thread.nanoTime());
		ServerRoute local = this.routes.local();
		if (local != null) {
			ask(local, MAX_HINTS);
		}
		if (this.thread.nanoTime() - this.statusAt >= this.statusInterval) {
			ask(this.used, MAX_HINTS);
		}
		ServerRoute leading = this.leader;
		if (leading != null && !leading.isDisconnected()) {
			ask(leading, MAX_HINTS);
		}
		this.listener.statusChanged();
	}

	private void searchIfIncomplete() {
		if (this.leader == null || !isServed()) {
			this.search.begin(isSearchNeeded());
		}
		ServerRoute local = this.routes.local();
		if (local != null && (this.used != local || !local.serves) && !this.askLocalPlanned) {
			this.askLocalPlanned = true;
			this.thread.schedule(() -> {
				this.askLocalPlanned = false;
				ask(local, MAX_HINTS);
			}, LOCAL_PAUSE);
		}
	}

	private boolean isServed() {
		ServerRoute present = this.used;
		return present != null && present.serves;
	}

	private boolean isSearchNeeded() {
		return this.used == null || this.listener.needsLeader();
	}

	private void searchRound() {
		if (this.leader != null && isServed()) {
			this.search.end();
			return;
		}
		this.search.planNext(isSearchNeeded());
		askUsedAndNext();
	}

	private void askUsedAndNext() {
		ask(this.used, MAX_HINTS);
		ask(this.leader, MAX_HINTS);
		ask(this.routes.next(), MAX_HINTS);
	}

	private void ask(@Nullable ServerRoute route, int hints) {
		if (route != null && !route.asked) {
			route.noteQuestion(this.thread.nanoTime());
			new StatusCall(route, hints).send(CallRequest.newBuilder().setStatus(StatusQuery.getDefaultInstance()));
		}
	}

	/** Asks the server that another one takes for the leader. */
	private void askHinted(String hint, ServerRoute from, int hints) {
		if (!hint.isEmpty() && hints > 0) {
			ServerRoute hinted = this.routes.to(ServerAddress.parse(hint));
			if (hinted != from) {
				ask(hinted, hints - 1);
			}
		}
	}

	private void chooseDataSet(ServerRoute route, StatusReply reply) {
		if (route.isLocal()) {
			this.localDataSet = isClient(reply) ? null : reply.getDataSet();
		}
		if (isClient(reply) || (this.localDataSet != null && this.localDataSet != reply.getDataSet())) {
			return;
		}
		long before = dataSet();
		this.dataSets.answered(reply, serves(reply), route.isLocal(), (moment) -> leaderlessSince().test(moment),
				this.thread.nanoTime());
		if (dataSet() == 0 && reply.getDataSet() != 0 && serves(reply) && !this.surveyed) {
			this.surveyed = true;
			this.routes.servers().forEach((server) -> ask(this.routes.to(server), MAX_HINTS));
		}
		if (dataSet() != before) {
			this.leaderless.clear();
			if (before != 0) {
				forgetData(route);
			}
		}
	}

	/** Ends the calls to all other servers: their answers would be about the old data. */
	private void forgetData(ServerRoute next) {
		this.used = null;
		this.leader = null;
		this.term = 0;
		this.routes.dropAllBut(next);
		this.listener.dataReplaced();
	}

	private void answered(ServerRoute route, StatusReply reply, int hints) {
		route.answered = true;
		boolean allowed = this.dataSets.allows(reply.getDataSet());
		route.serves = allowed && serves(reply);
		List<ServerAddress> peers = reply.getPeersList().stream().map(ServerAddress::parse).toList();
		if (route.serves && !reply.getLeader().isEmpty() && reply.getTerm() >= this.term) {
			this.routes.learn(peers);
		}
		else {
			this.routes.add(peers);
		}
		if (isClient(reply)) {
			passOver(route, "has no vote");
		}
		else if (allowed || (dataSet() == 0 && !serves(reply))) {
			consider(route, reply, hints);
		}
		else {
			passOver(route, (dataSet() != 0) ? "has other data than this process has used so far"
					: "has answered, but the others are still being asked");
		}
		if (!route.serves && (this.leader == null || !isServed())) {
			ask(this.leader, 0);
			askHinted(reply.getLeader(), route, hints);
		}
		route.reached = true;
		searchIfIncomplete();
		this.listener.statusChanged();
	}

	private static boolean isClient(StatusReply reply) {
		return reply.getRole().equals(ClusterRole.CLIENT.name());
	}

	private static boolean serves(StatusReply reply) {
		return !isClient(reply) && !reply.getStatus().equals(ClusterStatus.STARTING.name())
				&& !reply.getStatus().equals(ClusterStatus.STOPPED.name());
	}

	private void passOver(ServerRoute route, String reason) {
		if (route == this.leader) {
			this.leader = null;
		}
		if (route == this.used) {
			this.used = null;
		}
		if (this.used == null && !route.isLocal()) {
			this.passedOver = "server %s %s".formatted(route, reason);
		}
	}

	/** Decides whether a server is used, and whether it or another one leads. */
	private void consider(ServerRoute route, StatusReply reply, int hints) {
		ServerRoute leading = this.leader;
		if (leading != null && leading != route && isDegraded(reply)
				&& (route.isLocal() || !reply.getLeader().isEmpty())) {
			if (this.used == route || this.used == null) {
				use(leading);
				ask(leading, 0);
			}
		}
		else if (this.used == null || (this.used != route && route.serves && (route.isLocal() || !isServed()))) {
			use(route);
		}
		if (route == this.used) {
			Lost lost = this.lostLeader;
			if (lost != null && (!lost.server.toString().equals(reply.getLeader()) || reply.getTerm() != lost.term)) {
				this.lostLeader = null;
			}
			this.lastStatus = new Status(reply, this.thread.nanoTime());
		}
		if (route.serves && reply.getRole().equals(ClusterRole.LEADER.name())) {
			follow(route, reply.getTerm());
		}
		else {
			if (route == this.leader) {
				this.leader = null;
			}
			if (route.serves && (this.leader == null || reply.getTerm() > this.term)) {
				learnOfLeader(route, reply, hints);
			}
			leaveIfIsolated(route, reply);
		}
	}

	/**
	 * Whether a server does not keep up, or cannot relay to the leader. Its clients,
	 * their heartbeats included, use the leader then.
	 */
	private static boolean isDegraded(StatusReply reply) {
		return reply.getStatus().equals(ClusterStatus.UNAVAILABLE.name())
				|| reply.getStatus().equals(ClusterStatus.READ_ONLY.name());
	}

	private void use(ServerRoute route) {
		this.used = route;
		this.passedOver = null;
		this.listener.serverFound();
	}

	/**
	 * While no write waits for a leader, the word of the server in use is enough: a later
	 * write finds out. So an election does not bring all clients to the new leader.
	 */
	private void learnOfLeader(ServerRoute route, StatusReply reply, int hints) {
		if (route != this.used || reply.getLeader().isEmpty() || this.listener.needsLeader()
				|| this.lostLeader != null) {
			askHinted(reply.getLeader(), route, hints);
			return;
		}
		ServerRoute hinted = this.routes.to(ServerAddress.parse(reply.getLeader()));
		if (hinted != route) {
			follow(hinted, reply.getTerm());
		}
	}

	private void follow(ServerRoute route, long newTerm) {
		if ((newTerm < this.term && !hasTermGoneBack(route)) || (newTerm == this.term && route == this.leader)) {
			return;
		}
		this.olderTermSince = null;
		this.lostLeader = null;
		this.term = newTerm;
		logger.info("Client of cluster %s: the leader is %s, term %s".formatted(this.cluster, route, newTerm));
		this.leader = route;
		this.listener.leaderFound(route);
	}

	/** An older copy of the data directories has the same data set, but a lower term. */
	private boolean hasTermGoneBack(ServerRoute olderLeader) {
		long now = this.thread.nanoTime();
		if (this.leader != null || this.olderTermSince == null) {
			this.olderTermSince = (this.leader != null) ? null : now;
			return false;
		}
		if (now - this.olderTermSince < OLDER_TERM_LIMIT) {
			return false;
		}
		logger.warn(
				"Client of cluster {}: {} leads in a term before {}. If older copies of the data directories were put back, restart this process: its watches and leases cannot be trusted",
				this.cluster, olderLeader, this.term);
		return true;
	}

	/** A server in use that is cut off from the others is left for another one. */
	private void leaveIfIsolated(ServerRoute route, StatusReply reply) {
		ServerRoute leading = this.leader;
		boolean isolated = reply.getLeader().isEmpty() && leading != null && route == this.used && !route.isLocal();
		route.answersWithoutLeader = isolated ? route.answersWithoutLeader + 1 : 0;
		if (route.answersWithoutLeader < MAX_ANSWERS_WITHOUT_LEADER) {
			return;
		}
		if (leading != null && leading.isDisconnected()) {
			ask(leading, MAX_HINTS);
		}
		else {
			this.used = null;
			this.routes.drop(route);
		}
	}

	/**
	 * No answer came in time. A server that has answered other calls is only slow. A
	 * connection that never brought an answer is still being made by the transport. Any
	 * other is broken, and the calls that wait on it fail now.
	 */
	private void silent(ServerRoute route) {
		if (!route.hasRepliedSinceQuestion()) {
			if (route.answered) {
				this.routes.drop(route);
			}
			lose(route);
		}
	}

	private void lose(ServerRoute route) {
		route.reached = false;
		Status last = this.lastStatus;
		if (this.lostLeader == null && last != null && !last.reply.getLeader().isEmpty()) {
			ServerAddress named = ServerAddress.parse(last.reply.getLeader());
			this.lostLeader = route.isTo(named) ? new Lost(named, last.reply.getTerm(), this.thread.nanoTime()) : null;
		}
		if (route == this.leader) {
			logger
				.info("Client of cluster %s: lost the leader %s, looking for a new one".formatted(this.cluster, route));
			this.leader = null;
		}
		if (route == this.used) {
			this.used = null;
		}
		searchIfIncomplete();
		this.listener.statusChanged();
	}

	private void noteRejection(ServerRoute route, @Nullable LinkException failure) {
		if (failure == null || !failure.refused()) {
			this.rejecting.remove(route.identity());
			this.rejection = null;
			return;
		}
		long now = this.thread.nanoTime();
		if (!isRejectedByAll()) {
			this.rejectedByAllSince = now;
		}
		this.rejecting.add(route.identity());
		if (isRejectedByAll() && now - this.rejectedByAllSince > REJECTION_DELAY) {
			this.rejection = ("all servers reject this process: %s. Compare submarine.cluster.security.*, the environment and the name"
					+ " of the cluster with the settings of the servers")
				.formatted(failure.getMessage());
		}
		// The next question connects anew.
		this.routes.drop(route);
	}

	/**
	 * A wrong name or port would otherwise look like a cluster that has not started yet.
	 */
	private void logIfNeverAnswered(LinkException failure) {
		if (this.lastStatus == null && this.routes.local() == null && !failure.refused()
				&& this.loggedFailures.size() < MAX_LOGGED_FAILURES
				&& this.loggedFailures.add(String.valueOf(failure.getMessage()))) {
			logger.info("Client of cluster {}: no server has answered yet: {}", this.cluster, failure.getMessage());
		}
	}

	private boolean isRejectedByAll() {
		return this.rejecting.containsAll(this.routes.servers());
	}

	/** The question to one server for its status. */
	private final class StatusCall extends EngineCall {

		private final int hints;

		StatusCall(ServerRoute route, int hints) {
			super(Router.this.thread, route, ANSWER_LIMIT);
			this.hints = hints;
		}

		@Override
		void answered(CallReply reply) {
			noteRejection(this.server, null);
			if (reply.hasStatus()) {
				this.server.identify(ServerAddress.parse(reply.getStatus().getSelf()));
				chooseDataSet(this.server, reply.getStatus());
				ended(!reply.getStatus().getLeader().isEmpty() && !isClient(reply.getStatus())
						&& Router.this.dataSets.allows(reply.getStatus().getDataSet()));
				Router.this.answered(this.server, reply.getStatus(), this.hints);
			}
			else {
				ended(false);
				lose(this.server);
			}
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			ended(false);
			noteRejection(this.server, failure);
			logIfNeverAnswered(failure);
			if (silent) {
				silent(this.server);
			}
			else {
				lose(this.server);
			}
		}

		private void ended(boolean knowsLeader) {
			this.server.asked = false;
			for (ServerAddress server : Router.this.routes.servers()) {
				if (this.server.isTo(server)) {
					Router.this.leaderless.compute(server, (same, before) -> knowsLeader ? null : this.begin);
				}
			}
		}

	}

	/** A status, and when it was received on the monotonic clock. */
	record Status(StatusReply reply, long receivedAt) {

	}

	private record Lost(ServerAddress server, long term, long since) {
	}

	/** Called on the client's thread. */
	interface Listener {

		/** Another server leads, or the same one in another term. */
		void leaderFound(ServerRoute leader);

		/** There is a server for reads and streams. */
		void serverFound();

		/** Another data set is used from now on. */
		void dataReplaced();

		/** A server has answered, or has not in time. */
		void statusChanged();

		/** Whether a write waits for a leader. */
		boolean needsLeader();

	}

}
