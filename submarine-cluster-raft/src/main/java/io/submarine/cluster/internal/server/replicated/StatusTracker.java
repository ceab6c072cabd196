package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.RaftSettings;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Derives the {@link ServerStatus} from Raft node events and elapsed time. Events may
 * arrive on any thread, and the status can be read without locking.
 */
final class StatusTracker {

	static final String RESTARTING = "this server is restarting with a new data set";

	static final String DISPUTED = "the servers hold different data, and no majority agrees with this server; "
			+ "start the servers that are down, or restore a backup of the correct data";

	private final ServerSettings settings;

	private final ServerAddress self;

	private final Replica replica;

	private final RaftNode node;

	private final ServerReports reports;

	private final Clock clock;

	private final StatusListeners listeners;

	private final Consumer<Refusal> onReadsRejected;

	/**
	 * Serializes the handling of events, which also determines the order in which
	 * listeners are notified.
	 */
	private final Object lock = new Object();

	private boolean leading;

	private @Nullable ServerAddress leader;

	private volatile long term;

	private boolean stopping;

	private boolean restarting;

	private boolean quorumLost;

	/**
	 * The description of the failure that ended this runtime, or {@code null} if it has
	 * not failed.
	 */
	private volatile @Nullable String failure;

	/**
	 * The description of the previous runtime's failure. Cleared when this runtime has
	 * caught up.
	 */
	private volatile @Nullable String recovering;

	/**
	 * The reason why this follower cannot serve clients although it receives the leader's
	 * heartbeats, or {@code null} if there is no such problem.
	 */
	private volatile @Nullable OutOfTouch outOfTouch;

	/**
	 * The reason why the leader cannot commit writes although it has a quorum, or
	 * {@code null} if there is no such problem.
	 */
	private volatile @Nullable String writesStalled;

	private boolean disputed;

	/**
	 * A description of what the server is waiting for, or {@code null} if that is
	 * unknown.
	 */
	private @Nullable String waiting;

	/**
	 * The reason why this instance acts as a client of the other servers, or {@code null}
	 * if it does not.
	 */
	private @Nullable String client;

	/**
	 * The status to report while this server is not a voter. It is stored separately
	 * because the Raft node of such a server does not learn which server is the leader.
	 */
	private @Nullable ServerStatus withoutVote;

	/**
	 * Whether the server has caught up with the leader since startup.
	 */
	private volatile boolean caughtUp;

	/**
	 * The time at which the server started missing log entries because its disk was full,
	 * or {@code null} if it is not behind for that reason.
	 */
	private volatile @Nullable Long behindNanos;

	/**
	 * The time at which this server last stopped being the leader or, if it has never
	 * been the leader, at which this tracker was created.
	 */
	private volatile long lastLedNanos;

	private final SleepMonitor sleep;

	private volatile List<ServerAddress> peers;

	private volatile ServerStatus status;

	/**
	 * Creates a tracker for a server that does not know a leader yet.
	 * @param recovering the reason why the instance acts as a client until the server has
	 * caught up, or {@code null} if it does not act as a client
	 * @param onReadsRejected called when the server starts rejecting linearizable reads
	 */
	StatusTracker(ServerSettings settings, ServerAddress self, List<ServerAddress> peers, long term, Replica replica,
			RaftNode node, ServerReports reports, Clock clock, StatusListeners listeners, @Nullable String recovering,
			Consumer<Refusal> onReadsRejected) {
		this.settings = settings;
		this.self = self;
		this.peers = peers;
		this.term = term;
		this.replica = replica;
		this.node = node;
		this.reports = reports;
		this.clock = clock;
		this.lastLedNanos = clock.nanoTime();
		this.sleep = new SleepMonitor(clock::now);
		this.listeners = listeners;

		this.onReadsRejected = onReadsRejected;
		this.recovering = recovering;
		this.status = evaluate();
	}

	ServerStatus now() {
		return this.status;
	}

