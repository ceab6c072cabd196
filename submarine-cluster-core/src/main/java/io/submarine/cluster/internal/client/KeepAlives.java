package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveBatch;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.support.concurrent.BackOff;

/**
 * Sends lease renewals and member heartbeats to the current read server, which forwards
 * them to the leader. Requests that arrive while a message is in flight are batched into
 * the next message.
 * <p>
 * A lock is lost if no renewal is confirmed for a few seconds, so slow servers must not
 * cause further delays. The next message therefore does not wait long for the previous
 * one, and a response is still used after its message has timed out and been retried.
 * <p>
 * Must be used only on the client thread, except for {@link #renew} and
 * {@link #heartbeat}.
 */
final class KeepAlives {

	/**
	 * The timeout for one keep-alive message. The server may spend up to half of this
	 * time waiting for a leader.
	 */
	private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

	/**
	 * The minimum delay before a failed message is retried. The delay is harmless,
	 * because a lease's time to live is many times longer.
	 */
	private static final long MIN_PAUSE = Duration.ofMillis(100).toNanos();

	/**
	 * How long a message in flight holds back the next message.
	 */
	private static final long MAX_BATCHING = Duration.ofMillis(500).toNanos();

	private final ClientThread thread;

	private final Router router;

	private final BackOff backOff;

	private final Queue<Renewal> waiting = new ArrayDeque<>();

	/**
	 * The message in flight that holds back the next message, if any.
	 */
	private @Nullable PackedCall awaited;

	KeepAlives(ClientThread thread, Router router, BackOff backOff) {
		this.thread = thread;
		this.router = router;
		this.backOff = backOff;
	}

	CompletableFuture<List<Long>> renew(List<Long> leases, Duration limit, BooleanSupplier held) {
		if (leases.isEmpty()) {
			return CompletableFuture.completedFuture(List.of());
		}
		return add(KeepAlive.newBuilder().addAllLeaseIds(leases), limit, Duration.ZERO, held)
			.thenApply((reply) -> List.copyOf(reply.getTtlMillisList()));
	}

	/**
	 * Renews one lease by adding it to the next keep-alive message. If no message is sent
	 * within the given wait time, the renewal is sent on its own. During that wait,
	 * neither the timeout nor a client shutdown completes the returned future.
	 * @return a future with the remaining time to live in milliseconds, or 0 if the lease
	 * has expired or was revoked
	 */
	CompletableFuture<Long> renewWithOthers(long lease, Duration limit, Duration wait) {
		return add(KeepAlive.newBuilder().addLeaseIds(lease), limit, wait, () -> true)
			.thenApply((reply) -> reply.getTtlMillis(0));
	}

	CompletableFuture<HeartbeatReply> heartbeat(Heartbeat heartbeat, Duration limit) {
		return add(KeepAlive.newBuilder().addLeaseIds(heartbeat.getLeaseId()).addHeartbeats(heartbeat), limit,
				Duration.ZERO, () -> true)
			.thenApply((reply) -> new HeartbeatReply(reply.getTtlMillis(0), reply.getMemberLeaseIds(0)));
	}

	private CompletableFuture<KeepAliveReply> add(KeepAlive.Builder request, Duration limit, Duration wait,
			BooleanSupplier held) {
		Renewal renewal = new Renewal(this.thread, request.build(), limit, held);
		if (wait.isZero()) {
			this.thread.add(renewal);
		}
		this.thread.execute(() -> {
			this.waiting.add(renewal);
			if (wait.isZero()) {
				send();
			}
			else {
				// Start tracking the timeout only after the wait. Tracking it earlier
				// would wake up the client thread every 10 ms.
				this.thread.schedule(() -> {
					this.thread.add(renewal);
					send();
				}, wait.toNanos());
			}
		});
		return renewal.result;
	}

	/**
	 * Sends the queued renewals, provided that a read server is available and no other
	 * message holds them back.
	 */
	void send() {
		ServerRoute server = this.router.readServer();
		if (this.awaited != null || server == null) {
			// A scan of the whole queue for each renewal would take quadratic time.
			while (!this.waiting.isEmpty() && this.waiting.element().result.isDone()) {
				this.waiting.remove();
			}
			return;
		}
		this.waiting.removeIf((renewal) -> renewal.result.isDone() || !renewal.held.getAsBoolean());
		if (this.waiting.isEmpty()) {
			return;
		}
		KeepAliveBatch<Renewal> packed = KeepAliveBatch.from(this.waiting, (renewal) -> renewal.request);
		packed.callers().forEach((renewal) -> renewal.maybeRenewed = true);
		this.awaited = new PackedCall(server, packed);
		this.awaited.send(CallRequest.newBuilder().setKeepAlive(packed.message()));
	}

