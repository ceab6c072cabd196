package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.integration.processes.DatabaseDeployment.Instance;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.BRIEF_LOCK;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.FAILED;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.NOT_APPLIED;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends four kinds of load through every instance. Reads and writes of a few shared keys
 * go to the history checker. Writes of unique keys show exactly which writes were lost.
 * All instances compete for the same locks, and constantly report which locks they hold.
 * Finally, a {@link PurchaseWorkload} runs database transactions.
 */
final class InstanceWorkload {

	private static final int KEYS = 3;

	private static final long PAUSE = Duration.ofMillis(50).toNanos();

	/** Unique keys are cheap to check, so a long run can write many more of them. */
	private static final long UNIQUE_PAUSE = FaultForm.choose(PAUSE, PAUSE / 12);

	private static final int RETAINED_WRITES = 2_000;

	private static final int DELETIONS_PER_CALL = 50;

	/** A lookup is to follow its commit before the relay has finished. */
	private static final long LOOKUP_PAUSE = Duration.ofMillis(2).toNanos();

	/**
	 * Three instances saturate a small machine. With the same load on each of ten, tasks
	 * would be enqueued faster than they run, and a round would take many minutes.
	 */
	private static final Duration PAUSE_PER_EXTRA_INSTANCE = Duration.ofMillis(350);

	private final PurchaseWorkload purchases;

	private final Duration extraPause;

	private final AtomicLong numbers = new AtomicLong();

	/** The acknowledged write of each unique key. */
	private final Map<String, Write> acknowledged = new ConcurrentHashMap<>();

	private final AtomicLong highestRevision = new AtomicLong();

	private final AtomicLong writes = new AtomicLong();

	/** The holder with the highest token that has been reported for each lock. */
	private final Map<String, Holder> holders = new ConcurrentHashMap<>();

	private final Set<String> lockNames = ConcurrentHashMap.newKeySet();

	/** The lock that each instance was given most recently. */
	private final Map<Instance, String> ownLocks = new HashMap<>();

	private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

	private final List<Thread> threads = new ArrayList<>();

	/** Lets a check of the history wait for the calls that are in flight. */
	private final ReadWriteLock recording = new ReentrantReadWriteLock();

	private volatile @Nullable HistoryRecorder history;

	private volatile String prefix = "";

	private volatile boolean reading = true;

	private volatile boolean stopped;

	InstanceWorkload(PurchaseWorkload purchases, int replicas) {
		this.purchases = purchases;
		this.extraPause = PAUSE_PER_EXTRA_INSTANCE.multipliedBy(Math.max(0, replicas - 3));
	}

	/** Returns how much longer each source of load pauses in a large cluster. */
	Duration extraPause() {
		return this.extraPause;
	}

	/** Suspends or resumes the reads, and waits for those that are in flight. */
	void setReading(boolean reading) {
		this.recording.writeLock().lock();
		try {
			this.reading = reading;
		}
		finally {
			this.recording.writeLock().unlock();
		}
	}

	void add(Instance instance) {
		this.threads.removeIf((thread) -> !thread.isAlive());
		long extra = this.extraPause.toNanos();
		repeat(instance, UNIQUE_PAUSE + extra / 4, () -> writeUniqueKey(instance));
		repeat(instance, PAUSE + extra, () -> useSharedKey(instance));
		repeat(instance, PAUSE + extra, () -> observeLocks(instance));
		// Two threads make the transactions of one instance overlap.
		repeat(instance, PurchaseWorkload.PAUSE.toNanos() + extra, () -> this.purchases.change(instance));
		repeat(instance, PurchaseWorkload.PAUSE.toNanos() + extra, () -> this.purchases.change(instance));
		repeat(instance, LOOKUP_PAUSE + extra, () -> lookUpReminder(instance));
	}

	private void lookUpReminder(Instance instance) {
		this.recording.readLock().lock();
		try {
			if (this.reading) {
				this.purchases.lookUp(instance);
			}
		}
		finally {
			this.recording.readLock().unlock();
		}
	}

	/** Makes an instance acquire a lock, for which all other instances then wait. */
	void addLockHeldBy(Instance instance) {
		String name = instance + "-lock-" + this.numbers.incrementAndGet();
		await("the lock of " + name).until(() -> instance.call("locks " + name).contains(name + "="));
		this.lockNames.add(name);
		this.ownLocks.put(instance, name);
		observeLocks(instance);
	}

