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
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.transport.ReconnectingChannel;
import io.submarine.cluster.internal.transport.ReconnectingStream;

/** Sends requests to another Raft node in their order. Responses come in any order. */
final class RaftStream extends ReconnectingStream<RaftFrame, RaftFrame, Message> {

	private final ServerAddress peer;

	private final AtomicLong numbers = new AtomicLong();

	/** The requests whose callbacks have not returned yet. */
	private final AtomicInteger unfinished = new AtomicInteger();

	/** Written by the event loop only. */
	private volatile long minRoundTripNanos = Long.MAX_VALUE;

	RaftStream(ServerAddress peer, ReconnectingChannel channel, MethodDescriptor<RaftFrame, RaftFrame> method,
			long maximumPendingBytes) {
		super(channel, method, maximumPendingBytes);
		this.peer = peer;
	}

	/**
	 * Calls the callback once: on the event loop if it cannot block, otherwise on the
	 * executor.
	 */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		long number = this.numbers.incrementAndGet();
		long sentNanos = Clock.SYSTEM.nanoTime();
		long term = (request instanceof AppendEntriesRequest append) ? append.getTerm() : 0;
		boolean keepsUp = request instanceof AppendEntriesRequest append && keepsUp(append);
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
				// After a rejection, JRaft may lock its node and write a file.
				if (isAccepted(response, term) && keepsUp && (type == RaftRequestType.HEARTBEAT || isAlone(number))) {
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
		this.minRoundTripNanos = Math.min(this.minRoundTripNanos, nanos);
	}

	/** The shortest time until a response so far; the largest long before the first. */
	long minRoundTripNanos() {
		return this.minRoundTripNanos;
	}

	private static boolean isAccepted(Message response, long term) {
		return response instanceof AppendEntriesResponse answer && answer.getSuccess() && answer.getTerm() == term;
	}

	/**
	 * Whether a request is for a follower that keeps up. For any other, JRaft reads
	 * entries from disk: after a response, and under a lock that each response needs.
	 */
	private static boolean keepsUp(AppendEntriesRequest request) {
		if (request.getEntriesCount() > 0) {
			return request.getPrevLogIndex() + request.getEntriesCount() >= request.getCommittedIndex();
		}
		// A probe has data. A heartbeat does not count the entry that is in flight.
		return !request.hasData() && request.getPrevLogIndex() + 1 >= request.getCommittedIndex();
	}

	/**
	 * Whether no other request is in flight or was sent later. JRaft keeps a response
	 * that comes too early, and handles it together with the one before.
	 */
	private boolean isAlone(long number) {
		return this.unfinished.get() == 1 && this.numbers.get() == number;
	}

	@Override
	protected void onMessage(RaftFrame response) {
		complete(response.number(), response.message());
	}

}
