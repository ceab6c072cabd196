package io.submarine.cluster.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;

/**
 * A model of Raft for three {@link SimulatedServer servers}. The model keeps one log of
 * committed entries and decides which server is the leader. Each server learns about both
 * after a delay, so a deposed leader can keep acting as the leader.
 */
final class SimulatedCluster {

	static final String NAME = "flock";

	/** The change feed is so short that a reader finds a gap after a brief absence. */
	private static final Limits LIMITS = DefaultLimits.limits().toBuilder().setFeedMaxItems(24).build();

	/**
	 * The first term is high, so that a fault can lower the term without reusing a term
	 * for the same data set.
	 */
	private static final long FIRST_TERM = 1_000_000;

	final List<SimulatedServer> servers;

	/** The committed log entries. The log entry with index 1 comes first. */
	final List<Committed> log = new ArrayList<>();

	/** The data sets that a recovery has replaced. */
	final List<Long> replaced = new ArrayList<>();

	final Observer observer;

	@Nullable SimulatedServer leader;

	long term = FIRST_TERM;

	/** The share of commands and log entries that the leader rejects. */
	double refusals;

	/** Whether followers also apply log entries while they are sending changes. */
	boolean appliesWhileSending;

	/** How long the result of a query is held back while other responses overtake it. */
	Duration queryDelay = Duration.ZERO;

	/** How long the leader pauses during its next leadership confirmation. */
	Duration confirmationPause = Duration.ZERO;

	private final SimulatedScheduler time;

	private final Configure settings;

	private final Loop loop;

	private final RandomGenerator random;

	/** The log entries that the latest leader has appended but not committed. */
	private final Queue<GroupCommit.LogEntry> uncommitted = new ArrayDeque<>();

	private long termsFrom = FIRST_TERM;

	private int elections;

	private Duration disksPausedUntil = Duration.ZERO;

	SimulatedCluster(SimulatedScheduler time, Observer observer) {
		this(time, 0, observer);
	}

	SimulatedCluster(SimulatedScheduler time, int formatLevel, Observer observer) {
		this(time, Configure.newBuilder().setFormatLevel(formatLevel).build(), observer);
	}

	SimulatedCluster(SimulatedScheduler time, Configure settings, Observer observer) {
		this.settings = settings;
		this.time = time;
		this.loop = time.newLoop("cluster");
		this.random = time.newRandom();
		this.observer = observer;
		install(bootstrap());
		this.servers = IntStream.range(0, 3).mapToObj((index) -> new SimulatedServer(index, this, time)).toList();
		this.servers.forEach(SimulatedServer::start);
		elect(Duration.ZERO);
	}

	private ClusterState bootstrap() {
		Command.Builder configure = Command.newBuilder()
			.setConfigure(this.settings.toBuilder().setHistory(newDataSet()));
		return ClusterStateMachine
			.apply(ClusterState.empty(NAME, LIMITS),
					CommandBatch.newBuilder().setTimeMillis(this.time.wallMillis()).addCommands(configure).build())
			.state();
	}

	private long newDataSet() {
		return this.random.nextLong(1, Long.MAX_VALUE);
	}

	private void install(ClusterState state) {
		this.uncommitted.clear();
		this.log.clear();
		this.log.add(new Committed(state, List.of(), null));
		this.observer.installed(state);
	}

	ClusterState committed() {
		return this.log.get(this.log.size() - 1).state();
	}

