package io.submarine.cluster.internal.client;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.PendingWrite.Attempt;
import io.submarine.cluster.internal.client.PendingWrite.State;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * All writes without an outcome, and which of them wait. Part of the write protocol,
 * which {@link io.submarine.cluster.internal.protocol} explains.
 * <p>
 * While no write waits, and leader and session are known, callers send their writes
 * themselves. As soon as one must wait, all later ones wait behind it, until the client's
 * thread has sent them in the order of their submission.
 * <p>
 * Guarded by its own lock. A write is handed to a connection while the lock is held, and
 * the lock is needed to note a failure. So no write slips past the failure of an earlier
 * one of the same thread. The lock order is this lock, then those of a connection, which
 * calls receivers without holding any. A server in this process is called without the
 * lock: it applies in order what it does not reject.
 * <p>
 * When a leader rejects a write for a time, it also rejects the later ones of the same
 * flow. All of them wait and are sent again, in their order and in a new flow.
 */
final class WriteQueue {

	private final int size;

	private final long maxBytes;

	private final NavigableSet<PendingWrite> waiting = new TreeSet<>(Comparator.comparingLong((write) -> write.order));

	private @Nullable Window window;

	/** The leader to which callers send their writes; null while these must wait. */
	private @Nullable ServerRoute target;

	private long targetTerm;

	private long flow = 1;

	/** Whether an attempt has failed since the client's thread began to send. */
	private boolean interrupted;

	/** Whether writes wait for room in the window, which an answer makes. */
	private volatile boolean crowded;

	private boolean closed;

	private int pending;

	private long pendingBytes;

	private long lastOrder;

	WriteQueue(int size) {
		this(size, Runtime.getRuntime().maxMemory() / 4);
	}

	WriteQueue(int size, long maxBytes) {
		this.size = size;
		this.maxBytes = maxBytes;
	}

	/**
	 * Adds a write.
	 * @return the attempt to send now; null if the write has to wait
	 * @throws ClusterException if the queue is closed or full
	 */
	synchronized @Nullable Attempt admit(PendingWrite write) {
		if (this.closed) {
			throw new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s not applied: this client is stopped".formatted(write.what), null);
		}
		if (this.pending >= this.size) {
			throw new NotAppliedException(Reason.QUEUE_FULL, "%s not applied: %s changes are in flight, limit %s (%s)"
				.formatted(write.what, this.pending, this.size, ClientSettings.MAX_PENDING_PROPERTY), null);
		}
		if (this.pending > 0 && this.pendingBytes + write.command.getSerializedSize() > this.maxBytes) {
			throw new NotAppliedException(Reason.QUEUE_FULL,
					"%s not applied: changes of %s bytes are in flight, limit %s (a quarter of the heap, -Xmx)"
						.formatted(write.what, this.pendingBytes, this.maxBytes),
					null);
		}
		this.pending++;
		this.pendingBytes += write.command.getSerializedSize();
		write.order = ++this.lastOrder;
		if (this.target != null && this.window != null) {
			if (this.window.hasRoom()) {
				this.window.add(write);
				return attempt(write, this.window, this.target, this.targetTerm);
			}
			this.crowded = true;
		}
		this.target = null;
		this.waiting.add(write);
		return null;
	}

	private Attempt attempt(PendingWrite write, Window numbered, ServerRoute leader, long term) {
		Attempt attempt = new Attempt(write, numbered, leader, term, this.flow);
		write.state = State.SENT;
		write.attempt = attempt;
		write.doubts++;
		return attempt;
	}

	synchronized boolean hasSession() {
		return this.window != null;
	}

	synchronized boolean isWaiting() {
		return !this.waiting.isEmpty();
	}

	synchronized void openSession(long session) {
		this.window = new Window(session, this.size);
	}

	/** Returns false if the session is not the present one. */
	synchronized boolean endSession(long session) {
		if (this.window == null || this.window.session() != session) {
			return false;
		}
		this.window = null;
		this.target = null;
		return true;
	}

	/** The client's thread begins to send the writes that wait. */
	synchronized void begin() {
		this.interrupted = false;
		this.crowded = false;
	}

	boolean isCrowded() {
		return this.crowded;
	}

