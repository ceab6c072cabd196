package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.server.sql.LogInstance;
import io.submarine.cluster.internal.sqllog.InMemoryDatabase;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static io.submarine.cluster.simulation.History.require;

/**
 * One run of the simulation of database mode. Instances write, read and compete for a
 * lock while faults occur. Then the faults end, and everything must work again.
 */
final class SqlLogSimulation {

	/** Longer than the minute between two deletions of old rows. */
	private static final Duration FAULTS = Duration.ofSeconds(70);

	private static final Duration RECOVERY = Duration.ofSeconds(40);

	private static final Duration FORMER_PRIMARY_READS = Duration.ofSeconds(5);

	/** For this long, the holder of a lock that a restore has removed may trust it. */
	private static final Duration LOCK_TRUST = Duration.ofSeconds(6);

	private static final Duration RETENTION = Duration.ofMinutes(11);

	/** Detects tasks that keep scheduling each other while no time passes. */
	private static final int MAX_STEPS = 1_000_000;

	final List<String> trace = new ArrayList<>();

	private final SimulatedScheduler time;

	private final Loop loop;

	private final RandomGenerator random;

	private final InMemoryDatabase database;

	private final List<Instance> instances = new ArrayList<>();

	/** Each run has only some kinds of faults, so that rare sequences of them occur. */
	private final List<Fault> faults = new ArrayList<>();

	private final List<Write> writes = new ArrayList<>();

	/** The acknowledged writes that no restore has removed, oldest first. */
	private final List<Write> durable = new ArrayList<>();

	private final Set<Long> tokens = new HashSet<>();

	private InMemoryDatabase.@Nullable Tables backup;

	private int writesInBackup;

	private @Nullable Duration restoredAt;

	private long lastToken;

	private int replicas;

	private int started;

	private int steps;

	SqlLogSimulation(long seed) {
		this.time = new SimulatedScheduler(seed);
		this.loop = this.time.newLoop("faults");
		this.random = this.time.newRandom();
		this.database = new InMemoryDatabase(this.time::wallMillis);
	}

	void run() {
		Stream.of(Fault.values()).filter((fault) -> this.random.nextInt(3) == 0).forEach(this.faults::add);
		this.replicas = this.random.nextInt(2, 5);
		while (this.time.elapsed().compareTo(FAULTS) < 0) {
			step();
		}
		note("faults end");
		this.instances.forEach(Instance::release);
		advance(RECOVERY);
		start();
		start();
		checkWrites();
		checkLockOfCrashedHolderMoves();
		checkLoneInstanceKeepsItsLock();
		if (this.random.nextInt(4) == 0) {
			checkCompaction();
		}
	}

	private void step() {
		if (this.instances.size() < this.replicas && this.database.confirmsCommits()) {
			start();
		}
		if (!this.instances.isEmpty()) {
			anyOf(this.instances).act();
			if (!this.faults.isEmpty() && this.random.nextInt(25) == 0) {
				inject(anyOf(this.faults), anyOf(this.instances));
			}
		}
		advance(upTo(250));
	}

	/** Continues the run, with further faults, while an append waits to see its row. */
	private void fallBehind(Duration duration) {
		Duration end = this.time.elapsed().plus(duration);
		while (this.time.elapsed().compareTo(end) < 0 && this.time.elapsed().compareTo(FAULTS) < 0) {
			step();
		}
	}

	private Instance start() {
		Instance instance = new Instance("i" + ++this.started);
		this.instances.add(instance);
		return instance;
	}

	private void crash(Instance instance) {
		instance.process.crash();
		this.instances.remove(instance);
	}

