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
import io.submarine.cluster.internal.client.PendingWrite.Cancellation;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import org.jspecify.annotations.Nullable;

/**
 * Sends writes to the leader and retries them until each write has an outcome. If a
 * response is lost, the write is resent with the same request number, so that it is
 * applied only once. If the write times out, the exception tells the caller whether the
 * write may have been applied.
 * <p>
 * In the normal case, a write is handled only by the calling thread and by the thread
 * that delivers the response. Retries and all other work run on the client thread.
 */
final class WriteDispatcher {

	/**
	 * If a response takes longer than this, the client checks whether the server is still
	 * the leader.
	 */
	private static final long SLOW_ANSWER_NANOS = Duration.ofMillis(500).toNanos();

	/**
	 * The maximum number of consecutive times that waiting writes are resent without a
	 * back-off delay.
	 */
	private static final int MAX_IMMEDIATE_RETRIES = 3;

	final WriteQueue queue;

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
		return this.sessions.owner;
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

	/**
	 * Retries a write whose outcome was reported as unknown, using its original request
	 * number.
	 */
	CompletableFuture<Reply> resubmit(RequestId id, Duration limit) {
		PendingWrite write = this.queue.revive(id,
				(what, command) -> new PendingWrite(this, this.thread, what, command, limit));
		if (write == null) {
			return lateResult(id);
		}
		this.thread.add(write);
		flushAfter(0);
		return write.result;
	}

	private CompletableFuture<Reply> lateResult(RequestId id) {
		LateResults.Result late = this.queue.lateResult(id);
		if (late == null) {
			return CompletableFuture.failedFuture(new OutcomeUnknownException(
					("Request %s can no longer be resubmitted because it was made by another instance, its session "
							+ "has ended, or newer writes have displaced it. Its outcome remains unknown.")
						.formatted(id),
					null, null));
		}
		return late.reply().hasFailure()
				? CompletableFuture
					.failedFuture(ExceptionTranslator.ofCommand(late.what(), late.reply().getFailure(), id))
				: CompletableFuture.completedFuture(late.reply());
	}

	/**
	 * Sends the next attempt, if there is one, and returns whether an attempt was sent.
	 * The queue's monitor is held while sending to a remote server but not while calling
	 * the local server. See {@link WriteQueue} for the reason.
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
	 * Fails the waiting writes that have definitely not been applied, because the cluster
	 * has lost its quorum.
	 * @param loss a description of the quorum loss
	 * @param isKnownSince tests whether all servers have been queried since a given time;
	 * a write that started after the servers were queried keeps waiting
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

	/**
	 * Handles a rejected renewal of the session. The leader rejects renewals before the
	 * expiration is committed, so the session may survive an election. Its unanswered
	 * writes could then be applied after the writes of a new session. If there are such
	 * writes, the client keeps the session until the state machine rejects a write.
	 */
	void sessionExpiring(long session) {
		if (this.queue.endSessionIfUnused(session)) {
			this.sessions.ended(session);
			flushSoon();
		}
	}

	private void sessionEnded(long session) {
		if (this.queue.endSession(session)) {
			this.sessions.ended(session);
			flushSoon();
		}
	}

	/**
	 * Handles the cluster's rejection of a new session by failing the waiting writes that
	 * have definitely not been applied.
	 */
	void sessionRejected(Failure failure) {
		this.queue.rejectWaiting((waiting) -> true)
			.forEach((write) -> write.fail(ExceptionTranslator.ofCommand(write.what, failure, null)));
	}

	/**
	 * Schedules another attempt to open a session after a temporary failure.
	 */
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
		this.thread.loop.scheduleOnce(this.flushPlanned, this::flush, pauseNanos);
	}

	/**
	 * Sends the waiting writes. If there is no leader or no session yet, speeds up the
	 * leader search or opens a session instead.
	 */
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
		lost.forEach((write) -> fail(write, "the client's session ended before a response was received",
				() -> ExceptionTranslator.noQuorum(write.what,
						"the client's session ended before the cluster accepted the write")));
	}

	void answered(Attempt attempt, Reply reply) {
		Failure.Code code = reply.hasFailure() ? reply.getFailure().getCode() : null;
		if (code == Failure.Code.SESSION_NOT_FOUND) {
			this.queue.retry(attempt, false, null, null);
			sessionEnded(attempt.window.session());
			flushAfter(0);
			return;
		}
		PendingWrite write = this.queue.finish(attempt, reply);
		if (write == null) {
			return;
		}
		for (Cancellation cancellation : this.queue.cancelBefore(attempt)) {
			this.thread.execute(cancellation::send);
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
			write.fail(
					unknown(write, "a retry was rejected because the session stores too many unacknowledged results"));
		}
		else {
			write.fail(ExceptionTranslator.ofCommand(write.what, reply.getFailure(), write.id()));
		}
		flushIfBlocked();
	}

	private void flushIfBlocked() {
		if (this.queue.isBlocked()) {
			flushAfter(0);
		}
	}

	void rejected(Attempt attempt, Refusal refusal) {
		PendingWrite write = attempt.write;
		switch (refusal.getCode()) {
			case QUEUE_FULL, INVALID -> {
				// The leader is responding, so reset the back-off. Otherwise, a much
				// later retry would treat all the time since the last failure as one
				// long outage.
				this.backOff.succeeded();
				// Do not retry the write. If the leader is overloaded, the caller
				// decides whether to add more load.
				if (this.queue.reject(attempt)) {
					fail(write, "a retry was rejected: " + refusal.getMessage(),
							() -> ExceptionTranslator.ofRefusal(write.what, refusal));
					flushIfBlocked();
				}
			}
			case NOT_LEADER, NO_QUORUM, UNAVAILABLE -> retry(attempt, refusal, false);
			// Any other code, including an unknown code from a newer release, does not
			// guarantee that the write was not applied.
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
			Refusal refusal = (write.refusal == null && write.failure == null) ? this.views.reasonForUnsentWrite()
					: write.refusal;
			fail(write, "no result was received within " + limit,
					() -> ExceptionTranslator.notAccepted(write.what, limit, refusal, write.failure));
			flushIfBlocked();
		}
	}

	void stopped(PendingWrite write) {
		if (this.queue.abandon(write)) {
			fail(write, "the cluster client was stopped before a response was received",
					() -> new NotAppliedException(Reason.SERVER_UNAVAILABLE,
							"%s was not applied: the cluster client was stopped".formatted(write.what), write.failure));
		}
	}

	private static void fail(PendingWrite write, String why, Supplier<ClusterException> notApplied) {
		write.fail(write.maybeApplied() ? unknown(write, why) : notApplied.get());
	}

	private static ClusterException unknown(PendingWrite write, String why) {
		Attempt last = write.attempt;
		return ExceptionTranslator.unknown(write.what,
				"the write was sent to %s, but %s".formatted((last != null) ? last.leader : "no server", why),
				write.id(), write.failure);
	}

}
