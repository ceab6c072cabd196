package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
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

import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;

/**
 * Extends JRaft's node implementation with the following changes.
 * <ul>
 * <li>Elections start sooner after the leader fails, and rarely result in a split
 * vote.</li>
 * <li>The node waits longer for other servers while it observes delays.</li>
 * <li>A follower that has run out of disk space rejects log entries instead of
 * failing.</li>
 * <li>Requests that cannot block may be handled on a network event loop.</li>
 * <li>A server can vote for a candidate that is not in its configuration yet.</li>
 * <li>Reads remain linearizable while voters are being removed.</li>
 * </ul>
 */
final class JRaftNode extends NodeImpl {

	/**
	 * The minimum time, in election timeouts, between two occasions on which this node
	 * postpones its own candidacy in favor of another candidate.
	 */
	private static final int YIELD_INTERVAL = 3;

	/**
	 * How long to wait for the node's lock before giving up. Each batch of log entries
	 * holds the lock for a few microseconds, and waiting that long is faster than handing
	 * the work to another thread.
	 */
	private static final long LOCK_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	/**
	 * The election timeout divided by this number is the delay of the first candidate
	 * after the leader has died. The other voters need that time to detect the failure.
	 */
	static final int FIRST_CANDIDATE_DIVISOR = 32;

	private final DiskMonitor disk;

	private final Consumer<Throwable> errors;

	private final TimeoutExtension extension;

	final AtomicLong snapshotPartsSent = new AtomicLong();

	final AtomicLong leaderRequests = new AtomicLong();

	final AtomicLong announcedCommitIndex = new AtomicLong();

	private final long createdNanos = Clock.SYSTEM.nanoTime();

	private volatile long lastContactNanos = this.createdNanos;

	/**
	 * The term of the most recent leader from which this node has accepted a message.
	 */
	private volatile long followedTerm;

	/**
	 * The time at which this node last postponed its own candidacy in favor of another
	 * candidate. The initial value is far in the past.
	 */
	private volatile long yieldedNanos = this.createdNanos - TimeUnit.HOURS.toNanos(1);

	/**
	 * The time at which this node last voted for another candidate.
	 */
	private volatile long votedNanos = this.createdNanos;

	/**
	 * Whether the candidate that this node last yielded to has a lower peer ID. If so,
	 * that candidate takes precedence even when both nodes have requested pre-votes.
	 */
	private volatile boolean yieldedToLowerName;

	/**
	 * The time at which this node last detected that the leader's process is down.
	 */
	private volatile long leaderDownNanos = this.createdNanos;

	private volatile long startedNanos = this.createdNanos;

	private volatile boolean avoidsElections;

	private volatile boolean holdsElections;

	private volatile @Nullable RaftStorageFactory storage;

	private final ReadWriteLock voting = new ReentrantReadWriteLock();

	/**
	 * The last known voters, in sorted order.
	 */
	private volatile List<PeerId> voters = List.of();

	private volatile long electionTimeoutNanos;

	private volatile @Nullable ElectionTimer electionTimer;

	private volatile @Nullable StepDownTimer stepDownTimer;

	JRaftNode(String group, PeerId self, DiskMonitor disk, TimeoutExtension extension, Consumer<Throwable> errors) {
		super(group, self);
		this.errors = errors;
		this.disk = disk;
		this.extension = extension;
	}

	@Override
	public boolean init(NodeOptions options) {
		this.electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(options.getElectionTimeoutMs());
		boolean started = ElectionTimer.Factory.start(this, () -> super.init(options));
		this.startedNanos = Clock.SYSTEM.nanoTime();
		return started;
	}

	ElectionTimer electionTimer(Timer timer) {
		ElectionTimer created = new ElectionTimer(timer, this::timeoutStartNanos, this::electionExtensionNanos,
				Clock.SYSTEM::nanoTime);
		this.electionTimer = created;
		return created;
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
		AtomicLong term = new AtomicLong();
		tryReadLocked(() -> {
			RaftStorageFactory present = storage();
			ConfigurationEntry newest = (present != null) ? present.lastConfiguration() : null;
			if (present != null && newest != null && newest.getConf().size() == 1 && newest.isStable()
					&& isLeader(false) && canConfirmReads()) {
				term.set(present.term());
			}
		});
		return term.get();
	}

	@Override
	public void changePeers(Configuration peers, Closure done) {
		Objects.requireNonNull(this.stepDownTimer).resume();
		super.changePeers(peers, done);
	}

