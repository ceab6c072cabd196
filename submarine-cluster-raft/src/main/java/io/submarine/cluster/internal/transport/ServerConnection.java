package io.submarine.cluster.internal.transport;

import java.util.function.Consumer;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.channel.EventLoop;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.FeedChunk;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.ScanPage;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicBatch;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.frame.FrameType;

/**
 * A client's connection to one server. All requests and streams share one socket.
 * <p>
 * Receivers are normally called on the connection's event loop. If the connection is
 * down, a single request fails immediately on the calling thread.
 */
final class ServerConnection implements Connection {

	/**
	 * Extra time that the client waits beyond the request's timeout. The server normally
	 * reports the timeout itself, so this only matters if the server is unresponsive.
	 */
	private static final long GRACE_MILLIS = 1000;

	/**
	 * The extra time for a keep-alive request, which is much longer. The caller retries
	 * such a request on its own, but a late response can still save a lock.
	 */
	private static final long KEEP_ALIVE_GRACE_MILLIS = 5000;

	private static final int LANE = 0;

	private final ServerAddress address;

	private final Consumer<ServerConnection> onClose;

	private final Link link;

	private final long maximumPendingBytes;

	ServerConnection(ServerAddress address, Identity self, EventLoop loop, TransportSettings settings,
			Consumer<ServerConnection> onClose) {
		this.address = address;
		this.onClose = onClose;
		this.link = new Link(address, self, 1, loop, settings, () -> {
		}, (wasUp) -> {
		});
		this.maximumPendingBytes = settings.links().maximumPendingBytes();
	}

	/** Starts connecting. Until then, the connection has no socket on its event loop. */
	void open() {
		this.link.open();
	}

	@Override
	public void call(CallRequest request, ReplyReceiver receiver) {
		long grace = request.hasKeepAlive() ? KEEP_ALIVE_GRACE_MILLIS : GRACE_MILLIS;
		long timeout = (request.getTimeoutMillis() > 0) ? request.getTimeoutMillis() + grace : 0;
		this.link.call(LANE, new PendingCall<>(FrameType.CALL, request, CallReply.parser(), timeout) {

			@Override
			protected void onAnswer(CallReply reply) {
				receiver.onReply(reply);
			}

			@Override
			protected void onFailure(LinkFailure failure, boolean sent) {
				receiver.onFailure(failure.toException(sent));
			}

		}, this.maximumPendingBytes);
	}

	@Override
	public StreamCall scan(ScanRequest request, StreamReceiver<ScanPage> receiver) {
		return stream(FrameType.SCAN, request, ScanPage.parser(), receiver);
	}

	@Override
	public StreamCall feed(FeedRequest request, StreamReceiver<FeedChunk> receiver) {
		return stream(FrameType.FEED, request, FeedChunk.parser(), receiver);
	}

	@Override
	public StreamCall listen(TopicListenRequest request, StreamReceiver<TopicBatch> receiver) {
		return stream(FrameType.LISTEN, request, TopicBatch.parser(), receiver);
	}

	private <P> StreamCall stream(int type, MessageLite request, Parser<P> parts, StreamReceiver<P> receiver) {
		ReceivedStream<P> stream = new ReceivedStream<>(type, request, parts, receiver, this.link::later);
		this.link.start(LANE, stream);
		return stream;
	}

	@Override
	public void close() {
		this.link.close();
		this.onClose.accept(this);
	}

	@Override
	public String toString() {
		return "connection to " + this.address;
	}

}
