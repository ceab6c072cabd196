package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.versioning.Versions;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The buckets that an instance uses while the cluster is unavailable. Only the most
 * recently used buckets are kept, because attackers can choose the keys. This class is
 * thread-safe.
 */
final class LocalBuckets {

	static final int MAX_BUCKETS = 10_000;

	private static final Logger logger = Loggers.get(ClusterProxyManager.class);

	private static final long BYPASS_NANOS = Duration.ofSeconds(1).toNanos();

	private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

	private final Clock clock;

	@GuardedBy("this")
	private final SequencedMap<String, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);

	private final LogLimiter fallbackWarning = new LogLimiter();

	@GuardedBy("this")
	private long calls;

	LocalBuckets(Clock clock) {
		this.clock = clock;
	}

	/**
	 * Returns whether calls for a key should bypass the cluster. Bucket4j creates a
	 * missing bucket with a second command, which would otherwise wait for the timeout
	 * again.
	 */
	synchronized boolean hasJustFailed(String hash) {
		Slot slot = this.slots.get(hash);
		return slot != null && this.clock.nanoTime() - slot.failedAt < BYPASS_NANOS;
	}

	/**
	 * Records that the cluster could not serve a call. A new local bucket continues from
	 * the shared state, if that state could be read. An existing local bucket keeps its
	 * state, because a cluster that serves only reads would otherwise refill it with
	 * every call.
	 */
	synchronized void failed(String hash, byte @Nullable [] sharedState, Throwable failure) {
		Slot slot = slot(hash);
		slot.failedAt = this.clock.nanoTime();
		if (slot.state == null) {
			slot.state = sharedState;
		}
		if (this.fallbackWarning.atMostEvery(WARNING_INTERVAL, slot.failedAt)) {
			logger.warn("A rate limit is using a local bucket because the shared bucket is unavailable. Until the "
					+ "cluster responds again, each instance allows the full rate. This warning is logged at most "
					+ "once per minute. Cause: {}", failure.toString());
		}
	}

	synchronized <T> CommandResult<T> execute(String hash, RemoteCommand<T> command) {
		Slot slot = slot(hash);
		MutableBucketEntry bucket = new MutableBucketEntry(slot.state);
		CommandResult<T> result = command.execute(bucket, TimeUnit.MILLISECONDS.toNanos(this.clock.wallMillis()));
		if (bucket.isStateModified()) {
			slot.state = bucket.getStateBytes(Versions.getLatest());
		}
		this.calls += result.isError() ? 0 : 1;
		return result;
	}

	synchronized void remove(String hash) {
		this.slots.remove(hash);
	}

	synchronized long calls() {
		return this.calls;
	}

	@GuardedBy("this")
	private Slot slot(String hash) {
		Slot slot = this.slots.computeIfAbsent(hash, (key) -> new Slot());
		if (this.slots.size() > MAX_BUCKETS) {
			this.slots.pollFirstEntry();
		}
		return slot;
	}

	private static final class Slot {

		byte @Nullable [] state;

		long failedAt;

	}

}
