package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.protocol.FollowerTerm;
import io.submarine.cluster.internal.protocol.LeaderClaim;
import io.submarine.cluster.internal.server.raft.AppendRules.Admission;
import io.submarine.cluster.internal.server.raft.VoteRules.Leader;
import io.submarine.cluster.internal.server.read.ReadIndexSource;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * Extends JRaft's node implementation, and changes some of its decisions. This class
 * collects the facts, records events and carries out the results. Apart from refusing
 * snapshots while the disk is full, it leaves the decisions to these pure rules:
 * <ul>
 * <li>{@link VoteRules} decides which candidates receive a vote or a pre-vote.</li>
 * <li>{@link ReadRules} decides when a leader may confirm reads.</li>
 * <li>{@link ElectionRules} decides when this node becomes a candidate.</li>
 * <li>{@link AppendRules} decides whether a follower has room for log entries, and
 * whether it can handle them on a network event loop.</li>
 * </ul>
 */
final class JRaftNode extends NodeImpl {

	/**
	 * How long to wait for the node's lock before giving up. Each batch of log entries
	 * holds the lock for a few microseconds, and waiting that long is faster than handing
	 * the work to another thread.
	 */
	private static final long LOCK_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	private final DiskMonitor disk;

	private final Consumer<Throwable> errors;

	private final TimeoutExtension extension;

	final ShortReads shortReads;

	final CommitReceiver commits;

	final AtomicLong snapshotPartsSent = new AtomicLong();

	final AtomicLong leaderRequests = new AtomicLong();

	final AtomicLong announcedCommitIndex = new AtomicLong();

	private final long createdNanos = Clock.SYSTEM.nanoTime();

	private volatile long lastContactNanos = this.createdNanos;

	/**
	 * The term of the most recent leader from which this node has accepted a message.
	 */
	private volatile long followedTerm;

	// The components of ElectionRules describe the following fields.

	private volatile long yieldedNanos = this.createdNanos - TimeUnit.HOURS.toNanos(1);

	private volatile long votedNanos = this.createdNanos;

	private volatile boolean yieldedToLowerId;

	private volatile long leaderDownNanos = this.createdNanos;

	private volatile boolean avoidsElections;

	private volatile boolean holdsElections;

	private volatile long startedNanos = this.createdNanos;

	private volatile @Nullable RaftStorageFactory storage;

	private final ReadWriteLock voting = new ReentrantReadWriteLock();

	/**
	 * The last known voters, in sorted order.
	 */
	private volatile List<PeerId> voters = List.of();

	private final LongSupplier committed;

	private volatile long electionTimeoutNanos;

	private volatile @Nullable ElectionTimer electionTimer;

	private volatile @Nullable StepDownTimer stepDownTimer;

	JRaftNode(String group, PeerId self, DiskMonitor disk, TimeoutExtension extension, LongSupplier committed,
			FollowerPoll followers, Executor blocking, Consumer<Throwable> errors) {
		super(group, self);
		this.shortReads = new ShortReads(this, followers);
		this.commits = new CommitReceiver(this, blocking);
		this.errors = errors;
		this.disk = disk;
		this.extension = extension;
		this.committed = committed;
	}

	@Override
	public boolean init(NodeOptions options) {
		this.electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(options.getElectionTimeoutMs());
		boolean started = ElectionTimer.Factory.start(this, () -> super.init(options));
		this.startedNanos = Clock.SYSTEM.nanoTime();
		return started;
	}

	/**
	 * Called by JRaft whenever it has loaded a snapshot, including the snapshot with
	 * which the node starts.
	 */
	@Override
	public void updateConfigurationAfterInstallingSnapshot() {
		if (getNodeState() == State.STATE_UNINITIALIZED) {
			Objects.requireNonNull(this.storage).snapshotLoadedAtStartup();
		}
		super.updateConfigurationAfterInstallingSnapshot();
	}

	private ElectionRules electionRules() {
		return new ElectionRules(Clock.SYSTEM.nanoTime(), this.electionTimeoutNanos, this.extension.nanos(),
				this.lastContactNanos, this.leaderDownNanos, this.votedNanos, this.yieldedNanos, this.yieldedToLowerId,
				this.avoidsElections, this.holdsElections);
	}

	ElectionTimer electionTimer(Timer timer) {
		ElectionTimer created = new ElectionTimer(new LockingTimer(timer, this.voting.readLock()),
				this::timeoutStartNanos, () -> electionRules().timeoutExtension(), Clock.SYSTEM::nanoTime);
		this.electionTimer = created;
		return created;
	}