	@Nullable ServerAddress leader() {
		return this.status.leader();
	}

	List<ServerAddress> peers() {
		return this.peers;
	}

	void becameLeader(long newTerm) {
		update(() -> {
			setLeader(true, this.self, newTerm);
			setCaughtUp();
		});
	}

	void follows(PeerId newLeader, long newTerm) {
		ServerAddress address = PeerIds.address(newLeader);
		if (!address.equals(this.self)) {
			update(() -> setLeader(false, address, newTerm));
		}
	}

	void leaderLost() {
		update(() -> {
			if (this.leading) {
				this.lastLedNanos = this.clock.nanoTime();
			}
			setLeader(false, null, this.term);
		});
	}

	private void setLeader(boolean isSelf, @Nullable ServerAddress newLeader, long newTerm) {
		this.leading = isSelf;
		this.leader = newLeader;
		this.term = newTerm;
	}

	/**
	 * Returns whether the server needs to catch up with the leader and has enough disk
	 * space to do so.
	 */
	boolean canCatchUp() {
		return (!this.caughtUp || this.behindNanos != null || this.outOfTouch != null) && !this.reports.disk().isFull();
	}

	boolean hasCaughtUp() {
		return this.caughtUp;
	}

	void caughtUp() {
		update(this::setCaughtUp);
	}

	private void setCaughtUp() {
		this.client = null;
		this.recovering = null;
		this.outOfTouch = null;
		this.caughtUp = true;
		this.behindNanos = null;
	}

	/**
	 * Records that this follower cannot work with the given leader. The server rejects
	 * requests that depend on that leader until {@link #caughtUp} is called.
	 */
	void outOfTouch(ServerAddress with, String reason) {
		update(() -> this.outOfTouch = new OutOfTouch(with, reason));
	}

	/**
	 * Records why the leader cannot commit writes, or clears that reason. Never blocks,
	 * and takes effect at the next {@link #update()}.
	 */
	void writesStalled(@Nullable String reason) {
		this.writesStalled = reason;
	}

	/**
	 * Records whether it is unknown if this server or another one has the correct data.
	 */
	void disputed(boolean undecided) {
		update(() -> this.disputed = undecided);
	}

	void waiting(@Nullable String reason) {
		update(() -> this.waiting = reason);
	}

	/**
	 * Records that this server is not a voter. The server rejects all requests until it
	 * has caught up again, but still tells callers the addresses of the leader and the
	 * voters.
	 */
	void client(String reason, @Nullable ServerAddress reportedLeader, long reportedTerm, List<ServerAddress> voters) {
		update(() -> {
			this.client = reason;
			this.withoutVote = ofClient(reason, reportedLeader,
					(reportedLeader != null) ? reportedTerm : this.status.term());
			this.caughtUp = false;
			this.peers = voters;
		});
	}

	/**
	 * Records that this server is one of the given voters.
	 */
	void votesWith(List<ServerAddress> voters) {
		update(() -> {
			this.peers = voters;
			this.withoutVote = null;
		});
	}

	/**
	 * Records that the server has failed and closed its cluster port. The instance then
	 * acts as a client of the other servers.
	 */
	void failed(String detail) {
		update(() -> {
			this.failure = detail;
			setLeader(false, null, this.term);
		});
	}

	/**
	 * Returns the description of the last failure until the server has restarted and
	 * caught up, and {@code null} otherwise.
	 */
	@Nullable String failure() {
		return (this.failure != null) ? this.failure : this.recovering;
	}

	/**
	 * Records that this runtime is stopping.
	 * @param restarts whether a new runtime follows, so that the instance must not appear
	 * to be shutting down
	 */
	void stopping(boolean restarts) {
		update(() -> {
			this.stopping = true;
			this.restarting = restarts;
		});
	}

	/**
	 * Reevaluates the status to detect changes that depend on elapsed time, such as the
	 * loss of the quorum. Called periodically.
	 */
	void update() {
		this.sleep.check();
		update(() -> {
		});
	}

