package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.BucketState;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.versioning.Versions;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.QuotaUse;
import org.jspecify.annotations.Nullable;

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

	private boolean modified;

	/** The initial state, if it was derived from the bounds for discarded keys. */
	private byte @Nullable [] assumed;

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

	/**
	 * Executes a command and continues with a copy of the state, because a verbose result
	 * or a snapshot hands the state to the caller.
	 */
	<T> CommandResult<T> execute(RemoteCommand<T> command) {
		CommandResult<T> result = command.execute(this, this.nowNanos);
		if (exists()) {
			super.set(get().copy());
		}
		return result;
	}

	@Override
	public void set(RemoteBucketState state) {
		boolean created = !exists();
		super.set(state);
		this.modified = true;
		if (!created) {
			return;
		}
		if (this.found.hasEvicted()) {
			QuotaUse evicted = this.found.getEvicted();
			BucketConfiguration limits = state.getConfiguration();
			// Tokens that an earlier, higher limit allowed must not become a debt.
			boolean similar = evicted.getOwner().equals(owner(limits, true))
					|| evicted.getOwner().equals(owner(limits, false));
			long maxTokens = similar ? Long.MAX_VALUE : capacity(limits);
			state.getState().copyStateFrom(restore(state.getState(), evicted, maxTokens));
		}
		List<QuotaUse> bounds = this.found.getOverflowList()
			.stream()
			.filter((bound) -> bound.getOwner().equals(owner()))
			.toList();
		this.overflowed = !bounds.isEmpty();
		if (this.overflowed && this.strict) {
			applyStrictest(state.getState(), bounds);
			this.assumed = getStateBytes(Versions.getLatest());
		}
	}

	/**
	 * Returns whether the bucket must be written. A consumption that is merely assumed is
	 * not written, because denied requests would then renew the bounds indefinitely.
	 */
	boolean needsWrite() {
		return this.modified
				&& (this.assumed == null || !Arrays.equals(this.assumed, getStateBytes(Versions.getLatest())));
	}

	/**
	 * Executes a command as if the bucket had no tokens, without changing the bucket.
	 * @return the result, or {@code null} if the command would change even an empty
	 * bucket
	 */
	<T> @Nullable CommandResult<T> executeAsEmpty(RemoteCommand<T> command) {
		RemoteBucketState state = get().copy();
		state.refillAllBandwidth(this.nowNanos);
		state.consume(Math.max(0, state.getAvailableTokens()));
		MutableBucketEntry empty = new MutableBucketEntry(state);
		CommandResult<T> result = command.execute(empty, this.nowNanos);
		return empty.isStateModified() ? null : result;
	}

	/** Gives each limit the fewest tokens that any of the bounds leaves it. */
	private void applyStrictest(BucketState state, List<QuotaUse> bounds) {
		BucketConfiguration limits = state.getConfiguration();
		long[] available = new long[limits.getBandwidths().length];
		Arrays.fill(available, Long.MAX_VALUE - 1);
		for (QuotaUse bound : bounds) {
			// One overdrawn bucket must not put all other keys into debt.
			BucketState restored = restore(state, bound, capacity(limits));
			Arrays.setAll(available, (i) -> Math.min(available[i], restored.getCurrentSize(i)));
		}
		state.refillAllBandwidth(this.nowNanos);
		// The extra token is needed because Bucket4j rejects a capacity of zero.
		fill(state, LongStream.of(available).map((tokens) -> tokens + 1));
		state.consume(1);
	}

	/** Sets the tokens of each limit, regardless of its capacity. */
	private static void fill(BucketState state, LongStream tokens) {
		BucketConfiguration limits = state.getConfiguration();
		List<Bandwidth> sizes = tokens
			.mapToObj((size) -> Bandwidth.builder().capacity(size).refillGreedy(1, Duration.ofSeconds(1)).build())
			.toList();
		state.setConfiguration(new BucketConfiguration(sizes));
		// Stops at each capacity. The signature of reset differs between versions.
		state.addTokens(Long.MAX_VALUE);
		state.setConfiguration(limits);
	}

	/**
	 * Repeats a consumption at its original time, and adds the refills since then.
	 */
	private BucketState restore(BucketState state, QuotaUse use, long maxTokens) {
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
		fill(restored, Stream.of(limits.getBandwidths())
			.mapToLong((limit) -> Math.max(limit.getCapacity(), Math.min(tokens, capacity))));
		restored.consume(tokens);
		restored.refillAllBandwidth(this.nowNanos);
		return restored;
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
		return owner(get().getConfiguration(), this.strict);
	}

	/**
	 * Groups similar limits, so that a flood of keys for one limit does not displace the
	 * buckets of other limits. The groups are powers of two, which bounds their number
	 * even if every customer has a different limit.
	 */
	private static String owner(BucketConfiguration limits, boolean strict) {
		long period = Stream.of(limits.getBandwidths()).mapToLong(Bandwidth::getRefillPeriodNanos).max().orElseThrow();
		return (strict ? "s" : "f") + Long.numberOfLeadingZeros(capacity(limits)) + "-"
				+ Long.numberOfLeadingZeros(period);
	}

	private static long capacity(BucketConfiguration limits) {
		return Stream.of(limits.getBandwidths()).mapToLong(Bandwidth::getCapacity).max().orElseThrow();
	}

}
