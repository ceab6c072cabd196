package io.submarine.cluster.internal.client.retry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RetryQueueView;
import io.submarine.cluster.internal.client.retry.QueuedWrite.DirectWrite;
import io.submarine.cluster.internal.client.retry.QueuedWrite.Submission;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The submissions that are not committed yet, in their order, and between them the direct
 * writes that must not overtake them. Guarded by its own lock. No code of others runs
 * under that lock.
 */
final class SubmissionQueue {

	private static final int MAX_BATCH = 32;

	private static final long MAX_BATCH_BYTES = 256 << 10;

	private final RetryQueueSettings settings;

	private final Clock clock;

	private final Set<QueuedWrite> waiting = new LinkedHashSet<>();

	private final Set<QueuedWrite> inFlight = new LinkedHashSet<>();

	/** Waiting submissions that the next one to their key replaces. */
	private final Map<String, Submission> replaceable = new HashMap<>();

	/** The number of submissions to each key, waiting or in flight. */
	private final Map<String, Integer> counts = new HashMap<>();

	private int depth;

	private long bytes;

	private int directWrites;

	/** Results of replaced submissions, which wait for that of a newer one. */
	private int replaced;

	private long rejected;

	private boolean committing;

	private boolean closed;

	private volatile boolean empty = true;

	SubmissionQueue(RetryQueueSettings settings, Clock clock) {
		this.clock = clock;
		this.settings = settings;
	}

	/** Costs one volatile read. */
	boolean isEmpty() {
		return this.empty;
	}

	/**
	 * Adds a submission. It replaces a waiting one to the same key, and completes the
	 * results of that one with its own.
	 * @throws NotAppliedException if a limit would be exceeded; nothing has changed then
	 */
	synchronized void add(Submission submission) {
		if (this.closed) {
			throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s not applied: this client is stopping".formatted(submission.what), null);
		}
		checkLimits(submission, replacedBy(submission));
		append(submission);
	}

	/**
	 * Removes the oldest result that waits for a submission if the queue holds too many
	 * of replaced ones. Without this, a caller that submits to one key all the time would
	 * fill the memory during an outage.
	 * @return a result for the caller to fail; null if all may wait on
	 */
	synchronized @Nullable CompletableFuture<Long> dropOldestResult(Submission submission) {
		if (this.replaced <= this.settings.maxSubmissions() || submission.results.size() == 1
				|| !this.waiting.contains(submission)) {
			return null;
		}
		this.replaced--;
		this.rejected++;
		return submission.results.poll();
	}

	private @Nullable Submission replacedBy(Submission submission) {
		return submission.replaceable ? this.replaceable.get(submission.key) : null;
	}

	private void checkLimits(Submission submission, @Nullable Submission older) {
		long waitingBytes = this.bytes - ((older != null) ? older.bytes() : 0);
		String full = null;
		if (older == null && this.depth >= this.settings.maxSubmissions()) {
			full = "%s submissions wait, limit %s (%s)".formatted(this.depth, this.settings.maxSubmissions(),
					RetryQueueSettings.MAX_SUBMISSIONS_PROPERTY);
		}
		else if (waitingBytes + submission.bytes() > this.settings.maxBytes()) {
			full = "submissions of %s bytes wait and this one has %s bytes, limit %s (%s)".formatted(waitingBytes,
					submission.bytes(), this.settings.maxBytes(), RetryQueueSettings.MAX_BYTES_PROPERTY);
		}
		if (full != null) {
			this.rejected++;
			throw new NotAppliedException(Reason.QUEUE_FULL, "%s not applied: %s".formatted(submission.what, full),
					null);
		}
	}

	/** Adds a submission whatever the limits, as one that an earlier process has left. */
	synchronized void append(Submission submission) {
		submission.submittedAt = this.clock.nanoTime();
		Submission older = replacedBy(submission);
		if (older != null) {
			this.waiting.remove(older);
			subtract(older);
			if (!older.recovered) {
				older.results.add(submission.result);
				submission.results = older.results;
			}
		}
		this.waiting.add(submission);
		this.depth++;
		this.bytes += submission.bytes();
		this.replaced += submission.results.size() - 1;
		this.counts.merge(submission.key, 1, Integer::sum);
		if (submission.replaceable) {
			this.replaceable.put(submission.key, submission);
		}
		else {
			this.replaceable.remove(submission.key);
		}
		this.empty = false;
	}

	private void subtract(Submission submission) {
		this.depth--;
		this.bytes -= submission.bytes();
		this.replaced -= submission.results.size() - 1;
		this.counts.computeIfPresent(submission.key, (key, count) -> (count > 1) ? count - 1 : null);
		this.replaceable.remove(submission.key, submission);
	}

	/**
	 * Adds a direct write if it would overtake a submission to one of its keys, or
	 * another direct write. Submissions before it are no longer replaced.
	 * @return false if it need not wait
	 */
	synchronized boolean addIfBlocked(DirectWrite write) {
		boolean blocked = !this.closed
				&& (this.directWrites > 0 || write.keys.stream().anyMatch(this.counts::containsKey));
		if (blocked) {
			this.waiting.add(write);
			this.directWrites++;
			this.empty = false;
			write.keys.forEach(this.replaceable::remove);
		}
		return blocked;
	}

	/** Starts a commit, unless one runs. It calls {@link #next} until that is empty. */
	synchronized boolean startCommit() {
		boolean started = !this.committing && !this.waiting.isEmpty();
		this.committing |= started;
		return started;
	}

	/** The next to commit: one direct write, or submissions to different keys. */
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
			if (!submission.durable || !fits || !keys.add(submission.key)) {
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

	/** Removes a write that was in flight and has its outcome. */
	synchronized void done(QueuedWrite write) {
		if (this.inFlight.remove(write)) {
			removed(write);
		}
	}

	/** Removes a write that waits; false if it does not. */
	synchronized boolean withdraw(QueuedWrite write) {
		boolean waited = this.waiting.remove(write);
		if (waited) {
			removed(write);
		}
		return waited;
	}

	private void removed(QueuedWrite write) {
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

	/** All submissions in their order, those in flight first. */
	synchronized List<Submission> submissions() {
		return inOrder().toList();
	}

	private Stream<Submission> inOrder() {
		return Stream.concat(this.inFlight.stream(), this.waiting.stream())
			.filter(Submission.class::isInstance)
			.map(Submission.class::cast);
	}

	synchronized long bytes() {
		return this.bytes;
	}

	synchronized RetryQueueView view(long retried) {
		long now = this.clock.nanoTime();
		long oldest = inOrder().findFirst().map((submission) -> submission.submittedAt).orElse(now);
		return new RetryQueueView(this.depth, this.bytes, Duration.ofNanos(now - oldest), this.rejected, retried);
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