	VoteTimer voteTimer(Timer timer) {
		return new VoteTimer(new LockingTimer(timer, this.voting.readLock()), extension(), Clock.SYSTEM);
	}

	StepDownTimer stepDownTimer(Timer timer) {
		StepDownTimer created = new StepDownTimer(timer, () -> termAsOnlyVoter() != 0);
		this.stepDownTimer = created;
		return created;
	}

	/**
	 * Returns the current term if this node is the leader and the only voter of a
	 * committed configuration. Returns 0 otherwise, or if the node's lock is unavailable.
	 */
	long termAsOnlyVoter() {
		return tryReadLocked(() -> {
			RaftStorageFactory present = storage();
			return (present != null && isLeader(false)
					&& ReadRules.leadsAlone(getServerId(), present.lastConfiguration(), getLastCommittedIndex()))
							? present.term() : 0L;
		}, 0L);
	}

	@Override
	public void changePeers(Configuration peers, Closure done) {
		Objects.requireNonNull(this.stepDownTimer).resume();
		super.changePeers(peers, done);
	}

	TimeoutExtension extension() {
		return this.extension;
	}

	/**
	 * Reports the throwable to the server if it is an {@link Error}, which causes the
	 * server to restart.
	 */
	void reportIfError(@Nullable Throwable thrown) {
		if (thrown instanceof Error) {
			this.errors.accept(thrown);
		}
	}

	List<PeerId> voters() {
		return this.voters;
	}

	void setVoters(List<PeerId> voters) {
		this.voters = voters;
	}

	/**
	 * Sets whether this node avoids becoming the leader. If so, the node uses a longer
	 * election timeout than the other servers, and only becomes a candidate if none of
	 * them has been elected by then.
	 */
	void avoidElections(boolean avoid) {
		this.avoidsElections = avoid;
	}

	void suspendElections(boolean hold) {
		boolean released = this.holdsElections && !hold;
		this.holdsElections = hold;
		ElectionRules rules = electionRules();
		if (released && rules.isElectionOverdue(this.startedNanos)) {
			electAfter(rules.delayAfterSuspension(this.voters, getServerId()));
		}
	}

	void setStorage(RaftStorageFactory storage) {
		this.storage = storage;
	}

	/**
	 * Returns the storage, or {@code null} if the node is not running. The caller must
	 * hold the node's lock.
	 */
	@Nullable RaftStorageFactory storage() {
		return getNodeState().isActive() ? this.storage : null;
	}

	/**
	 * Returns the time at which the last message from a leader arrived, or the creation
	 * time of this node if no message has arrived yet.
	 */
	long lastContactNanos() {
		return this.lastContactNanos;
	}

	long timeoutStartNanos() {
		return electionRules().timeoutStart();
	}