	private void update(Runnable event) {
		Refusal before;
		Refusal now;
		synchronized (this.lock) {
			event.run();
			before = this.status.linearizableReadRefusal();
			this.status = evaluate();
			now = this.status.linearizableReadRefusal();
			this.listeners.update(view(), failure() != null);
		}
		if (before == null && now != null) {
			this.onReadsRejected.accept(now);
		}
	}

	private ServerStatus evaluate() {
		if (this.restarting) {
			return refusingAll(ClusterStatus.STARTING, RESTARTING, RequestRefusals.unavailable(RESTARTING));
		}
		if (this.stopping) {
			return refusingAll(ClusterStatus.STOPPED, null, RequestRefusals.unavailable("this server is stopping"));
		}

		String failed = this.failure;
		if (failed != null) {
			Refusal refusal = RequestRefusals.unavailable(failed);
			return new ServerStatus(false, true, null, this.term, ClusterStatus.UNAVAILABLE, failed, refusal, refusal,
					refusal);
		}
		if (this.client != null) {
			return (this.withoutVote != null) ? this.withoutVote : ofClient(this.client, this.leader, this.term);
		}
		String restarted = this.recovering;
		if (restarted != null) {
			return ofClient((this.waiting != null) ? restarted + "; " + this.waiting : restarted, this.leader,
					this.term);
		}
		if (!this.caughtUp) {
			return starting();
		}
		if (isQuorumLost()) {
			return withoutQuorum();
		}
		if (this.disputed) {
			// The operator needs a local read to download each server's data.
			Refusal refusal = RequestRefusals.unavailable(DISPUTED);
			return status(ClusterStatus.READ_ONLY, DISPUTED, refusal, refusal, null);
		}
		if (this.leading) {
			String stalled = this.writesStalled;
			String refusal = (stalled != null) ? stalled : this.reports.refusal();
			return (refusal != null)
					? status(ClusterStatus.READ_ONLY, refusal, RequestRefusals.unavailable(refusal), null, null)
					: available();
		}
		if (this.reports.disk().isFull()) {
			if (this.behindNanos == null) {
				this.behindNanos = this.clock.nanoTime();
			}
			return behind("this server cannot accept log entries until disk space is available: "
					+ this.reports.disk().problem());
		}
		OutOfTouch problem = this.outOfTouch;
		if (problem != null && problem.leader.equals(this.leader)) {
			return behind(problem.reason);
		}
		return (this.behindNanos != null)
				? behind("this server is applying the writes that it missed while its disk was full") : available();
	}

	/**
	 * Returns whether there has been no leader for too long. Unless a majority is known
	 * to be down, the timeout is extended twice, because both the detection of a failed
	 * leader and the election take longer on busy servers.
	 */
	private boolean isQuorumLost() {
		long overdue = sinceLeaderNanos() - this.settings.quorumLossAfter().toNanos();
		// A growing extension must not revoke a loss that has already been reported.
		this.quorumLost = this.leader == null && overdue > 0 && (this.quorumLost || this.node.isQuorumDown()
				|| overdue > 2 * this.node.timeoutExtension().toNanos());
		return this.quorumLost;
	}

	private static ServerStatus ofClient(String reason, @Nullable ServerAddress leader, long term) {
		Refusal refusal = RequestRefusals.unavailable(reason);
		return new ServerStatus(false, true, leader, term, ClusterStatus.UNAVAILABLE, reason,
				RequestRefusals.notLeader(leader), refusal, refusal);
	}

	/**
	 * Returns the status of a server that could serve requests. A follower that has
	 * restarted with too little heap keeps voting, but never becomes ready, which halts a
	 * rolling update. A leader keeps serving, because the other servers depend on it.
	 */
	private ServerStatus available() {
		ClusterState state = this.replica.state();
		if (state.formatLevel() < FormatLevel.REQUIRED || state.history() == 0) {
			// The leader sets the level and the limits with its first command.
			return starting();
		}
		String problem = this.leading ? null
				: ClusterLimits.heapProblem(this.settings.storeCapacity(), state.limits().getMaxStoreBytes());
		return (problem != null) ? refusingAll(ClusterStatus.UNAVAILABLE, problem, RequestRefusals.unavailable(problem))
				: status(ClusterStatus.AVAILABLE, null, null, null, null);
	}