	@Override
	public void addPeer(PeerId peer, Closure done) {
		Objects.requireNonNull(this.stepDownTimer).resume();
		super.addPeer(peer, done);
	}

	TimeoutExtension extension() {
		return this.extension;
	}

	/**
	 * Returns the time that is added to the election timeout. The timeout is extended
	 * only while this node waits for a leader or a candidate that may be slow. There is
	 * no such server after startup, or after the leader's process was found to be down.
	 */
	private long electionExtensionNanos() {
		boolean waitsForNobody = this.holdsElections || timeoutStartNanos() - this.leaderDownNanos <= 0;
		return waitsForNobody ? 0 : this.extension.nanos();
	}

	private long extendedTimeoutNanos() {
		return this.electionTimeoutNanos + this.extension.nanos();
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
		if (released && Clock.SYSTEM.nanoTime()
				- Math.max(this.startedNanos, this.lastContactNanos) > this.electionTimeoutNanos) {
			electAfter(ownDelayNanos());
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

	/**
	 * Returns the time from which the election timeout is measured. This is normally the
	 * last contact with a leader, but is later if the node is holding or avoiding
	 * elections, or has yielded to or voted for another candidate.
	 */
	long timeoutStartNanos() {
		if (this.holdsElections) {
			return Clock.SYSTEM.nanoTime();
		}
		long start = this.lastContactNanos + (this.avoidsElections ? YIELD_INTERVAL * this.electionTimeoutNanos : 0);
		return later(start, later(this.yieldedNanos, this.votedNanos));
	}

	private static long later(long oneNanos, long otherNanos) {
		return (otherNanos - oneNanos > 0) ? otherNanos : oneNanos;
	}

	/**
	 * Starts an election early because the leader's process is known to be down, so there
	 * is no need to wait for the full election timeout. All followers detect the failure
	 * at about the same time. Each server therefore waits for a different delay, because
	 * simultaneous candidates would split the vote and waste an election timeout.
	 * <p>
	 * A voter rejects vote requests until it has detected the failure too, which takes
	 * longer if the voter is busy or has just resumed from a pause. For that reason, this
	 * node tries four more times unless it hears from a leader first.
	 */
	void leaderDown() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		long delay = delayAfterFailureNanos(this.voters, getLeaderId(), getServerId(), this.electionTimeoutNanos);
		for (int attempt = 0; attempt < 5; attempt++) {
			electAfter(delay + attempt * this.electionTimeoutNanos / 4);
		}
	}

	/**
	 * Returns how long a voter waits before it starts an election. The failed leader is
	 * not given a turn.
	 */
	static long delayAfterFailureNanos(List<PeerId> voters, @Nullable PeerId failed, PeerId self, long timeoutNanos) {
		List<PeerId> survivors = new ArrayList<>(voters);
		survivors.remove(failed);
		return timeoutNanos / FIRST_CANDIDATE_DIVISOR + Math.max(0, survivors.indexOf(self)) * timeoutNanos / 8;
	}

	/**
	 * Starts an election early like {@link #leaderDown}, but for a restarted node that
	 * does not compete with other candidates. A short delay after startup is still
	 * needed, because JRaft treats the startup of a node as contact with a leader.
	 */
	void electAfterRestart() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		electAfter(Math.max(0, this.startedNanos + this.electionTimeoutNanos / 3 - Clock.SYSTEM.nanoTime()));
	}

