package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.ReconnectingChannel;
import io.submarine.cluster.internal.transport.ReconnectingStream;

/**
 * A stream that delivers requests to another Raft node in the order in which they were
 * sent. Responses can arrive in any order.
 */
final class RaftStream extends ReconnectingStream<RaftFrame, RaftFrame, Message> {

	private final ServerAddress peer;

	private final AtomicLong numbers = new AtomicLong();

	/**
	 * The number of requests whose callbacks have not finished yet.
	 */
	private final AtomicInteger unfinished = new AtomicInteger();

	/**
	 * The shortest round-trip time so far, in nanoseconds. Written only on the event
	 * loop.
	 */
	private volatile long minRoundTripNanos = Long.MAX_VALUE;

	private volatile long lastRoundTripNanos;

	RaftStream(ServerAddress peer, ReconnectingChannel channel, MethodDescriptor<RaftFrame, RaftFrame> method,
			long maximumPendingBytes) {
		super(channel, method, maximumPendingBytes);
		this.peer = peer;
	}

	/**
	 * Sends a request and invokes the callback exactly once. The callback runs directly
	 * on the event loop if JRaft is known not to block while handling the response.
	 * Otherwise, it runs on the executor.
	 */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		long number = this.numbers.incrementAndGet();
		long sentNanos = Clock.SYSTEM.nanoTime();
		long term = (request instanceof AppendEntriesRequest append) ? append.getTerm() : 0;
		boolean isUpToDate = request instanceof AppendEntriesRequest append && isUpToDate(append);
		this.unfinished.incrementAndGet();
		InvokeCallback counted = (response, failure) -> {
			try {
				callback.complete(response, failure);
			}
			finally {
				this.unfinished.decrementAndGet();
			}
		};
		PendingRequest<Message> pending = new PendingRequest<>(number, request.getSerializedSize(), timeoutMillis) {
			@Override
			protected void onAnswer(Message response) {
				noteRoundTrip(Clock.SYSTEM.nanoTime() - sentNanos);
				// JRaft only passes a read index on to the waiting reads. In contrast, if
				// a follower rejected a request, JRaft may lock the node and write a
				// file.
				if (type == RaftRequestType.READ_INDEX || (isAccepted(response, term) && isUpToDate
						&& (type == RaftRequestType.HEARTBEAT || isAlone(number)))) {
					counted.complete(response, null);
				}
				else {
					RaftCallbacks.run(executor, () -> counted.complete(response, null));
				}
			}

			@Override
			protected void onFailure(Status reason) {
				RaftCallbacks.fail(counted, executor, RaftStream.this.peer, reason);
			}
		};
		if (add(pending) && !send(new RaftFrame(number, type, request))) {
			fail(pending, channel().failure());
		}
	}

	private void noteRoundTrip(long nanos) {
		this.lastRoundTripNanos = nanos;
		this.minRoundTripNanos = Math.min(this.minRoundTripNanos, nanos);
	}

	/**
	 * Returns the shortest round-trip time so far in nanoseconds, or
	 * {@link Long#MAX_VALUE} if no response has been received yet.
	 */
	long minRoundTripNanos() {
		return this.minRoundTripNanos;
	}

	long lastRoundTripNanos() {
		return this.lastRoundTripNanos;
	}

	private static boolean isAccepted(Message response, long term) {
		return response instanceof AppendEntriesResponse answer && answer.getSuccess() && answer.getTerm() == term;
	}

	/**
	 * Returns whether the request shows that the follower is up to date. For a lagging
	 * follower, JRaft reads log entries from disk after a response, while holding a lock
	 * that is needed to handle every response from that follower. Such responses must not
	 * be handled on the event loop.
	 */
	private static boolean isUpToDate(AppendEntriesRequest request) {
		if (request.getEntriesCount() > 0) {
			return request.getPrevLogIndex() + request.getEntriesCount() >= request.getCommittedIndex();
		}
		// A request with data but no log entries is a probe, so the follower's position
		// is unknown. The previous log index of a heartbeat excludes the log entry that
		// is in flight, so allow for a difference of one.
		return !request.hasData() && request.getPrevLogIndex() + 1 >= request.getCommittedIndex();
	}

	/**
	 * Returns whether the given request is the most recent one and no other request is in
	 * flight. JRaft buffers a response that arrives out of order and processes it
	 * together with the preceding response. With other requests in flight, a callback
	 * could therefore also process a response that blocks.
	 */
	private boolean isAlone(long number) {
		return this.unfinished.get() == 1 && this.numbers.get() == number;
	}

	@Override
	protected void onMessage(RaftFrame response) {
		complete(response.number(), response.message());
	}

}
