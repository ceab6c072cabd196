package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.retry.QueuedWrite.DirectWrite;
import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import org.slf4j.Logger;

/**
 * Queues submissions, which are writes that are committed in the background without the
 * caller waiting. A dedicated thread commits the submissions in order and keeps retrying
 * until a leader accepts them. The client creates a new queue each time it starts.
 * <p>
 * A replaceable submission replaces an earlier one for the same key, unless the earlier
 * one is already in flight. A direct write, whose caller waits for the result, is held
 * back until earlier submissions for its keys and any queued direct writes have been
 * processed, or until it times out. Submissions and direct writes therefore never
 * overtake each other.
 */
public final class RetryQueue {

	private static final Logger logger = Loggers.get(RetryQueue.class);

	private final RetryQueueSettings settings;

	private final Submitter submitter;

	private final Loop loop;

	private final Executor commitThread;

	private final SubmissionQueue queue;

	private final Committer committer;

	/**
	 * Creates an empty retry queue.
	 * @param settings the limits of the queue
	 * @param submitter sends writes to the leader
	 * @param loop the event loop that times out waiting direct writes
	 * @param commitThread a single-threaded executor whose tasks are allowed to block
	 */
	public RetryQueue(RetryQueueSettings settings, Submitter submitter, Loop loop, Executor commitThread) {
		this.settings = settings;
		this.submitter = submitter;
		this.loop = loop;
		this.commitThread = commitThread;
		this.queue = new SubmissionQueue(settings, loop.clock());
		this.committer = new Committer(this.queue, submitter);
	}

	/**
	 * Adds a submission to the queue.
	 * @param what a description of the operation for error messages
	 * @param change an unconditional put or delete
	 * @param replaceable whether a later submission for the same key may replace this one
	 * @return a future with the revision at which the submission was committed. If a
	 * newer submission replaces this one, the future completes or fails together with the
	 * newer submission
	 * @throws NotAppliedException if a queue limit would be exceeded or the client is
	 * stopping
	 */
	public CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable) {
		Submission submission = new Submission(what, change, replaceable);
		CompletableFuture<Long> dropped = this.queue.add(submission);
		if (dropped != null) {
			dropped.completeExceptionally(new NotAppliedException(Reason.QUEUE_FULL,
					("%s was not applied: newer submissions for the same key have replaced it, and the number "
							+ "of replaced submissions that are waiting for a result exceeds the limit of %s")
						.formatted(submission.what, this.settings.maxSubmissions()),
					null));
		}
		commitSoon();
		return submission.result;
	}

	/**
	 * Sends a write whose caller waits for the result. The write is held back while
	 * earlier submissions for the same keys, or other direct writes, are still queued.
	 * @param what a description of the operation for error messages
	 * @param command the command to send
	 * @param limit the timeout, which includes the time spent in the queue
	 * @return a future with the reply, which fails with a
	 * {@link io.submarine.cluster.ClusterException} if the write fails
	 */
	public CompletableFuture<Reply> direct(String what, Command command, Duration limit) {
		if (this.queue.isEmpty()) {
			return this.submitter.submit(what, command, limit);
		}
		DirectWrite write = new DirectWrite(what, command, limit, this.loop.clock());
		if (!this.queue.addIfBlocked(write)) {
			return this.submitter.submit(what, command, limit);
		}
		this.loop.schedule(
				() -> failWaiting(write, Reason.NO_QUORUM,
						("%s timed out after %s ms and was not applied: it had to wait for earlier writes in the "
								+ "retry queue, which are not committed yet")
							.formatted(what, limit.toMillis())),
				limit.toNanos());
		commitSoon();
		return write.result;
	}

	private void failWaiting(QueuedWrite write, Reason reason, String message) {
		if (this.queue.withdraw(write)) {
			write.fail(new NotAppliedException(reason, message, null));
		}
	}

	private void commitSoon() {
		if (this.queue.startCommit()) {
			this.commitThread.execute(this.committer::run);
		}
	}

	/**
	 * Fails the queued direct writes because the cluster has lost its quorum.
	 * @param loss a description of the quorum loss
	 * @param isKnownSince tests whether the loss has been confirmed since a given time on
	 * the monotonic clock; a write that started after the last confirmation keeps waiting
	 */
	public void quorumLost(String loss, LongPredicate isKnownSince) {
		for (QueuedWrite waiting : this.queue.waiting()) {
			if (waiting instanceof DirectWrite write && isKnownSince.test(write.begin)) {
				failWaiting(write, Reason.NO_QUORUM, "%s was not applied: %s".formatted(write.what, loss));
			}
		}
	}

	/**
	 * Ends the current back-off delay and retries immediately, because a leader has been
	 * found.
	 */
	public void leaderFound() {
		this.committer.wake();
	}

	/**
	 * Returns the current statistics of the queue.
	 * @return a point-in-time view
	 */
	public RetryQueueView view() {
		return this.queue.view(this.committer.retried());
	}

	/**
	 * Rejects further submissions and waits, up to the drain timeout, for the queued
	 * writes to be committed.
	 */
	public void drain() {
		this.queue.close();
		try {
			this.queue.awaitEmpty(this.settings.drainTimeout());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		this.committer.stop();
		int left = view().depth();
		if (left > 0) {
			// Log a warning, because few callers check the future of a submission.
			logger.warn("This instance is shutting down with {} submitted changes that are not committed and may "
					+ "be lost. Use put or delete instead of a submission if a change must not be lost.", left);
		}
	}

	/**
	 * Fails the futures of all writes that are still queued. Writes that were in flight
	 * have already been failed, together with the client's other pending calls.
	 */
	public void close() {
		for (QueuedWrite write : this.queue.waiting()) {
			failWaiting(write, Reason.SERVER_UNAVAILABLE,
					"%s was not applied: the cluster client was stopped".formatted(write.what));
		}
	}

	/**
	 * Sends writes to the leader and, if necessary, retries them with the same request
	 * number.
	 */
	@FunctionalInterface
	public interface Submitter {

		/**
		 * Sends a write to the leader. Writes from the same thread are applied in the
		 * order in which they were submitted.
		 * @param what a description of the operation for error messages
		 * @param command the command to send
		 * @param limit how long to keep retrying
		 * @return a future with the reply, which fails with a
		 * {@link io.submarine.cluster.ClusterException} if the write fails
		 */
		CompletableFuture<Reply> submit(String what, Command command, Duration limit);

	}

}