	/**
	 * Allows a former leader to become a candidate again if it lost its quorum during a
	 * membership change from one voter to several voters.
	 * <p>
	 * After such a leader steps down, JRaft still checks the old configuration, in which
	 * the only voter has a leader lease that never expires. The node's election timeout
	 * would therefore never fire, and the other servers cannot be elected if their logs
	 * are shorter. This method ends the lease by moving to a new term, which is always
	 * safe in Raft.
	 */
	void endLeaseOfOnlyVoter() {
		this.writeLock.lock();
		try {
			RaftStorageFactory present = storage();
			ConfigurationEntry newest = (present != null) ? present.lastConfiguration() : null;
			if (newest != null && newest.getOldConf().size() == 1 && getLeaderId() == null) {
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

	private long ownDelayNanos() {
		return (1 + Math.max(0, this.voters.indexOf(getServerId()))) * this.electionTimeoutNanos / 8;
	}

	private void electAfter(long nanos) {
		ElectionTimer timer = this.electionTimer;
		if (timer != null && !this.avoidsElections) {
			timer.expireAfter(nanos);
		}
	}

	/**
	 * Returns whether the last leader was detected to be down and no message from any
	 * leader has arrived since. The result is only {@code true} for one election timeout
	 * after the detection. After that, the regular election timeout has the same effect,
	 * and this node may have become the leader itself.
	 */
	boolean isLeaderDown() {
		return this.leaderDownNanos - this.lastContactNanos > 0
				&& Clock.SYSTEM.nanoTime() - this.leaderDownNanos < this.electionTimeoutNanos;
	}

	/**
	 * Handles a pre-vote request and, if the pre-vote is granted, postpones this node's
	 * own candidacy. All followers lose their leader at the same time, so the vote would
	 * split if this node became a candidate while another candidate's election is in
	 * progress.
	 * <p>
	 * The node yields at most once per {@link #YIELD_INTERVAL} election timeouts, so that
	 * a candidate that never receives any votes cannot delay the other servers forever.
	 */
	@Override
	public Message handlePreVoteRequest(RequestVoteRequest request) {
		Message response = preVote(comparedUpToRemoval(request));
		if (response instanceof RequestVoteResponse vote && isLeader(false)) {
			// A leader never grants a pre-vote. JRaft measures the leader lease from the
			// slowest follower, so that follower could otherwise depose a healthy
			// leader. A leader that has really lost its quorum steps down automatically.
			return vote.toBuilder().setGranted(false).build();
		}
		if (response instanceof RequestVoteResponse vote && !vote.getGranted()
				&& request.getLastLogTerm() > vote.getTerm()) {
			// The candidate's log contains entries from a later term. The leader that
			// this node follows has therefore been replaced, and the recent messages
			// from that leader were stale.
			this.leaderDownNanos = Clock.SYSTEM.nanoTime();
			response = preVote(request);
		}
		if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
			long now = Clock.SYSTEM.nanoTime();
			if (now - this.yieldedNanos > YIELD_INTERVAL * extendedTimeoutNanos()) {
				this.yieldedNanos = now;
				this.yieldedToLowerName = request.getServerId().compareTo(getServerId().toString()) < 0;
			}
		}
		return response;
	}

	/**
	 * Handles a pre-vote response, and ignores a granted pre-vote if this node has just
	 * yielded to a candidate with a lower peer ID. Two nodes that request pre-votes
	 * simultaneously grant each other's requests, and would split the vote if both went
	 * on to become candidates.
	 * <p>
	 * A granted pre-vote is also ignored if it arrives after this node has heard from a
	 * leader again, because the election would depose that leader.
	 */
	@Override
	public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
		boolean yields = this.yieldedToLowerName
				&& Clock.SYSTEM.nanoTime() - this.yieldedNanos < extendedTimeoutNanos() / 2;
		if (!response.getGranted() || !(yields || followsLeader())) {
			super.handlePreVoteResponse(voter, term, response);
		}
	}

	/**
	 * Returns whether this node follows a leader that is not known to be down, and has
	 * heard from that leader within the extended election timeout.
	 */
	private boolean followsLeader() {
		return !isLeaderDown() && Clock.SYSTEM.nanoTime() - this.lastContactNanos < extendedTimeoutNanos()
				&& getLeaderId() != null;
	}

	@Override
	public Message handleRequestVoteRequest(RequestVoteRequest request) {
		this.voting.readLock().lock();
		try {
			Message response = super.handleRequestVoteRequest(comparedUpToRemoval(request));
			if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
				this.votedNanos = Clock.SYSTEM.nanoTime();
			}
			return response;
		}
		finally {
			this.voting.readLock().unlock();
		}
	}

