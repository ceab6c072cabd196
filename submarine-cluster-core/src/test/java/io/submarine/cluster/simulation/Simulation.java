package io.submarine.cluster.simulation;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;

/**
 * One run of the client simulation. Processes work while faults occur, and the invariants
 * are checked after each task. Then the faults end, and everything must work again.
 */
final class Simulation {

	static final List<String> PROCESSES = List.of("a", "b", "c");

	private static final Duration FAULTS = Duration.ofSeconds(25);

	/** Covers the longest fault, and then the expiry of leases and the leader search. */
	private static final Duration RECOVERY = Duration.ofSeconds(36);

	/** Detects tasks that keep scheduling each other while no time passes. */
	private static final int MAX_STEPS = 1_000_000;

	final History history;

	private final SimulatedScheduler time;

	private final Loop loop;

	private final RandomGenerator random;

	private final SimulatedCluster cluster;

	private final @Nullable Path positions;

	private final List<SimulatedProcess> processes = new ArrayList<>();

	/** Each run has only some kinds of faults, so that rare sequences of them occur. */
	private final List<Fault> faults = new ArrayList<>();

	private @Nullable ClusterState backup;

	private int steps;

	/**
	 * Prepares a run.
	 * @param positions an empty directory for the position of the first process's
	 * listener, or {@code null} to keep all positions in memory
	 */
	Simulation(long seed, @Nullable Path positions) {
		this.time = new SimulatedScheduler(seed);
		this.loop = this.time.newLoop("faults");
		this.random = this.time.newRandom();
		this.history = new History(this.time);
		// At the newest level, a free lock is granted without a read.
		int formatLevel = (seed % 5 == 0) ? FormatLevel.NEWEST : 0;
		this.cluster = new SimulatedCluster(this.time, formatLevel, this.history);
		this.positions = positions;
	}

	void run() {
		PROCESSES.forEach((name) -> this.processes.add(start(name, null)));
		this.cluster.refusals = this.random.nextBoolean() ? this.random.nextDouble(0.2) : 0;
		this.cluster.appliesWhileSending = this.random.nextBoolean();
		Stream.of(Fault.values()).filter((fault) -> this.random.nextInt(4) == 0).forEach(this.faults::add);
		// Do not combine these faults. If the wall clock is set back while the monotonic
		// clock is suspended, the elapsed time cannot be measured.
		if (this.faults.contains(Fault.MACHINE_SLEEP)) {
			this.faults.remove(Fault.CLOCK_STEP);
		}
		// A fault is most harmful in the middle of a protocol, between a command and
		// its response.
		this.history.onCommit = (command) -> {
			if (this.random.nextInt(command.hasLeaseExpire() ? 20 : 60) == 0) {
				this.loop.schedule(this::injectAny, upTo(4));
			}
		};
		while (this.time.elapsed().compareTo(FAULTS) < 0) {
			anyOf(this.processes).act();
			if (this.random.nextInt(40) == 0) {
				injectAny();
			}
			advance(upTo(250));
		}
		recover();
		checkRecovered();
		checkHandoverAfterShortWait();
		if (this.faults.contains(Fault.RELEASE_IN_GAP)) {
			checkHandoverInGap();
		}
	}

	/**
	 * Lets one process read so often that it asks a follower itself. The leader is then
	 * replaced without noticing, and its successor commits the pending writes.
	 * @return the number of requests for short reads
	 */
	int runWithFrequentReads() {
		PROCESSES.forEach((name) -> this.processes.add(start(name, null)));
		SimulatedProcess reader = this.processes.getFirst();
		AtomicInteger shortReads = new AtomicInteger();
		reader.network.beforeRequest = (request) -> shortReads.addAndGet(request.getAsksFollower() ? 1 : 0);
		advance(Duration.ofSeconds(1));
		this.processes.forEach((process) -> process.store.put());
		advance(Duration.ofSeconds(1));
		this.cluster.pauseDisks(Duration.ofSeconds(3));
		this.processes.forEach((process) -> process.store.put());
		readWhile(reader, () -> shortReads.get() == 0);
		this.cluster.isolate(Objects.requireNonNull(this.cluster.leader), Duration.ofSeconds(4), upTo(5));
		readWhile(reader, () -> true);
		advance(Duration.ofSeconds(10));
		return shortReads.get();
	}

