package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.integration.ratelimit.BucketGuesses.Guess;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.RateLimitedLog;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import org.jspecify.annotations.Nullable;

/**
 * Executes Bucket4j's commands on the buckets in the cluster. For each key, an instance
 * runs one round at a time. A round reads the bucket, applies the commands of all waiting
 * calls, and writes the bucket if no other instance has changed it. Without combining the
 * calls, all but one of the concurrent writes would conflict. Bucket4j's own batching
 * does not help, because it applies to one bucket object, and callers often create one
 * object per request.
 * <p>
 * A round starts from one of the {@link BucketGuesses} if it can. Only a successful write
 * proves a guess, so the round otherwise starts again with a read.
 * <p>
 * This class is thread-safe.
 */
final class SharedBuckets {

	static final String WHAT = "The call to a rate limit bucket";

	private static final ExpirationAfterWriteStrategy UNTIL_REFILLED = ExpirationAfterWriteStrategy
		.basedOnTimeForRefillingBucketUpToMax(Duration.ofSeconds(10));

	private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

	private final RateLimitedLog overflowLog = new RateLimitedLog(Loggers.get(ClusterProxyManager.class));

	private final RateLimitedLog budgetLog = new RateLimitedLog(Loggers.get(ClusterProxyManager.class));

	private final LongAdder overflows = new LongAdder();

	private final TransientEntries entries;

	private final String prefix;

	private final Duration timeout;

	private final ClientSideConfig config;

	private final Clock clock;

	private final BucketGuesses guesses;

	/**
	 * The unfinished calls by key hash, in arrival order. A key is present while a round
	 * for it is running or scheduled.
	 */
	@GuardedBy("this")
	private final Map<String, List<Call<?>>> waiting = new HashMap<>();

	@GuardedBy("this")
	private final RandomGenerator random;

	SharedBuckets(TransientEntries entries, String namespace, Duration timeout, ClientSideConfig config) {
		this.entries = entries;
		this.prefix = Keys.BUCKETS + TransientEntries.segment(namespace) + "/";
		this.timeout = timeout;
		this.config = config;
		this.clock = entries.scheduler().clock();
		this.guesses = new BucketGuesses(entries, this.clock);
		this.random = entries.scheduler().newRandom();
	}

	Executor callbacks() {
		return this.entries.callbacks();
	}

	long overflows() {
		return this.overflows.sum();
	}

	<T> Call<T> submit(String hash, RemoteCommand<T> command, boolean strict) {
		Call<T> call = new Call<>(command, strict);
		Loop.Task timer = this.entries.scheduler()
			.schedule(() -> call.timeOut(this.timeout), this.timeout, this.entries.steps());
		var _ = call.result.whenComplete((result, failure) -> timer.cancel());
		boolean idle;
		synchronized (this) {
			idle = !this.waiting.containsKey(hash);
			this.waiting.computeIfAbsent(hash, (key) -> new ArrayList<>()).add(call);
		}
		if (idle) {
			runRound(hash, true);
		}
		return call;
	}

	CompletableFuture<Void> remove(String hash) {
		// The put discards the consumption that the cluster retains for an evicted
		// bucket.
		Transaction delete = Transaction.newBuilder()
			.addSuccess(TransientEntries.put(this.prefix + hash, ByteString.EMPTY, Quota.RATE_LIMITS, Duration.ZERO))
			.addSuccess(TransientEntries.delete(this.prefix + hash))
			.build();
		return this.entries.commit(WHAT, Quota.RATE_LIMITS, delete, this.timeout).thenRun(() -> {
		});
	}

