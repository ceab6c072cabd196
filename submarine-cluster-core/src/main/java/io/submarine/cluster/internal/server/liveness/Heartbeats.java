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
 * Handles keep-alive requests on the leader, and responds only after leadership has been
 * confirmed.
 * <p>
 * A successful response guarantees that the lease remains valid for its full time to
 * live, measured from the time of the request. A later leader honors that guarantee,
 * because it restarts the time to live of every lease when it is elected. This only works
 * if the later leader is elected after the request, so the server waits until a majority
 * has confirmed that it was still the leader after the request arrived. The confirmation
 * does not depend on clocks or on the election timeout.
 * <p>
 * One confirmation round covers all requests of a tick. This class is thread-safe.
 */
final class Heartbeats {

	/**
	 * The timeout for confirming leadership. The timeout is generous, because a renewal
	 * that is rejected while the followers are merely slow can cost a lock. If the
	 * followers are down, the leader steps down earlier and rejects the waiting requests.
	 */
	private static final long CONFIRMATION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final Supplier<@Nullable Refusal> notLeading;

	private final Consumer<PendingRead> confirmLeadership;

	private final Leases leases;

	private final MemberTracker members;

	private final IntConsumer received;

	private final Queue<PendingKeepAlive> waiting = new ConcurrentLinkedQueue<>();

	/**
	 * Creates a handler that renews the given leases.
	 * @param notLeading supplies the reason why this server cannot respond as the leader,
	 * or {@code null} if it can
	 * @param confirmLeadership lets a read proceed once a majority has confirmed that
	 * this server is the leader
	 * @param received receives the number of member heartbeats in each successfully
	 * handled request
	 */
	Heartbeats(Supplier<@Nullable Refusal> notLeading, Consumer<PendingRead> confirmLeadership, Leases leases,
			MemberTracker members, IntConsumer received) {
		this.notLeading = notLeading;
		this.confirmLeadership = confirmLeadership;
		this.leases = leases;
		this.members = members;
		this.received = received;
	}

	/**
	 * Queues a request to be handled after the next tick, or rejects it immediately if
	 * this server cannot respond as the leader.
	 */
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

	/**
	 * Starts a leadership confirmation for the queued requests, and responds to them when
	 * it completes.
	 */
	void tick(long nowNanos) {
		List<PendingKeepAlive> all = PendingKeepAlive.takeAll(this.waiting);
		if (!all.isEmpty()) {
			this.confirmLeadership.accept(new PendingRead(nowNanos + CONFIRMATION_TIMEOUT_NANOS,
					() -> all.forEach(this::answer), (refusal) -> all.forEach((request) -> request.refuse(refusal))));
		}
	}

	private void answer(PendingKeepAlive pending) {
		KeepAliveReply reply = renew(pending.request());
		if (reply == null) {
			// This server has lost leadership and must not confirm a renewal, because an
			// expiry command that it proposed as the leader may still be committed.
			Refusal refusal = this.notLeading.get();
			pending.refuse((refusal != null) ? refusal : RequestRefusals.notLeader(null));
			return;
		}
		pending.complete(reply);
	}

	/**
	 * Applies a request for which leadership has been confirmed. Returns {@code null} if
	 * this server is no longer the leader.
	 */
	@Nullable KeepAliveReply renew(KeepAlive request) {
		List<Long> ttls = this.leases.renew(request.getLeaseIdsList());
		if (ttls == null) {
			return null;
		}
		KeepAliveReply.Builder reply = KeepAliveReply.newBuilder().addAllTtlMillis(ttls);
		request.getHeartbeatsList().forEach((heartbeat) -> reply.addMemberLeaseIds(this.members.heartbeat(heartbeat)));
		if (request.getHeartbeatsCount() > 0) {
			this.received.accept(request.getHeartbeatsCount());
		}
		return reply.build();
	}

}
