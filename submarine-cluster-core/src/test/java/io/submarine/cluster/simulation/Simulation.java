package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.submarine.cluster.internal.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

/**
 * One run: processes work while faults happen, and the invariants are checked after each
 * task. Then the faults end, and everything must work again.
 */
final class Simulation {

	private static final Duration FAULTS = Duration.ofSeconds(20);

	/** For the longest fault, and then for leases to expire and searches to succeed. */
	private static final Duration RECOVERY = Duration.ofSeconds(30);

	/** Far more than a run has: tasks that schedule each other without time passing. */
	private static final int MAX_STEPS = 1_000_000;

	private final SimulatedScheduler time;

	private final RandomGenerator random;

	private final History history;

	private final SimulatedCluster cluster;

	private final List<SimulatedProcess> processes = new ArrayList<>();

	/** Each run has only some kinds of faults, so that rare orders of them come up. */
	private final List<Fault> faults = new ArrayList<>();

	private @Nullable ClusterState backup;

	/** The last lock whose ticket was found, and where. */
	private @Nullable ClusterLock checkedLock;

	private @Nullable ClusterState checkedState;

	private int steps;

	Simulation(long seed) {
		this.time = new SimulatedScheduler(seed);
		this.random = this.time.newRandom();
		this.history = new History(this.time);
		this.cluster = new SimulatedCluster(this.time.newLoop("cluster"), this.time.newRandom(), this.history);
	}

	List<String> trace() {
		return this.history.trace();
	}

	void run() {
		for (String name : List.of("a", "b", "c")) {
			SimulatedProcess process = new SimulatedProcess(name, this.time, this.cluster, this.history);
			process.network.losses = this.random.nextBoolean() ? this.random.nextDouble(0.15) : 0;
			this.processes.add(process);
		}
		this.cluster.refusals = this.random.nextBoolean() ? this.random.nextDouble(0.2) : 0;
		for (Fault fault : Fault.values()) {
			if (this.random.nextBoolean()) {
				this.faults.add(fault);
			}
		}
		while (this.time.elapsed().compareTo(FAULTS) < 0) {
			anyOf(this.processes).act();
			if (!this.faults.isEmpty() && this.random.nextInt(20) == 0) {
				inject(anyOf(this.faults));
			}
			advance(upTo(400));
		}
		this.history.note("faults end");
		this.cluster.refusals = 0;
		this.processes.forEach((process) -> process.network.losses = 0);
		advance(RECOVERY.dividedBy(2));
		if (this.faults.contains(Fault.OLDER_TERM)) {
			// A client accepts an older term ten seconds after it has looked for a
			// leader.
			this.processes.forEach((process) -> {
				var unused = process.put();
			});
		}
		advance(RECOVERY.dividedBy(2));
		checkRecovered();
	}

	private void inject(Fault fault) {
		SimulatedProcess process = anyOf(this.processes);
		Duration duration = upTo(this.random.nextBoolean() ? 1_500 : 12_000);
		this.history.note(fault + " " + process.name + " " + duration);
		switch (fault) {
			case ELECTION -> this.cluster.elect(upTo(3_000));
			case SERVER_CRASH -> this.cluster.crash(anyOf(this.cluster.servers), duration, upTo(2_000));
			case PROCESS_PAUSE -> process.scheduler.pause(duration);
			case MACHINE_SLEEP -> process.scheduler.sleep(duration);
			case NETWORK_STALL -> process.network.stall(duration);
			case CONNECTION_LOSS -> process.network.breakConnections();
			case DOOMED_LEADER -> this.cluster.doomLeader(upTo(1_500), upTo(500));
			case OLDER_TERM -> this.cluster.forgetElections(upTo(3_000));
			case TICKET_DELETED -> this.processes.forEach(SimulatedProcess::deleteTicket);
			case DATA_REPLACED -> {
				ClusterState present = this.cluster.committed();
				this.cluster.replaceData(this.backup, upTo(3_000));
				this.backup = this.random.nextBoolean() ? present : null;
			}
		}
	}

	private void advance(Duration duration) {
		this.time.advance(duration, () -> {
			check();
			return false;
		});
	}

	private void check() {
		History.check(++this.steps < MAX_STEPS, "a run does not end");
		ClusterState state = this.cluster.committed();
		SimulatedProcess holder = null;
		for (SimulatedProcess process : this.processes) {
			process.check();
			ClusterLock lock = process.heldLock();
			// A lock whose ticket was deleted, or is of replaced data, excludes nobody
			// until its holder notices.
			if (lock != null && lock != process.sabotaged
					&& this.history.dataSetOfTicket(lock.key()) == state.dataSet()) {
				History.check(holder == null, "a lock has two holders", process.name);
				if (lock != this.checkedLock || state != this.checkedState) {
					History.check(state.get(lock.key()) != null, "a lock is held without its ticket", process.name);
					this.checkedLock = lock;
					this.checkedState = state;
				}
				holder = process;
			}
		}
	}

	private void checkRecovered() {
		this.processes.forEach((process) -> process.checkRecovered(this.processes.size()));
		this.processes.forEach(SimulatedProcess::releaseLock);
		for (SimulatedProcess process : this.processes) {
			CompletableFuture<Reply> put = process.put();
			process.requestLock(true);
			advance(Duration.ofSeconds(1));
			History.check(put.isDone() && !put.isCompletedExceptionally(), "a write fails", process.name);
			History.check(process.heldLock() != null, "a free lock is not granted", process.name);
			process.releaseLock();
		}
	}

	private <T> T anyOf(List<T> all) {
		return all.get(this.random.nextInt(all.size()));
	}

	private Duration upTo(int millis) {
		return Duration.ofMillis(this.random.nextInt(millis));
	}

	/** Besides these, answers are lost and commands refused all the time. */
	enum Fault {

		ELECTION, SERVER_CRASH, PROCESS_PAUSE, MACHINE_SLEEP, NETWORK_STALL, CONNECTION_LOSS, DATA_REPLACED,
		DOOMED_LEADER, OLDER_TERM, TICKET_DELETED

	}

}
