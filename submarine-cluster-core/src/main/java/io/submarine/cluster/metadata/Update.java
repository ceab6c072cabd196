package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.metadata.WriteOptions.Life;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * The compare-and-swap loop for one {@code update} call. The call waits for its turn in
 * the {@link UpdateQueues} and reads the entry. Each attempt then stores the new value
 * only if the entry has not changed since the value was computed from it.
 * <p>
 * A failed attempt returns the current entry, and the winner is likely to leave a gap, so
 * one retry follows immediately. If that retry also fails, the call backs off and starts
 * again with a read. All pauses are multiples of the duration of the last write, so that
 * they suit both fast and slow clusters.
 * <p>
 * Without a rival, the first attempt starts from a <em>guess</em>, which is this
 * instance's copy of the entry or its last write. Only a successful write proves the
 * guess, so every other result that depends on the value is confirmed by a read.
 */
final class Update<T> {

	private static final long MIN_WRITE_NANOS = Duration.ofMillis(1).toNanos();

	private static final long MAX_WRITE_NANOS = Duration.ofMillis(100).toNanos();

	/**
	 * How often the backoff doubles. A call with a longer backoff would miss most of the
	 * gaps that other instances leave.
	 */
	private static final int MAX_DOUBLINGS = 3;

	/**
	 * The length of a gap, in writes. Another instance needs time to receive the reply to
	 * its failed attempt and to send the next attempt.
	 */
	private static final int GAP_WRITES = 2;

	private final MetadataCalls metadataCalls;

	private final String key;

	private final String what;

	private final ParameterizedTypeReference<T> type;

	private final Function<@Nullable T, T> change;

	private final Life life;

	private final boolean withoutOptions;

	private final long deadline;

	/**
	 * Completes with {@code true} when the update may start, or with {@code false} when
	 * it gives up waiting.
	 */
	private final CompletableFuture<Boolean> turn = new CompletableFuture<>();

	private int conflicts;

	/** The guess of the current attempt, until it is confirmed or replaced. */
	private @Nullable Guess guess;

	Update(MetadataCalls metadataCalls, String key, ParameterizedTypeReference<T> type, Function<@Nullable T, T> change,
			WriteOptions options) {
		this.what = MetadataCalls.what("update", key);
		MetadataCalls.checkWrite(this.what, key);
		this.metadataCalls = metadataCalls;
		this.key = key;
		this.type = type;
		this.change = change;
		this.life = (options.life != null) ? options.life : new Life(Life.Kind.KEEP, 0);
		this.withoutOptions = options.life == null;
		this.deadline = this.metadataCalls.nanoTime() + metadataCalls.timeout.toNanos();
	}

	/**
	 * Runs the update, including the application's function, on the calling thread.
	 */
	MetadataEntry<T> await() {
		try {
			Step<T> step = begin().await();
			while (step instanceof Next<T> next) {
				try {
					step = next.action().get().await();
				}
				catch (Throwable ex) {
					if (!mayBeCausedByGuess(ex)) {
						throw ex;
					}
					step = new Next<>(() -> confirmFailure(ex));
				}
			}
			return ((Done<T>) step).entry();
		}
		finally {
			leave();
		}
	}

	/**
	 * Runs the update on the callback threads.
	 */
	CompletableFuture<MetadataEntry<T>> toFuture() {
		CompletableFuture<MetadataEntry<T>> result = new CompletableFuture<>();
		run(this::begin, result);
		return result;
	}

	// The update leaves the queue before it completes the result, because a dependent
	// stage may block or update the same key.
	private void run(Supplier<ReplyReader<?, Step<T>>> action, CompletableFuture<MetadataEntry<T>> result) {
		Function<Throwable, Boolean> fail = (failure) -> {
			if (mayBeCausedByGuess(failure)) {
				run(() -> confirmFailure(failure), result);
				return false;
			}
			leave();
			return result.completeExceptionally(failure);
		};
		try {
			var _ = action.get().map((step) -> {
				if (step instanceof Next<T> next) {
					run(next.action(), result);
					return false;
				}
				leave();
				return result.complete(((Done<T>) step).entry());
			}).toFuture(this.metadataCalls.client.callbacks()).exceptionally(fail);
		}
		catch (Throwable ex) {
			var _ = fail.apply(ex);
		}
	}