	/**
	 * Takes the next write that waits and can be sent. When none waits, callers may send
	 * again. After a failed attempt none is taken: it would be sent in vain, and out of
	 * order.
	 * <p>
	 * Some writes end with their session, and are added to {@code lost}. If one is in
	 * doubt, its outcome cannot be learned any more. If one was rejected after newer ones
	 * were sent in the next session, it would be applied after them.
	 */
	synchronized @Nullable Attempt next(ServerRoute leader, long term, List<PendingWrite> lost) {
		Window present = this.window;
		if (present == null || this.interrupted) {
			return null;
		}
		while (!this.waiting.isEmpty()) {
			PendingWrite write = this.waiting.first();
			if (write.window != present) {
				if (write.maybeApplied() || write.order < present.newestOrder()) {
					end(write);
					lost.add(write);
					continue;
				}
				if (!present.hasRoom()) {
					this.crowded = true;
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
	 * Writes that another leader, or this one in another term, has not answered are sent
	 * again before any new one. They may have been rejected, and that answer may still be
	 * on its way.
	 */
	synchronized void leaderFound(ServerRoute leader, long term) {
		this.target = null;
		if (this.window != null) {
			for (PendingWrite write : this.window.from(0)) {
				Attempt sent = write.inFlight();
				if (sent != null && (sent.leader != leader || sent.term != term)) {
					wait(write);
				}
			}
		}
	}

	private void wait(PendingWrite write) {
		write.state = State.WAITING;
		this.target = null;
		this.waiting.add(write);
	}

	/**
	 * Has a write wait whose attempt failed.
	 * @return false if the failure does not matter: another attempt was made, or the
	 * write has its outcome
	 */
	synchronized boolean retry(Attempt attempt, boolean maybeApplied, @Nullable Refusal refusal,
			@Nullable LinkException failure) {
		PendingWrite write = attempt.write;
		if (!maybeApplied) {
			settle(attempt);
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
	 * The leader rejects the later writes of the flow, too. They stay in doubt until
	 * their own answers are here.
	 */
	private void endFlow(Attempt rejected, Refusal refusal) {
		this.flow = Math.max(this.flow, rejected.flow + 1);
		for (PendingWrite later : rejected.window.from(rejected.number + 1)) {
			Attempt sent = later.inFlight();
			if (sent != null && sent.flow <= rejected.flow) {
				later.refusal = refusal;
				wait(later);
			}
		}
	}

	/**
	 * Ends a write that was rejected for good. Its outcome is unknown if an earlier
	 * attempt may have been applied.
	 * @return false if the rejection does not matter
	 */
	synchronized boolean reject(Attempt attempt) {
		settle(attempt);
		if (attempt.write.inFlight() != attempt || !abandon(attempt.write)) {
			return false;
		}
		if (this.pending == 0) {
			// The leader may have ended the flow, and no write is left that a new one
			// could overtake.
			this.flow = Math.max(this.flow, attempt.flow + 1);
		}
		return true;
	}

	/** Ends the writes that wait and were certainly not applied. */
	synchronized List<PendingWrite> rejectWaiting(Predicate<PendingWrite> which) {
		List<PendingWrite> rejected = this.waiting.stream()
			.filter((write) -> !write.maybeApplied() && which.test(write))
			.toList();
		rejected.forEach(this::end);
		return rejected;
	}

	/**
	 * Ends the write that was answered: the one that has the number now. The answer to an
	 * earlier attempt is as good as that to the latest, and the answer to an abandoned
	 * write is also that to the write which has replaced it.
	 * @return the write; null if no caller waits for it any more
	 */
	synchronized @Nullable PendingWrite finish(Attempt attempt) {
		settle(attempt);
		PendingWrite write = attempt.window.at(attempt.number);
		// A write that was not applied may have a number of the next session by now.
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
	 * Ends a write without an answer. If it may have been applied it keeps its number, so
	 * that it can be asked for again.
	 * @return false if it has ended before
	 */
	synchronized boolean abandon(PendingWrite write) {
		if (write.state == State.DONE || write.isAbandoned()) {
			return false;
		}
		if (write.maybeApplied()) {
			this.waiting.remove(write);
			this.pending--;
			this.pendingBytes -= write.command.getSerializedSize();
			write.state = State.ABANDONED;
		}
		else {
			end(write);
		}
		return true;
	}

	private void end(PendingWrite write) {
		this.waiting.remove(write);
		this.pending--;
		this.pendingBytes -= write.command.getSerializedSize();
		write.state = State.DONE;
		if (write.window != null) {
			write.window.remove(write);
		}
	}

	/**
	 * Replaces an abandoned write by a new one under the same number.
	 * @return the write that has the number now; null if the number is no longer known
	 */
	synchronized @Nullable PendingWrite revive(RequestId id, UnaryOperator<PendingWrite> copy) {
		Window present = this.window;
		if (present == null || present.session() != id.session() || this.closed) {
			return null;
		}
		PendingWrite found = present.at(id.number());
		if (found == null || !found.isAbandoned()) {
			return found;
		}
		PendingWrite again = copy.apply(found);
		again.order = found.order;
		again.window = present;
		again.number = found.number;
		again.attempt = found.attempt;
		again.doubts = 1;
		present.replace(again);
		this.pending++;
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