	/**
	 * One keep-alive message, which contains a batch of lease renewals and heartbeats.
	 */
	private final class PackedCall extends EngineCall {

		private final KeepAliveBatch<Renewal> packed;

		PackedCall(ServerRoute server, KeepAliveBatch<Renewal> packed) {
			super(KeepAlives.this.thread, server, ANSWER_LIMIT);
			this.packed = packed;
		}

		@Override
		Duration requestTimeout() {
			return this.limit;
		}

		/**
		 * Returns 0, because a retry does no harm, whereas waiting for a lost message
		 * could cost a lock.
		 */
		@Override
		long extensionNanos() {
			return 0;
		}

		@Override
		void waits(long now) {
			if (now - this.begin > MAX_BATCHING && stopHoldingBack()) {
				KeepAlives.this.send();
			}
		}

		private boolean stopHoldingBack() {
			boolean held = equals(KeepAlives.this.awaited);
			if (held) {
				KeepAlives.this.awaited = null;
			}
			return held;
		}

		@Override
		void answered(CallReply reply) {
			List<KeepAliveReply> replies = split(reply);
			if (replies == null) {
				KeepAlives.this.router.verify();
				retry(reply.getRefusal().getCode() == Refusal.Code.OUTCOME_UNKNOWN, null);
				return;
			}
			stopHoldingBack();
			KeepAlives.this.backOff.succeeded();
			if (reply.getKeepAlive().hasStatus()) {
				KeepAlives.this.router.statusReceived(this.server, reply.getKeepAlive().getStatus());
			}
			completeCallers(replies);
			KeepAlives.this.send();
		}

		@Override
		void answeredLate(CallReply reply) {
			List<KeepAliveReply> replies = split(reply);
			if (replies != null) {
				super.answeredLate(reply);
				completeCallers(replies);
			}
		}

		private @Nullable List<KeepAliveReply> split(CallReply reply) {
			return reply.hasKeepAlive() ? this.packed.split(reply.getKeepAlive()) : null;
		}

		private void completeCallers(List<KeepAliveReply> replies) {
			for (int i = 0; i < replies.size(); i++) {
				this.packed.callers().get(i).complete(replies.get(i));
			}
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			if (silent) {
				KeepAlives.this.router.verify();
			}
			else {
				KeepAlives.this.router.failed(this.server, failure);
			}
			retry(failure.sent(), failure);
		}

		private void retry(boolean maybeRenewed, @Nullable LinkException failure) {
			stopHoldingBack();
			for (Renewal renewal : this.packed.callers()) {
				renewal.inDoubt |= maybeRenewed;
				renewal.maybeRenewed = renewal.inDoubt;
				renewal.failure = (failure != null) ? failure : renewal.failure;
				KeepAlives.this.waiting.add(renewal);
			}
			KeepAlives.this.thread.schedule(KeepAlives.this::send,
					Math.max(MIN_PAUSE, KeepAlives.this.backOff.pause(KeepAlives.this.thread.nanoTime())));
		}

	}

	/**
	 * One caller's request: the leases to renew and the heartbeats of any members that
	 * hold those leases.
	 */
	private static final class Renewal extends Call<KeepAliveReply> {

		private final KeepAlive request;

		private final BooleanSupplier held;

		/**
		 * Whether an earlier, failed attempt may have renewed the leases.
		 */
		private boolean inDoubt;

		/**
		 * Whether the leases may have been renewed, either by an earlier attempt or by
		 * the attempt that is in flight.
		 */
		private volatile boolean maybeRenewed;

		Renewal(ClientThread thread, KeepAlive request, Duration limit, BooleanSupplier held) {
			super(thread, limit);
			this.request = request;
			this.held = held;
		}

		@Override
		void expired() {
			fail("the cluster did not respond within " + ExceptionTranslator.describe(this.limit), Reason.NO_QUORUM);
		}

		@Override
		void stopped() {
			fail("the cluster client was stopped", Reason.SERVER_UNAVAILABLE);
		}

		private void fail(String why, Reason reason) {
			List<Long> leases = this.request.getLeaseIdsList();
			fail(this.maybeRenewed
					? new OutcomeUnknownException(
							"Leases %s may or may not have been renewed: %s".formatted(leases, why), null, this.failure)
					: new NotAppliedException(reason, "Leases %s were not renewed: %s".formatted(leases, why),
							this.failure));
		}

	}

}