	/** Continues from a snapshot, so that anything that snapshots omit is lost. */
	ClusterState reloadFromSnapshot() {
		Committed last = this.log.remove(this.log.size() - 1);
		try {
			ClusterState loaded = SnapshotReader.read(SnapshotWriter.stream(last.state()), NAME, FormatLevel.NEWEST);
			this.log.add(new Committed(loaded, last.replies(), last.proposal()));
			return loaded;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	boolean isLeader(SimulatedServer server, long inTerm) {
		return server == this.leader && inTerm == this.term;
	}

	/** Appends a log entry, which is committed unless the leader is deposed first. */
	void append(GroupCommit.LogEntry entry) {
		this.uncommitted.add(entry);
		int election = this.elections;
		this.loop.schedule(() -> commitNext(election), this.random.nextLong(100_000, 4_000_000));
	}

	private void commitNext(int election) {
		Duration pause = this.disksPausedUntil.minus(this.time.elapsed());
		if (pause.toNanos() > 0) {
			this.loop.schedule(() -> commitNext(election), pause);
		}
		else if (election == this.elections) {
			commit(this.uncommitted.remove());
			announce();
		}
	}

	private void commit(GroupCommit.LogEntry entry) {
		Applied applied = ClusterStateMachine.apply(committed(), entry.content());
		History.require(applied.faults().isEmpty(), "a command throws an exception", applied.faults());
		this.log.add(new Committed(applied.state(), applied.replies(), entry));
		this.observer.committed(entry.content(), applied);
	}

	private void announce() {
		this.servers
			.forEach((server) -> server.followAfter((server == this.leader) ? 0 : this.random.nextLong(40_000_000)));
	}

	/**
	 * Deposes the leader, and elects a new leader after the given time at the earliest.
	 */
	void elect(Duration duration) {
		this.leader = null;
		int election = ++this.elections;
		announce();
		this.loop.schedule(() -> finishElection(election), duration);
	}

	private void finishElection(int election) {
		if (election != this.elections) {
			return;
		}
		List<SimulatedServer> voters = this.servers.stream().filter(SimulatedServer::isConnected).toList();
		if (voters.size() < 2) {
			this.loop.schedule(() -> finishElection(election), Duration.ofMillis(300));
			return;
		}
		// The new leader has received only some of the previous leader's log entries.
		for (int received = this.random.nextInt(this.uncommitted.size() + 1); received > 0; received--) {
			commit(this.uncommitted.remove());
		}
		this.uncommitted.clear();
		this.leader = voters.get(this.random.nextInt(voters.size()));
		this.term++;
		voters.forEach((voter) -> voter.votedTerm = this.term);
		announce();
	}

	/** Delays all commits. Reads and lease renewals continue. */
	void pauseDisks(Duration duration) {
		this.disksPausedUntil = this.time.elapsed().plus(duration);
	}

	/**
	 * Separates a server from the other servers, but not from the clients. A leader does
	 * not notice that it is deposed until the partition ends.
	 */
	void isolate(SimulatedServer server, Duration duration, Duration election) {
		server.isolate(duration);
		electIfNeeded(server, election);
	}

	/** Pauses a server, which learns about a new leader only after it has resumed. */
	void pause(SimulatedServer server, Duration duration) {
		server.scheduler.pause(duration);
		isolate(server, duration.plusMillis(this.random.nextInt(300)), Duration.ofMillis(this.random.nextInt(1_000)));
	}

	void crash(SimulatedServer server, Duration downtime, Duration election) {
		if (server.isUp()) {
			server.crash();
			electIfNeeded(server, election);
			this.loop.schedule(server::start, downtime);
		}
	}

	private void electIfNeeded(SimulatedServer lost, Duration election) {
		if (lost == this.leader || this.servers.stream().filter(SimulatedServer::isConnected).count() < 2) {
			elect(election);
		}
	}

	/**
	 * Restarts all servers with other data.
	 * @param backup the data to restore, or {@code null} to bootstrap an empty cluster
	 */
	void replaceData(@Nullable ClusterState backup, Duration downtime) {
		crashAll(downtime);
		if (backup != null && this.random.nextBoolean()) {
			// A recovery names the data set that it replaces, and a restore does not.
			this.replaced.add(committed().history());
		}
		resetTerm();
		install((backup != null) ? backup.restored(newDataSet(), this.time.wallMillis()) : bootstrap());
	}

	/**
	 * Restarts all servers with a lower term, as if from older disk copies that contain
	 * every write but not the latest elections.
	 */
	void forgetElections(Duration downtime) {
		crashAll(downtime);
		this.termsFrom -= 1_000;
		resetTerm();
	}

	private void resetTerm() {
		this.term = this.termsFrom;
		this.servers.forEach((server) -> server.votedTerm = 0);
	}

	void crashAll(Duration downtime) {
		this.servers.forEach((server) -> crash(server, downtime, Duration.ofMillis(100)));
	}

	record Committed(ClusterState state, List<Reply> replies, GroupCommit.@Nullable LogEntry proposal) {
	}

	/** Is notified of what the cluster really does. */
	interface Observer {

		void committed(CommandBatch batch, Applied applied);

		default void installed(ClusterState state) {
		}

		/** Called when a server confirms a renewal that arrived at the given time. */
		default void renewed(long lease, Duration arrival, long ttlMillis) {
		}

	}

}
