package io.submarine.cluster.internal.transport;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.grpc.ServerCall;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Replies;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.Requests;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.slf4j.Logger;

/**
 * The server side of a {@link CallStream}. Passes each client request to the
 * {@link ClusterService} and sends back the reply.
 */
final class CallStreamHandler extends RequestStreamHandler<Requests, Replies, CallReply> {

	private static final Logger log = Loggers.get(CallStreamHandler.class);

	private final ClusterService service;

	CallStreamHandler(ServerCall<?, Replies> call, ClusterService service) {
		super(call, PortLimits.REQUESTS_PER_CALL, OutgoingQueue.MESSAGE_BYTES, CallReply::getSerializedSize);
		this.service = service;
	}

	@Override
	protected int handle(Requests message) {
		message.getRequestsList().forEach(this::handle);
		return message.getRequestsCount();
	}

	private void handle(CallRequest request) {
		SingleReply reply = new SingleReply(request.getId());
		try {
			this.service.call(request, reply);
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while handling a client request. The client is told that the "
					+ "outcome of the request is unknown.", ex);
			reply.refuse(RequestRefusals
				.outcomeUnknown("the server encountered an internal error while handling the request (see the server's "
						+ "log for the cause)"));
		}
	}

	@Override
	protected Replies message(List<CallReply> next) {
		return Replies.newBuilder().addAllReplies(next).build();
	}

	/**
	 * Ensures that a request receives only one reply. Sends the first reply or failure
	 * and ignores later ones.
	 */
	private final class SingleReply implements ReplyReceiver {

		private final long id;

		private final AtomicBoolean replied = new AtomicBoolean();

		private SingleReply(long id) {
			this.id = id;
		}

		@Override
		public void onReply(CallReply reply) {
			if (this.replied.compareAndSet(false, true)) {
				answer(reply);
			}
		}

		@Override
		public void onFailure(LinkException failure) {
			String message = String.valueOf(failure.getMessage());
			refuse(failure.sent() ? RequestRefusals.outcomeUnknown(message) : RequestRefusals.unavailable(message));
		}

		private void refuse(Refusal refusal) {
			onReply(CallReply.newBuilder().setId(this.id).setRefusal(refusal).build());
		}

	}

}
