package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.client.retry.QueuedWrite.DirectWrite;
import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.stats.RetryQueueView;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * An ordered queue of the submissions that are not committed yet, interleaved with the
 * direct writes that must not overtake them. No callbacks or other external code run
 * while this object's monitor is held.
 */
final class SubmissionQueue {

	private static final int MAX_BATCH = 32;

	private static final long MAX_BATCH_BYTES = 256 << 10;

	private final RetryQueueSettings settings;

	private final Clock clock;

	@GuardedBy("this")
	private final Set<QueuedWrite> waiting = new LinkedHashSet<>();

	@GuardedBy("this")
	private final Set<QueuedWrite> inFlight = new LinkedHashSet<>();

	/**
	 * The waiting submissions that may still be replaced by a newer submission, by key.
	 */
	@GuardedBy("this")
	private final Map<String, Submission> replaceable = new HashMap<>();

	/**
	 * The keys of all submissions, including both waiting submissions and those in
	 * flight.
	 */
	@GuardedBy("this")
	private final Multiset<String> counts = HashMultiset.create();

	@GuardedBy("this")
	private long bytes;

	@GuardedBy("this")
	private int directWrites;

	/**
	 * The number of futures that belong to replaced submissions and are waiting for the
	 * outcome of a newer submission.
	 */
	@GuardedBy("this")
	private int replaced;

	@GuardedBy("this")
	private long rejected;

	@GuardedBy("this")
	private boolean committing;

	@GuardedBy("this")
	private boolean closed;

	private volatile boolean empty = true;

	SubmissionQueue(RetryQueueSettings settings, Clock clock) {
		this.clock = clock;
		this.settings = settings;
	}

	/**
	 * Returns whether no write is waiting or in flight. This costs only one volatile
	 * read.
	 */
	boolean isEmpty() {
		return this.empty;
	}

	/**
	 * Adds a submission. If it replaces a waiting submission for the same key, the
	 * futures of the replaced submission complete together with the new submission. The
	 * number of such futures is limited, because a caller that keeps submitting to the
	 * same key during an outage would otherwise exhaust the heap.
	 * @return the future of a replaced submission that the caller must fail, or
	 * {@code null} if the limit is not exceeded
	 * @throws NotAppliedException if the queue is closed or a limit would be exceeded, in
	 * which case nothing is added or replaced
	 */
	synchronized @Nullable CompletableFuture<Long> add(Submission submission) {
		if (this.closed) {
			throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s was not applied: the cluster client is shutting down".formatted(submission.what), null);
		}
		Submission older = submission.replaceable ? this.replaceable.get(submission.key) : null;
		checkLimits(submission, older);
		append(submission, older);
		if (this.replaced <= this.settings.maxSubmissions()) {
			return null;
		}
		this.replaced--;
		this.rejected++;
		return submission.results.remove();
	}

	private synchronized void checkLimits(Submission submission, @Nullable Submission older) {
		long waitingBytes = this.bytes - ((older != null) ? older.bytes() : 0);
		String full = null;
		if (older == null && this.counts.size() >= this.settings.maxSubmissions()) {
			full = "the retry queue already holds %s submissions, and the limit is %s".formatted(this.counts.size(),
					this.settings.maxSubmissions());
		}
		else if (waitingBytes + submission.bytes() > this.settings.maxBytes()) {
			full = ("the retry queue already holds %s bytes, and adding this submission of %s bytes would "
					+ "exceed the limit of %s bytes (%s)")
				.formatted(waitingBytes, submission.bytes(), this.settings.maxBytes(),
						RetryQueueSettings.MAX_BYTES_PROPERTY);
		}
		if (full != null) {
			this.rejected++;
			throw new NotAppliedException(Reason.QUEUE_FULL, "%s was not applied: %s".formatted(submission.what, full),
					null);
		}
	}

	private synchronized void append(Submission submission, @Nullable Submission older) {
		submission.submittedAt = this.clock.nanoTime();
		if (older != null) {
			this.waiting.remove(older);
			subtract(older);
			older.results.add(submission.result);
			submission.results = older.results;
		}
		this.waiting.add(submission);

		this.bytes += submission.bytes();
		this.replaced += submission.results.size() - 1;
		this.counts.add(submission.key);
		if (submission.replaceable) {
			this.replaceable.put(submission.key, submission);
		}
		else {
			this.replaceable.remove(submission.key);
		}
		this.empty = false;
	}

