package io.submarine.cluster.internal.server.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.storage.RaftStorageFactory;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.Voters;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's Raft node. Only {@link #start}, {@link #stop} and {@link #loggedVoters}
 * may block: other methods do not wait while JRaft has locked its node.
 */
public final class RaftNode {

	private static final Logger logger = LoggerFactory.getLogger(RaftNode.class);

	private final JRaftNode node;

	private final ReadIndexRequest readIndex;

	private final Executor blocking;

	private final Supplier<Map<Integer, ServerAddress>> instances;

	private final AtomicLong lastApplied = new AtomicLong();

	private final AtomicLong lastIndex = new AtomicLong();

	private final AtomicLong lastCommitted = new AtomicLong();

	private volatile Predicate<ServerAddress> down = (server) -> false;

	private volatile List<ServerAddress> alive = List.of();

	private volatile @Nullable RaftStorageFactory storage;

	private volatile boolean abandoned;

	/** Guarded by this object. */
	private boolean stopped;

	/**
	 * Creates a node that is not started.
	 * @param group the cluster's name
	 * @param self this server's name in JRaft, with its id
	 * @param instances where the instances are, by their ids
	 * @param disk this server's disk space
	 * @param blocking runs tasks that wait until JRaft unlocks its node
	 * @param errors receives an {@link Error} that has left the node in an unknown state
	 */
	public RaftNode(String group, PeerId self, Supplier<Map<Integer, ServerAddress>> instances, DiskMonitor disk,
			Executor blocking, Consumer<Throwable> errors) {
		this.instances = instances;
		this.node = new JRaftNode(group, self, disk, errors);
		this.blocking = blocking;
		this.readIndex = ReadIndexRequest.newBuilder()
			.setGroupId(group)
			.setServerId(self.toString())
			.setReadOnlyOptions(ReadOnlyType.READ_ONLY_SAFE)
			.build();
	}

	/**
	 * Starts the node. If that fails, nothing of it stays open. Does nothing after
	 * {@link #stop}.
	 * @param options {@link RaftSettings#nodeOptions}
	 * @param storage the storage in the options
	 */
	public synchronized void start(NodeOptions options, RaftStorageFactory storage) {
		if (this.stopped) {
			return;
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
			logger.debug("A node that did not start could not be stopped completely", ex);
		}
		throw new ServerStartException(Problem.NODE_REFUSED,
				"the Raft node did not start: " + ((cause != null) ? cause : "JRaft gives no reason"), cause);
	}

	/**
	 * Stops the node, and returns when all its files are closed. Does nothing if it was
	 * not started.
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
				// To return now would leave its files locked.
				interrupted = true;
			}
		}
		// The address of an abandoned node belongs to the next one.
		if (!this.abandoned) {
			NodeManager.getInstance().removeAddress(this.node.getServerId().getEndpoint());
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/** Waits for a write of the vote that is in flight, and refuses all further ones. */
	public void closeStorage() {
		RaftStorageFactory present = this.storage;
		if (present != null) {
			present.closeVotes();
		}
	}

	/** Makes room for another node with the name of this one, which does not stop. */
	public void abandon() {
		this.abandoned = true;
		NodeManager.getInstance().remove(this.node);
		RaftEnvironment.replaceSharedThreads();
	}

	/** Whether the node has started, and has neither stopped nor failed. */
	public boolean isActive() {
		return this.node.getNodeState().isActive();
	}

	/**
	 * Whether a thread keeps the node locked for longer than a batch of entries takes.
	 */
	public boolean isLocked() {
		return !this.node.tryReadLocked(() -> {
		});
	}

	public boolean isStarted() {
		return this.node.getNodeState() != State.STATE_UNINITIALIZED;
	}

	/** The last known voters, by their names in JRaft. */
	public List<PeerId> voters() {
		return this.node.voters();
	}

	public void setVoters(List<PeerId> voters) {
		this.node.setVoters(voters);
	}

	public ServerAddress address(PeerId server) {
		return PeerIds.address(server, this.instances.get());
	}

