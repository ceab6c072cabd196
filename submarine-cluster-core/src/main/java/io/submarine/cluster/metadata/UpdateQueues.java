package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each {@code update} call of an instance may start. Updates of the same key
 * take turns in arrival order, because all but one of them would otherwise conflict.
 * <p>
 * An instance with a steady supply of updates learns of its own write first, so its next
 * write would always beat the other instances, whose calls would time out. The instance
 * therefore leaves a gap after each update while it sees other writers. It cannot see
 * writers that always lose, so it also leaves an occasional gap when it seems to be
 * alone.
 * <p>
 * While an instance seems to be alone, its updates start from a guess instead of a read.
 * <p>
 * This class is thread-safe. It affects only efficiency and fairness, because the
 * conditional write alone makes an update atomic.
 */
final class UpdateQueues {

	/**
	 * The number of consecutive updates after which the instance assumes that it is the
	 * only writer, and also the least number of updates between two gaps from then on.
	 */
	private static final int STREAK = 16;

	/** The least time between two gaps of an instance that seems to be alone. */
	private static final long GAP_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

	private static final int MAX_RECENT_KEYS = 256;

	private static final int MAX_REMEMBERED_BYTES = 8 << 10;

	/**
	 * How long a write serves as a guess. A revision identifies a value only until the
	 * cluster's data is replaced, which takes longer than this.
	 */
	private static final long REMEMBERED_NANOS = Duration.ofSeconds(1).toNanos();

	/**
	 * The turns for each key. The first one belongs to the running update.
	 */
	@GuardedBy("this")
	private final Map<String, Set<CompletableFuture<Boolean>>> queues = new HashMap<>();

	/**
	 * The last write of the most recently updated keys, oldest first. It outlives the
	 * queue, so that a single thread that updates a key in a loop also leaves gaps.
	 */
	@GuardedBy("this")
	private final SequencedMap<String, LastWrite> recent = new LinkedHashMap<>();

	/**
	 * Adds a turn to the queue of a key. The turn is completed with {@code true} when all
	 * earlier turns have left. The caller must always call {@link #leave} afterward.
	 */
	@SuppressWarnings("UndefinedEquals") // Turns are compared by identity.
	synchronized void enter(String key, CompletableFuture<Boolean> turn) {
		Set<CompletableFuture<Boolean>> queue = this.queues.computeIfAbsent(key, (absent) -> new LinkedHashSet<>());
		queue.add(turn);
		if (queue.size() == 1) {
			turn.complete(true);
		}
	}

	/**
	 * Removes a turn, which may be running or still waiting.
	 */
	@SuppressWarnings("CollectionUndefinedEquality") // Turns are compared by identity.
	void leave(String key, CompletableFuture<Boolean> turn) {
		CompletableFuture<Boolean> first;
		synchronized (this) {
			Set<CompletableFuture<Boolean>> queue = this.queues.get(key);
			if (queue == null || !queue.remove(turn)) {
				return;
			}
			if (queue.isEmpty()) {
				this.queues.remove(key);
				return;
			}
			first = queue.iterator().next();
		}
		first.complete(true);
	}

	/**
	 * Records a successful update.
	 * @param conflicted whether an earlier attempt of the update had a conflict
	 * @param now the time of the monotonic clock, in nanoseconds
	 * @param gapNanos the length of the gap, in case one is due
	 */
	synchronized void written(MetadataEntry<byte[]> entry, boolean conflicted, long now, long gapNanos) {
		LastWrite last = this.recent.remove(entry.key());
		boolean contended = conflicted || (last != null && entry.version() > last.version() + 1);
		long streak = contended ? 0 : ((last != null) ? last.streak() : STREAK) + 1;
		long lastGapEnd = (last != null) ? last.gapEnd() : now;
		boolean gap = streak < STREAK || (streak % STREAK == 0 && now - lastGapEnd >= GAP_INTERVAL_NANOS);
		this.recent.put(entry.key(), new LastWrite(entry.version(), streak, now, gap ? now + gapNanos : lastGapEnd,
				(entry.value().length <= MAX_REMEMBERED_BYTES) ? entry : null));
		if (this.recent.size() > MAX_RECENT_KEYS) {
			this.recent.pollFirstEntry();
		}
	}

	/**
	 * Returns how much longer the next update should leave the key to other instances.
	 */
	synchronized Duration remainingGap(String key, long now) {
		LastWrite last = this.recent.get(key);
		return Duration.ofNanos((last != null) ? Math.max(0, last.gapEnd() - now) : 0);
	}

	/** Returns whether another writer has recently changed the key. */
	synchronized boolean hasRival(String key) {
		LastWrite last = this.recent.get(key);
		return last != null && last.streak() < STREAK;
	}

	/** Returns the entry that an update has just stored, if it is known. */
	synchronized @Nullable MetadataEntry<byte[]> justWritten(String key, long now) {
		LastWrite last = this.recent.get(key);
		return (last != null && now - last.nanos() < REMEMBERED_NANOS) ? last.entry() : null;
	}

	private record LastWrite(long version, long streak, long nanos, long gapEnd,
			@Nullable MetadataEntry<byte[]> entry) {
	}

}
