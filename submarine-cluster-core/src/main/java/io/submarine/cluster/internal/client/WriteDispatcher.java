package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.client.PendingWrite.Attempt;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Sends writes to the leader until each has an outcome. A write whose answer is lost is
 * sent again under the same number, so that it is applied once. When its time is up, the
 * caller learns whether the write may have been applied.
 * <p>
 * Without failures, a write is handled on its caller's thread and on the one that brings
 * the answer. Everything else runs on the client's thread.
 */
final class WriteDispatcher {

	/** When an answer takes longer, the client checks whether the leader still leads. */
	private static final long SLOW_ANSWER_NANOS = Duration.ofMillis(500).toNanos();

	/** How often in a row waiting writes are sent without a pause. */
	private static final int MAX_IMMEDIATE_RETRIES = 3;

	private final WriteQueue queue;

	private final ClientThread thread;

	private final Router router;

	private final BackOff backOff;

	private final SessionKeeper sessions;

	private final ClusterViews views;

	private final AtomicBoolean flushPlanned = new AtomicBoolean();

	private final AtomicInteger immediateRetries = new AtomicInteger();

	WriteDispatcher(WriteQueue queue, ClientThread thread, Router router, BackOff backOff, SessionKeeper sessions,
			ClusterViews views) {
		this.queue = queue;
		this.thread = thread;
		this.router = router;
		this.backOff = backOff;
		this.sessions = sessions;
		this.views = views;
	}

	long owner() {
		return this.sessions.owner();
	}