	/** Sorted. */
	public List<ServerAddress> addresses(Collection<PeerId> servers) {
		return PeerIds.addresses(servers, this.instances.get());
	}

	/** The name of the voter at an address; {@code null} if there is no voter. */
	public @Nullable PeerId voter(ServerAddress address) {
		return voters().stream().filter((voter) -> address(voter).equals(address)).findAny().orElse(null);
	}

	/** Whether JRaft's node leads, although this server may not serve clients yet. */
	public boolean isLeader() {
		return this.node.getNodeState() == State.STATE_LEADER;
	}

	/**
	 * The newest voters in the log; {@code null} if it has none, or the node does not
	 * run.
	 */
	public @Nullable Voters loggedVoters() {
		return this.node.loggedVoters();
	}

	/** The last log entry on disk; index 0 if the node is locked or does not run. */
	public LogId lastLogId() {
		AtomicReference<LogId> last = new AtomicReference<>(new LogId());
		this.node.tryReadLocked(() -> {
			RaftStorageFactory storage = this.node.storage();
			if (storage != null) {
				last.set(storage.lastLogId());
			}
		});
		return Objects.requireNonNull(last.get());
	}

	/** No leader runs, so the node need not wait for an election timeout. */
	public void electAfterRestart() {
		this.node.electAfterRestart();
	}

	/** The node has stepped down because too few voters answered. */
	public void quorumLost() {
		this.blocking.execute(this.node::endLeaseOfOnlyVoter);
	}

	/** Sets whether the node does not become a candidate. It still votes for others. */
	public void holdElections(boolean hold) {
		this.node.holdElections(hold);
	}

	/**
	 * Changes the voters, as leader. New ones are brought up to date first.
	 * @param before the voters on which the change is based
	 * @param done called once, with an error if nothing has changed
	 */
	public void changeVoters(Collection<PeerId> before, Collection<PeerId> after, Closure done) {
		boolean free = this.node.tryWriteLocked(() -> {
			if (isLeader() && Set.copyOf(before).equals(Set.copyOf(this.node.listPeers()))) {
				this.node.changePeers(new Configuration(after), done);
			}
			else {
				done.run(new Status(RaftError.EAGAIN, "the voters have changed meanwhile"));
			}
		});
		if (!free) {
			done.run(new Status(RaftError.EBUSY, "the Raft node is busy"));
		}
	}

	/** JRaft's own type. */
	public Node node() {
		return this.node;
	}

	JRaftNode peer() {
		return this.node;
	}

	/**
	 * Proposes an entry.
	 * @return true if the node has accepted or refused it; false if JRaft's thread does
	 * that later, and the entry of a further call could overtake this one
	 */
	public boolean apply(Task task) {
		if (DirectApply.tryApply(this.node, task)) {
			return true;
		}
		this.node.apply(task);
		return false;
	}

	/**
	 * Asks the leader how far the log is committed. The leader sends heartbeats to find
	 * out whether it still leads.
	 * @param done called once
	 */
	public void readIndex(RpcResponseClosure<ReadIndexResponse> done) {
		whenUnlocked(() -> this.node.handleReadIndexRequest(this.readIndex, done), done);
	}

	/**
	 * Has a majority confirm, after this call, that this node leads.
	 * @param done called once; with a failure also if another node leads
	 */
	public void confirmLeadership(RpcResponseClosure<ReadIndexResponse> done) {
		whenUnlocked(() -> {
			// A follower would ask its leader, which does not know the renewals made
			// here.
			// Under the lock, this node leads until the question is sent.
			if (this.node.getNodeState() == State.STATE_LEADER) {
				this.node.handleReadIndexRequest(this.readIndex, done);
			}
			else {
				done.run(new Status(RaftError.EPERM, "this server is not the leader"));
			}
		}, done);
	}