	private ReplyReader<?, Step<T>> begin() {
		this.metadataCalls.updates.enter(this.key, this.turn);
		if (this.turn.isDone()) {
			return readAfterGap();
		}
		Loop.Task timeout = schedule(() -> this.turn.complete(false), remainingNanos());
		var _ = this.turn.thenRun(timeout::cancel);
		return ReplyReader.ofRead(this.what, this.turn, (granted) -> {
			if (!granted) {
				throw new NotAppliedException(Reason.QUEUE_FULL,
						("%s was not applied within %s (submarine.cluster.operation-timeout) because earlier updates "
								+ "of the same key on this instance have not finished. Use increment for counters, or "
								+ "spread the data across more keys. An update function must not block or update its "
								+ "own key.")
							.formatted(this.what, this.metadataCalls.timeout),
						null);
			}
			return new Next<>(this::readAfterGap);
		});
	}

	private void leave() {
		this.turn.complete(false);
		this.metadataCalls.updates.leave(this.key, this.turn);
	}

	/**
	 * Returns how much longer the call may wait or retry. The last tenth of the timeout
	 * is reserved for the final attempt, because a write that is sent just before the
	 * deadline would have an unknown outcome.
	 */
	private long remainingNanos() {
		return Math.max(0, this.deadline - this.metadataCalls.timeout.toNanos() / 10 - this.metadataCalls.nanoTime());
	}

	private Loop.Task schedule(Runnable task, long nanos) {
		return this.metadataCalls.client.scheduler()
			.schedule(task, Duration.ofNanos(nanos), this.metadataCalls.client.ownTasks());
	}

	private ReplyReader<?, Step<T>> readAfterGap() {
		return after(this.metadataCalls.updates.remainingGap(this.key, this.metadataCalls.nanoTime()).toNanos(),
				this::guessOrRead);
	}

	private ReplyReader<?, Step<T>> after(long pauseNanos, Supplier<ReplyReader<?, Step<T>>> action) {
		long nanos = Math.min(pauseNanos, remainingNanos() / 2);
		if (nanos == 0) {
			return action.get();
		}
		CompletableFuture<Step<T>> paused = new CompletableFuture<>();
		schedule(() -> paused.complete(new Next<>(action)), nanos);
		return ReplyReader.ofRead(this.what, paused, (step) -> step);
	}

	private ReplyReader<?, Step<T>> guessOrRead() {
		Guess first = makeGuess();
		if (first == null) {
			return readEntry();
		}
		// The further step keeps the function off the thread of an asynchronous caller.
		return completed(new Next<>(() -> {
			this.guess = first;
			return attempt(first.entry);
		}));
	}

	private @Nullable Guess makeGuess() {
		UpdateQueues updates = this.metadataCalls.updates;
		if (updates.hasRival(this.key) || this.metadataCalls.client.view().status() != ClusterStatus.AVAILABLE) {
			return null;
		}
		MetadataEntry<byte[]> written = updates.justWritten(this.key, this.metadataCalls.nanoTime());
		MetadataList<byte[]> copy = this.metadataCalls.localGet(this.key, ValueCodec.BYTES, ReadOptions.local());
		// A follower's copy can lag behind this instance's own write.
		if (copy != null && (written == null || copy.revision() >= written.modRevision())) {
			return new Guess(copy.first().orElse(null));
		}
		return (written != null) ? new Guess(written) : null;
	}

	private ReplyReader<?, Step<T>> completed(Step<T> step) {
		return ReplyReader.ofRead(this.what, CompletableFuture.completedFuture(step), Function.identity());
	}

	private ReplyReader<?, Step<T>> readEntry() {
		return readEntry((found) -> new Next<>(() -> attempt(found)));
	}

	private ReplyReader<?, Step<T>> readEntry(Function<@Nullable MetadataEntry<byte[]>, Step<T>> next) {
		return this.metadataCalls.until(this.deadline)
			.get(this.key, ValueCodec.BYTES, ReadOptions.of())
			.map((found) -> next.apply(found.first().orElse(null)));
	}

	/** Ends with the given result if the guess was right, and otherwise starts again. */
	private ReplyReader<?, Step<T>> confirm(Supplier<Step<T>> result) {
		Guess unconfirmed = Objects.requireNonNull(this.guess);
		this.guess = null;
		return readEntry((found) -> unconfirmed.matches(found) ? result.get() : new Next<>(() -> attempt(found)));
	}

	private boolean mayBeCausedByGuess(Throwable failure) {
		return this.guess != null && (!this.guess.sent || (failure instanceof NotAppliedException refusal
				&& (refusal.reason() == Reason.STORE_FULL || refusal.reason() == Reason.LIMIT_EXCEEDED)));
	}

	private ReplyReader<?, Step<T>> confirmFailure(Throwable failure) {
		if (failure instanceof RuntimeException exception) {
			return confirm(() -> {
				throw exception;
			});
		}
		// The function must throw an error or a checked exception again.
		this.guess = null;
		return readEntry();
	}

