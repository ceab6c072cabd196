package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StatusReply;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.ReadIndexSource;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.server.write.PendingCommand;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Ticker;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * A server from its startup to its crash. It runs the real classes for writes, reads,
 * change feeds, leases and expiry. This class only connects them to each other and to the
 * model of Raft, as {@code ServerCalls} and {@code RaftStateMachine} do in a real server.
 */
final class SimulatedRuntime implements ClusterService, GroupCommit.Host, Liveness.Host, ReadIndexSource {

	/** The number of entries or members that fit into one response. */
	private static final int PAGE = 3;

	private static final GroupCommit.Limits LIMITS = new GroupCommit.Limits(20, 1 << 20, 400, 4);

	private final SimulatedServer server;

	private final SimulatedCluster cluster;

	private final Loop loop;

	private final RandomGenerator random;

	private final Replica replica;

	private final LogClock logClock;

	private final StateReader reader;

	private final GroupCommit commits;

	private final Liveness liveness;

	private final Map<ServerAddress, Connection> peerLinks = new HashMap<>();

	private final Ticker ticker;

	private final ObservedFeeds feeds;

	/** The log entries that this server has proposed and that have no outcome yet. */
	private final Set<GroupCommit.LogEntry> proposed = new LinkedHashSet<>();

	private @Nullable SimulatedServer leader;

	private long term;

	/** The index of the last log entry that this server knows to be committed. */
	private long commitIndex;

	private boolean leading;

	private boolean transferring;

	SimulatedRuntime(SimulatedServer server, SimulatedCluster cluster) {
		this.server = server;
		this.cluster = cluster;
		this.loop = server.scheduler.newLoop("server");
		this.random = server.scheduler.newRandom();
		this.term = cluster.term;
		this.replica = new Replica(cluster.reloadFromSnapshot());
		this.replica.publish(state(), cluster.log.size());
		long origin = clock().nanoTime();
		this.logClock = new LogClock(clock()::wallMillis, () -> (clock().nanoTime() - origin) / 1_000_000);
		this.logClock.loaded(state().timeMillis(), state().wallOffsetMillis());
		this.ticker = new Ticker(this.loop, Liveness.TICK_NANOS, Liveness.IDLE_TICK_NANOS);
		this.reader = new StateReader(this.replica, () -> state().history(), this,
				(retry) -> this.loop.schedule(retry, Duration.ofMillis(100)), this.loop, this.loop,
				Duration.ofSeconds(1), () -> {
				}, clock());
		this.feeds = new ObservedFeeds(server.scheduler, this::applyWhileSending);
		this.commits = new GroupCommit(LIMITS, this.loop, this);
		this.commits.setRoundTrip(this.random.nextLong(4_000_000));
		this.liveness = new Liveness(server.address, Duration.ofSeconds(10), this.replica, this.logClock, this.reader,
				this.ticker, new Instrumentation(), clock(), this);
		this.ticker.start(List.of(this.reader::tick, this.liveness::tick));
	}

	void crash() {
		this.loop.close(Duration.ZERO);
	}

	/** Learns who the leader is, and applies the committed log entries. */
	void follow() {
		if (this.leader == this.server && !this.cluster.isLeader(this.server, this.term)) {
			stepDown();
		}
		this.leader = this.cluster.leader;
		this.term = this.cluster.term;
		if (this.leader == this.server || (this.leader != null && !this.server.isLagging())) {
			this.commitIndex = this.cluster.log.size();
			if (this.cluster.appliesWhileSending && this.leader != this.server
					&& lastApplied() < this.commitIndex - 1) {
				// The last log entry races with the streams that the earlier ones resume.
				applyLog(this.commitIndex - 1);
				this.server.followAfter(1);
				return;
			}
			applyLog(this.commitIndex);
			this.logClock.caughtUp();
		}
		if (this.leader == this.server && !this.leading && !this.transferring) {
			this.liveness.startLeading(this.term);
			this.commits.startLeading(this.term);
			this.leading = true;
			tickSoon();
		}
	}

	private void applyWhileSending() {
		if (lastApplied() < this.commitIndex && this.random.nextBoolean()) {
			applyLog(this.commitIndex);
		}
	}

	private void applyLog(long toIndex) {
		this.feeds.beforePublishing(state());
		while (lastApplied() < toIndex) {
			SimulatedCluster.Committed next = this.cluster.log.get((int) lastApplied());
			this.logClock.applied(next.state().timeMillis(), next.state().wallOffsetMillis());
			this.replica.publish(next.state(), lastApplied() + 1);
			if (this.proposed.remove(next.proposal())) {
				for (Reply reply : next.replies()) {
					if (reply.hasLease()) {
						this.liveness.granted(reply.getLease().getId());
					}
				}
				next.proposal().applied(next.replies());
			}
		}
		this.reader.published();
	}

