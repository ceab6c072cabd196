package io.submarine.cluster.internal.server.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads linearizable by Raft's ReadIndex: asks the leader how far the log is
 * committed, then waits until this server has applied that much. The leader answers when
 * a majority has confirmed that it still leads.
 * <p>
 * One round of questions is in flight at a time. All reads that wait when it begins share
 * it. A failed round is repeated until the callers of the reads do not wait any longer.
 */
final class ReadIndexBatcher {

	/** More reads than this continue on another thread than the one with the answer. */
	private static final int MAX_INLINE = 64;

	private final Consumer<RpcResponseClosure<ReadIndexResponse>> readIndex;

	private final ApplyWaiters applied;

	private final Executor retry;

	private final Executor executor;

	private final long timeoutNanos;

	private final AtomicInteger signals = new AtomicInteger();

	private final Deque<PendingRead> waiting = new ArrayDeque<>();

	/** The reads of the round in flight. */
	private @Nullable List<PendingRead> round;

	private long roundStart;

	private boolean retryScheduled;

	/** The number of rounds that have succeeded. */
	private long answers;

	private volatile @Nullable Refusal closed;

	/**
	 * Creates a batcher that shares each round among the waiting reads.
	 * @param readIndex starts a round; never throws or blocks
	 * @param applied waits until a log index has been applied here
	 * @param retry runs a task a few milliseconds later
	 * @param executor continues large numbers of reads
	 * @param timeoutNanos after which time without an answer a round is repeated
	 */
	ReadIndexBatcher(Consumer<RpcResponseClosure<ReadIndexResponse>> readIndex, ApplyWaiters applied, Executor retry,
			Executor executor, long timeoutNanos) {
		this.readIndex = readIndex;
		this.applied = applied;
		this.retry = retry;
		this.executor = executor;
		this.timeoutNanos = timeoutNanos;
	}

	/**
	 * Lets a read proceed when it will see everything that was acknowledged before now.
	 */
	void await(PendingRead read) {
		synchronized (this.waiting) {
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
	 * Starts a round if reads wait and none is in flight. The answer may come within the
	 * call, and signal again: the loop keeps such calls from nesting.
	 */
	private void signal() {
		if (this.signals.getAndIncrement() > 0) {
			return;
		}
		int seen = 1;
		do {
			List<PendingRead> reads = beginRound();
			if (reads != null) {
				this.readIndex.accept(new RpcResponseClosureAdapter<>() {

					@Override
					public void run(Status status) {
						endRound(reads, status.isOk() ? getResponse() : null);
					}

				});
			}
			seen = this.signals.addAndGet(-seen);
		}
		while (seen > 0);
	}

	private @Nullable List<PendingRead> beginRound() {
		synchronized (this.waiting) {
			if (this.round != null || this.retryScheduled || this.waiting.isEmpty()) {
				return null;
			}
			List<PendingRead> reads = takeWaiting();
			this.round = reads;
			this.roundStart = Clock.SYSTEM.nanoTime();
			return reads;
		}
	}

	private List<PendingRead> takeWaiting() {
		List<PendingRead> reads = new ArrayList<>(this.waiting);
		this.waiting.clear();
		return reads;
	}

	private void endRound(List<PendingRead> reads, @Nullable ReadIndexResponse response) {
		synchronized (this.waiting) {
			if (this.round != reads) {
				return;
			}
			this.round = null;
			if (response == null || !response.getSuccess()) {
				repeat(reads);
				return;
			}
			this.answers++;
		}
		signal();
		long committed = response.getIndex();
		Runnable proceed = () -> reads.forEach((read) -> this.applied.await(committed, read));
		if (reads.size() <= MAX_INLINE) {
			proceed.run();
		}
		else {
			this.executor.execute(proceed);
		}
	}

	/**
	 * Puts the reads of a failed round first, and begins the next round a little later.
	 */
	private void repeat(List<PendingRead> reads) {
		for (int i = reads.size() - 1; i >= 0; i--) {
			if (!reads.get(i).hasEnded()) {
				this.waiting.addFirst(reads.get(i));
			}
		}
		if (!this.retryScheduled) {
			this.retryScheduled = true;
			this.retry.execute(() -> {
				synchronized (this.waiting) {
					this.retryScheduled = false;
				}
				signal();
			});
		}
	}

	long answers() {
		synchronized (this.waiting) {
			return this.answers;
		}
	}

	boolean isEmpty() {
		synchronized (this.waiting) {
			return this.round == null && this.waiting.isEmpty();
		}
	}

	/** Refuses reads whose callers do not wait any longer, and repeats a lost round. */
	void expire(long nowNanos) {
		List<PendingRead> late;
		synchronized (this.waiting) {
			List<PendingRead> lost = this.round;
			if (lost != null && nowNanos - this.roundStart > this.timeoutNanos) {
				this.round = null;
				repeat(lost);
			}
			Stream<PendingRead> inFlight = (this.round != null) ? this.round.stream() : Stream.empty();
			late = Stream.concat(inFlight, this.waiting.stream()).filter((read) -> read.isLate(nowNanos)).toList();
			this.waiting.removeIf((read) -> read.isLate(nowNanos));
		}
		late.forEach((read) -> read.refuse(RequestRefusals.timedOut("no leader with a quorum answered in time")));
	}

	/** Refuses the reads that wait now. */
	void refuseAll(Refusal refusal) {
		List<PendingRead> all;
		synchronized (this.waiting) {
			all = takeWaiting();
			if (this.round != null) {
				all.addAll(this.round);
				this.round = null;
			}
		}
		all.forEach((read) -> read.refuse(refusal));
	}

	/** Refuses the reads that wait and all new ones. */
	void close(Refusal refusal) {
		this.closed = refusal;
		refuseAll(refusal);
	}

}
