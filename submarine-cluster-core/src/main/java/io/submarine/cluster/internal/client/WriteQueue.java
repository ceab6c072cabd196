package io.submarine.cluster.internal.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.PendingWrite.Attempt;
import io.submarine.cluster.internal.client.PendingWrite.Cancellation;
import io.submarine.cluster.internal.client.PendingWrite.State;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Tracks all writes that have no outcome yet, and keeps the writes that are waiting to be
 * sent in order. This class implements the client side of the write protocol described in
 * {@link io.submarine.cluster.internal.protocol}.
 * <p>
 * As long as no write is waiting and both the leader and the session are known, callers
 * send their writes directly on their own threads. As soon as one write has to wait, all
 * later writes queue behind it until the client thread has sent them in submission order.
 * <p>
 * A write is passed to a connection while this object's monitor is held, and recording a
 * failure requires the same monitor. A write therefore cannot overtake an earlier, failed
 * write from the same thread. The lock order is this monitor first, then the connection's
 * locks; a connection holds none of its locks when it calls a receiver. The local server
 * is called without holding the monitor, because it applies all writes that it accepts in
 * order.
 * <p>
 * When the leader rejects a write for a temporary reason, it also rejects all later
 * writes of the same flow. These writes are queued again and are resent in their original
 * order in a new flow. A new flow also starts whenever the connection may have changed,
 * so that the leader can reject writes that the old connection delivers late.
 */
final class WriteQueue {

	private final int size;

	private final long maxBytes;

	@GuardedBy("this")
	private final NavigableSet<PendingWrite> waiting = new TreeSet<>(Comparator.comparingLong((write) -> write.order));

	@GuardedBy("this")
	private final LateResults lateResults;

	@GuardedBy("this")
	private @Nullable Window window;

	/**
	 * The leader to which callers send their writes directly, or {@code null} while new
	 * writes have to be queued.
	 */
	@GuardedBy("this")
	private @Nullable ServerRoute target;

	@GuardedBy("this")
	private long targetTerm;

	@GuardedBy("this")
	private long flow = 1;

	/**
	 * The route of the most recent attempt.
	 */
	@GuardedBy("this")
	private @Nullable ServerRoute lastRoute;

	/**
	 * Whether the window may contain an abandoned write that is not being canceled.
	 */
	private volatile boolean cancellationDue;

	/**
	 * Whether an attempt has failed since the client thread started sending the waiting
	 * writes.
	 */
	@GuardedBy("this")
	private boolean interrupted;

	/**
	 * Whether writes are waiting because the window is full or an earlier flow has
	 * unanswered writes. If so, each outcome triggers another attempt to send them.
	 */
	private volatile boolean blocked;

	/**
	 * Whether writes of an earlier flow may still be awaiting a response.
	 */
	@GuardedBy("this")
	private boolean flowEnding;

	@GuardedBy("this")
	private boolean closed;

	@GuardedBy("this")
	private final Set<PendingWrite> pending = new LinkedHashSet<>();

	@GuardedBy("this")
	private long pendingBytes;

	@GuardedBy("this")
	private long lastOrder;

	WriteQueue(int size) {
		this(size, Runtime.getRuntime().maxMemory() / 4);
	}

	WriteQueue(int size, long maxBytes) {
		this.size = size;
		this.maxBytes = maxBytes;
		this.lateResults = new LateResults(size, maxBytes / 16);
	}

	/**
	 * Adds a new write to the queue.
	 * @return the attempt that the caller must send now, or {@code null} if the write has
	 * to wait
	 * @throws ClusterException if the queue is closed or full
	 */
	synchronized @Nullable Attempt admit(PendingWrite write) {
		if (this.closed) {
			throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s was not applied: the cluster client was stopped".formatted(write.what), null);
		}
		if (this.pending.size() >= this.size) {
			throw new NotAppliedException(Reason.QUEUE_FULL,
					"%s was not applied: this instance already has %s writes in flight, and the limit is %s"
						.formatted(write.what, this.pending.size(), this.size),
					null);
		}
		if (!this.pending.isEmpty() && this.pendingBytes + write.command.getSerializedSize() > this.maxBytes) {
			throw new NotAppliedException(Reason.QUEUE_FULL,
					("%s was not applied: this instance already has %s bytes of writes in flight, and this "
							+ "write would exceed the limit of %s bytes (a quarter of the maximum heap size, -Xmx)")
						.formatted(write.what, this.pendingBytes, this.maxBytes),
					null);
		}
		this.pending.add(write);
		this.pendingBytes += write.command.getSerializedSize();
		write.order = ++this.lastOrder;
		if (this.target != null && this.window != null) {
			if (this.window.hasRoom()) {
				this.window.add(write);
				return attempt(write, this.window, this.target, this.targetTerm);
			}
			this.blocked = true;
		}
		this.target = null;
		this.waiting.add(write);
		return null;
	}

