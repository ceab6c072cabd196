package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.faults.Journal.Entry;
import io.submarine.cluster.integration.history.HistoryRecorder;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.metadata.WriteOptions;

import static io.submarine.cluster.integration.processes.DatabaseDeployment.await;

/**
 * The calls of one {@link RegisterMain} to the registers of one round, which are a few
 * keys that all instances share.
 * <p>
 * Calls start at a fixed pace, and do not wait for earlier calls. A read can only be
 * stale if it has started after a newer write, so a reader that was stuck in one call
 * since the beginning of a fault would prove nothing.
 */
final class RegisterLoad {

	private static final int KEYS = 5;

	private static final Duration READ_INTERVAL = Duration.ofMillis(30);

	private static final Duration WRITE_INTERVAL = Duration.ofMillis(150);

	private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();

	private final Cluster cluster;

	private final Journal journal;

	private final String prefix;

	private final HistoryRecorder history;

	private final RecordingWatch changes;

	private final Watch watch;

	private final List<Thread> pacers;

	private volatile boolean stopped;

	/**
	 * Starts the calls.
	 * @param revision a revision from before the first write of the round
	 */
	RegisterLoad(Cluster cluster, Journal journal, int round, long revision) {
		this.cluster = cluster;
		this.journal = journal;
		this.prefix = "round-%s/".formatted(round);
		this.history = new HistoryRecorder((line) -> journal.write(Entry.CALL, line));
		this.changes = new RecordingWatch(this.history);
		this.pacers = List.of(repeat(Operation.GET, READ_INTERVAL, (key) -> get(key).isPresent()),
				repeat(Operation.PUT, WRITE_INTERVAL, this::put),
				repeat(Operation.COMPARE_AND_SET, WRITE_INTERVAL, this::compareAndSet));
		this.watch = cluster.metadata().watch(this.prefix, String.class, this.changes, WatchOptions.after(revision));
	}

	/** Starts no further calls, and waits for those in flight. */
	void stop() throws InterruptedException {
		this.stopped = true;
		for (Thread pacer : this.pacers) {
			pacer.join();
		}
		this.calls.close();
	}

	/**
	 * Completes the history with a read of each key, and verifies that the watch has
	 * received every version. The calls of all instances must have stopped.
	 */
	void finish() {
		IntStream.range(0, KEYS)
			.mapToObj((number) -> this.prefix + number)
			.forEach((key) -> await("a read of " + key).pollDelay(Duration.ZERO).until(() -> get(key).isPresent()));
		await("the watch").pollDelay(Duration.ZERO)
			.ignoreException(ReadFailedException.class)
			.untilAsserted(() -> this.changes.awaitAllOf(this.cluster.metadata()));
		this.watch.close();
	}

	private Thread repeat(Operation operation, Duration interval, Predicate<String> call) {
		return Thread.ofPlatform().name(operation.name()).start(() -> {
			while (!this.stopped) {
				this.calls.execute(() -> {
					Success success = new Success(operation, this.cluster.view().role(), System.nanoTime());
					if (call.test(this.prefix + ThreadLocalRandom.current().nextInt(KEYS))) {
						this.journal.write(Entry.SUCCESS, success);
					}
				});
				// A random interval lets the calls of the instances overlap in ever new
				// ways.
				LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(2 * interval.toNanos()));
			}
		});
	}

	/** Returns the version of the key, or nothing if the read has failed. */
	private Optional<Long> get(String key) {
		HistoryRecorder.Read read = this.history.read(key);
		try {
			Optional<MetadataEntry<String>> entry = this.cluster.metadata().getEntry(key, String.class);
			long version = entry.map(MetadataEntry::version).orElse(0L);
			read.answered(entry.map(MetadataEntry::value).orElse(null), version);
			return Optional.of(version);
		}
		catch (ReadFailedException ex) {
			return Optional.empty();
		}
	}

	private boolean put(String key) {
		String value = UUID.randomUUID().toString();
		return write(this.history.write(key, value), key, value);
	}

	private boolean compareAndSet(String key) {
		String value = UUID.randomUUID().toString();
		return get(key)
			.map((version) -> write(this.history.compareAndSet(key, value, version), key, value,
					(version == 0) ? WriteOptions.ifAbsent() : WriteOptions.ifVersion(version)))
			.orElse(false);
	}

	private boolean write(HistoryRecorder.Write write, String key, String value, WriteOptions... options) {
		try {
			write.done(this.cluster.metadata().put(key, value, options).version());
			return true;
		}
		catch (ConditionFailedException ex) {
			write.conditionFailed(ex.foundValue(String.class).orElse(null), ex.foundVersion());
		}
		catch (NotAppliedException ex) {
			write.refused();
		}
		catch (OutcomeUnknownException ex) {
			write.unknown();
		}
		return false;
	}

	/** The kinds of calls that every instance makes. */
	enum Operation {

		GET, PUT, COMPARE_AND_SET, LOCK

	}

	/**
	 * A call that has succeeded.
	 *
	 * @param role the role of the instance when the call started
	 * @param begin when the call started, by {@link System#nanoTime()}
	 */
	record Success(Operation operation, RaftRole role, long begin) {

		static Success parse(String text) {
			String[] words = text.split(" ", -1);
			return new Success(Operation.valueOf(words[0]), RaftRole.valueOf(words[1]), Long.parseLong(words[2]));
		}

		@Override
		public String toString() {
			return "%s %s %s".formatted(this.operation, this.role, this.begin);
		}

	}

}