	/**
	 * Starts an election early because the leader's process is known to be down, so there
	 * is no need to wait for the full election timeout.
	 */
	void leaderDown() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		electionRules().delaysAfterFailure(this.voters, getLeaderId(), getServerId()).forEach(this::electAfter);
	}

	/**
	 * Starts an election early like {@link #leaderDown}, but for a restarted node that
	 * does not compete with other candidates.
	 */
	void electAfterRestart() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		electAfter(electionRules().delayAfterRestart(this.startedNanos));
	}

	/**
	 * Allows a former leader that has lost its quorum to become a candidate again.
	 * @see ElectionRules#needsNewTerm
	 */
	void endLeaseOfOnlyVoter() {
		this.writeLock.lock();
		try {
			ConfigurationEntry newest = newestConfiguration();
			if (ElectionRules.needsNewTerm(newest, getLeaderId() != null)) {
				// Simulate a response with a higher term. JRaft ignores the response
				// unless this node is a follower and is still in the term in which it
				// was the leader.
				long term = newest.getId().getTerm();
				super.handlePreVoteResponse(getServerId(), term,
						RequestVoteResponse.newBuilder().setTerm(term + 1).setGranted(false).build());
			}
		}
		finally {
			this.writeLock.unlock();
		}
	}

	private void electAfter(long nanos) {
		ElectionTimer timer = this.electionTimer;
		if (timer != null && electionRules().mayElectEarly()) {
			timer.expireAfter(nanos);
		}
	}

	boolean isLeaderDown() {
		return electionRules().isLeaderDown();
	}

	/**
	 * Handles a pre-vote request without JRaft. A pre-vote changes neither the term nor
	 * the vote, so nothing needs to be written to disk.
	 */
	@Override
	public Message handlePreVoteRequest(RequestVoteRequest request) {
		return locked(this.writeLock, () -> {
			RaftStorageFactory present = storage();
			if (present == null) {
				return RpcFactoryHelper.responseFactory()
					.newResponse(RequestVoteResponse.getDefaultInstance(), RaftError.EINVAL.getNumber(),
							"the Raft node is not running");
			}
			long term = present.term();
			LogId candidate = lastLogIdOf(request);
			boolean fromLeader = request.getServerId().equals(String.valueOf(getLeaderId()));
			Leader leader = VoteRules.leaderAfterRequest(leader(), fromLeader, request.getTerm(), term);
			if (VoteRules.provesLaterLeader(candidate, term, leader)) {
				this.leaderDownNanos = Clock.SYSTEM.nanoTime();
			}
			boolean granted = VoteRules.grantsPreVote(request.getTerm(), candidate, term, leader, getServerId(),
					summarizeLog(present))
					&& !VoteRules.lacksCommittedEntries(candidate.getIndex(), this.committed.getAsLong());
			if (granted && electionRules().yields()) {
				this.yieldedNanos = Clock.SYSTEM.nanoTime();
				this.yieldedToLowerId = ElectionRules.hasLowerId(request.getServerId(), getServerId());
			}
			return RequestVoteResponse.newBuilder().setTerm(term).setGranted(granted).build();
		});
	}

	private Leader leader() {
		PeerId leader = getLeaderId();
		if (getServerId().equals(leader)) {
			return Leader.SELF;
		}
		return electionRules().followsLeader(leader != null) ? Leader.FOLLOWED : Leader.NONE;
	}

	@Override
	public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
		boolean knowsLeader = getLeaderId() != null;
		if (!response.getGranted() || (electionRules().countsGrantedPreVote(knowsLeader) && !lacksCommittedEntries())) {
			super.handlePreVoteResponse(voter, term, response);
		}
	}

	/** A voter that has just started may not have heard from the other servers yet. */
	private boolean lacksCommittedEntries() {
		return locked(this.readLock, () -> storage() != null
				&& VoteRules.lacksCommittedEntries(getLastLogIndex(), this.committed.getAsLong()));
	}

	@Override
	public Message handleRequestVoteRequest(RequestVoteRequest request) {
		return locked(this.voting.readLock(), () -> {
			Message response = super.handleRequestVoteRequest(withAcceptedLog(request));
			if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
				this.votedNanos = Clock.SYSTEM.nanoTime();
			}
			return response;
		});
	}

	/**
	 * Shuts the node down after waiting for vote requests that are being handled or sent.
	 * The wait is limited to one election timeout in case the disk hangs. A leader that
	 * is shutting down receives a vote request from its successor at exactly this point,
	 * and JRaft would log an error if it could no longer persist the vote.
	 */
	@Override
	public void shutdown() {
		boolean locked = tryLock(this.voting.writeLock(), this.electionTimeoutNanos);
		try {
			super.shutdown();
		}
		finally {
			if (locked) {
				this.voting.writeLock().unlock();
			}
		}
	}

	/**
	 * Adjusts a vote request so that JRaft accepts a shorter log that
	 * {@link VoteRules#isUpToDate} accepts. The candidate's log then appears to be as
	 * long as this node's current log. JRaft still takes log entries into account that
	 * arrive after this point.
	 */
	private RequestVoteRequest withAcceptedLog(RequestVoteRequest request) {
		return locked(this.readLock, () -> {
			RaftStorageFactory present = storage();
			if (present != null) {
				LogSummary own = summarizeLog(present);
				LogId candidate = lastLogIdOf(request);
				if (candidate.compareTo(own.lastId()) < 0 && VoteRules.isUpToDate(candidate, getServerId(), own)) {
					return request.toBuilder()
						.setLastLogTerm(own.lastId().getTerm())
						.setLastLogIndex(own.lastIndex())
						.build();
				}
			}
			return request;
		});
	}

	private static LogId lastLogIdOf(RequestVoteRequest request) {
		return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
	}

	/**
	 * Describes the log of the running node. The caller must hold the node's lock.
	 */
	private LogSummary summarizeLog(RaftStorageFactory present) {
		ConfigurationEntry newest = present.lastConfiguration();
		return new LogSummary(getLastLogIndex(), newest, present.configurationBefore(newest));
	}

	/**
	 * Returns the newest configuration in the log, or an empty one if the node is not
	 * running. The caller must hold the node's lock.
	 */
	private ConfigurationEntry newestConfiguration() {
		RaftStorageFactory present = storage();
		return (present != null) ? present.lastConfiguration() : new ConfigurationEntry();
	}

	/**
	 * Returns the voters of the latest configuration in the log, or {@code null} if the
	 * log contains no configuration or the node is not running.
	 */
	@Nullable Voters loggedVoters() {
		this.readLock.lock();
		try {
			ConfigurationEntry newest = newestConfiguration();
			return newest.isEmpty() ? null : new Voters(newest.getConf().listPeers(), newest.getOldConf().listPeers());
		}
		finally {
			this.readLock.unlock();
		}
	}

	@Override
	public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
		readLocked(() -> {
			if (isLeader(false)
					&& !ReadRules.canConfirmReads(getServerId(), newestConfiguration(), getLastCommittedIndex())) {
				done.run(new Status(RaftError.EAGAIN,
						"the leader cannot confirm reads while a membership change is in progress"));
			}
			else if (!isLeader(false) || !this.shortReads.tryRespond(request, done)) {
				super.handleReadIndexRequest(request, done);
			}
		});
	}

	/**
	 * Returns the current term, or {@code null} if this node is not a follower. The
	 * caller must hold the node's lock.
	 */
	@Nullable FollowerTerm followerTerm() {
		RaftStorageFactory present = storage();
		return (present != null && getNodeState() == State.STATE_FOLLOWER)
				? FollowerTerm.newBuilder().setFollower(getServerId().toString()).setTerm(present.term()).build()
				: null;
	}

	/**
	 * Returns the claim of a leader that one follower can confirm, and otherwise
	 * {@code null}. The caller must hold the node's lock.
	 */
	@Nullable LeaderClaim claim() {
		RaftStorageFactory present = storage();
		if (present == null || !isLeader(false)) {
			return null;
		}
		ConfigurationEntry newest = present.lastConfiguration();
		long committed = getLastCommittedIndex();
		if (!ReadRules.needsOneFollower(getServerId(), newest, committed)) {
			return null;
		}
		long index = (committed == getLastLogIndex()) ? committed : exactCommitIndex();
		return (index >= committed) ? ReadRules.claim(getServerId(), present.term(), newest, index) : null;
	}

	/**
	 * Returns the commit index that this leader sends to its followers, or -1 if the
	 * leader is about to step down. {@link #getLastCommittedIndex} advances only with the
	 * state machine's thread, so a follower may already have shown a later write.
	 * <p>
	 * JRaft reveals the index only in response to a read, and responds immediately to a
	 * read that relies on the leader lease. The caller must get the index confirmed.
	 */
	private long exactCommitIndex() {
		AtomicLong index = new AtomicLong(ReadIndexSource.FAILED);
		super.handleReadIndexRequest(ReadIndexRequest.newBuilder()
			.setGroupId(getGroupId())
			.setServerId(getServerId().toString())
			.setReadOnlyOptions(ReadOnlyType.READ_ONLY_LEASE_BASED)
			.build(), ReadIndexProcessor.closure(index::set));
		return index.get();
	}

	@Override
	public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
		Admission admission = AppendRules.admit(request, this.disk.hasNoSpace(), this.disk.isLogFull(),
				this.voters.contains(getServerId()));
		if (admission == Admission.REJECT) {
			return noDiskSpace(AppendEntriesResponse.getDefaultInstance());
		}
		Message response;
		// The lock ensures that a pre-vote sees the new leader together with the contact.
		this.writeLock.lock();
		try {
			response = super.handleAppendEntriesRequest(request, done);
			if (AppendRules.isFromCurrentLeader(request, response)) {
				this.lastContactNanos = Clock.SYSTEM.nanoTime();
				this.followedTerm = request.getTerm();
			}
		}
		finally {
			this.writeLock.unlock();
		}
		return (admission == Admission.REJECT_IF_LOGS_MATCH && response instanceof AppendEntriesResponse answer
				&& answer.getSuccess()) ? noDiskSpace(AppendEntriesResponse.getDefaultInstance()) : response;
	}

	/**
	 * Advances a follower's commit index as far as the notice and the log allow. JRaft
	 * takes that index only from an AppendEntries request, so this method passes it the
	 * heartbeat that the leader could have sent. The caller must hold the write lock.
	 * @return whether the commit index has reached the index of the notice
	 */
	boolean commit(CommitNotice notice) {
		RaftStorageFactory present = storage();
		// A heartbeat of a leader that is down would delay the election.
		if (present == null || getNodeState() != State.STATE_FOLLOWER || present.term() != notice.getTerm()
				|| !notice.getLeader().equals(String.valueOf(getLeaderId())) || isLeaderDown()) {
			return false;
		}
		long known = getLastCommittedIndex();
		if (known >= notice.getIndex()) {
			return true;
		}
		LogId stored = present.lastLogId();
		long index = AppendRules.committedPrefix(stored, notice.getTerm(), notice.getIndex());
		if (index > known) {
			super.handleAppendEntriesRequest(AppendEntriesRequest.newBuilder()
				.setGroupId(getGroupId())
				.setServerId(notice.getLeader())
				.setPeerId(getServerId().toString())
				.setTerm(notice.getTerm())
				.setPrevLogIndex(stored.getIndex())
				.setPrevLogTerm(stored.getTerm())
				.setCommittedIndex(index)
				.build(), null);
		}
		return index == notice.getIndex();
	}

	/**
	 * Runs the handler for an AppendEntries request under the node's lock, unless
	 * handling the request could block. JRaft writes to disk when the request has a new
	 * term, and reads from disk when the request refers to an older log entry.
	 * @return whether the handler was run
	 */
	boolean tryWithoutBlocking(AppendEntriesRequest request, Runnable handler) {
		return request.getTerm() == this.followedTerm && tryWriteLocked(() -> {
			if (getNodeState() != State.STATE_FOLLOWER || !AppendRules.continuesLog(request, getLastLogIndex())) {
				return false;
			}
			handler.run();
			return true;
		}, false);
	}

	@Override
	public @Nullable Message handleInstallSnapshot(InstallSnapshotRequest request, RpcRequestClosure done) {
		if (this.disk.hasNoSpace()) {
			return noDiskSpace(InstallSnapshotResponse.getDefaultInstance());
		}
		Message response = null;
		try {
			response = super.handleInstallSnapshot(request, done);
		}
		catch (NullPointerException ex) {
			// JRaft registers a repeated request for the snapshot that it is already
			// loading, and then fails to wait for the download, which no longer exists
			// (sofa-jraft#605). It still responds when the snapshot has been loaded.
			if (!String.valueOf(ex.getMessage()).contains("curCopier")) {
				throw ex;
			}
		}
		if (response == null) {
			this.lastContactNanos = Clock.SYSTEM.nanoTime();
		}
		return response;
	}

	private static Message noDiskSpace(Message response) {
		return RpcFactoryHelper.responseFactory()
			.newResponse(response, RaftError.EBUSY.getNumber(),
					"the server does not have enough disk space to store the data");
	}

	/**
	 * Returns how many bytes of a snapshot may be transferred now: either the requested
	 * number, or 0 until disk space is available again. The leader's snapshot may be much
	 * larger than this server's own state, and writing to a full disk would stop the node
	 * permanently.
	 */
	long snapshotBytes(long part) {
		// JRaft also calls this throttle on the leader, before sending a snapshot chunk
		// to a follower.
		if (isLeader(false)) {
			this.snapshotPartsSent.incrementAndGet();
			return part;
		}
		this.disk.check();
		return this.disk.hasNoSpace() ? 0 : part;
	}

	/**
	 * Runs a read-only task under the node's read lock, and returns its result.
	 * @param ifBusy the result if the task did not run, because the lock could not be
	 * acquired within {@link #LOCK_WAIT_NANOS}
	 */
	<T> T tryReadLocked(Supplier<T> task, T ifBusy) {
		return tryLocked(this.readLock, task, ifBusy);
	}

	/**
	 * Like {@link #tryReadLocked}, but acquires the write lock, for a task that modifies
	 * the node.
	 */
	<T> T tryWriteLocked(Supplier<T> task, T ifBusy) {
		return tryLocked(this.writeLock, task, ifBusy);
	}

	private <T> T tryLocked(Lock lock, Supplier<T> task, T ifBusy) {
		if (!tryLock(lock, LOCK_WAIT_NANOS)) {
			return ifBusy;
		}
		try {
			return task.get();
		}
		catch (Error ex) {
			reportIfError(ex);
			throw ex;
		}
		finally {
			lock.unlock();
		}
	}

	private static boolean tryLock(Lock lock, long nanos) {
		try {
			return lock.tryLock(nanos, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
	}

	/**
	 * Runs a read-only task under the node's read lock, blocking until the lock is
	 * available.
	 */
	void readLocked(Runnable task) {
		this.readLock.lock();
		try {
			task.run();
		}
		finally {
			this.readLock.unlock();
		}
	}

	/** Like {@link #readLocked}, but for a task that modifies the node. */
	<T> T writeLocked(Supplier<T> task) {
		return locked(this.writeLock, task);
	}

	private static <T> T locked(Lock lock, Supplier<T> task) {
		lock.lock();
		try {
			return task.get();
		}
		finally {
			lock.unlock();
		}
	}

}
