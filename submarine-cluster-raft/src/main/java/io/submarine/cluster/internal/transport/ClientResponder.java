package io.submarine.cluster.internal.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ScanRequest;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.protocol.TopicListenRequest;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.DisconnectException.Reason;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/** Passes the requests and streams of one client to the {@link ClusterService}. */
final class ClientResponder extends Responder {

	private static final Logger log = Loggers.get(ClientResponder.class);

	private static final String INTERNAL_ERROR = "the server encountered an internal error while handling the "
			+ "request (see the server's log for the cause)";

	private final FrameSocket socket;

	private final ClusterService service;

	private final Map<Long, ServedStream<?>> streams = new HashMap<>();

	ClientResponder(FrameSocket socket, ClusterService service) {
		super(socket);
		this.socket = socket;
		this.service = service;
	}

	@Override
	void handle(Frame frame) throws DisconnectException {
		if (frame.type() >= FrameType.FIRST_OF_RAFT) {
			throw new DisconnectException(Reason.NOT_ALLOWED, "sent a request that only servers may send");
		}
		if (frame.id() == Frame.NO_ID) {
			throw frame.unexpected();
		}
		switch (frame.type()) {
			case FrameType.CALL -> call(frame.parse(CallRequest.parser()), expectResponse(frame));
			case FrameType.SCAN -> open(frame, ScanRequest.parser(), this.service::scan);
			case FrameType.FEED -> open(frame, FeedRequest.parser(), this.service::feed);
			case FrameType.LISTEN -> open(frame, TopicListenRequest.parser(), this.service::listen);
			case FrameType.CREDIT -> credit(this.streams.get(frame.id()));
			case FrameType.CANCEL -> cancel(this.streams.remove(frame.id()));
			default -> throw frame.unexpected();
		}
	}

	private void call(CallRequest request, Consumer<MessageLite> response) {
		Reply reply = new Reply(request.getId(), response);
		try {
			this.service.call(request, reply);
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while handling a client request. The client is told that the "
					+ "outcome of the request is unknown.", ex);
			reply.refuse(RequestRefusals.outcomeUnknown(INTERNAL_ERROR));
		}
	}

	private <Q, P extends MessageLite> void open(Frame frame, Parser<Q> parser,
			BiFunction<Q, StreamReceiver<P>, StreamCall> method) throws DisconnectException {
		long id = frame.id();
		if (this.streams.size() >= PortLimits.STREAMS_PER_CONNECTION || this.streams.containsKey(id)) {
			throw DisconnectException.violation("reused the ID of a stream or opened more than %s streams"
				.formatted(PortLimits.STREAMS_PER_CONNECTION));
		}
		Q request = frame.parse(parser);
		ServedStream<P> stream = new ServedStream<>(id, this.socket, () -> this.streams.remove(id));
		this.streams.put(id, stream);
		try {
			stream.start(method.apply(request, stream));
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while opening a stream for a client. The stream fails.", ex);
			stream.onFailure(new LinkException(INTERNAL_ERROR, false, null));
		}
	}

	/** A frame for an unknown stream can have crossed the end of that stream. */
	private void credit(@Nullable ServedStream<?> stream) throws DisconnectException {
		if (stream == null || !stream.credit()) {
			charge(1);
		}
	}

	private void cancel(@Nullable ServedStream<?> stream) throws DisconnectException {
		if (stream == null) {
			charge(1);
			return;
		}
		stream.cancel();
		charge(PortLimits.CONTROL_FRAMES_PER_WINDOW / PortLimits.CANCELLATIONS_PER_WINDOW);
	}

	@Override
	public void onClosed(@Nullable Throwable cause) {
		this.streams.values().forEach(ServedStream::cancel);
		this.streams.clear();
	}

	private record Reply(long id, Consumer<MessageLite> response) implements ReplyReceiver {

		@Override
		public void onReply(CallReply reply) {
			this.response.accept(reply);
		}

		@Override
		public void onFailure(LinkException failure) {
			String message = String.valueOf(failure.getMessage());
			refuse(failure.sent() ? RequestRefusals.outcomeUnknown(message) : RequestRefusals.unavailable(message));
		}

		void refuse(Refusal refusal) {
			onReply(CallReply.newBuilder().setId(this.id).setRefusal(refusal).build());
		}

	}

}