	/**
	 * Runs one round.
	 * @param mayGuess {@code false} for a busy key, whose reads leave gaps for rivals
	 */
	private void runRound(String hash, boolean mayGuess) {
		List<Call<?>> calls = unfinished(hash, 0);
		if (calls.isEmpty()) {
			return;
		}
		long begin = this.clock.nanoTime();
		String key = this.prefix + hash;
		// The read is part of the chain, so that the round also ends if it throws. The
		// steps run on engine threads, because they neither block nor call the
		// application.
		var _ = CompletableFuture.completedFuture(key)
			.thenCompose((same) -> guessOrRead(key, calls, mayGuess))
			.whenComplete(Callbacks.logged((applied, failure) -> {
				// Look for waiting calls before any caller continues. Otherwise, the next
				// call of a single caller would wait for the pause.
				boolean conflict = Boolean.FALSE.equals(applied);
				boolean busy = !unfinished(hash, conflict ? 0 : calls.size()).isEmpty();
				calls.forEach((call) -> call.endRound(!conflict, failure));
				if (busy) {
					this.entries.scheduler().schedule(() -> runRound(hash, false), pause(begin), this.entries.steps());
				}
			}));
	}

	/**
	 * Returns the unfinished calls for a key. If there are none, the key becomes idle,
	 * and its next call starts a round.
	 * @param served the number of oldest calls that do not need a further round
	 */
	private synchronized List<Call<?>> unfinished(String hash, int served) {
		List<Call<?>> calls = Objects.requireNonNull(this.waiting.get(hash));
		calls.subList(0, served).clear();
		calls.removeIf((call) -> call.result.isDone());
		if (calls.isEmpty()) {
			this.waiting.remove(hash);
		}
		return List.copyOf(calls);
	}

	/**
	 * Returns a random pause of up to the duration of the last round. The winner of a
	 * round also pauses. Otherwise, the instance that is closest to the Raft leader would
	 * win every round for a busy key.
	 */
	private synchronized Duration pause(long begin) {
		return Duration.ofNanos(1 + this.random.nextLong(1 + Math.min(MAX_PAUSE_NANOS, this.clock.nanoTime() - begin)));
	}

	/**
	 * Applies the calls to a bucket. The result is {@code false} if another instance has
	 * changed the bucket since it was read.
	 */
	private CompletableFuture<Boolean> guessOrRead(String key, List<Call<?>> calls, boolean mayGuess) {
		Guess guess = this.guesses.guess(key);
		if (guess == null || !guess.reliable() || !mayGuess) {
			return read(key, calls, guess);
		}
		GetResult guessed = GetResult.newBuilder().setEntry(Entry.newBuilder().setValue(guess.state())).build();
		long now = nowNanos();
		StoredBucket bucket = apply(guessed, calls, now);
		return (bucket.needsWrite() ? write(key, guessed, bucket, now) : CompletableFuture.completedFuture(false))
			.exceptionallyCompose((failure) -> TransientEntries.isOverBudget(Callbacks.unwrap(failure))
					? CompletableFuture.completedFuture(false) : CompletableFuture.failedFuture(failure))
			.thenCompose((applied) -> {
				if (applied) {
					return CompletableFuture.completedFuture(true);
				}
				calls.forEach((call) -> call.endRound(false, null));
				return read(key, calls, guess);
			});
	}

	private CompletableFuture<Boolean> read(String key, List<Call<?>> calls, @Nullable Guess guess) {
		return this.entries.lookUp(WHAT, key, this.timeout).thenCompose((found) -> {
			if (guess != null && !guess.state().equals(found.getEntry().getValue())) {
				this.guesses.missed(key);
			}
			return update(key, found, calls);
		});
	}

	private long nowNanos() {
		return TimeUnit.MILLISECONDS.toNanos(this.clock.wallMillis());
	}

	private static StoredBucket apply(GetResult found, List<Call<?>> calls, long now) {
		byte[] state = found.hasEntry() ? found.getEntry().getValue().toByteArray() : null;
		StoredBucket bucket = new StoredBucket(found, calls.stream().anyMatch((call) -> call.strict), now);
		calls.forEach((call) -> call.apply(state, bucket));
		return bucket;
	}