	private void readWhile(SimulatedProcess reader, BooleanSupplier condition) {
		for (int reads = 0; reads < 300 && condition.getAsBoolean(); reads++) {
			reader.store.read();
			advance(upTo(6));
		}
	}

	private SimulatedProcess start(String name, @Nullable SimulatedProcess predecessor) {
		SimulatedProcess process = new SimulatedProcess(name, this.time, this.cluster, this.history,
				name.equals(PROCESSES.get(0)) ? this.positions : null, predecessor);
		process.network.losses = (this.random.nextInt(3) == 0) ? this.random.nextDouble(0.15) : 0;
		return process;
	}

	private void injectAny() {
		// In the first second, the servers synchronize their log time.
		if (!this.faults.isEmpty() && this.time.elapsed().toSeconds() >= 1
				&& this.time.elapsed().compareTo(FAULTS) < 0) {
			inject(anyOf(this.faults));
		}
	}

	private void inject(Fault fault) {
		SimulatedProcess process = anyOf(this.processes);
		SimulatedServer server = (this.cluster.leader != null && this.random.nextBoolean()) ? this.cluster.leader
				: anyOf(this.cluster.servers);
		Duration duration = upTo(this.random.nextBoolean() ? 1_500 : 12_000);
		this.history.note(fault + " " + process.name + " " + server.address + " " + duration);
		switch (fault) {
			case ELECTION -> this.cluster.elect(upTo(this.random.nextBoolean() ? 50 : 3_000));
			case ELECTION_DURING_WRITES -> electDuringWrites(process);
			case OUTAGE_DURING_WRITES -> disconnectDuringWrites(process);
			case SERVER_CRASH -> this.cluster.crash(server, duration, upTo(2_000));
			case ALL_SERVERS_CRASH -> this.cluster.crashAll(upTo(2_000));
			case SERVER_PARTITION -> this.cluster.isolate(server, duration, upTo(1_000));
			case SERVER_PAUSE -> this.cluster.pause(server, duration);
			case PAUSE_DURING_CONFIRMATION -> this.cluster.confirmationPause = upTo(4_000);
			case SERVER_LAG -> server.lag(duration);
			case SERVER_CLOCK_STEP -> server.scheduler.stepWallClock(upTo(20_000).minusSeconds(10));
			case DISK_PAUSE -> this.cluster.pauseDisks(duration.dividedBy(2));
			case FAILED_TRANSFER -> failTransfer();
			case OLDER_TERM -> this.cluster.forgetElections(upTo(3_000));
			case DATA_REPLACED -> {
				ClusterState present = this.cluster.committed();
				this.cluster.replaceData(this.backup, upTo(3_000));
				this.backup = this.random.nextBoolean() ? present : null;
			}
			case PROCESS_CRASH -> {
				process.kill();
				this.processes.set(this.processes.indexOf(process), start(process.name, process));
			}
			case PROCESS_PAUSE -> process.scheduler.pause(duration);
			case MACHINE_SLEEP -> process.scheduler.sleep(duration);
			case CLOCK_STEP -> {
				process.network.stall(duration);
				process.scheduler.stepWallClock(upTo(12_000).minusSeconds(10));
			}
			case NETWORK_STALL -> process.network.stall(duration);
			case REQUESTS_STALL -> process.network.requests.stall(duration);
			case RESPONSES_STALL -> process.network.responses.stall(duration);
			case LATE_RESPONSES -> delayResponses(process.network);
			case CONNECTION_LOSS -> process.network.breakConnections();
			case RELEASE_IN_GAP -> releaseInGap();
			case TICKET_DELETED -> process.locks.deleteOwnTickets();
		}
		this.history.logTimeIsExact &= this.cluster.servers.stream().allMatch(SimulatedServer::isUp);
	}

	/**
	 * Releases locks while the followers lag, and writes so much that the followers'
	 * readers find a gap instead of the release. Their leases are renewed throughout.
	 */
	private void releaseInGap() {
		this.cluster.servers.forEach((server) -> server.lag(Duration.ofSeconds(1)));
		for (SimulatedProcess process : this.processes) {
			process.loop.execute(process.locks::releaseHeld);
			for (int i = 1; i <= 10; i++) {
				process.loop.schedule(process.store::put, Duration.ofMillis(50L * i));
			}
		}
	}