	private void stepDown() {
		this.leader = null;
		this.transferring = false;
		// JRaft fails the pending log entries before it reports the loss of leadership.
		List<GroupCommit.LogEntry> inDoubt = List.copyOf(this.proposed);
		this.proposed.clear();
		inDoubt.forEach((entry) -> entry.failed(RequestRefusals.inDoubt("Leader stepped down")));
		stopLeading();
	}

	private void stopLeading() {
		this.leading = false;
		this.liveness.stopLeading();
		this.reader.leadershipLost(RequestRefusals.notLeader(null));
		this.commits.stopLeading();
	}

	/**
	 * Starts a leadership transfer that fails. The leader then resumes in the same term,
	 * and its pending log entries can still be committed.
	 */
	void failTransfer(Duration duration) {
		this.loop.execute(() -> {
			if (this.leading) {
				this.transferring = true;
				stopLeading();
				this.loop.schedule(() -> {
					this.transferring = false;
					this.server.followAfter(0);
				}, duration);
			}
		});
	}

	TimeoutExtension timeoutExtension() {
		return this.ticker.timeoutExtension();
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		Consumer<CallReply.Builder> respond = (reply) -> receiver.onReply(reply.setId(request.getId()).build());
		Consumer<Refusal> reject = (refusal) -> respond.accept(CallReply.newBuilder().setRefusal(refusal));
		Refusal otherData = otherData(request.getDataSet());
		if (request.hasStatus()) {
			respond.accept(CallReply.newBuilder().setStatus(status()));
		}
		else if (otherData != null) {
			reject.accept(otherData);
		}
		else if (request.hasCommand()) {
			this.commits.submit(
					new PendingCommand(request.getCommand(), request.getTerm(), request.getFlow(),
							deadline(request.getTimeoutMillis()),
							(reply) -> respond.accept(CallReply.newBuilder().setCommand(reply)), reject),
					rejectsAtRandom() ? RequestRefusals.queueFull("the leader is overloaded") : null);
		}
		else if (request.hasTermQuery()) {
			respond.accept(CallReply.newBuilder()
				.setFollowerTerm(FollowerTerm.newBuilder()
					.setDataSet(state().history())
					.setFollower(this.server.address.toString())
					.setTerm(Math.max(this.term, this.server.votedTerm))));
		}
		else if (request.getAsksFollower() && this.leading && this.server.votedTerm <= this.term) {
			LeaderClaim claim = claim();
			this.reader.await(request.getQuery(), claim, null, new PendingRead(deadline(request.getTimeoutMillis()),
					() -> query(request.getQuery(), (reply) -> respond.accept(reply.setClaim(claim))), reject));
		}
		else if (request.hasQuery()) {
			Query query = request.getQuery();
			this.reader.await(query, null,
					new PendingRead(deadline(request.getTimeoutMillis()), () -> query(query, respond), reject));
		}
		else {
			keepAlive(request, respond);
		}
	}

	/** A deposed leader makes its claim with the log that it knows. */
	private LeaderClaim claim() {
		LeaderClaim.Builder claim = LeaderClaim.newBuilder()
			.setDataSet(state().history())
			.setTerm(this.term)
			.setCommitIndex((this.term == this.cluster.term) ? this.cluster.log.size() : lastApplied());
		this.cluster.servers.stream()
			.filter((other) -> other != this.server)
			.forEach((other) -> claim.addFollowers(other.address.toString()));
		return claim.build();
	}

	private void query(Query query, Consumer<CallReply.Builder> respond) {
		CallReply.Builder result = CallReply.newBuilder().setQuery(this.reader.query(paged(query)));
		if (this.cluster.queryDelay.isZero()) {
			respond.accept(result);
		}
		else {
			this.loop.schedule(() -> respond.accept(result), this.cluster.queryDelay);
		}
	}

	private boolean rejectsAtRandom() {
		return this.random.nextDouble() < this.cluster.refusals / 2;
	}

	private @Nullable Refusal otherData(long dataSet) {
		return (dataSet != 0 && dataSet != state().history()) ? RequestRefusals.unavailable("other data") : null;
	}

	private long deadline(long timeoutMillis) {
		return clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos((timeoutMillis > 0) ? timeoutMillis : 5_000);
	}

	/** Limits the result of a query as if the entries were large. */
	private static Query paged(Query query) {
		Query.Builder paged = query.toBuilder();
		if (query.hasList()) {
			paged.getListBuilder().setLimit(Math.min(query.getList().getLimit(), PAGE));
		}
		if (query.hasMembers()) {
			paged.getMembersBuilder().setLimit(PAGE);
		}
		return paged.build();
	}

