package io.submarine.cluster.internal.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * Combines the keep-alive requests of several callers into one message, and splits the
 * reply among those callers.
 *
 * @param <T> the type that represents a caller
 */
public final class KeepAliveBatch<T> {

	/**
	 * No more callers are added once a batch contains this many leases. A caller's
	 * request is never split, so the last request can take the batch above this number.
	 */
	private static final int MAX_LEASES = 10_000;

	private static final int MAX_BYTES = 512 * 1024;

	private final List<T> callers = new ArrayList<>();

	private final List<KeepAlive> requests = new ArrayList<>();

	private final KeepAlive.Builder message = KeepAlive.newBuilder();

	private KeepAliveBatch() {
	}

	/**
	 * Creates a batch by removing callers from the head of a queue until the message is
	 * full or the queue is empty.
	 * @param <T> the type that represents a caller
	 * @param waiting the queue of waiting callers
	 * @param request a function that returns a caller's keep-alive request
	 * @return the batch, which is empty if the queue was empty
	 */
	public static <T> KeepAliveBatch<T> from(Queue<T> waiting, Function<T, KeepAlive> request) {
		KeepAliveBatch<T> batch = new KeepAliveBatch<>();
		int bytes = 0;
		while (batch.message.getLeaseIdsCount() < MAX_LEASES && bytes < MAX_BYTES) {
			T caller = waiting.poll();
			if (caller == null) {
				break;
			}
			KeepAlive next = request.apply(caller);
			batch.callers.add(caller);
			batch.requests.add(next);
			batch.message.addAllLeaseIds(next.getLeaseIdsList()).addAllHeartbeats(next.getHeartbeatsList());
			bytes += next.getSerializedSize();
		}
		return batch;
	}

	/**
	 * Returns the callers whose requests are in this batch.
	 * @return the callers, in queue order
	 */
	public List<T> callers() {
		return this.callers;
	}

	/**
	 * Returns the message that combines all requests in this batch.
	 * @return the message builder, on which the sender can set further fields
	 */
	public KeepAlive.Builder message() {
		return this.message;
	}

	/**
	 * Splits the reply to the combined message into one reply per caller.
	 * @param reply the reply to the combined message
	 * @return the replies in the order of {@link #callers()}, or {@code null} if the
	 * number of leases or heartbeats in the reply does not match the message
	 */
	public @Nullable List<KeepAliveReply> split(KeepAliveReply reply) {
		if (reply.getTtlMillisCount() != this.message.getLeaseIdsCount()
				|| reply.getMemberLeaseIdsCount() != this.message.getHeartbeatsCount()) {
			return null;
		}
		List<KeepAliveReply> replies = new ArrayList<>(this.requests.size());
		int lease = 0;
		int heartbeat = 0;
		for (KeepAlive request : this.requests) {
			int nextLease = lease + request.getLeaseIdsCount();
			int nextHeartbeat = heartbeat + request.getHeartbeatsCount();
			replies.add(KeepAliveReply.newBuilder()
				.addAllTtlMillis(reply.getTtlMillisList().subList(lease, nextLease))
				.addAllMemberLeaseIds(reply.getMemberLeaseIdsList().subList(heartbeat, nextHeartbeat))
				.build());
			lease = nextLease;
			heartbeat = nextHeartbeat;
		}
		return replies;
	}

}
