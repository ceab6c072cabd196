package io.submarine.cluster.internal.transport;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.StringValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.LinkFailure.Kind;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/**
 * The client's side of a {@link ServedStream}. The server runs ahead of the receiver by
 * {@link FrameType#WINDOW_BYTES}, so a small part does not need a message from the
 * client. The receiver is called only on the event loop, and never from within
 * {@link #request}.
 *
 * @param <P> the type of a part
 */
final class ReceivedStream<P> extends Exchange implements StreamCall {

	private static final Logger log = Loggers.get(ReceivedStream.class);

	private final int type;

	private final MessageLite request;

	private final Parser<P> parser;

	private final StreamReceiver<P> receiver;

	private final Executor loop;

	/** The parts that the receiver has not requested yet. */
	private final Queue<Part<P>> parts = new ConcurrentLinkedQueue<>();

	private final AtomicLong demand = new AtomicLong();

	/** Whether the stream has ended for the receiver, so that it gets no more parts. */
	private volatile boolean done;

	private volatile boolean cancelled;

	private @Nullable Requester requester;

	private long id;

	private boolean sent;

	/** Tells the receiver how the server ended the stream, after the remaining parts. */
	private @Nullable Runnable end;

	private long uncreditedBytes;

	ReceivedStream(int type, MessageLite request, Parser<P> parser, StreamReceiver<P> receiver, Executor loop) {
		this.type = type;
		this.request = request;
		this.parser = parser;
		this.receiver = receiver;
		this.loop = loop;
	}

	@Override
	void start(Requester owner, long assigned) {
		this.requester = owner;
		this.id = assigned;
		if (++owner.streams > PortLimits.STREAMS_PER_CONNECTION) {
			release();
			fail(LinkFailure.of(Kind.OVERLOADED, owner.server(),
					"the limit of %s scan and change feed streams per connection has been reached"
						.formatted(PortLimits.STREAMS_PER_CONNECTION)));
			return;
		}
		owner.send(() -> {
			this.sent = !this.done;
			return this.sent ? new OutgoingFrame(this.type, assigned, this.request) : null;
		});
	}

	/** Returns whether the stream was still open. */
	private boolean release() {
		Requester owner = this.requester;
		if (owner == null || !owner.remove(this.id)) {
			return false;
		}
		owner.streams--;
		return true;
	}

	@Override
	void onFrame(Frame frame) throws DisconnectException {
		switch (frame.type()) {
			case FrameType.PART -> this.parts.add(new Part<>(frame.parse(this.parser), frame.bytes()));
			case FrameType.END -> {
				String reason = frame.parse(StringValue.parser()).getValue();
				String message = Objects.requireNonNull(this.requester).server() + ": " + reason;
				this.end = reason.isEmpty() ? this.receiver::onEnd
						: () -> this.receiver.onFailure(new LinkException(message, true, null));
				release();
			}
			default -> throw frame.unexpected();
		}
		deliver();
	}

	@Override
	public void request(int count) {
		this.demand.addAndGet(count);
		// A part that arrives later sees the demand, so the event loop can keep sleeping.
		if (!this.parts.isEmpty()) {
			this.loop.execute(this::deliver);
		}
	}

	private void deliver() {
		try {
			while (!this.done && !this.parts.isEmpty() && this.demand.get() > 0) {
				this.demand.decrementAndGet();
				Part<P> part = this.parts.remove();
				credit(part.bytes());
				this.receiver.onNext(part.message());
			}
			if (!this.done && this.parts.isEmpty() && this.end != null) {
				this.done = true;
				this.end.run();
			}
		}
		catch (RuntimeException ex) {
			log.error("Unexpected exception while handling a part of a stream from a server. The stream fails.", ex);
			cancelOnServer();
			fail(LinkFailure.of(Objects.requireNonNull(this.requester).server(), ex));
		}
	}

	private void credit(int bytes) {
		this.uncreditedBytes += bytes;
		while (this.uncreditedBytes >= FrameType.CREDIT_BYTES && this.end == null) {
			this.uncreditedBytes -= FrameType.CREDIT_BYTES;
			send(FrameType.CREDIT);
		}
	}

	@Override
	public void cancel() {
		this.cancelled = true;
		this.done = true;
		this.loop.execute(this::cancelOnServer);
	}

	private void cancelOnServer() {
		this.parts.clear();
		if (release() && this.sent) {
			send(FrameType.CANCEL);
		}
	}

	private void send(int control) {
		Objects.requireNonNull(this.requester).send(() -> new OutgoingFrame(control, this.id));
	}

	@Override
	void fail(LinkFailure failure) {
		if (!this.done) {
			this.done = true;
			this.parts.clear();
			// The caller may not have received this stream from its connection yet.
			this.loop.execute(() -> {
				if (!this.cancelled) {
					this.receiver.onFailure(failure.toException(this.sent));
				}
			});
		}
	}

	private record Part<P>(P message, int bytes) {
	}

}
