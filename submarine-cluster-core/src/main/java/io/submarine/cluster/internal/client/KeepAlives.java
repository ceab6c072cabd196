package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.concurrent.BackOff;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveBatch;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases and carries the heartbeats of members to the server in use, which
 * forwards them to the leader. While one message is in flight, further requests wait for
 * the next. Confined to the client's thread, but for {@link #renew} and
 * {@link #heartbeat}.
 */
final class KeepAlives {

	/** The server may wait for a leader for half of this time. */
	private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

	/** A lease lives many times as long. */
	private static final long MIN_PAUSE = Duration.ofMillis(100).toNanos();

	private final ClientThread thread;

	private final Router router;

	private final BackOff backOff;

	private final Queue<Renewal> waiting = new ArrayDeque<>();

	private boolean inFlight;

	KeepAlives(ClientThread thread, Router router, BackOff backOff) {
		this.thread = thread;
		this.router = router;
		this.backOff = backOff;
	}

	CompletableFuture<List<Long>> renew(List<Long> leases, Duration limit) {
		if (leases.isEmpty()) {
			return CompletableFuture.completedFuture(List.of());
		}
		return add(KeepAlive.newBuilder().addAllLeaseIds(leases), limit, Duration.ZERO)
			.thenApply((reply) -> List.copyOf(reply.getTtlMillisList()));
	}

	/**
	 * Renews one lease with the next message, or alone after a while. Until then, neither
	 * its time limit nor a stop of the client completes the result.
	 * @return the remaining time to live in milliseconds; 0 if the lease has ended
	 */
	CompletableFuture<Long> renewWithOthers(long lease, Duration limit, Duration wait) {
		return add(KeepAlive.newBuilder().addLeaseIds(lease), limit, wait).thenApply((reply) -> reply.getTtlMillis(0));
	}

	CompletableFuture<HeartbeatReply> heartbeat(Heartbeat heartbeat, Duration limit) {
		return add(KeepAlive.newBuilder().addLeaseIds(heartbeat.getLeaseId()).addHeartbeats(heartbeat), limit,
				Duration.ZERO)
			.thenApply((reply) -> new HeartbeatReply(reply.getTtlMillis(0), reply.getMemberLeaseIds(0)));
	}

	private CompletableFuture<KeepAliveReply> add(KeepAlive.Builder request, Duration limit, Duration wait) {
		Renewal renewal = new Renewal(this.thread, request.build(), limit);
		if (wait.isZero()) {
			this.thread.add(renewal);
		}
		this.thread.execute(() -> {
			this.waiting.add(renewal);
			if (wait.isZero()) {
				send();
			}
			else {
				// To watch its time limit before would wake the thread every 10 ms.
				this.thread.schedule(() -> {
					this.thread.add(renewal);
					send();
				}, wait.toNanos());
			}
		});
		return renewal.result;
	}

	/** Sends what waits, if there is a server and no message is in flight. */
	void send() {
		ServerRoute server = this.router.used();
		this.waiting.removeIf((renewal) -> renewal.result.isDone());
		if (this.inFlight || server == null || this.waiting.isEmpty()) {
			return;
		}
		KeepAliveBatch<Renewal> packed = KeepAliveBatch.from(this.waiting, (renewal) -> renewal.request);
		packed.callers().forEach((renewal) -> renewal.maybeRenewed = true);
		this.inFlight = true;
		new PackedCall(server, packed).send(CallRequest.newBuilder().setKeepAlive(packed.message()));
	}

	/** All renewals and heartbeats of one message. */
	private final class PackedCall extends EngineCall {

		private final KeepAliveBatch<Renewal> packed;

		PackedCall(ServerRoute server, KeepAliveBatch<Renewal> packed) {
			super(KeepAlives.this.thread, server, ANSWER_LIMIT);
			this.packed = packed;
		}

		@Override
		void answered(CallReply reply) {
			List<KeepAliveReply> replies = reply.hasKeepAlive() ? this.packed.split(reply.getKeepAlive()) : null;
			if (replies == null) {
				KeepAlives.this.router.verify();
				retry(reply.getRefusal().getCode() == Refusal.Code.OUTCOME_UNKNOWN, null);
				return;
			}
			KeepAlives.this.inFlight = false;
			KeepAlives.this.backOff.succeeded();
			if (reply.getKeepAlive().hasStatus()) {
				KeepAlives.this.router.statusReceived(this.server, reply.getKeepAlive().getStatus());
			}
			for (int i = 0; i < replies.size(); i++) {
				this.packed.callers().get(i).complete(replies.get(i));
			}
			KeepAlives.this.send();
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
			KeepAlives.this.inFlight = false;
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

	/** The leases of one caller, and the heartbeats of members that hold some of them. */
	private static final class Renewal extends Call<KeepAliveReply> {

		private final KeepAlive request;

		/** Whether an earlier attempt may have renewed them. */
		private boolean inDoubt;

		/** The same, or an attempt is in flight. */
		private volatile boolean maybeRenewed;

		Renewal(ClientThread thread, KeepAlive request, Duration limit) {
			super(thread, limit);
			this.request = request;
		}

		@Override
		void expired() {
			fail("no leader answered within " + ExceptionTranslator.describe(this.limit), Reason.NO_QUORUM);
		}

		@Override
		void stopped() {
			fail("this client is stopped", Reason.SERVER_UNAVAILABLE);
		}

		private void fail(String why, Reason reason) {
			List<Long> leases = this.request.getLeaseIdsList();
			fail(this.maybeRenewed
					? new OutcomeUnknownException("leases %s may be renewed: %s".formatted(leases, why), null,
							this.failure)
					: new NotAppliedException(reason, "leases %s not renewed: %s".formatted(leases, why),
							this.failure));
		}

	}

}