	/**
	 * Deposes the leader while several writes of a process are in its log, and prevents
	 * the process from querying the next leader for their outcome until the writes time
	 * out.
	 */
	private void electDuringWrites(SimulatedProcess process) {
		this.cluster.pauseDisks(Duration.ofMillis(60));
		for (int i = 0; i < 4; i++) {
			process.loop.schedule(process.store::put, Duration.ofMillis(10L * i));
		}
		this.loop.schedule(() -> this.cluster.elect(Duration.ofMillis(500)), Duration.ofMillis(50));
		// The deposed leader can still reject the first retries.
		this.loop.schedule(() -> process.network.requests.stall(SimulatedProcess.LIMIT), upTo(500).plusMillis(50));
	}

	/**
	 * Lets a write time out during a network outage, and writes again while the old
	 * connection may still deliver the first write.
	 */
	private void disconnectDuringWrites(SimulatedProcess process) {
		Duration outage = SimulatedProcess.LIMIT.plus(upTo(500));
		process.network.stall(outage);
		process.loop.execute(process.store::put);
		process.loop.schedule(process.store::put, outage);
		this.loop.schedule(process.network::breakConnections, upTo(5_500));
	}

	/** Lets a transfer fail while slow disks keep the leader's log entries in flight. */
	private void failTransfer() {
		this.cluster.pauseDisks(upTo(3_000));
		this.loop.schedule(() -> {
			if (this.cluster.leader != null) {
				this.cluster.leader.runtime().failTransfer(upTo(500));
			}
		}, upTo(1_500));
	}

	/**
	 * Delays responses by up to six seconds, and then blocks the requests. The last
	 * confirmed renewal is then much older than its response, and no renewal follows.
	 */
	private void delayResponses(SimulatedNetwork network) {
		Duration slow = upTo(3_000);
		network.responses.delay(this.random.nextBoolean() ? upTo(2_000) : upTo(3_000).plusSeconds(3), slow);
		this.loop.schedule(() -> network.requests.stall(upTo(3_000).plusSeconds(6)), slow);
	}

	private void recover() {
		this.history.note("faults end");
		this.cluster.refusals = 0;
		this.cluster.confirmationPause = Duration.ZERO;
		this.processes.forEach((process) -> process.network.losses = 0);
		advance(RECOVERY.dividedBy(2));
		if (this.faults.contains(Fault.OLDER_TERM)) {
			// A client accepts an older term ten seconds after it has looked for a
			// leader.
			this.processes.forEach((process) -> process.store.put());
		}
		advance(RECOVERY.dividedBy(2));
	}

	private void advance(Duration duration) {
		this.time.advance(duration, () -> {
			this.history.check(++this.steps < MAX_STEPS, "a run does not end");
			this.processes.forEach(SimulatedProcess::check);
			this.history.failIfViolated();
			return false;
		});
	}

	private void checkRecovered() {
		this.processes.forEach(SimulatedProcess::checkRecovered);
		List<Long> leaders = leaderTokens();
		this.history.check(leaders.size() == 1, "an election does not have exactly one leader", leaders);
		for (String name : List.of("x", "x/y")) {
			List<Entry> queue = this.cluster.committed().list(Keys.TICKETS + name + "/!", "", 100).getEntriesList();
			this.history.check(
					queue.isEmpty() || this.processes.stream()
						.flatMap((process) -> process.locks.heldTokens().stream())
						.anyMatch((token) -> queue.stream().anyMatch((ticket) -> ticket.getCreateRevision() == token)),
					"a lock has waiters but no holder", queue);
		}
		this.processes.forEach((process) -> process.locks.releaseAll());
		// Each process waits for the lock and receives it from the previous process.
		for (SimulatedProcess process : this.processes) {
			BooleanSupplier written = process.store.put();
			process.locks.request("x", true);
			advance(Duration.ofSeconds(1));
			this.history.check(written.getAsBoolean(), "a write fails", process.name);
		}
		// A brief Raft election must not cause a lock holder or an election leader to
		// lose its role.
		this.cluster.elect(upTo(300));
		advance(Duration.ofSeconds(5));
		for (SimulatedProcess process : this.processes) {
			this.history.check(process.locks.heldTokens().size() == 1, "a lock is not granted in turn", process.name);
			process.locks.releaseAll();
			advance(Duration.ofSeconds(1));
		}
		this.history.check(leaderTokens().equals(leaders), "leadership is lost without a cause", leaders);
		List<Entry> tickets = this.cluster.committed().list(Keys.TICKETS + "x", "", 100).getEntriesList();
		this.history.check(tickets.isEmpty(), "a ticket is left behind", tickets);
		this.history.failIfViolated();
	}