	/** Makes all instances pass one further lock around. */
	void addBriefLock() {
		this.lockNames.add(BRIEF_LOCK);
	}

	/**
	 * Gives a new lock to each instance that does not hold its own lock, and drops the
	 * locks of all instances not listed.
	 */
	void keepOneLockFor(List<Instance> instances) {
		this.ownLocks.entrySet()
			.removeIf(
					(own) -> !instances.contains(own.getKey()) || !observeLocks(own.getKey()).contains(own.getValue()));
		this.lockNames.removeIf((name) -> !name.equals(BRIEF_LOCK) && !this.ownLocks.containsValue(name));
		instances.stream().filter((each) -> !this.ownLocks.containsKey(each)).forEach(this::addLockHeldBy);
	}

	/** Waits until every instance has written and every lock has had a holder. */
	void awaitService(List<Instance> instances) {
		for (Instance instance : instances) {
			await("a write of " + instance).failFast(this::assertNoFailures).until(() -> writeUniqueKey(instance));
		}
		Set<String> free = new HashSet<>(this.lockNames);
		await("holders of all locks").failFast(this::assertNoFailures).until(() -> {
			instances.forEach((instance) -> free.removeAll(observeLocks(instance)));
			return free;
		}, Set::isEmpty);
	}

	private void repeat(Instance instance, long pauseNanos, Runnable step) {
		Thread thread = new Thread(() -> {
			while (!this.stopped && !instance.isRemoved()) {
				if (instance.process().isAlive()) {
					step.run();
				}
				LockSupport.parkNanos(pauseNanos);
			}
		}, "workload-" + instance);
		thread.setUncaughtExceptionHandler((failed, failure) -> this.failures.add(failure));
		thread.setDaemon(true);
		this.threads.add(thread);
		thread.start();
	}

	private boolean writeUniqueKey(Instance instance) {
		String key = "unique/" + this.numbers.incrementAndGet();
		long known = this.highestRevision.get();
		long sent = System.nanoTime();
		String[] response = instance.call("create " + key).split(" ", -1);
		if (response[0].equals(FAILED)) {
			return false;
		}
		assertThat(response[0]).as("version of %s, which was written once", key).isEqualTo("1");
		long revision = Long.parseLong(response[1]);
		observeRevision(instance, revision, known + 1);
		this.acknowledged.put(key, new Write(key, revision, sent));
		this.writes.incrementAndGet();
		return true;
	}

	private void readRevision(Instance instance) {
		long known = this.highestRevision.get();
		String response = instance.call("revision");
		if (!response.equals(FAILED)) {
			observeRevision(instance, Long.parseLong(response), known);
		}
	}

	private void observeRevision(Instance instance, long revision, long minimum) {
		assertThat(revision).as("revision from %s at %s", instance, Instant.now()).isGreaterThanOrEqualTo(minimum);
		this.highestRevision.accumulateAndGet(revision, Math::max);
	}

	long acknowledgedWrites() {
		return this.writes.get();
	}

	/** Returns the revisions of the acknowledged writes that were sent after a time. */
	List<Long> revisionsSince(long nanos) {
		return this.acknowledged.values()
			.stream()
			.filter((write) -> write.sent() > nanos)
			.map(Write::revision)
			.toList();
	}

	private void useSharedKey(Instance instance) {
		// Writes to an instance that is still starting would only add unknown outcomes.
		if (instance.call("status").equals(FAILED)) {
			return;
		}
		this.recording.readLock().lock();
		try {
			HistoryRecorder recorder = this.history;
			if (recorder != null) {
				String key = this.prefix + ThreadLocalRandom.current().nextInt(KEYS);
				if (!this.reading || ThreadLocalRandom.current().nextBoolean()) {
					write(recorder, instance, key);
				}
				else {
					read(recorder, instance, key);
				}
			}
			if (this.reading && ThreadLocalRandom.current().nextInt(4) == 0) {
				readRevision(instance);
			}
		}
		finally {
			this.recording.readLock().unlock();
		}
	}