	/**
	 * Runs a task under the node's lock: now, or on another thread when the lock is free.
	 * JRaft holds the lock while it writes a vote to disk or connects to dead peers. The
	 * callers are the threads that receive what ends this, so they must not wait. A
	 * heartbeat also needs the lock of its replicator, under which JRaft reads from disk
	 * for a follower that is behind.
	 */
	private void whenUnlocked(Runnable task, Closure done) {
		Runnable guarded = () -> {
			try {
				task.run();
			}
			catch (RuntimeException ex) {
				done.run(new Status(RaftError.EINTERNAL, "%s", ex));
			}
		};
		Runnable later = () -> this.blocking.execute(() -> this.node.readLocked(guarded));
		if (!this.node.tryReadLocked(() -> (DirectApply.hasFollowerBehind(this.node) ? later : guarded).run())) {
			later.run();
		}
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
	 * Begins to transfer leadership. The status is EPERM if this node does not lead, and
	 * EBUSY if a later attempt may succeed.
	 * @param target the next leader; {@code null} for the server that has most of the log
	 */
	Status transferLeadership(@Nullable ServerAddress target) {
		return switch (this.node.getNodeState()) {
			case STATE_LEADER -> {
				PeerId peer = (target != null) ? voter(target) : PeerId.ANY_PEER;
				if (peer == null) {
					yield new Status(RaftError.EBUSY, "%s has no vote now", target);
				}
				AtomicReference<Status> begun = new AtomicReference<>(
						new Status(RaftError.EBUSY, "the Raft node is busy"));
				this.node.tryWriteLocked(() -> begun.set(this.node.transferLeadershipTo(peer)));
				yield Objects.requireNonNull(begun.get());
			}
			case STATE_TRANSFERRING -> new Status(RaftError.EBUSY, "no other server has taken over yet");
			default -> new Status(RaftError.EPERM, "this server is not the leader");
		};
	}

	/**
	 * The servers that have answered this leader lately, including itself; empty if this
	 * node does not lead. While the node is locked, the result is the last one.
	 */
	public List<ServerAddress> alive() {
		this.node.tryReadLocked(() -> {
			try {
				// JRaft counts the start of a replicator as an answer.
				this.alive = addresses(this.node.listAlivePeers()).stream().filter(this.down.negate()).toList();
			}
			catch (IllegalStateException ex) {
				this.alive = List.of();
			}
		});
		return this.alive;
	}

	/** Whether half or more of the voters cannot be reached, and are not just slow. */
	boolean isQuorumDown() {
		List<ServerAddress> voters = addresses(voters());
		return 2 * voters.stream().filter(this.down).count() >= voters.size();
	}

	/** Sets what tells this node that a server cannot be reached. */
	public void setDown(Predicate<ServerAddress> down) {
		this.down = down;
	}

	/** Whether JRaft takes this node for the leader, which may not be ready yet. */
	public boolean leads() {
		return this.node.isLeader(false);
	}

	/** How many parts of snapshots this node has sent as leader. */
	public long snapshotPartsSent() {
		return this.node.snapshotPartsSent.get();
	}

	public boolean isCandidate() {
		return this.node.getNodeState() == State.STATE_CANDIDATE;
	}

	/** The last applied log index, including entries that change no state. */
	public long lastApplied() {
		return read(this.node::getLastAppliedLogIndex, this.lastApplied);
	}

	/** The last log index on this server's disk. */
	public long lastIndex() {
		return read(this.node::getLastLogIndex, this.lastIndex);
	}

	/** The last log index that is known to be on a majority of the servers. */
	public long lastCommitted() {
		return read(this.node::getLastCommittedIndex, this.lastCommitted);
	}

	/**
	 * While the node is locked, and after it has stopped, the result is the last one.
	 */
	private long read(LongSupplier index, AtomicLong last) {
		if (!isStarted()) {
			return last.get();
		}
		this.node.tryReadLocked(() -> {
			try {
				last.set(index.getAsLong());
			}
			catch (IllegalStateException ex) {
				// The node has stopped.
			}
		});
		return last.get();
	}

	/** When the last message of a leader arrived, or when this node was created. */
	public long lastContactNanos() {
		return this.node.lastContactNanos();
	}

}
