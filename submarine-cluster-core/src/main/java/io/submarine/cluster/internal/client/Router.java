package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * Tells calls where to go, with one volatile read. It decides when servers are asked for
 * their status ({@link StatusQuestions}), and passes the answers to the
 * {@link ServerChoice}, the {@link LeaderSearch} and the {@link Rejections}, on the
 * client's thread.
 * <p>
 * Each answer has the server's role, its term and the leader it knows. While the leader
 * or a server for reads is missing, one server after the other is asked, and at once also
 * the leader that an answer names.
 */
final class Router implements StatusQuestions.Listener {

	private static final long VERIFY_PAUSE = Duration.ofMillis(250).toNanos();

	/** How often the server in this process is asked while it does not serve. */
	private static final long LOCAL_PAUSE = Duration.ofMillis(100).toNanos();

	private final ClientThread thread;

	private final ServerRoutes routes;

	private final DataSetChoice dataSets;

	private final StatusQuestions questions;

	private final ServerChoice servers;

	private final LeaderSearch leaders;

	private final Rejections rejections;

	private final SearchRounds rounds;

	private final InstanceSearch instances;

	private final @Nullable ServerAddress name;

	private final Listener listener;

	private final long statusInterval;

	private boolean askLocalPlanned;

	private volatile long verifiedAt;

	/** When the server in use last sent its status with another answer. */
	private long statusAt;

	Router(ClientSettings settings, ClientThread thread, ServerRoutes routes, InstanceSearch instances,
			DataSetChoice dataSets, BackOff backOff, Listener listener) {
		this.instances = instances;
		this.name = settings.name();
		this.thread = thread;
		this.routes = routes;
		this.dataSets = dataSets;
		this.questions = new StatusQuestions(thread, routes, this);
		this.servers = new ServerChoice(routes, dataSets, this.questions, listener::serverFound);
		this.leaders = new LeaderSearch(settings.cluster(), routes, this.questions, listener);
		this.rejections = new Rejections(settings.cluster(), routes);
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
		this.thread.schedule(this::poll, this.statusInterval);
	}

	/** The server for reads and streams: that in this process, if it serves. */
	@Nullable ServerRoute used() {
		return this.servers.used();
	}

	@Nullable ServerRoute leader() {
		return this.leaders.leader();
	}

	/** The next server in turn, for the second attempt of a read. */
	ServerRoute other() {
		// A request without a data set would be answered by a server of any cluster.
		ServerRoute local = this.routes.local();
		return (local != null && dataSet() == 0) ? local : this.routes.next();
	}

	/** The data set that requests name; 0 for any. */
	long dataSet() {
		return this.dataSets.chosen();
	}

	/** The highest term of a leader that was found in this data set. */
	long term() {
		return this.leaders.term();
	}

	/** What the server in use last reported about the cluster. */
	@Nullable ReportedStatus lastStatus() {
		return this.servers.lastStatus();
	}

	/**
	 * Whether the server in this process does not serve, and other servers are used
	 * instead.
	 */
	boolean bypassesLocal() {
		ServerRoute local = this.routes.local();
		return local != null && !local.serves() && used() != local;
	}

	/** Why a server that answered was last not used; null once another one is. */
	@Nullable String passedOver() {
		return this.servers.passedOver();
	}

	/**
	 * The leader, if only other servers reach it. Writes are not relayed, so they fail.
	 */
	@Nullable ServerAddress unreachableLeader() {
		ReportedStatus last = lastStatus();
		return (last != null && used() != null) ? this.leaders.unreachable(last) : null;
	}

	/** See {@link Rejections#reason}. */
	@Nullable String rejection() {
		return this.rejections.reason();
	}

	/** See {@link StatusQuestions#leaderlessSince}. */
	LongPredicate leaderlessSince() {
		return this.questions.leaderlessSince();
	}

