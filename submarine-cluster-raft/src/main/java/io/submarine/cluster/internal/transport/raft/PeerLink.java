package io.submarine.cluster.internal.transport.raft;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.Link;
import io.submarine.cluster.internal.transport.LinkFailure;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.raft.FollowerPacing.Append;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing connection from the local Raft node to one other node, and what it reveals
 * about the state of that node.
 */
final class PeerLink {

	/**
	 * The maximum time that JRaft waits for the first connection attempt. The time is
	 * short because JRaft holds the node's lock while it waits.
	 */
	static final Duration FIRST_ATTEMPT = Duration.ofMillis(250);

	/**
	 * The time that a restarted server is allowed between opening its port and responding
	 * to the leader.
	 */
	private static final Duration START = Duration.ofSeconds(30);

	/**
	 * The divisor that limits the pending requests of a lane to a fraction of the maximum
	 * heap size. A size limit is needed because JRaft limits only the number of requests,
	 * and a single log entry can be several megabytes.
	 */
	private static final int HEAP_PER_LINK = 16;

	private final Link link;

	private final RaftCalls calls;

	private final FollowerPacing pacing;

	private final AtomicBoolean awaited = new AtomicBoolean();

	/**
	 * Whether the peer has announced a graceful shutdown and has not reconnected since.
	 */
	private volatile boolean stopped;

	private volatile boolean wasUp;

	/**
	 * The monotonic time at which the connection was reestablished after the peer's
	 * graceful shutdown, or {@code null} if the most recent connection did not follow a
	 * graceful shutdown.
	 */
	private volatile @Nullable Long returnedNanos;

	/**
	 * A connection to the peer in the client role. It is open only while the peer does
	 * not recognize this instance as a server.
	 */
	@GuardedBy("this")
	private @Nullable Connection asClient;

	/**
	 * The ID of the last request that was sent over the client connection.
	 */
	@GuardedBy("this")
	private long lastRequestId;

	PeerLink(ServerAddress address, EventLoop loop, TransportSettings settings, Identity self, Runnable onConnected,
			Link.FailureListener onFailure, Predicate<LogId> hasMajority) {
		this.link = new Link(address, self, RaftCalls.LANES, loop, settings, () -> {
			this.returnedNanos = this.stopped ? Clock.SYSTEM.nanoTime() : null;
			this.stopped = false;
			this.wasUp = true;
			onConnected.run();
		}, onFailure);
		long maximumBytes = Math.min(settings.links().maximumPendingBytes(),
				Runtime.getRuntime().maxMemory() / HEAP_PER_LINK);
		this.calls = new RaftCalls(this.link, maximumBytes);
		this.pacing = new FollowerPacing(this.calls, hasMajority,
				(task) -> this.link.schedule(task, FollowerPacing.DELAY_NANOS), Clock.SYSTEM);
		this.link.open();
	}

	FollowerPacing pacing() {
		return this.pacing;
	}

	boolean isDown() {
		// A peer that does not recognize this instance as a server is not considered
		// down, because its report is still available over a client connection.
		return this.link.isDown() && !this.link.isRejectedAsServer();
	}

	boolean isAbsent() {
		return this.link.hasFailed() && isDown();
	}

	/**
	 * Returns the address of the server that was reached instead of the intended peer, or
	 * {@code null} if no other server was reached.
	 */
	@Nullable String wrongServer() {
		return this.link.wrongServer();
	}

	boolean wasNeverUp() {
		return !this.wasUp;
	}

	void onPeerStopping() {
		this.stopped = true;
	}

	/**
	 * Returns whether the peer has shut down gracefully and is either still down or
	 * reconnected so recently that it may still be loading its data.
	 */
	boolean isRestarting() {
		Long returned = this.returnedNanos;
		return this.stopped || (returned != null && isUp() && Clock.SYSTEM.nanoTime() - returned < START.toNanos());
	}

	/**
	 * Describes the configuration mismatch that prevents the two servers from connecting,
	 * or returns {@code null} if there is none.
	 */
	@Nullable String refusal() {
		LinkFailure failure = this.link.failure();
		return (isDown() && failure.isRefusal()) ? failure.message() : null;
	}

