package io.submarine.cluster.internal.transport.raft;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.ReconnectingChannel;
import io.submarine.cluster.internal.transport.StatusTranslator;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;

/**
 * A Raft node's connection to another node. Entries and ReadIndex requests share a stream
 * that keeps their order. If they were separate calls, HTTP/2 would let small requests
 * overtake large ones, and the other node would reject them. Heartbeats have a stream of
 * their own, so that they do not wait behind entries: each linearizable read needs a
 * round of them. All other requests are separate calls.
 */
final class PeerLink {

	/**
	 * The maximum time that JRaft waits for a connection. It holds its node's lock
	 * meanwhile.
	 */
	static final Duration FIRST_ATTEMPT = Duration.ofMillis(250);

	/** The time that a server may take from opening its port to answering its leader. */
	private static final Duration START = Duration.ofSeconds(30);

	/** JRaft limits only the number of requests, and one entry may have megabytes. */
	private static final int HEAP_PER_LINK = 16;

	private final ServerAddress address;

	private final ReconnectingChannel channel;

	private final RaftStream entries;

	private final RaftStream heartbeats;

	private final AtomicBoolean awaited = new AtomicBoolean();

	/** Whether the peer has announced its stop, and has not been connected since. */
	private volatile boolean stopped;

	/**
	 * When the peer was connected again after that; {@code null} if it was lost since.
	 */
	private volatile @Nullable Long returnedNanos;

	/** Open while the peer rejects this server. Guarded by this. */
	private @Nullable Connection asClient;

	/** Guarded by this. */
	private long questions;

	PeerLink(ServerAddress address, EventLoop loop, TransportSettings settings, Identity self, Runnable onConnected) {
		this.address = address;
		this.channel = new ReconnectingChannel(address, self, loop, settings, () -> {
			this.returnedNanos = this.stopped ? Clock.SYSTEM.nanoTime() : null;
			this.stopped = false;
			onConnected.run();
		});
		long maximumBytes = Math.min(settings.links().maximumPendingBytes(),
				Runtime.getRuntime().maxMemory() / HEAP_PER_LINK);
		this.entries = new RaftStream(address, this.channel, RaftFrame.ENTRIES, maximumBytes);
		this.heartbeats = new RaftStream(address, this.channel, RaftFrame.HEARTBEATS, maximumBytes);
		this.channel.open(this.entries, this.heartbeats);
	}

	boolean isDown() {
		// A peer that rejects this server still sends its report.
		return this.channel.isDown() && !this.channel.isRejectedAsServer();
	}

	boolean isAbsent() {
		return this.channel.hasFailed() && isDown();
	}

	/** The server that answers at the address, if it is another one. */
	@Nullable String wrongServer() {
		return this.channel.wrongServer();
	}

	void peerStops() {
		this.stopped = true;
	}

	/**
	 * Whether the peer has stopped in order, or may still be loading its data after that.
	 */
	boolean isRestarting() {
		Long returned = this.returnedNanos;
		return this.stopped || (returned != null && isUp() && Clock.SYSTEM.nanoTime() - returned < START.toNanos());
	}

	/**
	 * Why the settings of the two servers do not let them connect; {@code null} if they
	 * do.
	 */
	@Nullable String refusal() {
		return isDown() ? StatusTranslator.refusal(this.address, this.channel.failure()) : null;
	}

	boolean isUp() {
		return this.channel.isUp();
	}

	/**
	 * Of the fastest heartbeat, which has waited least for processors, and for no disk.
	 */
	long roundTripNanos() {
		return this.heartbeats.minRoundTripNanos();
	}

	/**
	 * Waits for the first attempt to connect, and only the first time: a dead peer must
	 * not block JRaft's node again.
	 */
	void awaitFirstAttempt() throws InterruptedException {
		if (this.awaited.compareAndSet(false, true)) {
			this.channel.awaitFirstAttempt(FIRST_ATTEMPT);
		}
	}

	/** Calls the callback once, on the executor unless it cannot block. */
	void invoke(RaftRequestType type, Message request, InvokeCallback callback, Executor executor, long timeoutMillis) {
		if (!isUp()) {
			RaftCallbacks.fail(callback, executor, this.address, this.channel.failure());
		}
		else if (type.streamed()) {
			RaftStream stream = (type == RaftRequestType.HEARTBEAT) ? this.heartbeats : this.entries;
			stream.invoke(type, request, callback, executor, timeoutMillis);
		}
		else {
			this.channel
				.call(type.method(), CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS),
						request, new SingleResponse(callback, executor))
				.request(1);
		}
	}

	/**
	 * Asks for the peer's report as a client, if the peer does not take this server's
	 * certificate for a server's. So a new or a removed server learns where it stands.
	 * @return false if this server is not rejected
	 */
	synchronized boolean askIfRejected(ServerReport own, Supplier<Connection> connect, Consumer<ServerReport> answer,
			int timeoutMillis) {
		if (!this.channel.isRejectedAsServer()) {
			closeClient();
			return false;
		}
		if (this.asClient == null) {
			this.asClient = connect.get();
		}
		CallRequest request = CallRequest.newBuilder()
			.setId(++this.questions)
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
				// The peer counts as one that does not answer.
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
		this.channel.close();
		closeClient();
	}

	private final class SingleResponse extends ClientCall.Listener<Message> {

		private final InvokeCallback callback;

		private final Executor executor;

		private @Nullable Message response;

		private SingleResponse(InvokeCallback callback, Executor executor) {
			this.callback = callback;
			this.executor = executor;
		}

		@Override
		public void onMessage(Message message) {
			this.response = message;
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			Message message = this.response;
			if (status.isOk() && message != null) {
				RaftCallbacks.run(this.executor, () -> this.callback.complete(message, null));
			}
			else {
				RaftCallbacks.fail(this.callback, this.executor, PeerLink.this.address,
						status.isOk() ? Status.INTERNAL.withDescription("closed without a response") : status);
			}
		}

	}

}