	/**
	 * A call failed. If it was not sent, the connection may be broken or just full: the
	 * next question to the server shows which.
	 */
	void failed(ServerRoute route, LinkException failure) {
		if (route == leader() || route == used()) {
			this.thread.execute(failure.sent() ? () -> lose(route) : () -> this.questions.ask(route));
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
			if (route == leader()) {
				this.leaders.doesNotLead(route);
				searchIfIncomplete();
				this.questions.askHinted(refusal.getLeader(), route, StatusQuestions.MAX_HINTS);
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
		this.thread.execute(this.questions::askAllAgain);
	}

	/** A write waits for a leader. */
	void hurry() {
		this.thread.execute(this.rounds::hurry);
	}

	private void poll() {
		this.thread.schedule(this::poll, this.statusInterval);
		this.routes.closeIdle(used(), leader(), this.thread.nanoTime());
		this.questions.ask(this.routes.local());
		if (this.thread.nanoTime() - this.statusAt >= this.statusInterval) {
			this.questions.ask(used());
		}
		ServerRoute leader = leader();
		if (leader != null && !leader.isDisconnected()) {
			this.questions.ask(leader);
		}
		this.listener.statusChanged();
	}

	private boolean isComplete() {
		return leader() != null && this.servers.isServed();
	}

	private boolean isSearchNeeded() {
		return used() == null || this.listener.needsLeader();
	}

	private void searchIfIncomplete() {
		if (!isComplete()) {
			this.rounds.begin(isSearchNeeded());
		}
		ServerRoute local = this.routes.local();
		if (local != null && (used() != local || !local.serves()) && !this.askLocalPlanned) {
			this.askLocalPlanned = true;
			this.thread.schedule(() -> {
				this.askLocalPlanned = false;
				this.questions.ask(local);
			}, LOCAL_PAUSE);
		}
	}

	private void searchRound() {
		if (isComplete()) {
			this.rounds.end();
			return;
		}
		this.rounds.planNext(isSearchNeeded());
		this.instances.lookUp((instance) -> this.questions.ask(this.routes.to(instance)));
		askUsedAndNext();
	}

	private void askUsedAndNext() {
		this.questions.ask(used());
		this.questions.ask(leader());
		this.questions.ask(this.routes.next());
	}

	/** A server has sent its status with the answer to another call. */
	void statusReceived(ServerRoute route, StatusReply reply) {
		if (route == used()) {
			this.statusAt = this.thread.nanoTime();
			ReportedStatus status = new ReportedStatus(reply, this.statusAt);
			chooseDataSet(route, status);
			consider(route, status, StatusQuestions.MAX_HINTS);
		}
	}

	@Override
	public void answered(StatusQuestions.Question question, @Nullable ReportedStatus status) {
		ServerRoute route = question.server;
		String foreign = (status != null) ? otherName(status.reply()) : null;
		if (foreign != null) {
			question.end(false);
			unanswered(route, LinkException.refused(foreign, null), false);
			return;
		}
		this.rejections.notRejectedBy(route);
		if (status == null) {
			question.end(false);
			lose(route);
			return;
		}
		route.identify(ServerAddress.parse(status.reply().getSelf()));
		chooseDataSet(route, status);
		question.end(status.knowsLeader() && !status.isClient() && this.dataSets.allows(status.dataSet()));
		consider(route, status, question.hints);
	}

	/** The address of an instance may have passed to one of another application. */
	private @Nullable String otherName(StatusReply reply) {
		return (this.name == null || this.name.toString().equals(reply.getName())) ? null
				: "the server %s has %s in submarine.server.addr, but this process has dns:%s".formatted(
						reply.getSelf(), reply.getName().isEmpty() ? "a server list" : "dns:" + reply.getName(),
						this.name);
	}

	private void chooseDataSet(ServerRoute route, ReportedStatus status) {
		if (this.servers.chooseDataSet(route, status)) {
			this.servers.leave(used());
			this.leaders.reset();
			// The answers of the other servers would be about the old data.
			this.routes.dropAllBut(route);
			this.listener.dataReplaced();
		}
	}

	private void consider(ServerRoute route, ReportedStatus status, int hints) {
		route.noteStatus(this.dataSets.allows(status.dataSet()) && status.serves());
		List<ServerAddress> peers = status.reply().getPeersList().stream().map(ServerAddress::parse).toList();
		if (route.serves() && status.knowsLeader() && status.term() >= term()) {
			this.routes.learn(peers);
		}
		else {
			this.routes.add(peers);
		}
		if (this.servers.answered(route, status, leader())) {
			this.leaders.answered(route, status, route == used(), hints);
			if (!route.serves() || !status.isLeader()) {
				this.servers.leaveIfIsolated(route, status, leader());
			}
		}
		else {
			this.leaders.doesNotLead(route);
		}
		if (!route.serves() && !isComplete()) {
			this.questions.ask(leader(), 0);
			this.questions.askHinted(status.leader(), route, hints);
		}
		searchIfIncomplete();
		this.listener.statusChanged();
	}

	/**
	 * A silent server that has answered other calls is only slow. A connection that never
	 * brought an answer is still being made by the transport. Any other is broken, and
	 * the calls that wait on it fail now.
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
		if (silent && route.hasRepliedSinceQuestion()) {
			return;
		}
		if (silent && route.hasEverAnswered()) {
			this.routes.drop(route);
		}
		lose(route);
	}

	private void lose(ServerRoute route) {
		route.noteLost();
		this.leaders.lose(route, lastStatus(), this.thread.nanoTime());
		this.servers.leave(route);
		searchIfIncomplete();
		this.listener.statusChanged();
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