	boolean isUp() {
		return this.link.isUp();
	}

	/**
	 * Returns the shortest heartbeat round-trip time so far, in nanoseconds. It is the
	 * best estimate of the network latency, because heartbeats involve no disk I/O and
	 * the fastest one was delayed least by CPU contention.
	 */
	long roundTripNanos() {
		return this.calls.minRoundTripNanos();
	}

	/**
	 * Returns by how much the latest heartbeat round trip exceeded the shortest one, in
	 * nanoseconds, or {@link Long#MAX_VALUE} if the peer is down or has not responded
	 * yet.
	 */
	long delayNanos() {
		long shortest = roundTripNanos();
		return (isUp() && shortest != Long.MAX_VALUE) ? this.calls.lastRoundTripNanos() - shortest : Long.MAX_VALUE;
	}

	/**
	 * Waits for the result of the first connection attempt. Only the first invocation
	 * waits, so that a peer that is down does not block the JRaft node repeatedly.
	 */
	void awaitFirstAttempt() throws InterruptedException {
		if (this.awaited.compareAndSet(false, true)) {
			this.link.awaitFirstAttempt(FIRST_ATTEMPT);
		}
	}

	/**
	 * Sends a request to the peer and invokes the callback exactly once. The callback
	 * runs on the executor, unless it is known not to block, in which case it runs on the
	 * event loop.
	 */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		if (!isUp()) {
			RaftCallbacks.fail(callback, executor, this.link.failure());
		}
		else if (type == RaftRequestType.APPEND_ENTRIES) {
			this.pacing.append(new Append((AppendEntriesRequest) request, callback, executor, timeoutMillis));
		}
		else {
			this.calls.invoke(type, request, callback, executor, timeoutMillis);
		}
	}

	/** Sends a small message that receives no response, and may be lost. */
	void send(RaftRequestType type, Message message) {
		this.calls.send(type, message);
	}

	/**
	 * Sends a keep-alive request and notifies the receiver exactly once.
	 */
	void relay(CallRequest request, ReplyReceiver receiver) {
		if (!isUp()) {
			receiver.onFailure(new LinkException(this.link.failure().message(), false, null));
			return;
		}
		invoke(RaftRequestType.KEEP_ALIVE, request, (response, failure) -> {
			if (response instanceof CallReply reply) {
				receiver.onReply(reply);
			}
			else {
				receiver.onFailure(new LinkException(String.valueOf(failure.getMessage()), true, failure));
			}
		}, Runnable::run, request.getTimeoutMillis());
	}

	/**
	 * Requests the peer's report in the client role if the peer does not accept this
	 * server's certificate as a server certificate. This allows a server that has not
	 * been added yet, or that has been removed, to learn its membership status.
	 * @return {@code false} if the peer has not rejected this server, in which case no
	 * request is sent
	 */
	synchronized boolean requestReportIfRejected(ServerReport own, Supplier<Connection> connect,
			Consumer<ServerReport> answer, int timeoutMillis) {
		if (!this.link.isRejectedAsServer()) {
			closeClient();
			return false;
		}
		if (this.asClient == null) {
			this.asClient = connect.get();
		}
		CallRequest request = CallRequest.newBuilder()
			.setId(++this.lastRequestId)
			.setTimeoutMillis(timeoutMillis)
			.setStatus(StatusQuery.newBuilder().setWithReport(true).setFromVoter(own.getHasData() && own.getHasVote()))
			.build();
		this.asClient.call(request, new ReplyReceiver() {

			@Override
			public void onReply(CallReply reply) {
				if (reply.getStatus().hasReport()) {
					answer.accept(reply.getStatus().getReport());
				}
			}

			@Override
			public void onFailure(LinkException failure) {
				// Ignore the failure. Without a report, the peer is treated as
				// unresponsive.
			}

		});
		return true;
	}

	private synchronized void closeClient() {
		if (this.asClient != null) {
			this.asClient.close();
			this.asClient = null;
		}
	}

	void close() {
		this.link.close();
		closeClient();
	}

}