	/**
	 * Computes the new value from the given entry ({@code null} if the key does not
	 * exist) and tries to store it with a conditional write.
	 */
	private ReplyReader<?, Step<T>> attempt(@Nullable MetadataEntry<byte[]> found) {
		T present = (found != null) ? read(found, this.type) : null;
		T value = this.change.apply(present);
		if (value == null) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					this.what + " was not applied because the update function returned null. To remove the entry, use "
							+ "delete instead.",
					null);
		}
		ValueCodec codec = this.metadataCalls.codec;
		ByteString changed = codec.write(this.what, value, this.type.getType());
		byte[] encoded = ((found != null) ? codec.keepUnknown(this.what, UnsafeByteOperations.unsafeWrap(found.value()),
				changed, this.type.getType()) : changed)
			.toByteArray();
		if (found != null && this.withoutOptions && Arrays.equals(encoded, found.value())) {
			// The value is unchanged, so skip the write. This is still linearizable,
			// because the entry is read during this call and the update can be
			// considered to have taken effect at that moment.
			MetadataEntry<T> unchanged = new MetadataEntry<>(this.key, value, found.createRevision(),
					found.modRevision(), found.version(), found.leaseId(), found.expiresAt());
			return (this.guess != null) ? confirm(() -> new Done<>(unchanged)) : completed(new Done<>(unchanged));
		}
		Transaction transaction = ((found != null) ? Transaction.when(this.key).isUnchanged(found)
				: Transaction.when(this.key).isAbsent())
			.then(Transaction.Step.put(this.key, encoded, this.life))
			.otherwiseGet(this.key);
		if (this.guess != null) {
			this.guess.sent = true;
		}
		long sent = this.metadataCalls.nanoTime();
		return this.metadataCalls.until(this.deadline).commit(this.what, transaction, null).map((result) -> {
			long now = this.metadataCalls.nanoTime();
			long writeNanos = Math.min(now - sent, MAX_WRITE_NANOS);
			boolean guessed = this.guess != null;
			this.guess = null;
			if (!result.succeeded()) {
				MetadataEntry<byte[]> current = result.entry(this.key, ValueCodec.BYTES).orElse(null);
				return (guessed && remainingNanos() > 0) ? new Next<>(() -> attempt(current))
						: retry(current, writeNanos);
			}
			this.metadataCalls.updates.written(result.stored(0, encoded), this.conflicts > 0, now,
					GAP_WRITES * writeNanos);
			return new Done<>(result.stored(0, value));
		});
	}

	private Step<T> retry(@Nullable MetadataEntry<byte[]> found, long writeNanos) {
		if (remainingNanos() == 0) {
			throw timedOut(found);
		}
		this.conflicts++;
		if (this.conflicts % 2 == 1) {
			return new Next<>(() -> attempt(found));
		}
		long bound = Math.max(writeNanos, MIN_WRITE_NANOS) << Math.min(this.conflicts / 2, MAX_DOUBLINGS);
		return new Next<>(
				() -> after(this.metadataCalls.client.scheduler().newRandom().nextLong(bound), this::readEntry));
	}

	private <V> V read(MetadataEntry<byte[]> found, ParameterizedTypeReference<V> as) {
		return this.metadataCalls.codec.read(this.key, UnsafeByteOperations.unsafeWrap(found.value()), as);
	}

	private ConditionFailedException timedOut(@Nullable MetadataEntry<byte[]> found) {
		return new ConditionFailedException(
				("%s was not applied within %s because every attempt conflicted with a concurrent write "
						+ "to the same entry")
					.formatted(this.what, this.metadataCalls.timeout),
				this.key, (found != null) ? found.version() : 0,
				(found != null) ? (as) -> read(found, ParameterizedTypeReference.forType(as)) : null);
	}

	/** An entry that may be outdated, or the assumption that there is none. */
	private static final class Guess {

		private final @Nullable MetadataEntry<byte[]> entry;

		/** Whether the function has returned a value, and its write has started. */
		private boolean sent;

		Guess(@Nullable MetadataEntry<byte[]> entry) {
			this.entry = entry;
		}

		boolean matches(@Nullable MetadataEntry<byte[]> found) {
			return (this.entry == null || found == null) ? this.entry == null && found == null
					: this.entry.modRevision() == found.modRevision();
		}

	}

	/**
	 * The result of a pause, a read or an attempt, which tells the blocking and the
	 * asynchronous loop how to continue.
	 */
	@SuppressWarnings("UnusedTypeParameter") // Ties both records to the value type.
	private sealed interface Step<V> {

	}

	private record Next<V>(Supplier<ReplyReader<?, Step<V>>> action) implements Step<V> {

	}

	private record Done<V>(MetadataEntry<V> entry) implements Step<V> {

	}

}
