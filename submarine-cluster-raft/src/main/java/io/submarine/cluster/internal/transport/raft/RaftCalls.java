package io.submarine.cluster.internal.transport.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;

import io.submarine.cluster.internal.protocol.CommitNotice;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.Link;
import io.submarine.cluster.internal.transport.LinkFailure;
import io.submarine.cluster.internal.transport.PendingCall;
import io.submarine.cluster.internal.transport.raft.FollowerPacing.Append;

/**
 * Sends the requests to one other Raft node, and chooses the thread for each response.
 * <p>
 * Log entries and snapshot files have a lane of their own. Heartbeats, votes and reads
 * therefore never wait behind them, not even in the buffers of the operating system.
 */
final class RaftCalls implements FollowerPacing.Sender {

	static final int LANES = 2;

	private static final int CONTROL = 0;

	private static final int BULK = 1;

	private final Link link;

	private final long maximumPendingBytes;

	/** The number of requests with log entries or probes that have been sent. */
	private final AtomicLong appends = new AtomicLong();

	/** The number of those requests whose callbacks have not finished yet. */
	private final AtomicInteger unfinished = new AtomicInteger();

	/** The shortest round trip of a heartbeat. Written only on the event loop. */
	private volatile long minRoundTripNanos = Long.MAX_VALUE;

	private volatile long lastRoundTripNanos;

	RaftCalls(Link link, long maximumPendingBytes) {
		this.link = link;
		this.maximumPendingBytes = maximumPendingBytes;
	}

	/**
	 * Sends a request and invokes the callback exactly once. The callback runs directly
	 * on the event loop if JRaft is known not to block while handling the response.
	 * Otherwise, it runs on the executor.
	 */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		boolean append = type == RaftRequestType.APPEND_ENTRIES;
		long number = append ? this.appends.incrementAndGet() : 0;
		InvokeCallback counted = append ? counted(callback) : callback;
		long sentNanos = Clock.SYSTEM.nanoTime();
		long term = (request instanceof AppendEntriesRequest entries) ? entries.getTerm() : 0;
		boolean isUpToDate = request instanceof AppendEntriesRequest entries && isUpToDate(entries);
		PendingCall<Message> call = new PendingCall<>(type.frameType(), request, type.response().getParserForType(),
				Math.max(1, timeoutMillis)) {

			@Override
			protected void onAnswer(Message response) {
				if (type == RaftRequestType.HEARTBEAT) {
					noteRoundTrip(Clock.SYSTEM.nanoTime() - sentNanos);
				}
				// JRaft only passes a read index on to the waiting reads. In contrast, if
				// a follower rejected a request, JRaft may lock the node and write a
				// file.
				if (type == RaftRequestType.READ_INDEX
						|| (isAccepted(response, term) && isUpToDate && (!append || isAlone(number)))) {
					counted.complete(response, null);
				}
				else {
					RaftCallbacks.run(executor, () -> counted.complete(response, null));
				}
			}

			@Override
			protected void onFailure(LinkFailure failure, boolean sent) {
				RaftCallbacks.fail(counted, executor, failure);
			}

		};
		this.link.call(lane(type), call, this.maximumPendingBytes);
	}

	/** Sends a small message that receives no response, and may be lost. */
	void send(RaftRequestType type, Message message) {
		this.link.send(lane(type), type.frameType(), message);
	}

	@Override
	public void append(Append append) {
		invoke(RaftRequestType.APPEND_ENTRIES, append.request(), append.callback(), append.executor(),
				append.timeoutMillis());
	}

	@Override
	public void announce(CommitNotice notice) {
		send(RaftRequestType.COMMIT_NOTICE, notice);
	}

	private static int lane(RaftRequestType type) {
		return type.isBulk() ? BULK : CONTROL;
	}

	private InvokeCallback counted(InvokeCallback callback) {
		this.unfinished.incrementAndGet();
		return (response, failure) -> {
			try {
				callback.complete(response, failure);
			}
			finally {
				this.unfinished.decrementAndGet();
			}
		};
	}

	private void noteRoundTrip(long nanos) {
		this.lastRoundTripNanos = nanos;
		this.minRoundTripNanos = Math.min(this.minRoundTripNanos, nanos);
	}

	/**
	 * Returns the shortest round trip of a heartbeat in nanoseconds, or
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
		return this.unfinished.get() == 1 && this.appends.get() == number;
	}

}
