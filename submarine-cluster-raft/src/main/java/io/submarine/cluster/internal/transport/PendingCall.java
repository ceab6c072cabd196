package io.submarine.cluster.internal.transport;

import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.LinkFailure.Kind;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * A request that completes exactly once: when its response arrives, when it times out, or
 * when the connection is lost. A request that has completed is no longer sent.
 *
 * @param <A> the response type
 */
public abstract class PendingCall<A> extends Exchange {

	private static final Logger log = Loggers.get(PendingCall.class);

	private final int type;

	private final int bytes;

	private final Parser<? extends A> responses;

	private final long timeoutMillis;

	/** Is cleared early, because the queue of a slow connection retains this object. */
	private @Nullable MessageLite request;

	private @Nullable AtomicLong pendingBytes;

	private @Nullable Requester requester;

	private @Nullable Future<?> timeout;

	private boolean sent;

	/**
	 * Creates a request.
	 * @param type the {@link FrameType} of the request
	 * @param request the message to send
	 * @param responses parses the response
	 * @param timeoutMillis how long to wait for the response, or 0 to wait as long as the
	 * connection lasts
	 */
	protected PendingCall(int type, MessageLite request, Parser<? extends A> responses, long timeoutMillis) {
		this.type = type;
		this.request = request;
		this.bytes = request.getSerializedSize();
		this.responses = responses;
		this.timeoutMillis = timeoutMillis;
	}

	/**
	 * Called on the event loop when the response has arrived.
	 * @param answer the response
	 */
	protected abstract void onAnswer(A answer);

	/**
	 * Called on the event loop or on the calling thread when the request has failed.
	 * @param failure the reason
	 * @param sent whether the request may have reached the server
	 */
	protected abstract void onFailure(LinkFailure failure, boolean sent);

	/**
	 * Adds the size of this request to a total until the request completes, and returns
	 * whether the total is within a limit. A request that is alone always fits, because
	 * it could otherwise never be sent.
	 */
	final boolean reserve(AtomicLong total, long limit) {
		this.pendingBytes = total;
		long before = total.getAndAdd(this.bytes);
		return before == 0 || before + this.bytes <= limit;
	}

	@Override
	final void start(Requester owner, long id) {
		this.requester = owner;
		if (this.timeoutMillis > 0) {
			this.timeout = owner.loop().schedule(() -> {
				owner.remove(id);
				fail(LinkFailure.of(Kind.TIMED_OUT, owner.server(), "the request timed out without a response"));
			}, this.timeoutMillis, TimeUnit.MILLISECONDS);
		}
		owner.send(() -> {
			MessageLite message = this.request;
			this.sent = message != null;
			return (message != null) ? new OutgoingFrame(this.type, id, message) : null;
		});
	}

	@Override
	final void onFrame(Frame frame) throws DisconnectException {
		if (frame.type() != FrameType.RESPONSE) {
			throw frame.unexpected();
		}
		A answer = frame.parse(this.responses);
		Objects.requireNonNull(this.requester).remove(frame.id());
		complete(() -> onAnswer(answer));
	}

	@Override
	final void fail(LinkFailure failure) {
		complete(() -> onFailure(failure, this.sent));
	}

	private void complete(Runnable notification) {
		this.request = null;
		if (this.pendingBytes != null) {
			this.pendingBytes.addAndGet(-this.bytes);
		}
		if (this.timeout != null) {
			this.timeout.cancel(false);
		}
		try {
			notification.run();
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while handling the result of a request to a server. Other requests "
					+ "are not affected.", ex);
		}
	}

}
