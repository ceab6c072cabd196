package io.submarine.cluster.internal.server.raft;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.Status;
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
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.voters.Voters;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's node with these changes: elections begin sooner after the loss of the leader
 * and seldom split the vote, a follower without disk space takes no log entries instead
 * of failing, requests that cannot block may run on an event loop, a server votes for a
 * candidate that it does not know yet, and reads stay linearizable while voters are
 * removed.
 */
final class JRaftNode extends NodeImpl {

	/**
	 * The node lets another candidate go first at most once in so many election timeouts.
	 */
	private static final int YIELD_INTERVAL = 3;

	/**
	 * Each batch of entries takes the node's lock for some microseconds. To wait for that
	 * is faster than to continue on another thread.
	 */
	private static final long LOCK_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	private final DiskMonitor disk;

	private final Consumer<Throwable> errors;

	final AtomicLong snapshotPartsSent = new AtomicLong();

	private final long createdNanos = Clock.SYSTEM.nanoTime();

	private volatile long lastContactNanos = this.createdNanos;

	/** The term of the last leader whose message this node has accepted. */
	private volatile long followedTerm;

	/** When it last let another candidate go first; long ago if never. */
	private volatile long yieldedNanos = this.createdNanos - TimeUnit.HOURS.toNanos(1);

	/** Whether that candidate also goes first if both have asked for pre-votes. */
	private volatile boolean yieldedToLowerName;

	/** When the process of its leader was found to be down. */
	private volatile long leaderDownNanos = this.createdNanos;

	private volatile long startedNanos = this.createdNanos;

	private volatile boolean avoidsElections;

	private volatile boolean holdsElections;

	private volatile @Nullable RaftStorageFactory storage;

	private final ReadWriteLock voting = new ReentrantReadWriteLock();

	/** The last known voters, sorted. */
	private volatile List<PeerId> voters = List.of();

	private volatile long electionTimeoutNanos;

	private volatile @Nullable ElectionTimer electionTimer;

	JRaftNode(String group, PeerId self, DiskMonitor disk, Consumer<Throwable> errors) {
		super(group, self);
		this.errors = errors;
		this.disk = disk;
	}

	@Override
	public boolean init(NodeOptions options) {
		this.electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(options.getElectionTimeoutMs());
		boolean started = ElectionTimer.Factory.start(this, () -> super.init(options));
		this.startedNanos = Clock.SYSTEM.nanoTime();
		return started;
	}

	ElectionTimer electionTimer(Timer timer) {
		ElectionTimer created = new ElectionTimer(timer, this::timeoutStartNanos, Clock.SYSTEM::nanoTime);
		this.electionTimer = created;
		return created;
	}

	/** Has the server start again if what was thrown is an {@link Error}. */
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
	 * Whether the node leaves elections to others: it waits longer for a leader than they
	 * do, and becomes a candidate only if none of them leads by then.
	 */
	void avoidElections(boolean avoid) {
		this.avoidsElections = avoid;
	}

	void holdElections(boolean hold) {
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

	/** {@code null} unless the node runs. Called under the node's lock. */
	@Nullable RaftStorageFactory storage() {
		return getNodeState().isActive() ? this.storage : null;
	}

	/** When the last message of a leader arrived, or when this node was created. */
	long lastContactNanos() {
		return this.lastContactNanos;
	}

	/** From when the election timeout counts. */
	long timeoutStartNanos() {
		if (this.holdsElections) {
			return Clock.SYSTEM.nanoTime();
		}
		long start = this.lastContactNanos + (this.avoidsElections ? YIELD_INTERVAL * this.electionTimeoutNanos : 0);
		long yielded = this.yieldedNanos;
		return (yielded - start > 0) ? yielded : start;
	}

	/**
	 * The process of the leader is down, so its silence need not last for an election
	 * timeout. All followers notice that at the same moment. Two candidates at once would
	 * split the vote and lose an election timeout, so each server has its own delay.
	 * <p>
	 * A voter that has just woken up to old messages refuses its vote for a while. So the
	 * node asks twice more, if nothing has happened by then.
	 */
	void leaderDown() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		for (int attempt = 0; attempt < 3; attempt++) {
			electAfter(ownDelayNanos() + attempt * this.electionTimeoutNanos / 2);
		}
	}

	/**
	 * Like {@link #leaderDown}, for a node that has no rival. JRaft counts its start as a
	 * message of a leader.
	 */
	void electAfterRestart() {
		this.leaderDownNanos = Clock.SYSTEM.nanoTime();
		electAfter(Math.max(0, this.startedNanos + this.electionTimeoutNanos / 3 - Clock.SYSTEM.nanoTime()));
	}

