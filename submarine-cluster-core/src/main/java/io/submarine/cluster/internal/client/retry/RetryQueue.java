package io.submarine.cluster.internal.client.retry;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RetryQueueView;
import io.submarine.cluster.internal.client.retry.QueuedWrite.DirectWrite;
import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The submissions of one run of a client: writes that no caller waits for. A thread of
 * its own commits them in their order, and retries for as long as it takes.
 * <p>
 * A submission replaces an earlier one to the same key that is not in flight yet. A
 * direct write waits, within its time limit, for earlier submissions to its keys and for
 * direct writes that wait already. So neither kind overtakes the other.
 */
public final class RetryQueue {

	private static final Logger logger = LoggerFactory.getLogger(RetryQueue.class);

	private final RetryQueueSettings settings;

	private final Submitter submitter;

	private final Loop loop;

	private final Executor commitThread;

	private final SubmissionQueue queue;

	private final @Nullable Journal journal;

	/** Held while a submission enters queue and journal: both have the same order. */
	private final Object order = new Object();

	private final Committer committer;

	/**
	 * Creates a queue with the submissions that an earlier process left in the journal.
	 * @param settings its limits
	 * @param submitter sends writes to the leader
	 * @param loop ends the waits whose time is up
	 * @param commitThread runs one task at a time, which may block
	 * @throws JournalException if a journal is configured and cannot be opened
	 */
	public RetryQueue(RetryQueueSettings settings, Submitter submitter, Loop loop, Executor commitThread) {
		this.settings = settings;
		this.submitter = submitter;
		this.loop = loop;
		this.commitThread = commitThread;
		this.queue = new SubmissionQueue(settings, loop.clock());
		Path file = settings.journal();
		this.journal = (file != null) ? Journal.open(file) : null;
		this.committer = new Committer(this.queue, submitter, this.journal);
		if (this.journal != null) {
			this.journal.recovered().forEach(this.queue::append);
		}
		if (!this.queue.isEmpty()) {
			logger.info("Journal of submissions {}: {} submissions of an earlier process will be committed", file,
					this.queue.submissions().size());
		}
	}

	/** Starts to commit what an earlier process has left in the journal. */
	public void start() {
		commitSoon();
	}

	/**
	 * Adds a submission. With a journal, returns when the submission is on disk.
	 * @param what the operation and its object, for messages
	 * @param change a put or a deletion, without a condition
	 * @param replaceable whether a later submission to the same key makes it superfluous
	 * @return the revision of the change once it is committed, or of the newer one that
	 * has replaced it; fails as that one does
	 * @throws NotAppliedException if a limit would be exceeded, the client is stopping,
	 * or the journal has failed before
	 * @throws OutcomeUnknownException if the journal fails now: the change may be applied
	 * after the next start
	 */
	public CompletableFuture<Long> enqueue(String what, Operation change, boolean replaceable) {
		Submission submission = new Submission(what, change, replaceable);
		if (this.journal != null) {
			addDurably(submission, this.journal);
		}
		else {
			this.queue.add(submission);
		}
		for (CompletableFuture<Long> dropped = this.queue
			.dropOldestResult(submission); dropped != null; dropped = this.queue.dropOldestResult(submission)) {
			dropped.completeExceptionally(new NotAppliedException(Reason.QUEUE_FULL,
					"%s not applied: newer submissions have replaced it, and too many callers wait for their result, limit %s (%s)"
						.formatted(submission.what, this.settings.maxSubmissions(),
								RetryQueueSettings.MAX_SUBMISSIONS_PROPERTY),
					null));
		}
		commitSoon();
		return submission.result;
	}

	private void addDurably(Submission submission, Journal file) {
		submission.durable = false;
		try {
			synchronized (this.order) {
				rejectIfFailed(submission, file);
				this.queue.add(submission);
				file.append(submission);
				if (file.isLarge(this.queue.bytes())) {
					file.compact(this.queue::submissions);
				}
			}
			file.fsync(submission.number);
			submission.durable = true;
		}
		catch (IOException ex) {
			OutcomeUnknownException failure = new OutcomeUnknownException(
					"%s may be applied after the next start: the journal %s cannot be written: %s"
						.formatted(submission.what, file.file(), ex.getMessage()),
					null, ex);
			if (this.queue.withdraw(submission)) {
				submission.fail(failure);
			}
			// A direct write may have waited for it.
			commitSoon();
			throw failure;
		}
	}