	private synchronized Attempt attempt(PendingWrite write, Window numbered, ServerRoute leader, long term) {
		Attempt attempt = new Attempt(write, numbered, leader, term, this.flow);
		this.lastRoute = leader;
		write.state = State.SENT;
		write.attempt = attempt;
		write.doubts++;
		return attempt;
	}

	/** Returns a future that is done when all writes that are pending now have ended. */
	synchronized CompletableFuture<?> pendingWrites() {
		return CompletableFuture
			.allOf(this.pending.stream().map((write) -> write.result).toArray(CompletableFuture<?>[]::new));
	}

	synchronized boolean hasSession() {
		return this.window != null;
	}

	synchronized boolean isWaiting() {
		return !this.waiting.isEmpty();
	}

	/**
	 * Ends the session unless one of its writes has no result yet.
	 */
	synchronized boolean endSessionIfUnused(long session) {
		return this.window != null && this.window.isEmpty() && endSession(session);
	}

	synchronized void openSession(long session) {
		this.window = new Window(session, this.size);
	}

	/**
	 * Discards the window of a session that has ended. Returns {@code false} and does
	 * nothing if the given session is not the current one.
	 */
	synchronized boolean endSession(long session) {
		if (this.window == null || this.window.session() != session) {
			return false;
		}
		this.window = null;
		this.target = null;
		return true;
	}

	/**
	 * Resets the failure and blocked flags. The client thread calls this method before it
	 * starts sending the waiting writes.
	 */
	synchronized void begin() {
		this.interrupted = false;
		this.blocked = false;
	}

	boolean isBlocked() {
		return this.blocked;
	}

	/**
	 * Removes the next waiting write and returns an attempt for it, or returns
	 * {@code null} if nothing can be sent. Once no write is waiting, callers may send
	 * directly again. After an attempt has failed, no further write is returned, because
	 * sending it would be futile and out of order.
	 * <p>
	 * Two kinds of writes from an earlier session cannot be resent, and are added to
	 * {@code lost} instead. The first is a write that is in doubt, because its outcome
	 * can no longer be determined. The second is a write that was rejected after newer
	 * writes had already been sent in the new session, because it would be applied after
	 * those writes.
	 */
	synchronized @Nullable Attempt next(ServerRoute leader, long term, List<PendingWrite> lost) {
		Window present = this.window;
		if (present == null || this.interrupted) {
			return null;
		}
		if (this.flowEnding && hasUnansweredEarlierFlow(present)) {
			this.blocked = true;
			return null;
		}
		this.flowEnding = false;
		while (!this.waiting.isEmpty()) {
			PendingWrite write = this.waiting.first();
			if (write.window != present) {
				if (write.maybeApplied() || write.order < present.newestOrder()) {
					end(write);
					write.reportedUnknown = write.maybeApplied();
					lost.add(write);
					continue;
				}
				if (!present.hasRoom()) {
					this.blocked = true;
					return null;
				}
				present.add(write);
			}
			this.waiting.remove(write);
			return attempt(write, present, leader, term);
		}
		this.target = leader;
		this.targetTerm = term;
		return null;
	}