	/**
	 * Shuts the node down after waiting for vote requests that are being handled. The
	 * wait is limited to one election timeout in case the disk hangs. A leader that is
	 * shutting down receives a vote request from its successor at exactly this point, and
	 * JRaft would log an error if it could no longer persist the vote.
	 */
	@Override
	public void shutdown() {
		boolean locked = false;
		try {
			locked = this.voting.writeLock().tryLock(this.electionTimeoutNanos, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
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
	 * Adjusts a vote request so that a node that is being removed only requires the
	 * candidate's log to reach the joint configuration of that membership change. The log
	 * entry that completes the change may not have reached any other server. In that case
	 * the other servers still need the vote of this node, which has the longest log but
	 * can no longer be a candidate.
	 * <p>
	 * This is safe because the joint configuration is committed, and any candidate that
	 * passes the check has it. Such a candidate also needs the votes of a majority of the
	 * new voters, and every log entry that was committed later is stored on a majority of
	 * the new voters (Ongaro's dissertation, section 4.3).
	 * <p>
	 * The argument also depends on JRaft appending the current configuration again when a
	 * node becomes the leader. The new leader thereby commits the joint configuration in
	 * its own term before it changes the voters, so the entry that only this node stores
	 * cannot later win an election against committed entries (figure 8 of the Raft
	 * paper). Check that behavior when you upgrade JRaft.
	 */
	private RequestVoteRequest comparedUpToRemoval(RequestVoteRequest request) {
		RequestVoteRequest.Builder compared = request.toBuilder();
		readLocked(() -> {
			RaftStorageFactory present = storage();
			LogId joint = (present != null) ? present.lastChangeWithout(getServerId()) : null;
			if (present != null && joint != null) {
				LogId ofCandidate = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
				// Make the candidate's log appear as long as this node's current log.
				// JRaft still takes log entries into account that arrive after this
				// point.
				LogId own = present.lastLogId();
				if (ofCandidate.compareTo(joint) >= 0 && own.compareTo(ofCandidate) > 0) {
					compared.setLastLogTerm(own.getTerm()).setLastLogIndex(own.getIndex());
				}
			}
		});
		return compared.build();
	}

	/**
	 * Returns the voters of the latest configuration in the log, or {@code null} if the
	 * log contains no configuration or the node is not running.
	 */
	@Nullable Voters loggedVoters() {
		this.readLock.lock();
		try {
			RaftStorageFactory present = storage();
			ConfigurationEntry newest = (present != null) ? present.lastConfiguration() : null;
			return (newest != null && !newest.isEmpty())
					? new Voters(newest.getConf().listPeers(), newest.getOldConf().listPeers()) : null;
		}
		finally {
			this.readLock.unlock();
		}
	}

	/**
	 * Handles a pre-vote request, including one from a candidate that is not in this
	 * node's configuration. JRaft rejects such candidates, but this node may have missed
	 * the membership change that added the candidate, and the candidate may need this
	 * node's vote. The request is therefore retried with the peer ID of a known voter.
	 * JRaft still checks the log, the term, and whether the current leader is alive.
	 * <p>
	 * A node without data has no configuration yet, and is recognized by its empty log.
	 * The list of known voters is not a reliable indicator, because it may come from a
	 * log entry that was lost in a crash before it reached the disk.
	 */
	private Message preVote(RequestVoteRequest request) {
		Message response = super.handlePreVoteRequest(request);
		if (!(response instanceof RequestVoteResponse vote)) {
			return response;
		}
		if (followsLeader()) {
			// JRaft only checks the election timeout without its extension.
			return vote.toBuilder().setGranted(false).build();
		}
		if (vote.getGranted()) {
			return response;
		}
		if (hasEmptyLog()) {
			boolean silent = Clock.SYSTEM.nanoTime() - this.lastContactNanos > this.electionTimeoutNanos;
			return vote.toBuilder().setGranted(silent && request.getTerm() >= vote.getTerm()).build();
		}
		if (this.voters.contains(PeerId.parsePeer(request.getServerId()))) {
			return response;
		}
		for (PeerId voter : this.voters) {
			response = super.handlePreVoteRequest(request.toBuilder().setServerId(voter.toString()).build());
			if (response instanceof RequestVoteResponse other && other.getGranted()) {
				break;
			}
		}
		return response;
	}

	/**
	 * Returns whether the node is running and its log is empty.
	 */
	private boolean hasEmptyLog() {
		this.readLock.lock();
		try {
			return storage() != null && getLastLogIndex() == 0;
		}
		finally {
			this.readLock.unlock();
		}
	}

	@Override
	public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
		readLocked(() -> {
			if (isLeader(false) && !canConfirmReads()) {
				done.run(new Status(RaftError.EAGAIN,
						"the leader cannot confirm reads while a membership change is in progress"));
			}
			else {
				super.handleReadIndexRequest(request, done);
			}
		});
	}

	/**
	 * Returns whether JRaft's ReadIndex implementation is safe to use with the current
	 * configuration. It is unsafe in three cases.
	 * <p>
	 * First, JRaft only contacts the voters of the latest configuration, and counts the
	 * leader toward their majority even if the leader is being removed. Second, if there
	 * is only one voter, JRaft responds immediately, even before a new leader knows the
	 * commit index. Every leader starts its term with a configuration entry, so the
	 * commit index is known once that log entry is committed.
	 * <p>
	 * Third, a leader that adds a voter to two voters could confirm reads and lock
	 * renewals with the new voter alone. In database mode, the second voter takes over if
	 * it has not heard from a leader, so it must know of the new voter first.
	 */
	private boolean canConfirmReads() {
		ConfigurationEntry newest = Objects.requireNonNull(this.storage).lastConfiguration();
		return newest != null && newest.getConf().contains(getServerId())
				&& ((newest.getConf().size() > 1 && newest.getOldConf().size() != 2)
						|| getLastCommittedIndex() >= newest.getId().getIndex());
	}

	/**
	 * Handles an AppendEntries request. A node that has run out of disk space rejects log
	 * entries but keeps following its leader. After each heartbeat, the leader then sends
	 * only a probe request to find out where replication should resume, and sends no log
	 * entries.
	 */
	@Override
	public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
		// Accept the first log entry of a new leader even if the log is full. Otherwise,
		// nothing could be committed after a restart, and so no snapshot could be taken
		// to compact the log.
		boolean full = this.disk.hasNoSpace()
				|| (request.getPrevLogTerm() == request.getTerm() && this.disk.isLogFull());
		// A new server without disk space rejects heartbeats too. Otherwise, the leader
		// would wait forever for that server to catch up.
		if ((full && request.getEntriesCount() > 0)
				|| (this.disk.hasNoSpace() && !this.voters.contains(getServerId()))) {
			return noDiskSpace(AppendEntriesResponse.getDefaultInstance());
		}
		Message response = super.handleAppendEntriesRequest(request, done);
		// A null response means that the log entries were accepted, and that JRaft
		// responds once they are on disk.
		if (response == null
				|| (response instanceof AppendEntriesResponse answer && answer.getTerm() == request.getTerm())) {
			this.lastContactNanos = Clock.SYSTEM.nanoTime();
			this.followedTerm = request.getTerm();
		}
		// Reject a successful probe while there is no room, so that the leader sends no
		// log entries. A probe has an empty data field, whereas a heartbeat has none. A
		// negative response to a probe is passed on, because the leader needs to know
		// where this node's log ends.
		return (full && request.hasData() && response instanceof AppendEntriesResponse answer && answer.getSuccess())
				? noDiskSpace(AppendEntriesResponse.getDefaultInstance()) : response;
	}

	/**
	 * Runs the handler for an AppendEntries request under the node's lock, unless
	 * handling the request could block. JRaft writes to disk when the request has a new
	 * term, and reads from disk when the request refers to an older log entry.
	 * @return whether the handler was run
	 */
	boolean tryWithoutBlocking(AppendEntriesRequest request, Runnable handler) {
		if (request.getTerm() != this.followedTerm || !tryLock(this.writeLock)) {
			return false;
		}
		try {
			if (getNodeState() != State.STATE_FOLLOWER) {
				return false;
			}
			long last = getLastLogIndex();
			// The previous log index in a heartbeat does not include a log entry that is
			// still in flight, so it may be one less than the last index.
			long oldest = (request.getEntriesCount() == 0) ? last - 1 : last;
			if (request.getPrevLogIndex() < oldest) {
				return false;
			}
			handler.run();
			return true;
		}
		finally {
			this.writeLock.unlock();
		}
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
	 * Runs a read-only task under the node's read lock. Returns {@code false} without
	 * running the task if the lock cannot be acquired within {@link #LOCK_WAIT_NANOS}.
	 */
	boolean tryReadLocked(Runnable task) {
		return tryLocked(this.readLock, task);
	}

	/**
	 * Like {@link #tryReadLocked}, but acquires the write lock, for a task that modifies
	 * the node.
	 */
	boolean tryWriteLocked(Runnable task) {
		return tryLocked(this.writeLock, task);
	}

	private boolean tryLocked(Lock lock, Runnable task) {
		if (!tryLock(lock)) {
			return false;
		}
		try {
			task.run();
		}
		catch (Error ex) {
			reportIfError(ex);
			throw ex;
		}
		finally {
			lock.unlock();
		}
		return true;
	}

	private static boolean tryLock(Lock lock) {
		try {
			return lock.tryLock(LOCK_WAIT_NANOS, TimeUnit.NANOSECONDS);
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

}
