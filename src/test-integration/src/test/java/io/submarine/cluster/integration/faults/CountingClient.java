package io.submarine.cluster.integration.faults;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.MetadataEntry;

/**
 * The only writer of one key. The entry's version counts the writes that were applied, so
 * a lost or doubled put shows in the version of the next one.
 */
final class CountingClient {

	private static final Duration PUT_LIMIT = Duration.ofSeconds(20);

	private static final Duration LIMIT = Duration.ofSeconds(60);

	/**
	 * Without a quorum, a put fails immediately. If fifty threads retried without a
	 * delay, they would use up the CPU time that the servers need for an election.
	 */
	private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMillis(100);

	private final ClusterMetadataTemplate metadata;

	private final String key;

	private final Thread thread = new Thread(this::run);

	private final Queue<String> problems = new ConcurrentLinkedQueue<>();

	private final AtomicLong acknowledged = new AtomicLong();

	/** The number of puts with an unknown outcome since the last acknowledged put. */
	private long unknown;

	private long version;

	private volatile boolean ending;

	CountingClient(ClusterMetadataTemplate metadata, String key) {
		this.metadata = metadata;
		this.key = key;
		this.thread.setDaemon(true);
	}

	void start() {
		this.thread.start();
	}

	long acknowledged() {
		return this.acknowledged.get();
	}

	void end() {
		this.ending = true;
	}

	void join() throws InterruptedException {
		this.thread.join(LIMIT.toMillis());
		if (this.thread.isAlive()) {
			this.problems.add("the thread of " + this.key + " has not ended");
		}
	}

	/** Violations found so far. */
	List<String> problems() {
		return List.copyOf(this.problems);
	}

	private void run() {
		try {
			for (long count = 1; !this.ending; count++) {
				put(count);
			}
			see(this.metadata.getEntry(this.key, Long.class).orElseThrow(), 0);
		}
		catch (RuntimeException ex) {
			this.problems.add(this.key + ": " + ex);
		}
	}

	private void put(long count) {
		try {
			see(this.metadata.withTimeout(PUT_LIMIT).put(this.key, count), 1);
			this.acknowledged.incrementAndGet();
		}
		catch (OutcomeUnknownException ex) {
			this.unknown++;
		}
		catch (NotAppliedException ex) {
			// The version returned by the next put verifies that this put was really not
			// applied.
			LockSupport.parkNanos(PAUSE_AFTER_REFUSAL.toNanos());
		}
	}

	private void see(MetadataEntry<Long> entry, int applied) {
		long least = this.version + applied;
		if (entry.version() < least || entry.version() > least + this.unknown) {
			this.problems.add("%s has version %s, after %s and %s puts with an unknown outcome".formatted(this.key,
					entry.version(), this.version, this.unknown));
		}
		this.version = entry.version();
		this.unknown = 0;
	}

}
