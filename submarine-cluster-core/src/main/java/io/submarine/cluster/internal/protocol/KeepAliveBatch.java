package io.submarine.cluster.internal.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * The keep-alive requests of several callers, sent as one message.
 *
 * @param <T> a caller
 */
public final class KeepAliveBatch<T> {

	/** The maximum number of leases, unless a single caller has more. */
	private static final int MAX_LEASES = 10_000;

	private static final int MAX_BYTES = 512 * 1024;

	private final List<T> callers = new ArrayList<>();

	private final List<KeepAlive> requests = new ArrayList<>();

	private final KeepAlive.Builder message = KeepAlive.newBuilder();

	private KeepAliveBatch() {
	}

	/**
	 * Removes as many callers from a queue as fit into one message.
	 * @param <T> a caller
	 * @param waiting the callers, in their order
	 * @param request returns the request of a caller
	 * @return their requests; empty if the queue is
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
	 * Returns the callers.
	 * @return in the order of the queue
	 */
	public List<T> callers() {
		return this.callers;
	}

	/**
	 * Returns the message with all requests.
	 * @return a builder, for the caller to complete
	 */
	public KeepAlive.Builder message() {
		return this.message;
	}

	/**
	 * Divides the reply to the message among the callers.
	 * @param reply the reply
	 * @return one reply for each caller, in order; {@code null} if it does not match the
	 * message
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
