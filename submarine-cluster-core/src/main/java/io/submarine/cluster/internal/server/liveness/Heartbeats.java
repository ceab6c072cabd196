package io.submarine.cluster.internal.server.liveness;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.read.PendingRead;
import org.jspecify.annotations.Nullable;

/**
 * Answers keep-alive requests while this server certainly leads.
 * <p>
 * An answer promises that the lease lives for its full time from the moment of the
 * request. A later leader keeps that promise, because it gives every lease its full time
 * from its election. So the server answers only after a majority has confirmed that it
 * led after the request. One round confirms all requests of a tick. No clock and no
 * election timeout is involved. Requests arrive on any thread; one thread calls
 * {@link #tick}.
 */
final class Heartbeats {

	/** Other servers wait twice as long for the answer. */
	private static final long CONFIRMATION_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private final Supplier<@Nullable Refusal> notLeading;

	private final Consumer<PendingRead> confirmLeadership;

	private final Leases leases;

	private final MemberTracker members;

	private final IntConsumer received;

	private final Queue<PendingKeepAlive> waiting = new ConcurrentLinkedQueue<>();

	/**
	 * Answers requests from the given leases.
	 * @param notLeading why this server cannot answer as the leader; {@code null} if it
	 * can
	 * @param confirmLeadership lets a read proceed when a majority has confirmed that
	 * this server leads
	 * @param received receives the number of members in each answered request
	 */
	Heartbeats(Supplier<@Nullable Refusal> notLeading, Consumer<PendingRead> confirmLeadership, Leases leases,
			MemberTracker members, IntConsumer received) {
		this.notLeading = notLeading;
		this.confirmLeadership = confirmLeadership;
		this.leases = leases;
		this.members = members;
		this.received = received;
	}

	/** Refuses a request, or answers it after the next tick. */
	void take(PendingKeepAlive request) {
		Refusal refusal = this.notLeading.get();
		if (refusal != null) {
			request.refuse(refusal);
		}
		else {
			this.waiting.add(request);
		}
	}

	boolean isEmpty() {
		return this.waiting.isEmpty();
	}

	/** Begins to confirm the requests that wait. */
	void tick(long nowNanos) {
		List<PendingKeepAlive> all = PendingKeepAlive.takeAll(this.waiting);
		if (!all.isEmpty()) {
			this.confirmLeadership.accept(new PendingRead(nowNanos + CONFIRMATION_TIMEOUT_NANOS,
					() -> all.forEach(this::answer), (refusal) -> all.forEach((request) -> request.refuse(refusal))));
		}
	}

	private void answer(PendingKeepAlive pending) {
		KeepAlive request = pending.request();
		List<Long> ttls = this.leases.renew(request.getLeaseIdsList());
		if (ttls == null) {
			// A command that this server proposed as leader may still end a lease.
			Refusal refusal = this.notLeading.get();
			pending.refuse((refusal != null) ? refusal : RequestRefusals.notLeader(null));
			return;
		}
		KeepAliveReply.Builder reply = KeepAliveReply.newBuilder().addAllTtlMillis(ttls);
		request.getHeartbeatsList().forEach((heartbeat) -> reply.addMemberLeaseIds(this.members.heartbeat(heartbeat)));
		if (request.getHeartbeatsCount() > 0) {
			this.received.accept(request.getHeartbeatsCount());
		}
		pending.complete(reply.build());
	}

}