	/**
	 * Releases a lock before, while or after the leader delays the waiter's query. The
	 * response may be late, and the waiter may already follow the change feed for another
	 * lock.
	 */
	private void checkHandoverAfterShortWait() {
		SimulatedProcess holder = anyOf(this.processes);
		List<SimulatedProcess> waiters = this.processes.stream().filter((other) -> other != holder).toList();
		SimulatedProcess last = waiters.get(1);
		holder.locks.request("x", true);
		holder.locks.request("x/y", true);
		advance(Duration.ofMillis(200));
		waiters.get(0).locks.request("x", true);
		boolean follows = this.random.nextBoolean();
		if (follows) {
			last.locks.request("x/y", true);
		}
		advance(upTo(800));
		this.cluster.queryDelay = this.random.nextBoolean() ? upTo(700) : Duration.ZERO;
		last.locks.request("x", true);
		advance(upTo(800));
		// The preceding ticket is deleted first, which does not make the last waiter the
		// holder.
		waiters.get(0).locks.releaseAll();
		advance(upTo(200));
		holder.locks.releaseAll();
		advance(Duration.ofSeconds(2));
		History.require(last.locks.heldTokens().size() == (follows ? 2 : 1), "a waiter misses a release", last.name);
		this.cluster.queryDelay = Duration.ZERO;
		last.locks.releaseAll();
		advance(Duration.ofMillis(500));
	}

	/**
	 * Releases two locks during a gap in the change feed, while the waiter may still be
	 * listing the tickets. This check runs without other faults, because any later gap or
	 * lost lease would rescue a waiter that has missed the release.
	 */
	private void checkHandoverInGap() {
		SimulatedProcess holder = anyOf(this.processes);
		SimulatedProcess waiter = anyOf(this.processes.stream().filter((other) -> other != holder).toList());
		holder.locks.request("x", true);
		holder.locks.request("x/y", true);
		advance(Duration.ofMillis(500));
		// The first request opens the subscription that both requests share.
		waiter.locks.request("x", true);
		advance(Duration.ofMillis(800));
		this.cluster.queryDelay = upTo(1_000).plusMillis(900);
		waiter.locks.request("x/y", true);
		advance(Duration.ofMillis(100));
		releaseInGap();
		// A delay that continues lets the query for the preceding ticket time out.
		advance(Duration.ofSeconds(this.random.nextBoolean() ? 1 : 3));
		this.cluster.queryDelay = Duration.ZERO;
		advance(Duration.ofSeconds(4));
		History.require(waiter.locks.heldTokens().size() == 2, "a waiter misses a release during a gap", waiter.name);
	}

	private List<Long> leaderTokens() {
		return this.processes.stream().map((each) -> each.locks.leaderToken()).filter((token) -> token != 0).toList();
	}

	private <T> T anyOf(List<T> all) {
		return all.get(this.random.nextInt(all.size()));
	}

	private Duration upTo(int millis) {
		return Duration.ofMillis(this.random.nextInt(millis));
	}

	/** In addition to these faults, responses are lost and commands are rejected. */
	enum Fault {

		ELECTION, SERVER_CRASH, ALL_SERVERS_CRASH, SERVER_PARTITION, SERVER_PAUSE, SERVER_LAG, SERVER_CLOCK_STEP,
		DISK_PAUSE, FAILED_TRANSFER, OLDER_TERM, DATA_REPLACED, PROCESS_CRASH, PROCESS_PAUSE, MACHINE_SLEEP, CLOCK_STEP,
		NETWORK_STALL, REQUESTS_STALL, RESPONSES_STALL, LATE_RESPONSES, CONNECTION_LOSS, RELEASE_IN_GAP, TICKET_DELETED,
		PAUSE_DURING_CONFIRMATION, ELECTION_DURING_WRITES, OUTAGE_DURING_WRITES

	}

}
