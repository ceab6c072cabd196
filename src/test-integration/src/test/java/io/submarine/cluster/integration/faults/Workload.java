package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs threads that write and read a few keys and record the results. The threads pause
 * briefly between calls to leave CPU time for servers that are starting.
 */
final class Workload {

	private static final int KEYS = 5;

	private static final long PAUSE = Duration.ofMillis(FaultForm.choose(5, 2)).toNanos();

	/**
	 * The pause between calls while the test is waiting for something other than the
	 * workload, usually a process startup.
	 */
	private static final long STABLE_PAUSE = Duration.ofMillis(FaultForm.choose(40, 2)).toNanos();

	/**
	 * How long the full load continues after a test has waited for progress. Tests inject
	 * their faults right after that wait, so the faults occur under full load.
	 */
	private static final long BUSY_NANOS = Duration.ofMillis(300).toNanos();

	private static final long PAUSE_AFTER_FAILURE = Duration.ofMillis(10).toNanos();

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

	private static final AtomicInteger workloads = new AtomicInteger();

	private static final AtomicInteger threadNumbers = new AtomicInteger();

	private final String prefix = "workload-%s/".formatted(workloads.incrementAndGet());

	private final HistoryRecorder history = new HistoryRecorder();

	/** Failures that a cluster under faults may report. */
	private final Queue<RuntimeException> failed = new ConcurrentLinkedQueue<>();

	/** Exceptions that no call may throw. */
	private final Queue<Throwable> unexpected = new ConcurrentLinkedQueue<>();

	private final List<Thread> threads = new ArrayList<>();

	private volatile long awaitedNanos = System.nanoTime();

	private volatile boolean ending;

	/**
	 * Adds the threads of one more client.
	 * @param client what its threads call
	 * @param writers how many threads put
	 * @param readers how many threads read
	 * @return this
	 */
	Workload start(ClusterMetadataOperations client, int writers, int readers) {
		for (int i = 0; i < writers; i++) {
			begin((number, count) -> put(client, anyKey(), "%s-%s".formatted(number, count)));
		}
		for (int i = 0; i < readers; i++) {
			begin((number, count) -> read(client, anyKey()));
		}
		return this;
	}

	HistoryRecorder history() {
		return this.history;
	}

	List<RuntimeException> failed() {
		return List.copyOf(this.failed);
	}

	/** Waits until this many more writes and reads have succeeded. */
	void awaitProgress(int calls) {
		long writes = this.history.acknowledged();
		long reads = this.history.reads();
		await("%s more writes and reads".formatted(calls)).atMost(LIMIT).until(() -> {
			this.awaitedNanos = System.nanoTime();
			return !this.unexpected.isEmpty()
					|| (this.history.acknowledged() >= writes + calls && this.history.reads() >= reads + calls);
		});
	}

	/** Stops all threads and checks the recorded history. */
	void endAndCheck(ClusterMetadataOperations client) throws InterruptedException {
		end();
		check(client);
	}

	void end() throws InterruptedException {
		this.ending = true;
		for (Thread thread : this.threads) {
			thread.join(LIMIT.toMillis());
			assertThat(thread.isAlive()).as("%s has ended", thread.getName()).isFalse();
		}
	}

	/**
	 * Reads each key once more, and asserts that the recorded history is linearizable.
	 */
	void check(ClusterMetadataOperations client) {
		IntStream.range(0, KEYS).forEach((key) -> readOnce(client, key(key)));
		assertThat(this.unexpected).isEmpty();
		assertThat(this.history.violations()).isEmpty();
	}

	/** Pauses, since a call can fail immediately without a quorum. */
	private void failed(RuntimeException failure) {
		this.failed.add(failure);
		LockSupport.parkNanos(PAUSE_AFTER_FAILURE);
	}

	private void begin(Step step) {
		int number = threadNumbers.incrementAndGet();
		Thread thread = new Thread(() -> {
			try {
				for (int count = 0; !this.ending; count++) {
					step.run(number, count);
					LockSupport.parkNanos((System.nanoTime() - this.awaitedNanos < BUSY_NANOS) ? PAUSE : STABLE_PAUSE);
				}
			}
			catch (Throwable ex) {
				this.unexpected.add(ex);
			}
		}, "workload-" + number);
		thread.setDaemon(true);
		this.threads.add(thread);
		thread.start();
	}

	private void put(ClusterMetadataOperations client, String key, String value) {
		HistoryRecorder.Write write = this.history.write(key, value);
		try {
			write.done(client.withTimeout(CALL_LIMIT).put(key, value).version());
		}
		catch (NotAppliedException ex) {
			write.refused();
			failed(ex);
		}
		catch (OutcomeUnknownException ex) {
			write.unknown();
			failed(ex);
		}
	}

	private void read(ClusterMetadataOperations client, String key) {
		try {
			readOnce(client, key);
		}
		catch (ReadFailedException ex) {
			failed(ex);
		}
	}

	private void readOnce(ClusterMetadataOperations client, String key) {
		HistoryRecorder.Read read = this.history.read(key);
		MetadataEntry<String> entry = client.withTimeout(CALL_LIMIT).getEntry(key, String.class).orElse(null);
		read.answered((entry != null) ? entry.value() : null, (entry != null) ? entry.version() : 0);
	}

	/** The prefix of this workload's keys, which no other workload uses. */
	String prefix() {
		return this.prefix;
	}

	private String anyKey() {
		return key(ThreadLocalRandom.current().nextInt(KEYS));
	}

	String key(int number) {
		return this.prefix + number;
	}

	/** One call of a thread. */
	private interface Step {

		void run(int thread, int count);

	}

}