	private void keepAlive(CallRequest request, Consumer<CallReply.Builder> respond) {
		Duration arrival = this.server.scheduler.elapsed();
		long arrivalTerm = this.term;
		boolean superseded = this.leading && this.term != this.cluster.term;
		this.liveness.take(request, (reply) -> {
			// A server that has been elected again may confirm the renewal in its new
			// term.
			History.require(!superseded || this.term != arrivalTerm || !reply.hasKeepAlive(),
					"a deposed leader confirms a renewal that arrived after the next election", this.server.address);
			CallReply.Builder response = reply.toBuilder();
			for (int i = 0; i < reply.getKeepAlive().getTtlMillisCount(); i++) {
				this.cluster.observer.renewed(request.getKeepAlive().getLeaseIds(i), arrival,
						reply.getKeepAlive().getTtlMillis(i));
			}
			if (reply.hasKeepAlive() && !request.getKeepAlive().getRelayed()) {
				response.getKeepAliveBuilder().setStatus(status());
			}
			respond.accept(response);
		});
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return this.reader.scan(request.toBuilder().setPageSize(PAGE).build(), receiver, deadline(0),
				() -> otherData(request.getDataSet()));
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return this.feeds.open(request, receiver,
				(observed) -> this.reader.feed(request, observed, deadline(0), () -> otherData(request.getDataSet())));
	}

	private StatusReply status() {
		ServerAddress known = leader();
		StatusReply.Builder status = StatusReply.newBuilder()
			.setCluster(SimulatedCluster.NAME)
			.setSelf(this.server.address.toString())
			.setRole(this.leading ? "LEADER" : "FOLLOWER")
			.setStatus((known != null) ? "AVAILABLE" : "READ_ONLY")
			.setLeader(Objects.toString(known, ""))
			.setTerm(this.term)
			.setDataSet(state().history())
			.addAllReplaces(this.cluster.replaced)
			.setRevision(state().revision());
		this.cluster.servers.forEach((peer) -> status.addPeers(peer.address.toString()));
		return status.build();
	}

	@Override
	public boolean propose(GroupCommit.LogEntry entry, long inTerm) {
		if (this.leader != this.server || inTerm != this.term) {
			entry.failed(notLeader());
		}
		else if (rejectsAtRandom()) {
			entry.failed(RequestRefusals.unavailable("the leader cannot write its Raft log to disk fast enough"));
		}
		else {
			this.proposed.add(entry);
			if (this.cluster.isLeader(this.server, this.term)) {
				this.cluster.append(entry);
			}
		}
		return true;
	}

	@Override
	public void propose(Command command, Runnable applied, Runnable failed) {
		this.commits.submit(command, (reply) -> applied.run(), (refusal) -> failed.run());
	}

	@Override
	public void readIndex(LongConsumer done) {
		respondWithCommitIndex(this.leader, done);
	}

	@Override
	public void confirmLeadership(LongConsumer done) {
		respondWithCommitIndex(this.server, done);
	}

	private void respondWithCommitIndex(@Nullable SimulatedServer asked, LongConsumer done) {
		boolean confirmed = asked != null && this.server.isConnected() && this.cluster.isLeader(asked, this.term);
		long index = confirmed ? this.cluster.log.size() : FAILED;
		Duration pause = this.cluster.confirmationPause;
		if (confirmed && asked == this.server && !pause.isZero()) {
			// When the leader resumes, it handles the requests that have arrived during
			// the pause before it handles the outdated confirmation.
			this.cluster.confirmationPause = Duration.ZERO;
			this.loop.execute(() -> this.cluster.pause(this.server, pause));
			this.loop.schedule(() -> done.accept(index), pause.plusMillis(10));
			return;
		}
		// A lagging server also receives responses late, when the index is outdated.
		this.loop.schedule(() -> done.accept(index),
				this.random.nextLong(this.server.isLagging() ? 400_000_000 : 3_000_000));
	}

	@Override
	public long lastApplied() {
		return this.replica.appliedIndex();
	}

	Clock clock() {
		return this.loop.clock();
	}

	@Override
	public @Nullable ServerAddress leader() {
		return (this.leader != null && !this.transferring) ? this.leader.address : null;
	}

	@Override
	public Refusal notLeader() {
		return RequestRefusals.notLeader(leader());
	}

	@Override
	public @Nullable Refusal notLeading() {
		return this.leading ? null : notLeader();
	}

	ClusterState state() {
		return this.replica.state();
	}

	@Override
	public long logMillis() {
		return this.logClock.getAsLong();
	}

	@Override
	public boolean hasSessionEnded(long session) {
		return state().hasLeaseEnded(session);
	}

	@Override
	public void relay(ServerAddress leader, CallRequest request, ReplyReceiver receiver) {
		this.peerLinks.computeIfAbsent(leader, this.server.network::connect).call(request, receiver);
	}

	@Override
	public long extensionNanos() {
		return timeoutExtension().nanos();
	}

	void tickSoon() {
		this.ticker.tickSoon();
	}

	@Override
	public void proposed(int commands) {
	}

	@Override
	public void idle() {
	}

}
