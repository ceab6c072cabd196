package io.submarine.cluster.internal.transport;

import java.util.List;
import java.util.function.ToIntFunction;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.submarine.cluster.internal.transport.guard.AcceptedConnection;

/**
 * The server's side of a {@link ReconnectingStream}: answers requests in any order. Stops
 * reading requests while too many are unanswered, or while the caller does not read the
 * answers. Belongs to the event loop; only {@link #answer} may be called on any thread.
 *
 * @param <Q> a message from the caller
 * @param <R> a message to the caller
 * @param <A> the answer to one request
 */
public abstract class RequestStreamHandler<Q, R, A> extends RequestListener<Q, R> {

	private final ServerCall<?, R> call;

	private final int maximumUnanswered;

	private final OutgoingQueue<A> answers;

	private int unanswered;

	private boolean paused;

	private boolean halfClosed;

	/**
	 * Creates one for a new call.
	 * @param call the call
	 * @param maximumUnanswered the maximum number of unanswered requests
	 * @param messageBytes the maximum size of a message with several answers; 0 for one
	 * answer in each message
	 * @param size returns the size of an answer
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
	 * Handles the requests of a message. Each needs exactly one {@link #answer}.
	 * @param message the message
	 * @return the number of requests
	 */
	protected abstract int handle(Q message);

	/**
	 * Combines answers into one message.
	 * @param next the answers for it, at least one
	 * @return the message
	 */
	protected abstract R message(List<A> next);

	/**
	 * Sends the answer to a request. Thread-safe.
	 * @param answer the answer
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
