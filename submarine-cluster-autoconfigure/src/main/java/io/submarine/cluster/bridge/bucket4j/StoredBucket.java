package io.submarine.cluster.bridge.bucket4j;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.BucketState;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.QuotaUse;

/**
 * A bucket as it was read from the cluster. If the bucket has been evicted, Bucket4j
 * finds no bucket and creates one. This class then deducts the consumption that the
 * cluster has retained, before Bucket4j executes the command. This class is not
 * thread-safe.
 */
final class StoredBucket extends MutableBucketEntry {

	private final GetResult found;

	private final boolean strict;

	private final long nowNanos;

	private boolean overflowed;

	/**
	 * Creates the bucket for one round.
	 * @param strict whether the bucket must not allow too much even if its consumption is
	 * unknown
	 */
	StoredBucket(GetResult found, boolean strict, long nowNanos) {
		super(found.hasEntry() ? BucketReader.read(found.getEntry().getValue().toByteArray()) : null);
		this.found = found;
		this.strict = strict;
		this.nowNanos = nowNanos;
	}

	@Override
	public void set(RemoteBucketState state) {
		if (!exists()) {
			if (this.found.hasEvicted()) {
				restore(state.getState(), this.found.getEvicted(), Long.MAX_VALUE);
			}
			for (QuotaUse bound : this.found.getOverflowList()) {
				if (bound.getOwner().equals(owner(state.getConfiguration()))) {
					this.overflowed = true;
					if (this.strict) {
						// One overdrawn bucket must not put all other keys into debt.
						restore(state.getState(), bound, capacity(state.getConfiguration()));
					}
				}
			}
		}
		super.set(state);
	}

	/**
	 * Repeats a consumption at its original time, and adds the refills since then.
	 */
	private void restore(BucketState state, QuotaUse use, long maxTokens) {
		BucketConfiguration limits = state.getConfiguration();
		long capacity = capacity(limits);
		long tokens = Math.min(maxTokens,
				(use.getTokens() == Integer.MAX_VALUE) ? Math.max(capacity, use.getTokens()) : use.getTokens());
		long usedAt = Math.min(this.nowNanos, TimeUnit.MILLISECONDS.toNanos(use.getAtMillis()));
		BucketState restored = BucketState.createInitialState(limits, state.getMathType(), usedAt);
		restored.refillAllBandwidth(usedAt);
		// Bucket4j deducts the same number from every limit. Fill the smaller limits
		// beyond their capacity first, so that a day's consumption does not overdraw a
		// limit per minute.
		restored.setConfiguration(new BucketConfiguration(Stream.of(limits.getBandwidths())
			.map((limit) -> Bandwidth.builder()
				.capacity(Math.max(limit.getCapacity(), Math.min(tokens, capacity)))
				.refillGreedy(1, Duration.ofSeconds(1))
				.build())
			.toList()));
		restored.reset();
		restored.consume(tokens);
		restored.setConfiguration(limits);
		restored.refillAllBandwidth(this.nowNanos);
		state.copyStateFrom(restored);
	}

	/**
	 * Returns whether the bucket was created although its earlier consumption is unknown.
	 */
	boolean overflowed() {
		return this.overflowed;
	}

	/**
	 * Returns the highest number of tokens that any limit of the bucket lacks, up to
	 * {@link Integer#MAX_VALUE}.
	 */
	int usedTokens() {
		Bandwidth[] limits = get().getConfiguration().getBandwidths();
		long used = 0;
		for (int i = 0; i < limits.length; i++) {
			used = Math.max(used, limits[i].getCapacity() - get().getState().getCurrentSize(i));
		}
		return (int) Math.min(used, Integer.MAX_VALUE);
	}

	String owner() {
		return owner(get().getConfiguration());
	}

	/**
	 * Groups similar limits, so that a flood of keys for one limit does not displace the
	 * buckets of other limits. The groups are powers of two, which bounds their number
	 * even if every customer has a different limit.
	 */
	private String owner(BucketConfiguration limits) {
		long period = Stream.of(limits.getBandwidths()).mapToLong(Bandwidth::getRefillPeriodNanos).max().orElseThrow();
		return (this.strict ? "s" : "f") + Long.numberOfLeadingZeros(capacity(limits)) + "-"
				+ Long.numberOfLeadingZeros(period);
	}

	private static long capacity(BucketConfiguration limits) {
		return Stream.of(limits.getBandwidths()).mapToLong(Bandwidth::getCapacity).max().orElseThrow();
	}

}
