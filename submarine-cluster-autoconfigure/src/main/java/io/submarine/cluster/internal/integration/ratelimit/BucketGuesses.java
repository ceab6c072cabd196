package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Guesses the state of a bucket from this instance's copy of the data or from its last
 * write, which spares most calls a read. This class is thread-safe, and affects only the
 * speed and the fairness.
 * <p>
 * A wrong guess costs a commit, so a bucket is guessed only while no rival writes it. An
 * instance cannot see a rival that always loses, so it occasionally reads anyway, which
 * leaves a gap between its writes.
 */
final class BucketGuesses {

	/**
	 * The number of writes without a wrong guess after which the instance assumes that it
	 * is the only writer, and also the number of writes between two gaps from then on.
	 */
	private static final int STREAK = 16;

	private static final int MAX_RECENT_KEYS = 1024;

	/** After this time, the local copy has caught up, and a rival may have written. */
	private static final long WRITE_NANOS = Duration.ofSeconds(1).toNanos();

	private static final Recent UNKNOWN = new Recent(null, 0, 0, STREAK + 1);

	private final TransientEntries entries;

	private final Clock clock;

	/** The most recently written or missed buckets, oldest first. */
	@GuardedBy("this")
	private final SequencedMap<String, Recent> recent = new LinkedHashMap<>();

	BucketGuesses(TransientEntries entries, Clock clock) {
		this.entries = entries;
		this.clock = clock;
	}

	/** Returns the probable state, or {@code null} if this instance knows none. */
	synchronized @Nullable Guess guess(String key) {
		Entry copy = this.entries.peek(key);
		Recent last = this.recent.getOrDefault(key, UNKNOWN);
		boolean reliable = last.streak() > STREAK && last.streak() % STREAK != 0;
		if (last.written() != null && this.clock.nanoTime() - last.nanos() < WRITE_NANOS
				&& (copy == null || copy.getVersion() < last.version())) {
			return new Guess(last.written(), reliable);
		}
		return (copy != null) ? new Guess(copy.getValue(), reliable) : null;
	}

	/** Records that a guess was wrong, even if it was not used. */
	synchronized void missed(String key) {
		remember(key, new Recent(null, 0, 0, 0));
	}

	synchronized void written(String key, ByteString state, long version) {
		long streak = this.recent.getOrDefault(key, UNKNOWN).streak() + 1;
		remember(key, new Recent(state, version, this.clock.nanoTime(), streak));
	}

	@GuardedBy("this")
	private void remember(String key, Recent bucket) {
		this.recent.putLast(key, bucket);
		if (this.recent.size() > MAX_RECENT_KEYS) {
			this.recent.pollFirstEntry();
		}
	}

	/**
	 * The probable state of a bucket.
	 *
	 * @param reliable whether the guess is worth a write
	 */
	record Guess(ByteString state, boolean reliable) {
	}

	private record Recent(@Nullable ByteString written, long version, long nanos, long streak) {
	}

}