	private synchronized void subtract(Submission submission) {

		this.bytes -= submission.bytes();
		this.replaced -= submission.results.size() - 1;
		this.counts.remove(submission.key);
		this.replaceable.remove(submission.key, submission);
	}

	/**
	 * Queues a direct write if sending it now would overtake a submission for one of its
	 * keys or another queued direct write. Earlier submissions for its keys can then no
	 * longer be replaced, because a replacement would be ordered after the direct write.
	 * @return {@code false} if the write was not queued and can be sent immediately
	 */
	synchronized boolean addIfBlocked(DirectWrite write) {
		boolean blocked = !this.closed
				&& (this.directWrites > 0 || !Collections.disjoint(this.counts.elementSet(), write.keys));
		if (blocked) {
			this.waiting.add(write);
			this.directWrites++;
			this.empty = false;
			write.keys.forEach(this.replaceable::remove);
		}
		return blocked;
	}

	/**
	 * Marks a commit task as running if writes are waiting and no such task is running
	 * yet. If this method returns {@code true}, the caller must start a task that calls
	 * {@link #next} until it returns an empty list.
	 */
	synchronized boolean startCommit() {
		boolean started = !this.committing && !this.waiting.isEmpty();
		this.committing |= started;
		return started;
	}

	/**
	 * Returns the next writes to commit and marks them as in flight. The result is either
	 * a single direct write or a batch of submissions with distinct keys. It is empty if
	 * no write is waiting.
	 */
	synchronized List<QueuedWrite> next() {
		List<QueuedWrite> next = new ArrayList<>();
		Set<String> keys = new HashSet<>();
		long size = 0;
		for (QueuedWrite write : this.waiting) {
			if (!(write instanceof Submission submission)) {
				if (next.isEmpty()) {
					next.add(write);
				}
				break;
			}
			size += submission.bytes();
			boolean fits = next.isEmpty() || (next.size() < MAX_BATCH && size <= MAX_BATCH_BYTES);
			if (!fits || !keys.add(submission.key)) {
				break;
			}
			next.add(submission);
			this.replaceable.remove(submission.key, submission);
		}
		next.forEach(this.waiting::remove);
		this.inFlight.addAll(next);
		this.committing = !next.isEmpty();
		return next;
	}

	/**
	 * Removes an in-flight write once its outcome is known.
	 */
	synchronized void done(QueuedWrite write) {
		if (this.inFlight.remove(write)) {
			removed(write);
		}
	}

	/**
	 * Removes a waiting write. Returns {@code false} if the write is no longer waiting.
	 */
	synchronized boolean withdraw(QueuedWrite write) {
		boolean waited = this.waiting.remove(write);
		if (waited) {
			removed(write);
		}
		return waited;
	}

	private synchronized void removed(QueuedWrite write) {
		if (write instanceof Submission submission) {
			subtract(submission);
		}
		else {
			this.directWrites--;
		}
		this.empty = this.waiting.isEmpty() && this.inFlight.isEmpty();
		if (this.empty) {
			notifyAll();
		}
	}

	synchronized List<QueuedWrite> waiting() {
		return List.copyOf(this.waiting);
	}

	private synchronized Stream<Submission> inOrder() {
		return Stream.concat(this.inFlight.stream(), this.waiting.stream())
			.filter(Submission.class::isInstance)
			.map(Submission.class::cast);
	}

	synchronized RetryQueueView view(long retried) {
		long now = this.clock.nanoTime();
		long oldest = inOrder().findFirst().map((submission) -> submission.submittedAt).orElse(now);
		return new RetryQueueView(this.counts.size(), this.bytes, Duration.ofNanos(now - oldest), this.rejected,
				retried);
	}

	/** Rejects further submissions. */
	synchronized void close() {
		this.closed = true;
	}

	synchronized void awaitEmpty(Duration limit) throws InterruptedException {
		long deadline = this.clock.nanoTime() + limit.toNanos();
		for (long left = limit.toNanos(); !this.empty && left > 0; left = deadline - this.clock.nanoTime()) {
			TimeUnit.NANOSECONDS.timedWait(this, left);
		}
	}

}
