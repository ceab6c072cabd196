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
import io.submarine.cluster.internal.transport.ReconnectingChannel;
import io.submarine.cluster.internal.transport.ReconnectingStream;

/** Sends requests to another Raft node in their order. Responses come in any order. */
final class RaftStream extends ReconnectingStream<RaftFrame, RaftFrame, Message> {

	private final ServerAddress peer;

	private final AtomicLong numbers = new AtomicLong();

	/** The requests whose callbacks have not returned yet. */
	private final AtomicInteger unfinished = new AtomicInteger();

	RaftStream(ServerAddress peer, ReconnectingChannel channel, MethodDescriptor<RaftFrame, RaftFrame> method,
			long maximumPendingBytes) {
		super(channel, method, maximumPendingBytes);
		this.peer = peer;
	}

	/**
	 * Calls the callback once: on the event loop if a follower that keeps up has accepted
	 * entries, otherwise on the executor.
	 */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		long number = this.numbers.incrementAndGet();
		long term = termOfNewestEntries(request);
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
				if (cannotBlock(term, response)) {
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

	/**
	 * The term of a request whose entries reach the end of the committed log; 0 for any
	 * other request.
	 */
	private static long termOfNewestEntries(Message request) {
		return (request instanceof AppendEntriesRequest entries && entries.getEntriesCount() > 0
				&& entries.getPrevLogIndex() + entries.getEntriesCount() >= entries.getCommittedIndex())
						? entries.getTerm() : 0;
	}

	/**
	 * Whether JRaft handles a response without blocking. After a rejection it may lock
	 * its node and write a file. For a follower that is behind, or has more requests in
	 * flight, it may read the next entries from disk.
	 */
	private boolean cannotBlock(long term, Message response) {
		return term != 0 && response instanceof AppendEntriesResponse answer && answer.getSuccess()
				&& answer.getTerm() == term && this.unfinished.get() == 1;
	}

	@Override
	protected void onMessage(RaftFrame response) {
		complete(response.number(), response.message());
	}

}