	private void inject(Fault fault, Instance instance) {
		Duration duration = upTo(this.random.nextBoolean() ? 1_500 : 14_000);
		InMemoryDatabase.Store store = instance.process.store;
		note(fault + " " + instance.name + " " + duration);
		switch (fault) {
			case CRASH -> crash(instance);
			case FREEZE -> instance.process.scheduler.pause(duration);
			case OUTAGE -> {
				this.database.setDown(true);
				this.loop.schedule(() -> this.database.setDown(false), duration);
			}
			case PARTITION -> {
				store.setDisconnected(true);
				this.loop.schedule(() -> store.setDisconnected(false), duration);
			}
			case LOST_RESPONSE -> {
				store.loseNextResponse();
				instance.write();
			}
			case LATE_STATEMENT -> {
				store.delayNextAppend();
				instance.write();
				this.loop.schedule(this.database::deliverLateStatements,
						this.random.nextBoolean() ? upTo(50) : duration);
			}
			case UNFINISHED_APPEND -> {
				store.dieBeforeNextConfirmation();
				instance.write();
				// Only a later append can then confirm the row.
				this.loop.schedule(() -> instance.process.scheduler.pause(duration), upTo(3));
			}
			case DATABASE_CRASH -> {
				this.instances.forEach((each) -> each.process.store.dieBeforeNextConfirmation());
				instance.write();
				this.loop.schedule(this.database::crash, upTo(30));
			}
			case UNCONFIRMED_COMMITS, FAILOVER -> {
				this.database.loseStandby();
				instance.write();
				this.loop.schedule((fault == Fault.FAILOVER) ? this.database::failOver : this.database::regainStandby,
						duration);
			}
			case FORMER_PRIMARY -> {
				store.stayWithFormerPrimary();
				instance.staleUntil = this.time.elapsed().plus(FORMER_PRIMARY_READS);
				this.loop.schedule(store::leaveFormerPrimary, duration);
			}
			case ROWS_OUT_OF_ORDER -> this.instances.forEach((each) -> each.process.store.showNextRowsOutOfOrder());
			case BEHIND -> store.duringNextCatchUp(() -> fallBehind(duration.multipliedBy(2)));
			case RESTORE -> backUpOrRestore();
			case CLOCK_STEP -> this.database.stepClock(upTo(200_000).minusSeconds(100));
			case COMPACTION -> {
				var _ = instance.process.server.takeSnapshot();
				this.loop.schedule(() -> this.database.stepClock(RETENTION), upTo(1_000));
			}
		}
	}

	private void backUpOrRestore() {
		if (this.backup == null) {
			this.backup = this.database.backup();
			this.writesInBackup = this.durable.size();
			return;
		}
		this.database.restore(this.backup);
		this.durable.subList(this.writesInBackup, this.durable.size()).clear();
		this.restoredAt = this.time.elapsed();
		this.backup = null;
	}

	private void advance(Duration duration) {
		this.time.advance(duration, () -> {
			require(++this.steps < MAX_STEPS, "a run does not end");
			int holders = 0;
			for (Instance instance : this.instances) {
				holders += instance.holdsLock() ? 1 : 0;
			}
			require(holders <= 1 || (this.restoredAt != null
					&& this.time.elapsed().minus(this.restoredAt).compareTo(LOCK_TRUST) < 0), "a lock has two holders");
			return false;
		});
	}

	private void checkWrites() {
		List<Write> last = this.instances.stream().map(Instance::write).toList();
		advance(Duration.ofSeconds(2));
		require(this.durable.containsAll(last), "a write fails without a fault");
		LogInstance newest = this.instances.get(this.instances.size() - 1).process;
		this.durable.forEach((write) -> require(newest.has(write.key), "an acknowledged write is lost", write.key));
		for (Write write : this.writes) {
			Entry entry = newest.server.local().localGet(write.key);
			boolean alive = this.instances.contains(write.instance);
			require(write.done || !alive, "a write never completes", write.key);
			require(entry == null || entry.getVersion() == 1, "a write is applied twice", write.key);
			require(entry == null || !write.rejected, "a rejected write is applied", write.key);
			require(entry != null || !write.acknowledged || !alive || write.instance.hasReportedLoss(),
					"the loss of a write is not reported", write.key);
			for (Instance instance : this.instances) {
				require(Objects.equals(entry, instance.process.server.local().localGet(write.key)), "the states differ",
						instance.name, write.key);
			}
		}
		boolean losesRows = this.restoredAt != null || this.faults.contains(Fault.FAILOVER);
		for (Instance instance : this.instances) {
			require(losesRows || instance.process.server.dataLossReports() == 0, "a loss is reported without a cause",
					instance.name);
			// Differing checksums would also cause a reload.
			require(losesRows || this.database.firstIndex() > 1 || instance.process.server.restarts() == 0,
					"an instance reloads without a cause", instance.name);
		}
	}

	private void checkLockOfCrashedHolderMoves() {
		Instance holder = anyOf(this.instances);
		holder.request();
		advance(upTo(3_000).plusSeconds(1));
		require(holder.holdsLock(), "a free lock is not granted", holder.name);
		Instance waiter = anyOf(this.instances.stream().filter((other) -> other != holder).toList());
		waiter.request();
		advance(upTo(3_000));
		note("the holder crashes");
		crash(holder);
		advance(Duration.ofSeconds(11));
		require(waiter.holdsLock(), "the lock of a crashed holder does not move in time", waiter.name);
		this.instances.stream().filter((other) -> other != waiter).toList().forEach(this::crash);
	}

	private void checkLoneInstanceKeepsItsLock() {
		Instance lone = this.instances.get(0);
		advance(upTo(5_000));
		if (this.random.nextBoolean()) {
			note("the lone instance pauses");
			lone.process.scheduler.pause(Duration.ofSeconds(60));
		}
		else {
			note("the database is down");
			this.database.setDown(true);
		}
		advance(Duration.ofSeconds(60));
		this.database.setDown(false);
		advance(Duration.ofSeconds(5));
		require(lone.holdsLock(), "a lone instance loses its lock", lone.name);
	}