	private static void rejectIfFailed(Submission submission, Journal file) {
		IOException failure = file.failure();
		if (failure != null) {
			throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s not applied: the journal %s has failed, restart this process: %s".formatted(submission.what,
							file.file(), failure.getMessage()),
					failure);
		}
	}

	/**
	 * Submits a write whose caller waits, after all that it must not overtake.
	 * @param what the operation and its object, for messages
	 * @param command the write
	 * @param limit how long to try
	 * @return the reply; fails with a {@link io.submarine.cluster.ClusterException}
	 */
	public CompletableFuture<Reply> direct(String what, Command command, Duration limit) {
		if (this.queue.isEmpty()) {
			return this.submitter.submit(what, command, limit);
		}
		DirectWrite write = new DirectWrite(what, command, limit, this.loop.clock());
		if (!this.queue.addIfBlocked(write)) {
			return this.submitter.submit(what, command, limit);
		}
		this.loop.schedule(() -> failWaiting(write, Reason.NO_QUORUM,
				"%s not applied within %s ms: earlier submissions to its keys are not committed yet".formatted(what,
						limit.toMillis())),
				limit.toNanos());
		commitSoon();
		return write.result;
	}

	private void failWaiting(DirectWrite write, Reason reason, String message) {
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
	 * Fails direct writes that wait: the quorum is lost.
	 * @param loss what is known of the loss
	 * @param isKnownSince whether the loss was found out after a moment of the monotonic
	 * clock; a later write goes on waiting
	 */
	public void quorumLost(String loss, LongPredicate isKnownSince) {
		for (QueuedWrite waiting : this.queue.waiting()) {
			if (waiting instanceof DirectWrite write && isKnownSince.test(write.begin)) {
				failWaiting(write, Reason.NO_QUORUM, "%s not applied: %s".formatted(write.what, loss));
			}
		}
	}

	/** Retries at once: a leader was found. */
	public void leaderFound() {
		this.committer.wake();
	}

	/**
	 * What the queue holds now.
	 * @return a view of this moment
	 */
	public RetryQueueView view() {
		return this.queue.view(this.committer.retried());
	}

	/** Rejects further submissions and waits, within the drain timeout, for the rest. */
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
		if (left > 0 && this.journal == null) {
			// Few callers look at the future of a submission.
			logger.warn(
					"This process stops with {} submitted changes that are not committed, and may be lost."
							+ " To keep such changes for the next start, set submarine.cluster.retry-queue.journal",
					left);
		}
	}

	/**
	 * Fails what still waits, or leaves it to the journal. Writes in flight have failed
	 * before, with all calls of the client.
	 */
	public void close() {
		for (QueuedWrite write : this.queue.waiting()) {
			if (this.queue.withdraw(write)) {
				write.fail(this.committer.notCommitted(write, new NotAppliedException(Reason.SERVER_UNAVAILABLE,
						"%s not applied: this client was stopped".formatted(write.what), null)));
			}
		}
	}

	/** Closes the journal; the commit thread has ended. */
	public void closeJournal() {
		if (this.journal == null) {
			return;
		}
		try {
			synchronized (this.order) {
				this.journal.close();
			}
		}
		catch (IOException ex) {
			logger.warn("The journal of submissions {} was not closed cleanly; no submission is lost",
					this.journal.file(), ex);
		}
	}

	/** Sends a write to the leader, again under the same request number if need be. */
	@FunctionalInterface
	public interface Submitter {

		/**
		 * Submits a write. The writes of one thread are applied in their order.
		 * @param what the operation and its object, for messages
		 * @param command the write
		 * @param limit how long to try
		 * @return the reply; fails with a {@link io.submarine.cluster.ClusterException}
		 */
		CompletableFuture<Reply> submit(String what, Command command, Duration limit);

	}

}
