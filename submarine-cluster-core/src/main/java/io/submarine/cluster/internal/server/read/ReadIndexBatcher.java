package io.submarine.cluster.internal.server.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Makes reads linearizable with Raft's ReadIndex protocol. The batcher requests the
 * commit index from the leader, and then waits until this server has applied the log up
 * to that index. The leader only responds after a majority has confirmed that it is still
 * the leader.
 * <p>
 * Only one ReadIndex request, called a round, is in flight at a time. All reads that are
 * waiting when a round starts share that round. A failed round is retried until the
 * deadlines of its reads have passed. An overdue round is retried as well, but its
 * response still releases the reads of that round. Otherwise, no read could succeed while
 * busy servers need longer than the timeout to respond.
 */
final class ReadIndexBatcher {

	/**
	 * The maximum number of reads that run directly on the thread that received the
	 * ReadIndex response. Larger batches are handed to the executor.
	 */
	private static final int MAX_INLINE = 64;

	private final Consumer<LongConsumer> readIndex;

	private final ApplyWaiters applied;

	private final Executor retry;

	private final Executor executor;

	private final long timeoutNanos;

	private final Clock clock;

	private final AtomicInteger signals = new AtomicInteger();

	@GuardedBy("this")
	private final Deque<PendingRead> waiting = new ArrayDeque<>();

	/**
	 * The reads that share the ReadIndex request in flight, or {@code null} if no request
	 * is in flight.
	 */
	@GuardedBy("this")
	private @Nullable List<PendingRead> round;

	@GuardedBy("this")
	private long roundStart;

	@GuardedBy("this")
	private boolean retryScheduled;

	/**
	 * The number of ReadIndex requests that have succeeded.
	 */
	@GuardedBy("this")
	private long answers;

	private volatile @Nullable Refusal closed;

	/**
	 * Creates a batcher that shares each ReadIndex request among all waiting reads.
	 * @param readIndex sends a ReadIndex request, and must not throw or block
	 * @param applied holds reads until this server has applied a log index
	 * @param retry an executor that runs tasks after a delay of a few milliseconds
	 * @param executor the executor that runs large batches of reads
	 * @param timeoutNanos how long to wait for a response before the request is retried
	 */
	ReadIndexBatcher(Consumer<LongConsumer> readIndex, ApplyWaiters applied, Executor retry, Executor executor,
			long timeoutNanos, Clock clock) {
		this.readIndex = readIndex;
		this.applied = applied;
		this.retry = retry;
		this.executor = executor;
		this.timeoutNanos = timeoutNanos;
		this.clock = clock;
	}

	/**
	 * Lets the read proceed once it is guaranteed to see every write that was
	 * acknowledged before this call.
	 */
	void await(PendingRead read) {
		synchronized (this) {
			this.waiting.add(read);
		}
		Refusal refusal = this.closed;
		if (refusal != null) {
			refuseAll(refusal);
		}
		else {
			signal();
		}
	}

	/**
	 * Starts a round if reads are waiting and no round is in flight. The response can
	 * arrive synchronously and call this method again, so the loop turns such nested
	 * calls into iterations to avoid recursion.
	 */
	private void signal() {
		if (this.signals.getAndIncrement() > 0) {
			return;
		}
		int seen = 1;
		do {
			List<PendingRead> reads = beginRound();
			if (reads != null) {
				this.readIndex.accept((index) -> endRound(reads, index));
			}
			seen = this.signals.addAndGet(-seen);
		}
		while (seen > 0);
	}

	private synchronized @Nullable List<PendingRead> beginRound() {
		if (this.round != null || this.retryScheduled || this.waiting.isEmpty()) {
			return null;
		}
		List<PendingRead> reads = takeWaiting();
		this.round = reads;
		this.roundStart = this.clock.nanoTime();
		return reads;
	}

	@GuardedBy("this")
	private List<PendingRead> takeWaiting() {
		List<PendingRead> reads = new ArrayList<>(this.waiting);
		this.waiting.clear();
		return reads;
	}

	@SuppressWarnings("ReferenceEquality") // The list identifies its round.
	private void endRound(List<PendingRead> reads, long committed) {
		synchronized (this) {
			boolean current = this.round == reads;
			if (current) {
				this.round = null;
			}
			if (committed == ReadIndexSource.FAILED) {
				if (current) {
					repeat(reads);
				}
				return;
			}
			this.answers++;
		}
		signal();
		Runnable proceed = () -> reads.forEach((read) -> this.applied.await(committed, read));
		if (reads.size() <= MAX_INLINE) {
			proceed.run();
		}
		else {
			this.executor.execute(proceed);
		}
	}

	/**
	 * Puts the reads of a failed round back at the front of the queue, and schedules the
	 * next round after a short delay.
	 */
	@GuardedBy("this")
	private void repeat(List<PendingRead> reads) {
		for (int i = reads.size() - 1; i >= 0; i--) {
			if (!reads.get(i).hasEnded()) {
				this.waiting.addFirst(reads.get(i));
			}
		}
		if (!this.retryScheduled) {
			this.retryScheduled = true;
			this.retry.execute(() -> {
				synchronized (this) {
					this.retryScheduled = false;
				}
				signal();
			});
		}
	}

	/** Retries the round in flight without waiting any longer for its response. */
	synchronized void repeatRound() {
		List<PendingRead> lost = this.round;
		if (lost != null) {
			this.round = null;
			repeat(lost);
		}
	}

	synchronized long answers() {
		return this.answers;
	}

	synchronized boolean isEmpty() {
		return this.round == null && this.waiting.isEmpty();
	}

	/**
	 * Rejects the reads whose deadline has passed, and retries the current round if its
	 * response is overdue.
	 * @param extensionNanos the additional time that busy servers get to respond, because
	 * retries would add to their load
	 */
	void expire(long nowNanos, long extensionNanos) {
		List<PendingRead> late;
		synchronized (this) {
			if (nowNanos - this.roundStart > this.timeoutNanos + extensionNanos) {
				repeatRound();
			}
			Stream<PendingRead> inFlight = (this.round != null) ? this.round.stream() : Stream.empty();
			late = Stream.concat(inFlight, this.waiting.stream()).filter((read) -> read.isLate(nowNanos)).toList();
			this.waiting.removeIf((read) -> read.isLate(nowNanos));
		}
		late.forEach((read) -> read.refuse(RequestRefusals
			.timedOut("the read timed out before the server could confirm that its data is current")));
	}

	/**
	 * Rejects all reads that are currently queued or part of the round in flight.
	 */
	void refuseAll(Refusal refusal) {
		List<PendingRead> all;
		synchronized (this) {
			all = takeWaiting();
			if (this.round != null) {
				all.addAll(this.round);
				this.round = null;
			}
		}
		all.forEach((read) -> read.refuse(refusal));
	}

	/**
	 * Rejects all waiting reads and all future reads.
	 */
	void close(Refusal refusal) {
		this.closed = refusal;
		refuseAll(refusal);
	}

}
