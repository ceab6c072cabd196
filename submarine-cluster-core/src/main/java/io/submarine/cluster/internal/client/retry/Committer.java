package io.submarine.cluster.internal.client.retry;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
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
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the writes of a queue in their order. While one batch is in flight, the next
 * one fills. A batch that no leader accepted is sent again; a submission that the cluster
 * rejects fails alone.
 */
final class Committer {

	private static final Logger logger = LoggerFactory.getLogger(Committer.class);

	private static final Set<Reason> RETRIED = EnumSet.of(Reason.NO_QUORUM, Reason.QUEUE_FULL,
			Reason.SERVER_UNAVAILABLE);

	/** Longer than any outage that a session survives: its end gives the outcome. */
	private static final Duration LIMIT = Duration.ofHours(1);

	private static final long FIRST_PAUSE = Duration.ofMillis(20).toNanos();

	private static final long MAX_PAUSE = Duration.ofSeconds(1).toNanos();

	private final SubmissionQueue queue;

	private final RetryQueue.Submitter submitter;

	private final @Nullable Journal journal;

	private final @Nullable CommitMarker marker;

	private final AtomicLong retried = new AtomicLong();

	/** Has a permit when a pause is to end. */
	private final Semaphore wakeUp = new Semaphore(0);

	private volatile boolean stopped;

	Committer(SubmissionQueue queue, RetryQueue.Submitter submitter, @Nullable Journal journal) {
		this.queue = queue;
		this.submitter = submitter;
		this.journal = journal;
		this.marker = (journal != null) ? new CommitMarker(journal.id()) : null;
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

	/** Commits until nothing waits. */
	void run() {
		for (List<QueuedWrite> next = this.queue.next(); !next.isEmpty(); next = this.queue.next()) {
			try {
				if (next.get(0) instanceof DirectWrite write) {
					submit(write);
				}
				else {
					commit(new Batch(next.stream().map(Submission.class::cast).toList(), this.marker));
				}
			}
			catch (RuntimeException ex) {
				logger.error("A commit failed unexpectedly; the queue continues", ex);
				for (QueuedWrite write : next) {
					this.queue.done(write);
					write.fail(new OutcomeUnknownException(write.what + " may be applied, now or later", null, ex));
				}
			}
		}
	}

	/** The client keeps the order from here on: writes behind this one need not wait. */
	private void submit(DirectWrite write) {
		CompletableFuture<Reply> reply = this.submitter.submit(write.what, write.command, write.remaining());
		this.queue.done(write);
		var unused = reply.whenComplete((value, failure) -> {
			if (failure != null) {
				write.result.completeExceptionally(failure);
			}
			else {
				write.result.complete(value);
			}
		});
	}

	private void commit(Batch batch) {
		ClusterException failure = attempt(batch);
		for (long pause = FIRST_PAUSE; failure != null && mayRetry(failure); pause = Math.min(MAX_PAUSE, pause * 2)) {
			if (pause == FIRST_PAUSE) {
				logger.info("Submissions are waiting. They are sent again until a leader accepts them: {}",
						failure.getMessage());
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
		return !isEnding() && ((this.marker != null && failure instanceof OutcomeUnknownException)
				|| (failure instanceof NotAppliedException ex && RETRIED.contains(ex.reason())));
	}

	/** An interrupted thread can wait neither for an answer nor between two attempts. */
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

	/** Returns why the batch is not committed; null if it is. */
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
			return new OutcomeUnknownException(
					batch.what() + " may be applied, now or later: interrupted while it was committed", null, ex);
		}
		if (this.marker != null) {
			if (!reply.getTransaction().getSucceeded()) {
				commitRest(batch, this.marker.found(reply.getTransaction()));
				return null;
			}
			this.marker.advanced(batch.lastNumber());
		}
		for (int i = 0; i < batch.submissions().size(); i++) {
			complete(batch.submissions().get(i), batch.revision(i, reply));
		}
		settled(batch);
		return null;
	}

	/** Some were committed before, perhaps by an earlier process. */
	private void commitRest(Batch batch, @Nullable Entry found) {
		List<Submission> rest = new ArrayList<>();
		for (Submission submission : batch.submissions()) {
			if (found != null && submission.number <= CommitMarker.number(found)) {
				complete(submission, found.getModRevision());
			}
			else {
				rest.add(submission);
			}
		}
		if (!rest.isEmpty()) {
			commit(new Batch(rest, this.marker));
		}
	}

	private void complete(Submission submission, long revision) {
		this.queue.done(submission);
		submission.complete(revision);
	}

	/** The journal need not keep these. If it still does, the marker skips them. */
	private void settled(Batch batch) {
		if (this.journal != null) {
			try {
				this.journal.settled(batch.lastNumber());
			}
			catch (IOException ex) {
				logger.warn("The journal of submissions {} cannot be written", this.journal.file(), ex);
			}
		}
	}

	private void fail(Batch batch, ClusterException failure) {
		boolean left = isEnding();
		if (batch.submissions().size() > 1 && !left && !(failure instanceof OutcomeUnknownException)) {
			batch.split().forEach(this::commit);
			return;
		}
		batch.submissions().forEach(this.queue::done);
		if (!left) {
			settled(batch);
		}
		for (Submission submission : batch.submissions()) {
			submission.fail(left ? notCommitted(submission, failure) : failure);
			if (submission.recovered && !left) {
				logger.warn("The cluster rejected a submission of an earlier process: {}", submission.what, failure);
			}
		}
	}

	/** The failure of a write that is not committed when the client stops. */
	ClusterException notCommitted(QueuedWrite write, ClusterException failure) {
		return (this.journal == null || write instanceof DirectWrite) ? failure
				: new OutcomeUnknownException("%s is not committed yet: the journal %s keeps it for the next start"
					.formatted(write.what, this.journal.file()), null, failure);
	}

}
