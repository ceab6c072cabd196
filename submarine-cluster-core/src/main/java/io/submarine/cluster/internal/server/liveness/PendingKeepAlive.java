package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * A keep-alive request that is waiting for the leader's response. The request renews
 * leases and carries member heartbeats.
 *
 * @param id the ID of the request, which is copied to the response
 * @param request the leases to renew and the member heartbeats
 * @param deadlineNanos the time until which a server that is not the leader keeps trying
 * to reach the leader
 * @param inDoubt whether the request was sent to a leader that did not respond but may
 * have processed it
 * @param answer receives the response or a rejection
 */
record PendingKeepAlive(long id, KeepAlive request, long deadlineNanos, boolean inDoubt, Consumer<CallReply> answer) {

	private static final long DEFAULT_TIMEOUT_MILLIS = 2000;

	/**
	 * Creates a pending request whose deadline for reaching the leader is half of the
	 * caller's timeout. The other half is left for the leader to respond.
	 */
	static PendingKeepAlive of(CallRequest request, Clock clock, Consumer<CallReply> answer) {
		long millis = (request.getTimeoutMillis() > 0) ? request.getTimeoutMillis() : DEFAULT_TIMEOUT_MILLIS;
		return new PendingKeepAlive(request.getId(), request.getKeepAlive(),
				clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis) / 2, false, answer);
	}

	/**
	 * Removes and returns all requests in the queue.
	 */
	static List<PendingKeepAlive> takeAll(Queue<PendingKeepAlive> queue) {
		List<PendingKeepAlive> all = new ArrayList<>();
		for (PendingKeepAlive next = queue.poll(); next != null; next = queue.poll()) {
			all.add(next);
		}
		return all;
	}

	PendingKeepAlive putInDoubt() {
		return new PendingKeepAlive(this.id, this.request, this.deadlineNanos, true, this.answer);
	}

	void complete(KeepAliveReply reply) {
		this.answer.accept(CallReply.newBuilder().setId(this.id).setKeepAlive(reply).build());
	}

	void refuse(Refusal refusal) {
		Refusal known = this.inDoubt ? RequestRefusals.outcomeUnknown(refusal.getMessage()) : refusal;
		this.answer.accept(CallReply.newBuilder().setId(this.id).setRefusal(known).build());
	}

}
