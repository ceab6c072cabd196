package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.InMemoryRegistry;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.stats.DatabaseView.DataLoss;
import io.submarine.cluster.testing.Seeds;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real code of database mode on models of Raft, the network and the database,
 * and checks the following invariants:
 * <ul>
 * <li>A data set never serves after a later one has served, or while a lock of an earlier
 * one is trusted.</li>
 * <li>Revisions, which are the fencing tokens, increase from one data set to the
 * next.</li>
 * <li>A takeover loses no acknowledged write unless it reports a possible loss.</li>
 * <li>Such a report covers the latest time at which an instance could have started a job,
 * by the clock of that instance.</li>
 * </ul>
 * A thread that blocks lets the rest of the simulation {@linkplain #run run} inside its
 * call, so anything can happen between two statements although there are no real threads.
 */
final class DatabaseSimulation extends VoterNetwork<DatabaseNode> {

	static final Duration ROUND = Duration.ofMillis(250);

	private static final int HISTORY_ROUNDS = 240;

	final InMemoryRegistry tables = new InMemoryRegistry();

	final List<DatabaseProcess> processes = new ArrayList<>();

	/** The data sets that have served, in order. */
	final List<Long> served = new ArrayList<>();

	/** Whether a client that outlives all servers holds a lock. */
	boolean usesLocks = true;

	/**
	 * The heartbeat timeout of that client. After a change, the client's earlier lease is
	 * gone.
	 */
	Duration lockTtl = Duration.ofMinutes(1);

	/** The latest time for which a job may have run according to the last loss report. */
	long activeUntilMillis;

	boolean databaseIsDown;

	/** Whether the clocks of the instances can be hours apart. */
	boolean hasWrongClocks;

	/** The number of voters that the instances are configured with. */
	int voters = 3;

	/** How long a copy of the data to a new voter takes. */
	Duration copyTime = Duration.ZERO;

	/**
	 * The size of the data, from which the last voter estimates how much time it needs.
	 */
	long dataBytes;

	/** The number of instances without a server that have a session. */
	int clients;

	/** The number of those clients that have announced their shutdown. */
	int leavingClients;

	/** Spring's timeout for running requests and jobs. */
	Duration shutdownTimeout = PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT;

	/** Tests whether the log entries of a leader reach a follower. */
	BiPredicate<VoterNode, VoterNode> delivers = (leader, follower) -> true;

	/** Whether a machine refuses connections after its server has stopped. */
	boolean closesPorts;

	/** Whether changes to a data directory can fail while the network is unreliable. */
	boolean hasUnreliableDisks;

	/** All messages with which an instance has explained a wait. */
	final Set<String> messages = new TreeSet<>();

	/** Runs in every round, also while threads are blocked. */
	Runnable faults = () -> {
	};

	int reportedLosses;

	int lostWrites;

	long longestPauseMillis;

	/** The number of threads that are blocked. */
	int blocked;

	private final Map<Long, DataSet> byId = new HashMap<>();

	private final IdentityHashMap<Entry, ClusterState> states = new IdentityHashMap<>();

	private final IdentityHashMap<Entry, String> keys = new IdentityHashMap<>();

	private final IdentityHashMap<Entry, Long> lockTtls = new IdentityHashMap<>();

	private final Set<String> acknowledged = new TreeSet<>();

	private final List<InMemoryRegistry> history = new ArrayList<>();

	private final List<Timer> timers = new ArrayList<>();

	private @Nullable Object lossRecord;

	private long locksTrustedUntil;

	private long jobsRanUntil;

	private long highestRevision;

	private long servedMillis;

	private int lastId;

	DatabaseSimulation(long seed) {
		super(seed);
	}

	/**
	 * Runs a scenario with several seeds. If the scenario fails, the failure message
	 * includes the recorded events.
	 */
	static void simulate(long seeds, Consumer<DatabaseSimulation> scenario) {
		Seeds.forEach(seeds, (seed) -> {
			DatabaseSimulation simulation = new DatabaseSimulation(seed);
			try {
				scenario.accept(simulation);
			}
			catch (AssertionError | RuntimeException ex) {
				List<String> events = simulation.events;
				throw new AssertionError(
						"Seed %s: %s%n%s".formatted(seed, ex.getMessage(), String.join("\n",
								events.subList(Seeds.isReplay() ? 0 : Math.max(0, events.size() - 40), events.size()))),
						ex);
			}
		});
	}

	@Override
	void note(String event) {
		super.note(wallMillis() + " " + event);
	}

	@Override
	DataSet dataSet(Disk disk) {
		return this.byId.computeIfAbsent(disk.identity.dataSet(), (id) -> new DataSet(true));
	}

	IdentityFile newIdentity(ServerAddress address) {
		return new IdentityFile("test", address, true, ++this.lastId, 0, List.of(), List.of(), false);
	}

	/** Adds a process with an empty disk, which starts in the next round. */
	DatabaseProcess add() {
		return add(new ServerAddress("i" + (this.lastId + 1), 1));
	}

	DatabaseProcess add(ServerAddress address) {
		return add(new Disk(newIdentity(address)));
	}

	DatabaseProcess add(Disk disk) {
		DatabaseProcess process = new DatabaseProcess(this, disk);
		this.processes.add(process);
		return process;
	}

	/**
	 * Adds a process whose disk has lost log entries, which Raft itself cannot tolerate.
	 */
	void addOldCopy(Disk disk) {
		dataSet(disk).committed.retainAll(disk.log);
		add(disk);
	}

	/** Adds processes, waits until the cluster is stable, and returns all processes. */
	List<DatabaseProcess> start(int count) {
		IntStream.range(0, count).forEach((index) -> add());
		settle();
		return List.copyOf(this.processes);
	}

	DatabaseProcess leader() {
		return this.processes.stream().filter(DatabaseProcess::serves).findFirst().orElseThrow();
	}

	List<DatabaseProcess> followers() {
		return this.processes.stream().filter((process) -> !process.serves()).toList();
	}

	/** Returns the processes that are voters, in an order that the seed chooses. */
	List<DatabaseProcess> shuffledVoters() {
		List<DatabaseProcess> voting = new ArrayList<>(this.processes);
		voting.removeIf((process) -> process.node == null || !process.node.driver.hasVote());
		Collections.shuffle(voting, this.random);
		return voting;
	}

	/** Returns the voters other than the leader, in an order that the seed chooses. */
	List<DatabaseProcess> votingFollowers() {
		return shuffledVoters().stream().filter((process) -> !process.serves()).toList();
	}

	List<DatabaseNode> standbys() {
		return running().stream().filter(VoterNode::isClient).toList();
	}

	/** Adds a process that starts at a new address with a copy of the given disk. */
	DatabaseProcess addAtNewAddress(Disk original) {
		IdentityFile stored = original.identity;
		Disk copy = new Disk(new IdentityFile(stored.cluster(), new ServerAddress("i" + ++this.lastId, 1), true,
				stored.id(), stored.dataSet(), stored.replaces(), stored.voters(), stored.removed()));
		copy.log.addAll(original.log);
		copy.term = original.term;
		return add(copy);
	}

	/** Waits until a leader is copying the data to a new voter. */
	void awaitCopy() {
		await(() -> running().stream().anyMatch((node) -> !node.driver.newcomers().isEmpty()));
	}

	/** Waits until one leader has served all instances with enough voters for a while. */
	void settle() {
		int[] stableRounds = { 0 };
		await(() -> {
			stableRounds[0] = isStable() ? stableRounds[0] + 1 : 0;
			return stableRounds[0] > 20;
		});
	}

	private boolean isStable() {
		DatabaseNode leader = this.processes.stream().anyMatch(DatabaseProcess::serves) ? leader().node : null;
		return leader != null && leader.disk.voters().all().size() == Math.min(this.voters, this.processes.size())
				&& this.processes.stream()
					.map((process) -> process.node)
					.allMatch((node) -> node != null && leader.address.equals(node.status().leader())
							&& node.waitingFor == null);
	}

	void await(BooleanSupplier condition) {
		long end = wallMillis() + Duration.ofMinutes(6).toMillis();
		while (!condition.getAsBoolean()) {
			require(wallMillis() < end, () -> "no progress with " + this.tables.readCluster() + ": "
					+ this.processes.stream().map((process) -> process + " " + process.waitingFor()).toList());
			run(ROUND);
		}
	}

	void runSeconds(int seconds) {
		run(Duration.ofSeconds(seconds));
	}

	void run(Duration duration) {
		long end = wallMillis() + duration.toMillis();
		while (wallMillis() < end) {
			this.history.add(0, this.tables.dump());
			if (this.history.size() > HISTORY_ROUNDS) {
				this.history.remove(HISTORY_ROUNDS);
			}
			this.faults.run();
			List<Timer> due = this.timers.stream().filter((timer) -> timer.millis <= wallMillis()).toList();
			this.timers.removeAll(due);
			due.forEach((timer) -> timer.task.run());
			round(ROUND, () -> {
			});
			List<DatabaseProcess> order = new ArrayList<>(this.processes);
			Collections.shuffle(order, this.random);
			order.forEach(DatabaseProcess::turn);
		}
	}

	void after(Duration delay, Runnable task) {
		this.timers.add(new Timer(wallMillis() + delay.toMillis(), task));
	}

	/**
	 * Promotes the synchronous standby. The given processes still reach the former
	 * primary for a while.
	 */
	void failOver(List<DatabaseProcess> leftBehind, Duration duration) {
		note(leftBehind + " keep using the former primary for " + duration);
		InMemoryRegistry former = this.tables.dump();
		leftBehind.forEach((process) -> process.formerPrimary = former);
		after(duration, () -> leftBehind.forEach((process) -> process.formerPrimary = null));
	}

	/** Returns the tables of a read replica that lags by up to a minute. */
	InMemoryRegistry replica() {
		return this.history.get(this.random.nextInt(1 + this.random.nextInt(this.history.size())));
	}

	void install(Disk disk, long dataSet, ClusterState state) {
		IdentityFile created = newIdentity(disk.identity.server());
		disk.identity = created.joining(dataSet, List.of()).withVoters(List.of(created.peer()));
		disk.term = 1;
		disk.log.clear();
		disk.log.add(new Entry(1, Voters.of(disk.identity.voters())));
		disk.log.add(new Entry(1, null, state.formatLevel()));
		disk.log.forEach((entry) -> this.states.put(entry, state));
		require(dataSet(disk).committed.isEmpty(), () -> "two instances create the same data set");
		dataSet(disk).committed.addAll(disk.log);
	}

	/** Returns the state after the given number of log entries. */
	ClusterState state(Disk disk, int length) {
		int known = length;
		while (!this.states.containsKey(disk.log.get(known - 1))) {
			known--;
		}
		ClusterState state = this.states.get(disk.log.get(known - 1));
		for (Entry entry : disk.log.subList(known, length)) {
			state = (entry.voters == null) ? apply(state, entry) : state;
			this.states.put(entry, state);
		}
		return state;
	}

	private ClusterState apply(ClusterState state, Entry entry) {
		CommandBatch.Builder batch = CommandBatch.newBuilder()
			.setTimeMillis(state.timeMillis())
			.setWallOffsetMillis(state.wallOffsetMillis());
		if (entry.formatLevel > state.formatLevel()) {
			batch.addCommandsBuilder().getConfigureBuilder().setFormatLevel(entry.formatLevel);
		}
		if (this.keys.containsKey(entry)) {
			batch.addCommandsBuilder().getPutBuilder().setKey(this.keys.get(entry));
			long ttlMillis = this.lockTtls.get(entry);
			if (ttlMillis != state.longestInternalLeaseMillis()) {
				state.leaseIds().forEach((id) -> batch.addCommandsBuilder().getLeaseExpireBuilder().addLeaseIds(id));
				if (ttlMillis > 0) {
					batch.addCommandsBuilder()
						.setReservedKeys(true)
						.setOwner(1)
						.getLeaseGrantBuilder()
						.setTtlMillis(ttlMillis);
				}
			}
		}
		return ClusterStateMachine.apply(state, batch.build()).state();
	}

	void accepted(Entry write) {
		this.keys.put(write, "key" + this.keys.size());
		this.lockTtls.put(write, this.usesLocks ? this.lockTtl.toMillis() : 0);
	}

	void acknowledged(Disk disk, Entry write) {
		if (!this.keys.containsKey(write) || write.term != disk.term) {
			return;
		}
		require(disk.identity.dataSet() == current(), () -> "a replaced data set acknowledges a write");
		this.acknowledged.add(this.keys.get(write));
		this.highestRevision = state(disk, disk.log.lastIndexOf(write) + 1).revision();
	}

	private long current() {
		return this.served.isEmpty() ? 0 : this.served.get(this.served.size() - 1);
	}

	/** Records that a leader with a lease and a quorum is serving the given state. */
	void serves(ClusterState state, long lockMillis) {
		if (state.history() != current()) {
			note("the next data set serves");
			require(state.history() > current(), () -> "two data sets serve");
			require(wallMillis() >= this.locksTrustedUntil, () -> "a lock has two holders");
			require(state.revision() > this.highestRevision, () -> "fencing tokens decrease");
			List<String> lost = this.acknowledged.stream().filter((key) -> state.get(key) == null).toList();
			if (Objects.equals(this.lossRecord, state.get(Keys.POSSIBLE_DATA_LOSS))) {
				require(lost.isEmpty(), () -> "the loss of " + lost + " is not reported");
			}
			else {
				this.lossRecord = state.get(Keys.POSSIBLE_DATA_LOSS);
				checkJobs(DataLoss.parse(state.get(Keys.POSSIBLE_DATA_LOSS).getValue().toStringUtf8()));
			}
			this.jobsRanUntil = 0;
			this.lostWrites += lost.size();
			lost.forEach(this.acknowledged::remove);
			this.served.add(state.history());
		}
		long trusted = LockTrust.of(Duration.ofMillis(state.longestInternalLeaseMillis())).toMillis();
		this.locksTrustedUntil = Math.max(this.locksTrustedUntil, wallMillis() + Math.min(lockMillis, trusted));
		this.longestPauseMillis = (this.servedMillis == 0) ? 0
				: Math.max(this.longestPauseMillis, wallMillis() - this.servedMillis);
		this.servedMillis = wallMillis();
	}

	/** Records that an instance can start the runs that are due by its clock. */
	void runsJobs(DatabaseProcess process) {
		this.jobsRanUntil = Math.max(this.jobsRanUntil, process.wallMillis());
	}

	private void checkJobs(DataLoss loss) {
		this.activeUntilMillis = loss.activeUntil().toEpochMilli();
		// Jobs do not tolerate clocks that are more than ten minutes apart.
		require(this.activeUntilMillis >= this.jobsRanUntil || this.hasWrongClocks,
				() -> "the runs of the last %s ms are repeated".formatted(this.jobsRanUntil - this.activeUntilMillis));
	}

	int acknowledgedWrites() {
		return this.acknowledged.size();
	}

	private record Timer(long millis, Runnable task) {
	}

}