	private CompletableFuture<Boolean> update(String key, GetResult found, List<Call<?>> calls) {
		long now = nowNanos();
		StoredBucket bucket = apply(found, calls, now);
		if (bucket.overflowed()) {
			this.overflows.increment();
			this.overflowLog
				.warn("A rate limit has more keys than the cluster can track. Unknown keys start with the highest "
						+ "consumption among the discarded keys, so their requests can be denied. With "
						+ "submarine.cluster.rate-limits.local-fallback, they start with a new bucket instead. Limit the "
						+ "requests at your proxy, or increase submarine.cluster.rate-limits.max-size.");
		}
		if (!bucket.needsWrite()) {
			return CompletableFuture.completedFuture(true);
		}
		return write(key, found, bucket, now).whenComplete((applied, failure) -> {
			if (failure != null && TransientEntries.isOverBudget(Callbacks.unwrap(failure))) {
				this.budgetLog.warn("A rate limit is denying requests although their buckets have tokens. Limit the "
						+ "requests at your proxy. Cause: " + Callbacks.unwrap(failure).getMessage());
				calls.forEach((call) -> call.deny(bucket));
			}
		});
	}

	/** Stores a bucket, unless its entry differs from the one that was found. */
	private CompletableFuture<Boolean> write(String key, GetResult found, StoredBucket bucket, long now) {
		long ttl = this.config.getExpirationAfterWriteStrategy()
			.orElse(UNTIL_REFILLED)
			.calculateTimeToLiveMillis(bucket.get(), now);
		ByteString state = ByteString.copyFrom(bucket.getStateBytes(this.config.getBackwardCompatibilityVersion()));
		Operation put = TransientEntries.put(key, state, Quota.RATE_LIMITS,
				(ttl < 0) ? TransientEntries.MAX_TTL : Duration.ofMillis(ttl));
		// Compare the value, because the version restarts when a bucket is evicted.
		Transaction write = Transaction.newBuilder()
			.addCompare(found.hasEntry() ? TransientEntries.valueIs(key, found.getEntry().getValue())
					: TransientEntries.versionIs(key, 0))
			.addSuccess(TransientEntries.charge(put, bucket.owner(), Duration.ZERO, bucket.usedTokens()))
			.build();
		return this.entries.commit(WHAT, Quota.RATE_LIMITS, write, this.timeout).thenApply((result) -> {
			if (result.getSucceeded()) {
				this.guesses.written(key, state, result.getResults(0).getPut().getVersion());
			}
			return result.getSucceeded();
		});
	}

	/**
	 * One command and its result. Each call has a separate timer, because the calls of a
	 * round have different deadlines.
	 */
	static final class Call<T> {

		final CompletableFuture<CommandResult<T>> result = new CompletableFuture<>();

		/**
		 * The state of the bucket before the most recent round, if it is known.
		 */
		volatile byte @Nullable [] stateRead;

		private final RemoteCommand<T> command;

		private final boolean strict;

		/**
		 * The result that is valid if the write of the current round succeeds.
		 */
		@GuardedBy("this")
		private @Nullable CommandResult<T> tentative;

		private Call(RemoteCommand<T> command, boolean strict) {
			this.command = command;
			this.strict = strict;
		}

		private synchronized void apply(byte @Nullable [] state, StoredBucket bucket) {
			if (!this.result.isDone()) {
				this.stateRead = state;
				this.tentative = bucket.execute(this.command);
			}
		}

		/**
		 * Responds like an empty bucket, which callers turn into status 429. An exception
		 * would instead cause a stack trace for each request of a flood.
		 */
		private synchronized void deny(StoredBucket bucket) {
			CommandResult<T> denial = bucket.executeAsEmpty(this.command);
			if (denial != null) {
				this.result.complete(denial);
			}
		}

		private synchronized void endRound(boolean applied, @Nullable Throwable failure) {
			if (failure != null) {
				this.result.completeExceptionally(Callbacks.unwrap(failure));
			}
			else if (applied && this.tentative != null) {
				this.result.complete(this.tentative);
			}
			this.tentative = null;
		}

		private synchronized void timeOut(Duration timeout) {
			String message = ("%s timed out after %s ms (submarine.cluster.rate-limits.timeout), because the cluster "
					+ "is unavailable or overloaded. ")
				.formatted(WHAT, timeout.toMillis());
			this.result.completeExceptionally((this.tentative != null)
					? new OutcomeUnknownException(message + "The tokens may have been consumed.", null, null)
					: new NotAppliedException(Reason.SERVER_UNAVAILABLE, message + "No tokens were consumed.", null));
		}

	}

}