	CompletableFuture<Reply> submit(String what, Command command, Duration limit) {
		PendingWrite write = new PendingWrite(this, this.thread, what, command, limit);
		boolean sent;
		try {
			sent = send(() -> this.queue.admit(write));
		}
		catch (ClusterException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		this.thread.add(write);
		if (!sent) {
			flushAfter(0);
		}
		return write.result;
	}

	/** Asks again for a write whose outcome was reported as unknown. */
	CompletableFuture<Reply> resubmit(RequestId id, Duration limit) {
		PendingWrite write = this.queue.revive(id,
				(found) -> new PendingWrite(this, this.thread, found.what, found.command, limit));
		if (write == null) {
			return CompletableFuture.failedFuture(new OutcomeUnknownException(
					"request %s is no longer known: its session has ended, or later changes have replaced it"
						.formatted(id),
					null, null));
		}
		this.thread.add(write);
		flushAfter(0);
		return write.result;
	}

	/**
	 * Sends the next write, if there is one. {@link WriteQueue} explains why the lock is
	 * held for a remote server only.
	 */
	private boolean send(Supplier<@Nullable Attempt> next) {
		Attempt attempt;
		synchronized (this.queue) {
			attempt = next.get();
			if (attempt != null && !attempt.leader.isLocal()) {
				attempt.send();
			}
		}
		if (attempt != null && attempt.leader.isLocal()) {
			attempt.send();
		}
		return attempt != null;
	}

	/**
	 * Fails writes that were not sent: the quorum is lost.
	 * @param loss what is known of the loss
	 * @param isKnownSince whether all servers were asked after a moment; a later write
	 * waits on
	 */
	void quorumLost(String loss, LongPredicate isKnownSince) {
		this.queue.rejectWaiting((write) -> isKnownSince.test(write.begin))
			.forEach((write) -> write.fail(ExceptionTranslator.noQuorum(write.what, loss)));
	}

	void leaderFound(ServerRoute leader) {
		this.queue.leaderFound(leader, this.router.term());
		flushSoon();
	}

	void sessionOpened(long session) {
		this.queue.openSession(session);
		flush();
	}

	void sessionEnded(long session) {
		if (this.queue.endSession(session)) {
			this.sessions.ended(session);
			flushSoon();
		}
	}

	/** The cluster opens no session: writes that were not sent fail. */
	void sessionRejected(Failure failure) {
		this.queue.rejectWaiting((waiting) -> true)
			.forEach((write) -> write.fail(ExceptionTranslator.ofCommand(write.what, failure, null)));
	}

	/** No session could be opened: tries again later. */
	void sessionDelayed() {
		flushAfter(pause());
	}

	private long pause() {
		return this.backOff.pause(this.thread.nanoTime());
	}

	private void flushSoon() {
		if (this.immediateRetries.incrementAndGet() <= MAX_IMMEDIATE_RETRIES) {
			this.thread.execute(this::flush);
		}
		else {
			flushAfter(pause());
		}
	}

	private void flushAfter(long pauseNanos) {
		if (this.flushPlanned.compareAndSet(false, true)) {
			this.thread.schedule(() -> {
				this.flushPlanned.set(false);
				flush();
			}, pauseNanos);
		}
	}

	/** Sends the writes that wait, or starts to find what they wait for. */
	private void flush() {
		if (!this.queue.isWaiting()) {
			return;
		}
		ServerRoute leader = this.router.leader();
		if (leader == null) {
			this.router.hurry();
			return;
		}
		if (!this.queue.hasSession()) {
			this.sessions.open(leader, this);
			return;
		}
		List<PendingWrite> lost = new ArrayList<>();
		this.queue.begin();
		boolean sent;
		do {
			sent = send(() -> this.queue.next(leader, this.router.term(), lost));
		}
		while (sent);
		lost.forEach((write) -> fail(write, "its session ended before it was answered",
				() -> ExceptionTranslator.noQuorum(write.what, "its session ended before a leader accepted it")));
	}

	void answered(Attempt attempt, Reply reply) {
		Failure.Code code = reply.hasFailure() ? reply.getFailure().getCode() : null;
		if (code == Failure.Code.SESSION_NOT_FOUND) {
			this.queue.retry(attempt, false, null, null);
			sessionEnded(attempt.window.session());
			flushAfter(0);
			return;
		}
		PendingWrite write = this.queue.finish(attempt);
		if (write == null) {
			return;
		}
		this.backOff.succeeded();
		if (this.immediateRetries.get() != 0) {
			this.immediateRetries.set(0);
		}
		this.views.sawRevision(reply.getRevision());
		if (code == null) {
			write.complete(reply);
		}
		else if (code == Failure.Code.WINDOW_FULL && write.maybeApplied()) {
			write.fail(unknown(write, "the session's window is full"));
		}
		else {
			write.fail(ExceptionTranslator.ofCommand(write.what, reply.getFailure(), write.id()));
		}
		if (this.queue.isCrowded()) {
			flushAfter(0);
		}
	}

	void rejected(Attempt attempt, Refusal refusal) {
		PendingWrite write = attempt.write;
		switch (refusal.getCode()) {
			case QUEUE_FULL, INVALID -> {
				// The leader works: a much later retry must not count the time since then
				// as an outage.
				this.backOff.succeeded();
				// Not sent again: the caller decides whether to add to the load.
				if (this.queue.reject(attempt)) {
					fail(write, "then rejected: " + refusal.getMessage(),
							() -> ExceptionTranslator.ofRefusal(write.what, refusal));
				}
			}
			case NOT_LEADER, NO_QUORUM, UNAVAILABLE -> retry(attempt, refusal, false);
			// A code of a later version does not say that the write was not applied.
			default -> retry(attempt, refusal, true);
		}
	}

	private void retry(Attempt attempt, Refusal refusal, boolean maybeApplied) {
		if (this.queue.retry(attempt, maybeApplied, refusal, null)) {
			this.router.rejected(attempt.leader, refusal);
			flushAfter(pause());
		}
	}

	void failed(Attempt attempt, LinkException failure) {
		if (this.queue.retry(attempt, failure.sent(), null, failure)) {
			this.router.failed(attempt.leader, failure);
			flushAfter(pause());
		}
	}

	void waits(PendingWrite write, long now) {
		if (this.queue.isSentBefore(write, now - SLOW_ANSWER_NANOS)) {
			this.router.verify();
		}
	}

	void expired(PendingWrite write) {
		if (this.queue.abandon(write)) {
			String limit = ExceptionTranslator.describe(write.limit);
			fail(write, "not answered within " + limit,
					() -> ExceptionTranslator.notAccepted(write.what, limit, write.refusal, write.failure));
		}
	}

	void stopped(PendingWrite write) {
		if (this.queue.abandon(write)) {
			fail(write, "this client was stopped", () -> new NotAppliedException(Reason.SERVER_UNAVAILABLE,
					"%s not applied: this client was stopped".formatted(write.what), write.failure));
		}
	}

	private static void fail(PendingWrite write, String why, Supplier<ClusterException> notApplied) {
		write.fail(write.maybeApplied() ? unknown(write, why) : notApplied.get());
	}

	private static ClusterException unknown(PendingWrite write, String why) {
		Attempt last = write.attempt;
		return ExceptionTranslator.unknown(write.what,
				"sent to %s, %s".formatted((last != null) ? last.leader : "no server", why), write.id(), write.failure);
	}

	/** Rejects further writes. Those in flight go on. */
	void close() {
		this.queue.close();
	}

}
