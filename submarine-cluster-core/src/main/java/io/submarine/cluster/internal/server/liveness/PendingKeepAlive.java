package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;

/**
 * A request to renew leases and to report members, which waits for the leader's answer.
 *
 * @param id the request's
 * @param request the leases and heartbeats
 * @param deadlineNanos until when a server that does not lead tries to reach the leader
 * @param inDoubt whether a leader that did not answer may have carried it out
 * @param answer receives the answer or a refusal
 */
record PendingKeepAlive(long id, KeepAlive request, long deadlineNanos, boolean inDoubt, Consumer<CallReply> answer) {

	private static final long DEFAULT_TIMEOUT_MILLIS = 2000;

	/** Half of the caller's time is for the leader. */
	static PendingKeepAlive of(CallRequest request, Consumer<CallReply> answer) {
		long millis = (request.getTimeoutMillis() > 0) ? request.getTimeoutMillis() : DEFAULT_TIMEOUT_MILLIS;
		return new PendingKeepAlive(request.getId(), request.getKeepAlive(),
				Clock.SYSTEM.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis) / 2, false, answer);
	}

	/** Empties a queue. */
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
