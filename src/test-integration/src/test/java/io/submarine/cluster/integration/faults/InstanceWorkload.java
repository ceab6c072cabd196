package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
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
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.FAILED;
import static io.submarine.cluster.integration.processes.DatabaseInstanceMain.NOT_APPLIED;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends three kinds of load through every instance. Reads and writes of a few shared keys
 * go to the history checker. Writes of unique keys show exactly which writes were lost,
 * and how long writes paused. Finally, all instances compete for the same locks, and
 * constantly report which locks they hold.
 */
final class InstanceWorkload {

	private static final int KEYS = 3;

	private static final long PAUSE = Duration.ofMillis(50).toNanos();

	private final AtomicLong numbers = new AtomicLong();

	/** When the write of each unique key was acknowledged. */
	private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

	/** The holder with the highest token that has been reported for each lock. */
	private final Map<String, Holder> holders = new ConcurrentHashMap<>();

	private final Set<String> lockNames = ConcurrentHashMap.newKeySet();

	private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

	private final List<Thread> threads = new ArrayList<>();

	/** Lets a check of the history wait for the calls that are in flight. */
	private final ReadWriteLock recording = new ReentrantReadWriteLock();

	private volatile @Nullable HistoryRecorder history;

	private volatile String prefix = "";

	private volatile boolean stopped;

	void add(Instance instance) {
		repeat(instance, () -> writeUniqueKey(instance));
		repeat(instance, () -> useSharedKey(instance));
		repeat(instance, () -> observeLocks(instance));
	}

	/** Makes an instance acquire a lock, for which all other instances then wait. */
	void addLockHeldBy(Instance instance) {
		String name = instance.toString();
		await("the lock of " + name).until(() -> instance.call("locks " + name).contains(name + "="));
		this.lockNames.add(name);
		observeLocks(instance);
	}

	private void repeat(Instance instance, Runnable step) {
		Thread thread = new Thread(() -> {
			while (!this.stopped) {
				if (instance.process().isAlive()) {
					step.run();
				}
				LockSupport.parkNanos(PAUSE);
			}
		}, "workload-" + instance);
		thread.setUncaughtExceptionHandler((failed, failure) -> this.failures.add(failure));
		thread.setDaemon(true);
		this.threads.add(thread);
		thread.start();
	}

	private void writeUniqueKey(Instance instance) {
		String key = "unique/" + this.numbers.incrementAndGet();
		String response = instance.call("put " + key + " value");
		if (!response.equals(FAILED) && !response.equals(NOT_APPLIED)) {
			assertThat(response).as("version of %s, which was written once", key).isEqualTo("1");
			this.acknowledged.put(key, System.nanoTime());
		}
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
				if (ThreadLocalRandom.current().nextBoolean()) {
					write(recorder, instance, key);
				}
				else {
					read(recorder, instance, key);
				}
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

	private static void read(HistoryRecorder recorder, Instance instance, String key) {
		HistoryRecorder.Read read = recorder.read(key);
		String[] response = instance.call("get " + key).split(" ", -1);
		if (!response[0].equals(FAILED)) {
			read.answered((response.length > 1) ? response[1] : null, Long.parseLong(response[0]));
		}
	}

	/**
	 * Fails if an instance holds a lock although a higher token was reported before the
	 * request. Either the lock has two holders, or its tokens have decreased.
	 */
	private void observeLocks(Instance instance) {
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
			}
		}
	}

	long highestToken() {
		return this.holders.values().stream().mapToLong(Holder::token).max().orElseThrow();
	}

	void awaitAllLocksAcquiredAfter(long token) {
		await("new holders of all locks").failFast(this::assertNoFailures)
			.until(() -> this.holders.values().stream().allMatch((holder) -> holder.token() > token));
	}

	void awaitProgress() {
		int target = this.acknowledged.size() + 20;
		await("more writes").failFast(this::assertNoFailures).until(() -> this.acknowledged.size() >= target);
	}

	/** Returns the longest time without an acknowledged write since the given time. */
	Duration longestPause(long since) {
		long previous = since;
		long longest = 0;
		for (long time : this.acknowledged.values().stream().filter((nanos) -> nanos > since).sorted().toList()) {
			longest = Math.max(longest, time - previous);
			previous = time;
		}
		return Duration.ofNanos(longest);
	}

	/**
	 * Returns the acknowledgment times of the writes that have been lost since the last
	 * call of this method.
	 */
	List<Long> takeLostWrites(Instance instance) {
		Map<String, Long> missing = new HashMap<>(this.acknowledged);
		String keys = instance.call("keys unique/");
		assertThat(keys).isNotEqualTo(FAILED);
		List.of(keys.split(" ", -1)).forEach(missing::remove);
		missing.keySet().forEach(this.acknowledged::remove);
		return List.copyOf(missing.values());
	}

	void startHistory() {
		this.prefix = "shared-%s/".formatted(this.numbers.incrementAndGet());
		this.history = new HistoryRecorder();
	}

	/** Stops recording, and verifies that the recorded history is linearizable. */
	void checkHistory(Instance instance) {
		this.recording.writeLock().lock();
		try {
			HistoryRecorder recorder = this.history;
			this.history = null;
			for (int key = 0; key < KEYS; key++) {
				read(recorder, instance, this.prefix + key);
			}
			assertThat(recorder.violations()).isEmpty();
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

	private void assertNoFailures() {
		assertThat(this.failures).isEmpty();
	}

	private record Holder(Instance instance, long token) {
	}

}
