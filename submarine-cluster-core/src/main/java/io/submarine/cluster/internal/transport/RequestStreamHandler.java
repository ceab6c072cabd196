package io.submarine.cluster.internal.transport;

import java.util.List;
import java.util.function.ToIntFunction;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.submarine.cluster.internal.transport.guard.AcceptedConnection;

/**
 * The server side of a {@link ReconnectingStream}. Responses can be sent in any order.
 * <p>
 * The handler applies backpressure. It stops reading requests while too many are waiting
 * for their response to be sent, which also happens if the caller does not read the
 * responses. All methods run on the event loop, except for {@link #answer}, which can be
 * called from any thread.
 *
 * @param <Q> the type of the messages that are received from the caller
 * @param <R> the type of the messages that are sent to the caller
 * @param <A> the type of the response to a single request
 */
public abstract class RequestStreamHandler<Q, R, A> extends RequestListener<Q, R> {

	private final ServerCall<?, R> call;

	private final int maximumUnanswered;

	private final OutgoingQueue<A> answers;

	private int unanswered;

	private boolean paused;

	private boolean halfClosed;

	/**
	 * Creates a handler for a new incoming call and starts reading requests.
	 * @param call the incoming call
	 * @param maximumUnanswered the number of requests without a response at which reading
	 * is paused
	 * @param messageBytes the maximum size of a message that contains a batch of
	 * responses; 0 sends each response in a separate message
	 * @param size a function that returns the size of a response in bytes
	 */
	protected RequestStreamHandler(ServerCall<?, R> call, int maximumUnanswered, int messageBytes,
			ToIntFunction<A> size) {
		super(call);
		this.call = call;
		this.maximumUnanswered = maximumUnanswered;
		this.answers = new OutgoingQueue<>(messageBytes, size, AcceptedConnection.of(call).loop(), this::write);
		call.sendHeaders(new Metadata());
		call.request(1);
	}

	/**
	 * Handles the requests in a message. The implementation must call {@link #answer}
	 * exactly once for each request.
	 * @param message the received message
	 * @return the number of requests in the message
	 */
	protected abstract int handle(Q message);

	/**
	 * Combines a batch of responses into one message.
	 * @param next the responses, of which there is at least one
	 * @return the message to send
	 */
	protected abstract R message(List<A> next);

	/**
	 * Queues the response to a request for sending. This method can be called from any
	 * thread.
	 * @param answer the response
	 */
	protected final void answer(A answer) {
		this.answers.add(answer);
	}

	@Override
	protected final void onRequest(Q message) {
		this.unanswered += handle(message);
		this.paused = this.unanswered >= this.maximumUnanswered;
		if (!this.paused) {
			this.call.request(1);
		}
	}

	@Override
	public final void onHalfClose() {
		this.halfClosed = true;
		write();
	}

	@Override
	public final void onReady() {
		write();
	}

	@Override
	public final void onCancel() {
		super.onCancel();
		this.answers.clear();
	}

	private void write() {
		while (!isEnded() && this.call.isReady() && !this.answers.isEmpty()) {
			List<A> next = this.answers.take();
			this.unanswered -= next.size();
			this.call.sendMessage(message(next));
		}
		if (isEnded()) {
			this.answers.clear();
		}
		else if (this.halfClosed && this.unanswered == 0) {
			end(Status.OK);
		}
		else if (this.paused && this.unanswered < this.maximumUnanswered / 2) {
			this.paused = false;
			this.call.request(1);
		}
	}

}