	private void checkCompaction() {
		long index = this.database.lastRow().id().index();
		this.database.stepClock(Duration.ofDays(2));
		advance(Duration.ofSeconds(15));
		this.database.stepClock(RETENTION);
		advance(Duration.ofSeconds(75));
		require(this.database.firstIndex() > index, "the log keeps growing");
		LogInstance late = start().process;
		this.durable.forEach((write) -> require(late.has(write.key), "compaction loses a write", write.key));
	}

	/** Runs the check in a task, because a future would swallow its failure. */
	private <T> void whenDone(CompletableFuture<T> call, BiConsumer<T, @Nullable Throwable> check) {
		var _ = call.whenComplete((value, failure) -> this.loop.execute(
				() -> check.accept(value, (failure instanceof CompletionException) ? failure.getCause() : failure)));
	}

	private void note(String event) {
		this.trace.add(this.time.elapsed().toMillis() + " " + event);
	}

	private <T> T anyOf(List<T> all) {
		return all.get(this.random.nextInt(all.size()));
	}

	private Duration upTo(int millis) {
		return Duration.ofMillis(this.random.nextInt(millis));
	}

	private enum Fault {

		CRASH, FREEZE, OUTAGE, PARTITION, LOST_RESPONSE, LATE_STATEMENT, UNCONFIRMED_COMMITS, FAILOVER, FORMER_PRIMARY,
		ROWS_OUT_OF_ORDER, RESTORE, CLOCK_STEP, COMPACTION, BEHIND, UNFINISHED_APPEND, DATABASE_CRASH

	}

	/** A write of a key that no other write uses. */
	private static final class Write {

		private final String key;

		private final Instance instance;

		private boolean done;

		private boolean acknowledged;

		private boolean rejected;

		Write(String key, Instance instance) {
			this.key = key;
			this.instance = instance;
		}

	}

	private final class Instance {

		private final String name;

		private final LogInstance process;

		private @Nullable LockRequest request;

		private Duration staleUntil = Duration.ZERO;

		Instance(String name) {
			this.name = name;
			note(name + " starts");
			this.process = new LogInstance(name, SqlLogSimulation.this.time, SqlLogSimulation.this.database,
					new LogInstance.Options())
				.start();
		}

		void act() {
			if (this.process.scheduler.isPaused()) {
				return;
			}
			switch (SqlLogSimulation.this.random.nextInt(10)) {
				case 0, 1, 2, 3 -> write();
				case 4, 5, 6 -> read();
				case 7, 8 -> request();
				default -> release();
			}
		}

		Write write() {
			Write write = new Write("w" + SqlLogSimulation.this.writes.size(), this);
			SqlLogSimulation.this.writes.add(write);
			whenDone(this.process.put(write.key), (entry, failure) -> {
				note(this.name + " writes " + write.key + ((failure != null) ? ": " + failure.getMessage() : ""));
				write.done = true;
				write.acknowledged = failure == null;
				write.rejected = failure != null && !(failure instanceof OutcomeUnknownException);
				if (write.acknowledged) {
					SqlLogSimulation.this.durable.add(write);
				}
			});
			return write;
		}

		private void read() {
			List<Write> all = SqlLogSimulation.this.durable;
			if (all.isEmpty() || SqlLogSimulation.this.time.elapsed().compareTo(this.staleUntil) <= 0) {
				return;
			}
			Write latest = all.get(all.size() - 1);
			whenDone(this.process.read(latest.key),
					(found, failure) -> require(failure != null || found || !all.contains(latest), "a read is stale",
							this.name, latest.key));
		}

		void request() {
			if (this.request == null) {
				this.request = this.process.lock();
				whenDone(this.request.result(), (lock, failure) -> {
					if (lock != null) {
						acquired(lock.token());
					}
				});
			}
		}

		private void acquired(long token) {
			note(this.name + " holds the lock with token " + token);
			require(SqlLogSimulation.this.tokens.add(token), "a fencing token is used twice", token);
			// A restore can bring back the ticket of an earlier waiter.
			require(token > SqlLogSimulation.this.lastToken || SqlLogSimulation.this.restoredAt != null,
					"a fencing token decreases", token);
			SqlLogSimulation.this.lastToken = token;
		}

		void release() {
			if (this.request != null) {
				note(this.name + " ends its request");
				this.request.end();
				this.request = null;
			}
		}

		boolean holdsLock() {
			return this.request != null && !this.process.scheduler.isPaused() && LogInstance.isHeld(this.request);
		}

		/** After a compaction, an instance cannot tell why its row is missing. */
		boolean hasReportedLoss() {
			return this.process.server.dataLossReports() > 0
					|| (this.process.server.restarts() > 0 && SqlLogSimulation.this.database.firstIndex() > 1);
		}

	}

}
