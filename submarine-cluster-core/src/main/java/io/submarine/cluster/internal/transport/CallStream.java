package io.submarine.cluster.internal.transport;

import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Replies;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.Requests;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Sends all of a client's requests to one server over a single gRPC stream. While flow
 * control prevents the stream from accepting more messages, requests are queued and later
 * sent in batches.
 */
final class CallStream extends ReconnectingStream<Requests, Replies, CallReply> {

	private static final Logger log = Loggers.get(CallStream.class);

	private final ServerAddress server;

	private final OutgoingQueue<ReplyReader> queue;

	CallStream(ServerAddress server, ReconnectingChannel channel, long maximumPendingBytes) {
		super(channel, ClusterMethods.CALL, maximumPendingBytes);
		this.server = server;
		this.queue = new OutgoingQueue<>(OutgoingQueue.MESSAGE_BYTES, ReplyReader::bytes, channel::later, this::write);
	}

	void call(CallRequest request, ReplyReceiver receiver) {
		if (!channel().isUp() && !channel().isFirstAttempt()) {
			receiver.onFailure(StatusTranslator.link(this.server, channel().failure(), false));
			return;
		}
		ReplyReader call = new ReplyReader(request, receiver);
		if (add(call)) {
			this.queue.add(call);
		}
	}

	private void write() {
		if (channel().isFirstAttempt()) {
			return;
		}
		while (isWritable() && !this.queue.isEmpty()) {
			Requests.Builder message = Requests.newBuilder();
			for (ReplyReader call : this.queue.take()) {
				if (isPending(call)) {
					call.sent = true;
					message.addRequests(call.request);
				}
			}
			if (message.getRequestsCount() > 0) {
				send(message.build());
			}
		}
		if (!channel().isUp()) {
			failAll(channel().failure());
		}
	}

	@Override
	protected void onWritable() {
		write();
	}

	@Override
	protected void onMessage(Replies replies) {
		replies.getRepliesList().forEach((reply) -> complete(reply.getId(), reply));
	}

	@Override
	protected void failAll(Status reason) {
		super.failAll(reason);
		while (!this.queue.isEmpty()) {
			this.queue.take().forEach((call) -> fail(call, reason));
		}
	}

	private final class ReplyReader extends PendingRequest<CallReply> {

		/**
		 * Extra time that the client waits beyond the request's timeout. The server
		 * normally reports the timeout itself, so the client-side deadline only matters
		 * if the server is unresponsive.
		 */
		private static final long GRACE_MILLIS = 1000;

		/**
		 * The extra time for a keep-alive request, which is much longer. The caller
		 * retries such a request on its own, but a late response can still save a lock.
		 */
		private static final long KEEP_ALIVE_GRACE_MILLIS = 5000;

		private final CallRequest request;

		private final ReplyReceiver receiver;

		private volatile boolean sent;

		private ReplyReader(CallRequest request, ReplyReceiver receiver) {
			super(request.getId(), request.getSerializedSize(), (request.getTimeoutMillis() > 0)
					? request.getTimeoutMillis() + graceMillis(request) : Long.MAX_VALUE);
			this.request = request;
			this.receiver = receiver;
		}

		private static long graceMillis(CallRequest request) {
			return request.hasKeepAlive() ? KEEP_ALIVE_GRACE_MILLIS : GRACE_MILLIS;
		}

		@Override
		protected void onAnswer(CallReply reply) {
			notifyReceiver(() -> this.receiver.onReply(reply));
		}

		@Override
		protected void onFailure(Status reason) {
			notifyReceiver(
					() -> this.receiver.onFailure(StatusTranslator.link(CallStream.this.server, reason, this.sent)));
		}

		/**
		 * Notifies the receiver and logs any exception that it throws. If the exception
		 * propagated, gRPC would close the stream, which all requests share.
		 */
		private void notifyReceiver(Runnable notification) {
			try {
				notification.run();
			}
			catch (RuntimeException ex) {
				log.error("Unexpected exception while handling the result of a request to server {}. Other "
						+ "requests are not affected.", CallStream.this.server, ex);
			}
		}

	}

}
