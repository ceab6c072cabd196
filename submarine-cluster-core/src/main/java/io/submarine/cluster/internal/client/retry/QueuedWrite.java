package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * A write in a {@link RetryQueue}. Queued writes are compared by identity.
 */
abstract sealed class QueuedWrite {

	/**
	 * A description of the operation for error messages.
	 */
	final String what;

	private QueuedWrite(String what) {
		this.what = what;
	}

	abstract void fail(RuntimeException failure);

	/**
	 * A put or delete that is committed in the background, without the caller waiting for
	 * it.
	 */
	static final class Submission extends QueuedWrite {

		/**
		 * The estimated memory overhead of a submission in bytes, in addition to its
		 * serialized size.
		 */
		private static final long OVERHEAD = 256;

		final Operation change;

		final String key;

		/**
		 * Whether a later submission for the same key may replace this one.
		 */
		final boolean replaceable;

		/**
		 * The time at which the submission was queued, in nanoseconds on the monotonic
		 * clock. Guarded by the monitor of the {@link SubmissionQueue}.
		 */
		long submittedAt;

		/**
		 * Completes with the revision at which this submission, or the newer submission
		 * that replaced it, was committed.
		 */
		final CompletableFuture<Long> result = new CompletableFuture<>();

		/**
		 * The futures to complete when this submission has an outcome: first the futures
		 * of the submissions that it replaced, then its own. Guarded by the monitor of
		 * the {@link SubmissionQueue} while this submission is waiting.
		 */
		Queue<CompletableFuture<Long>> results = new ArrayDeque<>(1);

		Submission(String what, Operation change, boolean replaceable) {
			super(what);
			this.change = change;
			this.key = change.hasPut() ? change.getPut().getKey() : change.getDelete().getKey();
			this.replaceable = replaceable;
			this.results.add(this.result);
		}

		long bytes() {
			return OVERHEAD + this.change.getSerializedSize();
		}

		void complete(long revision) {
			this.results.forEach((waiting) -> waiting.complete(revision));
		}

		@Override
		void fail(RuntimeException failure) {
			this.results.forEach((waiting) -> waiting.completeExceptionally(failure));
		}

	}

	/**
	 * A regular write whose caller waits for the result. It is queued only so that it
	 * does not overtake earlier submissions for the same keys.
	 */
	static final class DirectWrite extends QueuedWrite {

		final Command command;

		final Set<String> keys;

		final CompletableFuture<Reply> result = new CompletableFuture<>();

		final long begin;

		private final Clock clock;

		private final long deadline;

		DirectWrite(String what, Command command, Duration limit, Clock clock) {
			super(what);
			this.clock = clock;
			this.begin = clock.nanoTime();
			this.command = command;
			this.keys = keys(command);
			this.deadline = this.begin + limit.toNanos();
		}

		/**
		 * Returns all keys that a command refers to. Fields that are not set in the
		 * command contribute an empty string, which never matches a valid key.
		 */
		private static Set<String> keys(Command command) {
			Set<String> keys = new HashSet<>(Set.of(command.getPut().getKey()));
			keys.add(command.getDelete().getKey());
			keys.add(command.getIncrement().getKey());
			Transaction transaction = command.getTransaction();
			transaction.getCompareList().forEach((compare) -> keys.add(compare.getKey()));
			Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
				.flatMap((operation) -> Stream.of(operation.getPut().getKey(), operation.getDelete().getKey(),
						operation.getGet().getKey()))
				.forEach(keys::add);
			return keys;
		}

		Duration remaining() {
			return Duration.ofNanos(Math.max(1_000_000, this.deadline - this.clock.nanoTime()));
		}

		@Override
		void fail(RuntimeException failure) {
			this.result.completeExceptionally(failure);
		}

	}

}
