package io.submarine.cluster.internal.transport;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;

/**
 * A client's gRPC connection to one server. All single requests share one stream, and
 * scans, topics and the change feed open additional streams.
 * <p>
 * Receivers are normally called on the connection's event loop. If the connection is
 * down, a single request fails immediately on the calling thread.
 */
final class GrpcConnection implements Connection {

	/**
	 * The maximum number of concurrent scan and change feed streams. It is slightly below
	 * the server's limit per connection, to leave room for the shared request stream and
	 * for streams that are still closing.
	 */
	private static final int MAXIMUM_STREAMS = PortLimits.CALLS_PER_CONNECTION - 8;

	private final ServerAddress address;

	private final Consumer<GrpcConnection> onClose;

	private final ReconnectingChannel channel;

	private final CallStream callStream;

	private final AtomicInteger streams = new AtomicInteger();

	GrpcConnection(ServerAddress address, Identity self, EventLoop loop, TransportSettings settings,
			Consumer<GrpcConnection> onClose) {
		this.address = address;
		this.onClose = onClose;
		this.channel = new ReconnectingChannel(address, self, loop, settings, () -> {
		}, (wasUp) -> {
		});
		this.callStream = new CallStream(address, this.channel, settings.links().maximumPendingBytes());
	}

	/**
	 * Starts connecting. Until then, the connection has no socket on its event loop.
	 */
	void open() {
		this.channel.open(this.callStream);
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		this.callStream.call(request, receiver);
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return open(ClusterMethods.SCAN, request, receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return open(ClusterMethods.FEED, request, receiver);
	}

	@Override
	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		return open(ClusterMethods.LISTEN, request, receiver);
	}

	private <Q, P> StreamCall open(MethodDescriptor<Q, P> method, Q request, StreamReceiver<P> receiver) {
		ServerStream<Q, P> stream = new ServerStream<>(receiver);
		if (!this.channel.isUp() && !this.channel.isFirstAttempt()) {
			stream.failLater(StatusTranslator.link(this.address, this.channel.failure(), false));
		}
		else if (this.streams.incrementAndGet() > MAXIMUM_STREAMS) {
			this.streams.decrementAndGet();
			stream.failLater(new LinkException(
					("cannot open another scan or change feed stream to %s because the limit of %s streams "
							+ "per connection has been reached")
						.formatted(this.address, MAXIMUM_STREAMS),
					false, null));
		}
		else {
			stream.call = this.channel.call(method, CallOptions.DEFAULT, request, stream);
		}
		return stream;
	}

	@Override
	public void close() {
		this.channel.close();
		this.onClose.accept(this);
	}

	@Override
	public String toString() {
		return "connection to " + this.address;
	}

	/**
	 * A server-streaming call for a scan or the change feed. The call applies
	 * backpressure: data that the receiver has not requested stays on the server, except
	 * for up to one HTTP/2 flow control window.
	 */
	private final class ServerStream<Q, P> extends ClientCall.Listener<P> implements StreamCall {

		private final StreamReceiver<P> receiver;

		private volatile @Nullable ClientCall<Q, P> call;

		private volatile boolean cancelled;

		private ServerStream(StreamReceiver<P> receiver) {
			this.receiver = receiver;
		}

		/**
		 * Reports the failure asynchronously on the event loop, so that the receiver is
		 * not called from within the method that returns the {@link StreamCall}.
		 */
		private void failLater(LinkException failure) {
			GrpcConnection.this.channel.later(() -> fail(failure));
		}

		private void fail(LinkException failure) {
			if (!this.cancelled) {
				this.receiver.onFailure(failure);
			}
		}

		@Override
		public void request(int parts) {
			ClientCall<Q, P> present = this.call;
			if (present != null && !this.cancelled) {
				present.request(parts);
			}
		}

		@Override
		public void cancel() {
			this.cancelled = true;
			ClientCall<Q, P> present = this.call;
			if (present != null) {
				present.cancel("the receiver canceled the stream", null);
			}
		}

		@Override
		public void onMessage(P part) {
			if (!this.cancelled) {
				this.receiver.onNext(part);
			}
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			GrpcConnection.this.streams.decrementAndGet();
			if (!status.isOk()) {
				fail(StatusTranslator.link(GrpcConnection.this.address, status, true));
			}
			else if (!this.cancelled) {
				this.receiver.onEnd();
			}
		}

	}

}