	/**
	 * Lets a leader be a candidate again that lost its quorum while it grew from one
	 * voter to several. After it has stepped down, JRaft still checks the previous
	 * voters, and gives an only voter a lease that never ends. Its election timeout would
	 * never pass, and the others cannot be elected if their logs are shorter. A new term
	 * ends that lease, and is always safe.
	 */
	void endLeaseOfOnlyVoter() {
		this.writeLock.lock();
		try {
			RaftStorageFactory present = storage();
			ConfigurationEntry newest = (present != null) ? present.lastConfiguration() : null;
			if (newest != null && newest.getOldConf().size() == 1 && getLeaderId() == null) {
				// Ignored unless this node is still a follower in the term in which it
				// led.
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
	 * Whether the last leader was found to be down, and no leader has sent a message
	 * since. Only for an election timeout: after that its silence says the same, and this
	 * node may lead by then.
	 */
	boolean isLeaderDown() {
		return this.leaderDownNanos - this.lastContactNanos > 0
				&& Clock.SYSTEM.nanoTime() - this.leaderDownNanos < this.electionTimeoutNanos;
	}

	/**
	 * Lets a candidate go first that this node would vote for. Followers lose their
	 * leader at the same moment. If one became a candidate while the vote for another is
	 * on its way, the vote would split. This happens only once in a while, so that a
	 * candidate that receives no votes does not delay the others for ever.
	 */
	@Override
	public Message handlePreVoteRequest(RequestVoteRequest request) {
		Message response = preVote(comparedUpToRemoval(request));
		if (response instanceof RequestVoteResponse vote && isLeader(false)) {
			// JRaft counts the leader's lease from its slowest follower, which could so
			// depose it. A leader without a quorum steps down by itself.
			return vote.toBuilder().setGranted(false).build();
		}
		if (response instanceof RequestVoteResponse vote && !vote.getGranted()
				&& request.getLastLogTerm() > vote.getTerm()) {
			// The candidate has entries of a later leader. So the one that this node
			// trusts has been replaced, and its messages were old.
			this.leaderDownNanos = Clock.SYSTEM.nanoTime();
			response = preVote(request);
		}
		if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
			long now = Clock.SYSTEM.nanoTime();
			if (now - this.yieldedNanos > YIELD_INTERVAL * this.electionTimeoutNanos) {
				this.yieldedNanos = now;
				this.yieldedToLowerName = request.getServerId().compareTo(getServerId().toString()) < 0;
			}
		}
		return response;
	}

	/**
	 * Two nodes that ask at the same time grant each other's pre-votes, and would split
	 * the vote. So the one with the higher name ignores the answers that it gets.
	 */
	@Override
	public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
		boolean yields = this.yieldedToLowerName
				&& Clock.SYSTEM.nanoTime() - this.yieldedNanos < this.electionTimeoutNanos / 2;
		if (!yields || !response.getGranted()) {
			super.handlePreVoteResponse(voter, term, response);
		}
	}

	@Override
	public Message handleRequestVoteRequest(RequestVoteRequest request) {
		this.voting.readLock().lock();
		try {
			return super.handleRequestVoteRequest(comparedUpToRemoval(request));
		}
		finally {
			this.voting.readLock().unlock();
		}
	}

	/**
	 * Lets a vote in flight end first, unless the disk hangs. A leader that stops is
	 * asked for its vote by its successor at just this moment, and JRaft would log an
	 * error because it can no longer store the vote.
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
	 * A node that is being removed compares logs only up to the joint configuration of
	 * that change. The entry that ends the change may have reached nobody else. Then the
	 * others still need the vote of this node, which has the longest log but cannot be a
	 * candidate.
	 * <p>
	 * This is safe: the joint configuration is committed, so a candidate that passes has
	 * it. That candidate also needs a majority of the new voters, and every entry that
	 * was committed since is on such a majority (Ongaro's dissertation, section 4.3).
	 */
	private RequestVoteRequest comparedUpToRemoval(RequestVoteRequest request) {
		RequestVoteRequest.Builder compared = request.toBuilder();
		readLocked(() -> {
			RaftStorageFactory present = storage();
			LogId joint = (present != null) ? present.lastChangeWithout(getServerId()) : null;
			if (present != null && joint != null) {
				LogId ofCandidate = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
				// Entries that arrive after this moment are still compared.
				LogId own = present.lastLogId();
				if (ofCandidate.compareTo(joint) >= 0 && own.compareTo(ofCandidate) > 0) {
					compared.setLastLogTerm(own.getTerm()).setLastLogIndex(own.getIndex());
				}
			}
		});
		return compared.build();
	}

	/**
	 * The newest voters in the log; {@code null} if it has none, or the node does not
	 * run.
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
	 * JRaft rejects candidates that are not in this node's configuration. But this node
	 * may have missed the change that added them, and they may need its vote. So another
	 * voter's name stands for theirs: the log, the term and the present leader are still
	 * checked. A node without data has no configuration yet, and an empty log; also if it
	 * knows voters, from an entry that a crash kept from reaching the disk.
	 */
	private Message preVote(RequestVoteRequest request) {
		Message response = super.handlePreVoteRequest(request);
		if (!(response instanceof RequestVoteResponse vote) || vote.getGranted()) {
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

	/** False if the node does not run. */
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
				done.run(new Status(RaftError.EAGAIN, "the voters are changing"));
			}
			else {
				super.handleReadIndexRequest(request, done);
			}
		});
	}

	/**
	 * JRaft asks only the newest voters, and counts the leader among them even if it is
	 * being removed. If there is only one, it answers at once, even before a new leader
	 * knows what is committed. Each leader begins with a configuration entry.
	 */
	private boolean canConfirmReads() {
		ConfigurationEntry newest = Objects.requireNonNull(this.storage).lastConfiguration();
		return newest != null && newest.getConf().contains(getServerId())
				&& (newest.getConf().size() > 1 || getLastCommittedIndex() >= newest.getId().getIndex());
	}

	/**
	 * Without disk space, the node takes no entries but continues to follow its leader.
	 * After each heartbeat the leader asks where to continue, and sends no more than
	 * that.
	 */
	@Override
	public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
		// A full log still takes the first entry of a leader. Without it nothing would be
		// committed after a restart, so no snapshot could make room.
		boolean full = this.disk.hasNoSpace()
				|| (request.getPrevLogTerm() == request.getTerm() && this.disk.isLogFull());
		// A leader would wait without end for a new server that only answers heartbeats.
		if ((full && request.getEntriesCount() > 0)
				|| (this.disk.hasNoSpace() && !this.voters.contains(getServerId()))) {
			return noDiskSpace(AppendEntriesResponse.getDefaultInstance());
		}
		Message response = super.handleAppendEntriesRequest(request, done);
		// Null means that the entries are accepted, and answered when they are on disk.
		if (response == null
				|| (response instanceof AppendEntriesResponse answer && answer.getTerm() == request.getTerm())) {
			this.lastContactNanos = Clock.SYSTEM.nanoTime();
			this.followedTerm = request.getTerm();
		}
		// Only that question has data, which is empty; a heartbeat has none. A negative
		// answer is sent, because the leader has to know where this log ends.
		return (full && request.hasData() && response instanceof AppendEntriesResponse answer && answer.getSuccess())
				? noDiskSpace(AppendEntriesResponse.getDefaultInstance()) : response;
	}

	/**
	 * Runs the handler of a leader's request under the node's lock, unless it could
	 * block. JRaft writes a file for a new term, and reads one for an older entry.
	 * @return whether it has run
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
			// A heartbeat does not count the entry that is in flight.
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
	public Message handleInstallSnapshot(InstallSnapshotRequest request, RpcRequestClosure done) {
		if (this.disk.hasNoSpace()) {
			return noDiskSpace(InstallSnapshotResponse.getDefaultInstance());
		}
		Message response = super.handleInstallSnapshot(request, done);
		if (response == null) {
			this.lastContactNanos = Clock.SYSTEM.nanoTime();
		}
		return response;
	}

	private static Message noDiskSpace(Message response) {
		return RpcFactoryHelper.responseFactory()
			.newResponse(response, RaftError.EBUSY.getNumber(), "no disk space is left for it");
	}

	/**
	 * How much of a snapshot to copy now: the given part, or nothing until there is disk
	 * space again. The leader's snapshot may be far larger than this server's own state,
	 * and a write without space would stop the node for good.
	 */
	long snapshotBytes(long part) {
		// JRaft also asks before it sends a part to a follower.
		if (isLeader(false)) {
			this.snapshotPartsSent.incrementAndGet();
			return part;
		}
		this.disk.check();
		return this.disk.hasNoSpace() ? 0 : part;
	}

	/**
	 * Runs a task that changes nothing under the node's lock. Returns false, and does not
	 * run it, if the lock stays taken.
	 */
	boolean tryReadLocked(Runnable task) {
		return tryLocked(this.readLock, task);
	}

	/** As {@link #tryReadLocked}, for a task that changes something. */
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

	/** Waits for the node's lock and runs a task that changes nothing. */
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
