package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.client.retry.QueuedWrite.DirectWrite;
import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Commits the writes in the retry queue in order, one batch at a time. New submissions
 * accumulate for the next batch while a batch is in flight. A batch that no leader
 * accepted is retried. If the cluster rejects a batch, its submissions are resent
 * individually, so that only the offending submission fails.
 */
final class Committer {

	private static final Logger logger = Loggers.get(Committer.class);

	private static final Set<Reason> RETRIED = EnumSet.of(Reason.NO_QUORUM, Reason.QUEUE_FULL,
			Reason.SERVER_UNAVAILABLE);

	/**
	 * The timeout for committing a batch. It is deliberately longer than any outage that
	 * a session can survive, so that the outcome is determined by a response or by the
	 * end of the session, not by this timeout.
	 */
	private static final Duration LIMIT = Duration.ofHours(1);

	private static final long FIRST_PAUSE = Duration.ofMillis(20).toNanos();

	private static final long MAX_PAUSE = Duration.ofSeconds(1).toNanos();

	private final SubmissionQueue queue;

	private final RetryQueue.Submitter submitter;

	private final AtomicLong retried = new AtomicLong();

	/**
	 * Signals the commit thread to end its back-off delay early.
	 */
	private final Semaphore wakeUp = new Semaphore(0);

	private volatile boolean stopped;

	Committer(SubmissionQueue queue, RetryQueue.Submitter submitter) {
		this.queue = queue;
		this.submitter = submitter;
	}

	long retried() {
		return this.retried.get();
	}

	void wake() {
		this.wakeUp.release();
	}

	void stop() {
		this.stopped = true;
		wake();
	}

	/**
	 * Commits queued writes until no more writes are waiting. Runs on the commit thread.
	 */
	void run() {
		for (List<QueuedWrite> next = this.queue.next(); !next.isEmpty(); next = this.queue.next()) {
			try {
				if (next.get(0) instanceof DirectWrite write) {
					submit(write);
				}
				else {
					commit(new Batch(next.stream().map(Submission.class::cast).toList()));
				}
			}
			catch (RuntimeException | Error ex) {
				logger.error("An unexpected error occurred while committing writes from the retry queue. The outcome "
						+ "of these writes is unknown. The queue continues with the next writes.", ex);
				for (QueuedWrite write : next) {
					this.queue.done(write);
					write.fail(new OutcomeUnknownException(write.what
							+ " may have been applied or may still be applied later: an unexpected error occurred "
							+ "while the write was being committed", null, ex));
				}
			}
		}
	}

	/**
	 * Passes a direct write on to the client without waiting for the reply. From this
	 * point, the client's write queue preserves the order, so the writes behind this one
	 * can proceed.
	 */
	private void submit(DirectWrite write) {
		CompletableFuture<Reply> reply = this.submitter.submit(write.what, write.command, write.remaining());
		this.queue.done(write);
		var _ = reply.whenComplete(Callbacks.completing(write.result));
	}

	private void commit(Batch batch) {
		ClusterException failure = attempt(batch);
		for (long pause = FIRST_PAUSE; failure != null && mayRetry(failure); pause = Math.min(MAX_PAUSE, pause * 2)) {
			if (pause == FIRST_PAUSE) {
				logger.info("Writes in the retry queue cannot be committed at the moment. They will be retried until "
						+ "a Raft leader accepts them. Cause: {}", failure.getMessage());
			}
			this.retried.incrementAndGet();
			pause(pause);
			failure = attempt(batch);
		}
		if (failure != null) {
			fail(batch, failure);
		}
	}

	private boolean mayRetry(ClusterException failure) {
		return !isEnding() && failure instanceof NotAppliedException ex && RETRIED.contains(ex.reason());
	}

	/**
	 * Returns whether the committer must give up because it was stopped or its thread was
	 * interrupted. An interrupted thread can neither wait for a response nor back off
	 * between attempts.
	 */
	private boolean isEnding() {
		return this.stopped || Thread.currentThread().isInterrupted();
	}

	private void pause(long nanos) {
		try {
			if (this.wakeUp.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
				this.wakeUp.drainPermits();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Makes one attempt to commit a batch. Returns the failure, or {@code null} if the
	 * batch was committed.
	 */
	private @Nullable ClusterException attempt(Batch batch) {
		Reply reply;
		try {
			reply = this.submitter.submit(batch.what(), batch.command(), LIMIT).get();
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof ClusterException failure) {
				return failure;
			}
			throw new IllegalStateException(ex.getCause());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return new OutcomeUnknownException(batch.what()
					+ " may have been applied or may still be applied later: the commit thread was interrupted "
					+ "while waiting for the response", null, ex);
		}
		for (int i = 0; i < batch.submissions().size(); i++) {
			Submission submission = batch.submissions().get(i);
			this.queue.done(submission);
			submission.complete(batch.revision(i, reply));
		}
		return null;
	}

	private void fail(Batch batch, ClusterException failure) {
		if (batch.submissions().size() > 1 && !isEnding() && !(failure instanceof OutcomeUnknownException)) {
			batch.split().forEach(this::commit);
			return;
		}
		batch.submissions().forEach(this.queue::done);
		batch.submissions().forEach((submission) -> submission.fail(failure));
	}

}