	private ServerStatus starting() {
		String detail = (this.leader != null) ? "the server is applying the writes that it missed"
				: (this.waiting != null) ? this.waiting : "no leader has been found since startup";
		return status(ClusterStatus.STARTING, detail, null, null,
				RequestRefusals.unavailable("this server has not caught up since it started: " + detail));
	}

	/**
	 * Returns the status of a follower that has fallen behind. It rejects linearizable
	 * reads, but the other servers can still process writes and linearizable reads.
	 */
	private ServerStatus behind(String detail) {
		return status(ClusterStatus.READ_ONLY, detail, null, RequestRefusals.unavailable(detail), null);
	}

	private ServerStatus withoutQuorum() {
		boolean down = this.node.isQuorumDown();
		String cause = down ? " because at least half of the servers are down or unreachable"
				: ", possibly because servers are overloaded, unreachable or waiting for their disks";
		String advice = down ? "start the missing servers or check the network"
				: "check the CPU load, the disks and the network of the servers";
		String detail = "there is no leader%s; %s".formatted(cause, Objects.requireNonNullElse(this.waiting, advice));
		Refusal refusal = RequestRefusals.noQuorum(detail);
		return this.settings.localReadsWithoutQuorum() ? status(ClusterStatus.READ_ONLY, detail, refusal, refusal, null)
				: refusingAll(ClusterStatus.UNAVAILABLE, detail, refusal);
	}

	private ServerStatus refusingAll(ClusterStatus now, @Nullable String detail, Refusal refusal) {
		return status(now, detail, refusal, refusal, refusal);
	}

	private ServerStatus status(ClusterStatus now, @Nullable String detail, @Nullable Refusal writes,
			@Nullable Refusal linearizableReads, @Nullable Refusal localReads) {
		return new ServerStatus(this.leading, false, this.leader, this.term, now, detail, writes, linearizableReads,
				localReads);
	}

	/**
	 * Returns how far this server's state may be out of date, in milliseconds. On the
	 * leader, the result is 0 unless the machine has just resumed from suspension.
	 */
	long stalenessMillis() {
		if (this.status.leading()) {
			// A leader that was replaced while its machine was suspended steps down
			// within this time after resuming.
			long stepDownNanos = (RaftSettings.QUORUM_TIMEOUTS + 1)
					* this.settings.electionTimeout().plus(this.node.timeoutExtension()).toNanos();
			return TimeUnit.NANOSECONDS.toMillis(this.sleep.sleptWithin(stepDownNanos));
		}
		Long behind = this.behindNanos;
		long awake = Math.max(sinceLeaderNanos(), (behind != null) ? this.clock.nanoTime() - behind : 0);
		return TimeUnit.NANOSECONDS.toMillis(awake + this.sleep.sleptWithin(awake));
	}

	private long sinceLeaderNanos() {
		long now = this.clock.nanoTime();
		return Math.max(0, Math.min(now - this.node.lastContactNanos(), now - this.lastLedNanos));
	}

	ClusterView view() {
		ServerStatus now = this.status;
		RaftRole role = now.leading() ? RaftRole.LEADER
				: now.client() ? RaftRole.CLIENT : this.node.isCandidate() ? RaftRole.CANDIDATE : RaftRole.FOLLOWER;
		return new ClusterView(this.settings.cluster(), this.self.toString(), role, now.status(), now.leader(),
				now.term(), this.replica.state().revision(), this.replica.appliedIndex(), this.peers,
				Duration.ofMillis(stalenessMillis()), now.detail());
	}

	private record OutOfTouch(ServerAddress leader, String reason) {
	}

}
