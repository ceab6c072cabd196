package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.Transaction;

/** A write in a {@link RetryQueue}. Compared by identity. */
abstract sealed class QueuedWrite {

	/** The operation and its object, for messages. */
	final String what;

	private QueuedWrite(String what) {
		this.what = what;
	}

	abstract void fail(RuntimeException failure);

	/** A put or a deletion that no caller waits for. */
	static final class Submission extends QueuedWrite {

		/** Memory that a submission takes in addition to its bytes. */
		private static final long OVERHEAD = 256;

		final Operation change;

		final String key;

		/** Whether a later submission to the key makes this one superfluous. */
		final boolean replaceable;

		/** When it entered the queue. Guarded by the lock of {@link SubmissionQueue}. */
		long submittedAt;

		/** The revision of this change, or of the one that has replaced it. */
		final CompletableFuture<Long> result = new CompletableFuture<>();

		/**
		 * This result, and before it those of the submissions that this one has replaced.
		 * Guarded by the lock of {@link SubmissionQueue} while this one waits.
		 */
		Queue<CompletableFuture<Long>> results = new ArrayDeque<>(1);

		/** The number in the journal; 0 without a journal. */
		long number;

		/** Whether an earlier process submitted it. */
		boolean recovered;

		/** Whether it may be committed. With a journal, it must be on disk first. */
		volatile boolean durable = true;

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
	 * A write whose caller waits. It must not overtake earlier submissions to its keys.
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

		/** All keys of a command. A part that it does not have gives an empty key. */
		private static Set<String> keys(Command command) {
			Set<String> keys = new HashSet<>(Set.of(command.getPut().getKey()));
			keys.add(command.getDelete().getKey());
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