	private void write(HistoryRecorder recorder, Instance instance, String key) {
		String value = "value-" + this.numbers.incrementAndGet();
		HistoryRecorder.Write write = recorder.write(key, value);
		String response = instance.call("put " + key + " " + value);
		switch (response) {
			case NOT_APPLIED -> write.refused();
			case FAILED -> write.unknown();
			default -> write.done(Long.parseLong(response));
		}
	}

	private static boolean read(HistoryRecorder recorder, Instance instance, String key) {
		HistoryRecorder.Read read = recorder.read(key);
		String[] response = instance.call("get " + key).split(" ", -1);
		if (!response[0].equals(FAILED)) {
			read.answered((response.length > 1) ? response[1] : null, Long.parseLong(response[0]));
		}
		return !response[0].equals(FAILED);
	}

	/**
	 * Fails if an instance holds a lock although a higher token was reported before the
	 * request. Either the lock has two holders, or its tokens have decreased.
	 * @return the names of the locks that the instance holds
	 */
	private Set<String> observeLocks(Instance instance) {
		Set<String> names = new HashSet<>();
		Map<String, Holder> before = new HashMap<>(this.holders);
		for (String held : instance.call(("locks " + String.join(" ", this.lockNames)).strip()).split(" ", -1)) {
			String[] parts = held.split("=", -1);
			if (parts.length == 2) {
				Holder holder = new Holder(instance, Long.parseLong(parts[1]));
				Holder earlier = before.getOrDefault(parts[0], holder);
				assertThat(holder.equals(earlier) || holder.token() > earlier.token())
					.as("lock %s is held by %s after %s", parts[0], holder, earlier)
					.isTrue();
				this.holders.merge(parts[0], holder, (one, other) -> (one.token() > other.token()) ? one : other);
				names.add(parts[0]);
			}
		}
		return names;
	}

	void awaitProgress() {
		int target = this.acknowledged.size() + 20;
		await("more writes").failFast(this::assertNoFailures).until(() -> this.acknowledged.size() >= target);
	}

	/** Returns the acknowledged writes that an instance does not find. */
	List<Write> lostWrites(Instance instance) {
		Map<String, Write> missing = new HashMap<>(this.acknowledged);
		uniqueKeys(instance).forEach(missing::remove);
		return List.copyOf(missing.values());
	}

	private static List<String> uniqueKeys(Instance instance) {
		String keys = await("the keys of " + instance).until(() -> instance.call("keys unique/"),
				(response) -> !response.equals(FAILED));
		return keys.isEmpty() ? List.of() : List.of(keys.split(" ", -1));
	}

	/**
	 * Deletes all but the most recent unique keys, so that the store and its snapshots
	 * stay small in a long test. If a deletion fails, the next call repeats it.
	 */
	void deleteOldKeys(Instance instance) {
		List<String> old = uniqueKeys(instance).stream()
			.sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()).reversed())
			.skip(RETAINED_WRITES)
			.toList();
		old.forEach(this.acknowledged::remove);
		for (int i = 0; i < old.size(); i += DELETIONS_PER_CALL) {
			instance.call("delete " + String.join(" ", old.subList(i, Math.min(i + DELETIONS_PER_CALL, old.size()))));
		}
	}

	void startHistory() {
		this.prefix = "shared-%s/".formatted(this.numbers.incrementAndGet());
		this.history = new HistoryRecorder();
	}

	/** Stops recording, and completes the history with a read of each key. */
	HistoryRecorder finishHistory(Instance instance) {
		this.recording.writeLock().lock();
		try {
			HistoryRecorder recorder = this.history;
			this.history = null;
			for (int key = 0; key < KEYS; key++) {
				String name = this.prefix + key;
				await("a read of " + name).until(() -> read(recorder, instance, name));
			}
			return recorder;
		}
		finally {
			this.recording.writeLock().unlock();
		}
	}

	void stop() throws InterruptedException {
		this.stopped = true;
		for (Thread thread : this.threads) {
			thread.join();
		}
		assertNoFailures();
	}

	void assertNoFailures() {
		Throwable first = this.failures.peek();
		if (first != null) {
			throw new AssertionError(first.getMessage(), first);
		}
	}

	/** An acknowledged write, whose time is a value of {@link System#nanoTime()}. */
	record Write(String key, long revision, long sent) {
	}

	private record Holder(Instance instance, long token) {
	}

}
