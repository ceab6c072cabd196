package io.submarine.cluster.internal.server.raft;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.server.read.ReadIndexSource;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.NodeAccess;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The server's facade for its JRaft node. Only {@link #start}, {@link #stop} and
 * {@link #loggedVoters} may block. The other methods do not block while JRaft holds the
 * node's lock.
 */
public final class RaftNode implements ReadIndexSource, NodeAccess {

	private static final Logger logger = Loggers.get(RaftNode.class);

	private final JRaftNode node;

	private final ReadIndexRequest readIndex;

	private final Executor blocking;

	private final AtomicLong lastApplied = new AtomicLong();

	private final AtomicLong lastIndex = new AtomicLong();

	private final AtomicLong lastCommitted = new AtomicLong();

	private final Predicate<ServerAddress> down;

	/** The addresses of the voters, which a read may need for {@link #isQuorumDown}. */
	private volatile List<ServerAddress> addresses = List.of();

	private volatile List<ServerAddress> alive = List.of();

	private volatile @Nullable RaftStorageFactory storage;

	private volatile boolean abandoned;

	private volatile long startedTerm;

	private final AtomicInteger voterChanges = new AtomicInteger();

	@GuardedBy("this")
	private boolean stopped;

	/**
	 * Creates a node without starting it.
	 * @param group the name of the cluster, which is used as the Raft group ID
	 * @param self the JRaft peer ID of this server, which includes the server's ID
	 * @param disk the monitor for this server's disk space
	 * @param extension the extension of the timeouts for responses from other servers
	 * @param down tests whether a server is known to be unreachable
	 * @param committed supplies the highest log index that other servers report as
	 * committed
	 * @param replicators supplies JRaft's replicators while the node is running
	 * @param timer notices a follower that is slow to confirm a read
	 * @param blocking the executor for tasks that have to wait for the node's lock
	 * @param errors receives any {@link Error} that has left the node in an unknown state
	 */
	public RaftNode(String group, PeerId self, DiskMonitor disk, TimeoutExtension extension,
			Predicate<ServerAddress> down, LongSupplier committed, Supplier<@Nullable ReplicatorGroup> replicators,
			Loop timer, Executor blocking, Consumer<Throwable> errors) {
		this.node = new JRaftNode(group, self, disk, extension, committed,
				new FollowerPoll(new ReplicatorHeartbeats(replicators), timer, blocking), blocking, errors);
		this.down = down;
		this.blocking = blocking;
		this.readIndex = ReadIndexRequest.newBuilder()
			.setGroupId(group)
			.setServerId(self.toString())
			.setReadOnlyOptions(ReadOnlyType.READ_ONLY_SAFE)
			.build();
	}

	/**
	 * Starts the node. If startup fails, all resources of the node are released. Does
	 * nothing if {@link #stop} has already been called.
	 * @param options the options created by {@link RaftSettings#nodeOptions}
	 * @param storage the same storage factory that the options refer to
	 */
	public synchronized void start(NodeOptions options, RaftStorageFactory storage) {
		if (this.stopped) {
			return;
		}
		if (options.getRaftOptions().getReadOnlyOptions() != ReadOnlyOption.ReadOnlySafe) {
			logger.warn("A ClusterCustomizer sets JRaft's readOnlyOptions to {}, which has no effect. Reads that rely "
					+ "on the leader lease can be stale after a pause, so the library always confirms linearizable "
					+ "reads with a quorum. Remove the option.", options.getRaftOptions().getReadOnlyOptions());
		}
		RaftEnvironment.registerClosures(this.node.getGroupId());
		NodeManager.getInstance().addAddress(this.node.getServerId().getEndpoint());
		this.node.setStorage(storage);
		this.storage = storage;
		Throwable cause = null;
		try {
			if (this.node.init(options)) {
				return;
			}
		}
		catch (RuntimeException | Error ex) {
			cause = ex;
		}
		this.stopped = true;
		try {
			close();
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to clean up the JRaft node after its startup failed", ex);
		}
		throw new ServerStartException(Problem.NODE_REFUSED,
				"the JRaft node failed to start: " + ((cause != null) ? cause : "JRaft did not report a cause"), cause);
	}

	/**
	 * Stops the node and blocks until all of its files are closed. Does nothing if the
	 * node was never started.
	 */
	public synchronized void stop() {
		boolean running = !this.stopped && isStarted();
		this.stopped = true;
		if (running) {
			close();
		}
	}

	private void close() {
		this.node.shutdown();
		boolean interrupted = false;
		for (boolean ended = false; !ended;) {
			try {
				this.node.join();
				ended = true;
			}
			catch (InterruptedException ex) {
				// Keep waiting, because returning now would leave the node's files
				// locked.
				interrupted = true;
			}
		}
		// If this node was abandoned, its replacement now uses the address, so the
		// address must stay registered.
		if (!this.abandoned) {
			NodeManager.getInstance().removeAddress(this.node.getServerId().getEndpoint());
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Waits for any vote that is currently being written to disk, and rejects all later
	 * attempts to persist a vote.
	 */
	public void closeStorage() {
		RaftStorageFactory present = this.storage;
		if (present != null) {
			present.closeVotes();
		}
	}

	/**
	 * Abandons a node that fails to stop. Unregisters the node from JRaft, so that a
	 * replacement can start with the same peer ID.
	 */
	public void abandon() {
		this.abandoned = true;
		NodeManager.getInstance().remove(this.node);
		RaftEnvironment.replaceSharedThreads();
	}

	/**
	 * Returns whether the node has started and has neither stopped nor failed.
	 */
	public boolean isActive() {
		return this.node.getNodeState().isActive();
	}

	/**
	 * Returns whether another thread is holding the node's lock for longer than
	 * processing a batch of log entries normally takes.
	 */
	public boolean isLocked() {
		return this.node.tryReadLocked(() -> false, true);
	}

	/**
	 * Returns whether the node is writing its term and vote to disk, which it does while
	 * holding its lock.
	 */
	public boolean isWritingVote() {
		RaftStorageFactory present = this.storage;
		return present != null && present.isWritingVote();
	}

	/**
	 * Returns the number of AppendEntries requests that have arrived, including those
	 * that are still waiting for the node's lock.
	 */
	public long leaderRequests() {
		return this.node.leaderRequests.get();
	}

	/**
	 * Returns the highest commit index that a leader has sent to this node. Unlike
	 * {@link #lastCommitted}, this index also advances if the node cannot store the log
	 * entries.
	 */
	public long announcedCommitIndex() {
		return this.node.announcedCommitIndex.get();
	}

	public boolean isStarted() {
		return this.node.getNodeState() != State.STATE_UNINITIALIZED;
	}

	/**
	 * Returns the JRaft peer IDs of the last known voters.
	 */
	public List<PeerId> voters() {
		return this.node.voters();
	}

	@Override
	public void setVoters(List<PeerId> voters) {
		this.node.setVoters(voters);
		this.addresses = PeerIds.addresses(voters);
	}

	/**
	 * Returns the JRaft peer ID of the voter at the given address, or {@code null} if no
	 * voter has that address.
	 */
	public @Nullable PeerId voter(ServerAddress address) {
		return voters().stream().filter((voter) -> PeerIds.address(voter).equals(address)).findAny().orElse(null);
	}

	/**
	 * Returns whether the JRaft node is in the leader state, without acquiring its lock.
	 * The server may not be ready to serve clients yet.
	 */
	@Override
	public boolean isLeader() {
		return this.node.getNodeState() == State.STATE_LEADER;
	}

	/**
	 * Returns the voters of the latest configuration in the log, or {@code null} if the
	 * log contains no configuration or the node is not running.
	 */
	@Override
	public @Nullable Voters loggedVoters() {
		return this.node.loggedVoters();
	}

	/**
	 * Returns the ID of the last log entry on disk. The returned ID has index 0 if the
	 * node's lock is unavailable or the node is not running.
	 */
	@Override
	public LogId lastLogId() {
		return this.node.tryReadLocked(() -> {
			RaftStorageFactory storage = this.node.storage();
			return (storage != null) ? storage.lastLogId() : new LogId();
		}, new LogId());
	}

	/**
	 * Starts an election without waiting for the election timeout. Called after a
	 * restart, when it is known that no leader is running.
	 */
	@Override
	public void electNow() {
		this.node.electAfterRestart();
	}

	/**
	 * Handles a step-down that was caused by the loss of the quorum, by making sure that
	 * the node can become a candidate again.
	 */
	public void quorumLost() {
		this.blocking.execute(this.node::endLeaseOfOnlyVoter);
	}

	/**
	 * Sets whether the node is prevented from becoming a candidate. The node still votes
	 * for other candidates.
	 */
	@Override
	public void suspendElections(boolean hold) {
		this.node.suspendElections(hold);
	}

	/**
	 * Starts a membership change on the leader. New voters catch up with the log before
	 * they are added.
	 * @param before the voters that the caller expects to be the current ones; the change
	 * is rejected if they are not
	 * @param done called exactly once, with the reason if the voters were not changed
	 */
	@Override
	public void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done) {
		boolean free = this.node.tryWriteLocked(() -> {
			if (isLeader() && Set.copyOf(before).equals(Set.copyOf(this.node.listPeers()))) {
				this.voterChanges.incrementAndGet();
				this.node.changePeers(new Configuration(after), (status) -> {
					this.voterChanges.decrementAndGet();
					done.accept(status.isOk() ? null : String.valueOf(status.getErrorMsg()));
				});
			}
			else {
				done.accept("the voters or the leader changed before the membership change could start");
			}
			return true;
		}, false);
		if (!free) {
			done.accept("the Raft node is busy");
		}
	}

	/**
	 * Returns whether this node is the leader and has started a membership change that
	 * has not finished yet.
	 */
	boolean isChangingVoters() {
		return isLeader() && this.voterChanges.get() > 0;
	}

	/**
	 * Returns the current extension of the timeouts for responses from other servers.
	 */
	public Duration timeoutExtension() {
		return Duration.ofNanos(this.node.extension().nanos());
	}

	@Override
	public long extensionNanos() {
		return this.node.extension().nanos();
	}

	/**
	 * Returns the underlying JRaft node.
	 */
	public Node node() {
		return this.node;
	}

	JRaftNode peer() {
		return this.node;
	}

	/**
	 * Proposes a log entry.
	 * @return {@code true} if the node has already accepted or rejected the log entry, or
	 * {@code false} if the log entry was queued for a JRaft thread, in which case a log
	 * entry from a later call could overtake it
	 */
	public boolean apply(Task task) {
		if (DirectApply.tryApply(this.node, task)) {
			return true;
		}
		this.node.apply(task);
		return false;
	}

	/**
	 * Requests the commit index from the leader, using Raft's ReadIndex protocol. The
	 * leader responds once a majority has confirmed that it is still the leader.
	 * @param onIndex called exactly once with the result
	 */
	@Override
	public void readIndex(LongConsumer onIndex) {
		ReadIndexProcessor.whenUnlocked(this.node, this.blocking,
				() -> this.node.shortReads.request(this.readIndex, onIndex), (failure) -> onIndex.accept(FAILED));
	}

	/** Lets a follower apply the log entries that its leader has committed. */
	public void commitNoticed(CommitNotice notice) {
		this.node.commits.receive(notice);
	}

	/**
	 * Returns the claim of a leader that one follower can confirm. Returns {@code null}
	 * otherwise, or if the node's lock is unavailable.
	 */
	public @Nullable LeaderClaim claim() {
		return withLock(this.node::claim);
	}

	/**
	 * Returns the current term, or {@code null} if this node is not a follower or its
	 * lock is unavailable.
	 */
	public @Nullable FollowerTerm followerTerm() {
		return withLock(this.node::followerTerm);
	}

	private <T> @Nullable T withLock(Supplier<@Nullable T> query) {
		return this.node.<Optional<T>>tryReadLocked(() -> Optional.ofNullable(query.get()), Optional.empty())
			.orElse(null);
	}

	/**
	 * Records that the state machine has applied all log entries of earlier terms and has
	 * taken over the leader's duties in the given term.
	 */
	public void leaderStarted(long term) {
		this.startedTerm = term;
	}

	/**
	 * Asks a majority of voters to confirm that this node is still the leader at some
	 * point after this call.
	 * @param onIndex called exactly once, with {@link #FAILED} if the confirmation fails
	 * or another node is the leader
	 */
	@Override
	public void confirmLeadership(LongConsumer onIndex) {
		RpcResponseClosure<ReadIndexResponse> done = ReadIndexProcessor.closure(onIndex);
		ReadIndexProcessor.whenUnlocked(this.node, this.blocking, () -> {
			// A follower would forward the request to its leader, which does not know
			// about the lease renewals made on this server. Holding the lock ensures
			// that this node remains the leader until the request has been sent.
			// The term matters because a slow state machine may not have noticed yet
			// that another server was the leader in between and changed the leases.
			RaftStorageFactory present = this.storage;
			if (this.node.getNodeState() == State.STATE_LEADER && present != null
					&& present.term() == this.startedTerm) {
				this.node.handleReadIndexRequest(this.readIndex, done);
			}
			else {
				done.run(new Status(RaftError.EPERM, "this server is not the leader"));
			}
		}, done);
	}

	public void snapshot(Closure done) {
		try {
			this.node.snapshot(done);
		}
		catch (RuntimeException ex) {
			done.run(new Status(RaftError.EINTERNAL, "%s", ex));
		}
	}

	/**
	 * Starts a leadership transfer. The returned status is {@code EPERM} if this node is
	 * not the leader, and {@code EBUSY} if a retry may succeed.
	 * @param target the server that should become the leader, or {@code null} for the
	 * server with the most up-to-date log
	 */
	Status transferLeadership(@Nullable ServerAddress target) {
		return switch (this.node.getNodeState()) {
			case STATE_LEADER -> {
				PeerId peer = (target != null) ? voter(target) : PeerId.ANY_PEER;
				if (peer == null) {
					yield new Status(RaftError.EBUSY, "server %s is not currently a voter", target);
				}
				yield this.node.tryWriteLocked(() -> this.node.transferLeadershipTo(peer),
						new Status(RaftError.EBUSY, "the Raft node is busy"));
			}
			case STATE_TRANSFERRING -> new Status(RaftError.EBUSY, "no other server has become the leader yet");
			default -> new Status(RaftError.EPERM, "this server is not the leader");
		};
	}

	/**
	 * Returns the servers that have recently responded to this leader, including the
	 * leader itself, or an empty list if this node is not the leader. If the node's lock
	 * is unavailable, the previous result is returned.
	 */
	public List<ServerAddress> alive() {
		return this.node.tryReadLocked(() -> {
			// Filter out servers that are known to be down, because JRaft treats
			// starting a replicator as a response from that server.
			List<PeerId> peers = isLeader() ? this.node.listAlivePeers() : List.of();
			this.alive = PeerIds.addresses(peers).stream().filter(this.down.negate()).toList();
			return this.alive;
		}, this.alive);
	}

	/**
	 * Returns whether at least half of the voters are known to be unreachable, as opposed
	 * to merely slow.
	 */
	public boolean isQuorumDown() {
		List<ServerAddress> voters = this.addresses;
		return 2 * voters.stream().filter(this.down).count() >= voters.size();
	}

	/**
	 * Returns the number of snapshot chunks that this node has sent as the leader.
	 */
	public long snapshotPartsSent() {
		return this.node.snapshotPartsSent.get();
	}

	public boolean isCandidate() {
		return this.node.getNodeState() == State.STATE_CANDIDATE;
	}

	/**
	 * Returns the index of the last applied log entry, including log entries that do not
	 * change the state.
	 */
	@Override
	public long lastApplied() {
		return read(this.node::getLastAppliedLogIndex, this.lastApplied);
	}

	/**
	 * Returns the index of the last log entry on this server's disk.
	 */
	public long lastIndex() {
		return read(this.node::getLastLogIndex, this.lastIndex);
	}

	/**
	 * Returns the commit index, which is the last log index known to be stored on a
	 * majority of servers.
	 */
	public long lastCommitted() {
		return read(this.node::getLastCommittedIndex, this.lastCommitted);
	}

	/**
	 * Reads a log index without blocking. Returns the previously read value if the node's
	 * lock is unavailable or the node has stopped.
	 */
	private long read(LongSupplier index, AtomicLong last) {
		return this.node.tryReadLocked(() -> {
			if (isActive()) {
				last.set(index.getAsLong());
			}
			return last.get();
		}, last.get());
	}

	/**
	 * Returns the time at which the last message from a leader arrived, or the creation
	 * time of this node if no message has arrived yet.
	 */
	public long lastContactNanos() {
		return this.node.lastContactNanos();
	}

}