	/**
	 * Returns whether the next flow has to wait. The leader may have queued the first
	 * writes of a flow before it rejected a later one. It can still reject those writes,
	 * and the writes of the next flow would then overtake them.
	 */
	private synchronized boolean hasUnansweredEarlierFlow(Window present) {
		for (PendingWrite write : present.from(0)) {
			Attempt sent = write.inFlight();
			if (sent != null && sent.flow < this.flow) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Requeues the unanswered writes that were sent to a different leader or in a
	 * different term, so that they are resent before any new write. The previous leader
	 * may have rejected them, and that response may still be in transit.
	 */
	synchronized void leaderFound(ServerRoute leader, long term) {
		this.target = null;
		if (this.lastRoute != null && this.lastRoute != leader) {
			// Both routes may lead to the same server, and the calls on the old route may
			// not have failed yet.
			startFlowAfter(this.flow);
		}
		if (this.window != null) {
			for (PendingWrite write : this.window.from(0)) {
				Attempt sent = write.inFlight();
				if (sent != null && (sent.leader != leader || sent.term != term)) {
					wait(write);
				}
			}
		}
	}

	private synchronized void startFlowAfter(long ended) {
		if (this.flow == ended) {
			this.flow++;
			this.flowEnding = true;
			this.target = null;
		}
	}

	private synchronized void wait(PendingWrite write) {
		write.state = State.WAITING;
		this.target = null;
		this.waiting.add(write);
	}

	/**
	 * Requeues a write for a retry after one of its attempts has failed.
	 * @return {@code false} if the failure can be ignored, because the attempt has been
	 * superseded or the write already has an outcome
	 */
	synchronized boolean retry(Attempt attempt, boolean maybeApplied, @Nullable Refusal refusal,
			@Nullable LinkException failure) {
		PendingWrite write = attempt.write;
		if (!maybeApplied) {
			settle(attempt);
		}
		else if (failure != null) {
			// The attempt can still arrive, even if its write has been abandoned.
			startFlowAfter(attempt.flow);
		}
		if (write.inFlight() != attempt) {
			return false;
		}
		write.refusal = refusal;
		write.failure = failure;
		this.interrupted = true;
		wait(write);
		if (refusal != null) {
			endFlow(attempt, refusal);
		}
		return true;
	}

	private static void settle(Attempt attempt) {
		if (!attempt.settled) {
			attempt.settled = true;
			attempt.write.doubts--;
		}
	}

	/**
	 * Starts a new flow and requeues the later writes of the rejected flow, because the
	 * leader will reject those too. Each of these writes remains in doubt until its own
	 * response arrives.
	 */
	private synchronized void endFlow(Attempt rejected, Refusal refusal) {
		// A rejection in an earlier session does not affect the current session's flow.
		if (rejected.window == this.window) {
			startFlowAfter(rejected.flow);
		}
		for (PendingWrite later : rejected.window.from(rejected.number + 1)) {
			Attempt sent = later.inFlight();
			if (sent != null && sent.flow <= rejected.flow) {
				later.refusal = refusal;
				wait(later);
			}
		}
	}

	/**
	 * Finishes a write that the leader rejected and that must not be retried. The write's
	 * outcome is unknown if an earlier attempt may have been applied.
	 * @return {@code false} if the rejection can be ignored, because the attempt has been
	 * superseded or the write already has an outcome
	 */
	synchronized boolean reject(Attempt attempt) {
		settle(attempt);
		if (attempt.write.inFlight() != attempt || !abandon(attempt.write)) {
			return false;
		}
		if (this.pending.isEmpty()) {
			// The leader may have ended this flow. Starting a new flow is safe, because
			// there is no pending write that a new write could overtake.
			this.flow = Math.max(this.flow, attempt.flow + 1);
		}
		return true;
	}

	/**
	 * Removes and returns the waiting writes that match the predicate and have definitely
	 * not been applied.
	 */
	synchronized List<PendingWrite> rejectWaiting(Predicate<PendingWrite> which) {
		List<PendingWrite> rejected = this.waiting.stream()
			.filter((write) -> !write.maybeApplied() && which.test(write))
			.toList();
		rejected.forEach(this::end);
		return rejected;
	}

	/**
	 * Finishes the write that currently holds the request number of the answered attempt.
	 * A result for an earlier attempt is as valid as a result for the latest one.
	 * Likewise, a result for an abandoned write also completes the resubmitted write that
	 * replaced it.
	 * @return the finished write, or {@code null} if no caller is waiting for the result
	 * anymore
	 */
	synchronized @Nullable PendingWrite finish(Attempt attempt, Reply reply) {
		// Any other result must leave the write marked as possibly applied, because
		// another thread may be choosing the exception for its timeout.
		if (reply.getFailure().getCode() == Failure.Code.WINDOW_FULL) {
			settle(attempt);
		}
		if (attempt.write.reportedUnknown) {
			this.lateResults.add(new RequestId(attempt.window.session(), attempt.number), attempt.write.what, reply);
		}
		PendingWrite write = attempt.window.at(attempt.number);
		// A write that was not applied may have been assigned a new request number in
		// the next session in the meantime.
		if (write == null || write.window != attempt.window) {
			return null;
		}
		if (write.isAbandoned()) {
			write.state = State.DONE;
			attempt.window.remove(write);
			return null;
		}
		end(write);
		return write;
	}

	/**
	 * Gives up on a write that has no result. If the write may have been applied, it
	 * keeps its request number so that the caller can resubmit it.
	 * @return {@code false} if the write was already finished or abandoned
	 */
	synchronized boolean abandon(PendingWrite write) {
		if (write.state == State.DONE || write.isAbandoned()) {
			return false;
		}
		if (write.maybeApplied()) {
			this.waiting.remove(write);
			this.pending.remove(write);
			this.pendingBytes -= write.command.getSerializedSize();
			write.state = State.ABANDONED;
			write.reportedUnknown = true;
			this.cancellationDue = true;
		}
		else {
			end(write);
		}
		return true;
	}

	/**
	 * Returns cancellations for the abandoned writes that precede an answered write.
	 * Their own responses may never arrive, and the cluster must store all later results
	 * until their request numbers are released.
	 */
	List<Cancellation> cancelBefore(Attempt answered) {
		if (!this.cancellationDue) {
			return List.of();
		}
		List<Cancellation> cancellations = new ArrayList<>();
		synchronized (this) {
			this.cancellationDue = answered.window != this.window;
			for (PendingWrite write : answered.window.from(0)) {
				if (write.isAbandoned() && !write.canceling && write.window == answered.window) {
					if (write.number > answered.number) {
						this.cancellationDue = true;
						break;
					}
					write.canceling = true;
					cancellations.add(new Cancellation(write, answered));
				}
			}
		}
		return List.copyOf(cancellations);
	}

	/** Lets the next answered write trigger another cancellation. */
	synchronized void cancellationFailed(PendingWrite write) {
		write.canceling = false;
		this.cancellationDue = true;
	}

	synchronized LateResults.@Nullable Result lateResult(RequestId id) {
		return this.lateResults.get(id);
	}

	private synchronized void end(PendingWrite write) {
		this.waiting.remove(write);
		this.pending.remove(write);
		this.pendingBytes -= write.command.getSerializedSize();
		write.state = State.DONE;
		if (write.window != null) {
			write.window.remove(write);
		}
	}

	/**
	 * Replaces an abandoned write with a copy that has the same request number, and
	 * queues the copy for sending. If the write with that number is still pending, it is
	 * returned unchanged. If newer writes have been sent, the copy only cancels the
	 * write, which must not be applied after them.
	 * @param copy creates a write from a description and a command
	 * @return the write that now holds the request number, or {@code null} if the number
	 * is no longer known
	 */
	synchronized @Nullable PendingWrite revive(RequestId id, BiFunction<String, Command, PendingWrite> copy) {
		Window present = this.window;
		if (present == null || present.session() != id.session() || this.closed) {
			return null;
		}
		PendingWrite found = present.at(id.number());
		if (found == null || !found.isAbandoned()) {
			return found;
		}
		PendingWrite again = copy.apply(found.what, present.isNewest(found) ? found.command : PendingWrite.CANCEL);
		again.reportedUnknown = true;
		again.order = found.order;
		again.window = present;
		again.number = found.number;
		again.attempt = found.attempt;
		again.doubts = 1;
		present.replace(again);
		this.pending.add(again);
		this.pendingBytes += again.command.getSerializedSize();
		wait(again);
		return again;
	}

	synchronized boolean isSentBefore(PendingWrite write, long moment) {
		Attempt sent = write.inFlight();
		return sent != null && sent.sentAt - moment < 0;
	}

	/** Rejects further writes. */
	synchronized void close() {
		this.closed = true;
	}

}
