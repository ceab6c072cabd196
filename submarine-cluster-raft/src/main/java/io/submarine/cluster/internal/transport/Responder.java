package io.submarine.cluster.internal.transport;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.google.protobuf.MessageLite;

import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;
import io.submarine.cluster.internal.transport.guard.PortLimits;

/**
 * The serving side of one socket. It stops reading while too many requests are waiting
 * for their response to be sent, which also happens if the caller does not read the
 * responses. All methods run on the event loop.
 */
abstract class Responder implements FrameSocket.Listener {

	private final FrameSocket socket;

	private int unanswered;

	private boolean paused;

	private long windowStart = Clock.SYSTEM.nanoTime();

	private int charged;

	Responder(FrameSocket socket) {
		this.socket = socket;
	}

	@Override
	public final void onFrame(Frame frame) throws DisconnectException {
		if (frame.type() == FrameType.PING) {
			charge(1);
		}
		else {
			handle(frame);
		}
	}

	abstract void handle(Frame frame) throws DisconnectException;

	/**
	 * Returns the thread-safe receiver for the response to a request. It sends the first
	 * response, unless the request wants none, and ignores later ones.
	 */
	final Consumer<MessageLite> expectResponse(Frame request) {
		long id = request.id();
		AtomicBoolean answered = new AtomicBoolean(id == Frame.NO_ID);
		if (id != Frame.NO_ID && ++this.unanswered >= PortLimits.REQUESTS_PER_CONNECTION) {
			setPaused(true);
		}
		return (response) -> {
			if (answered.compareAndSet(false, true)) {
				this.socket.post(() -> {
					if (--this.unanswered < PortLimits.REQUESTS_PER_CONNECTION / 2) {
						setPaused(false);
					}
					return new OutgoingFrame(FrameType.RESPONSE, id, response);
				});
			}
		};
	}

	private void setPaused(boolean pause) {
		if (this.paused != pause) {
			this.paused = pause;
			this.socket.setReading(!pause);
		}
	}

	/**
	 * Counts frames that need no response, and which therefore would escape the back
	 * pressure.
	 * @param weight the number of frames to count
	 */
	final void charge(int weight) throws DisconnectException {
		long now = Clock.SYSTEM.nanoTime();
		if (now - this.windowStart >= PortLimits.WINDOW.toNanos()) {
			this.windowStart = now;
			this.charged = 0;
		}
		this.charged += weight;
		if (this.charged > PortLimits.CONTROL_FRAMES_PER_WINDOW) {
			throw DisconnectException.violation(
					"sent too many pings, credits or cancellations within " + PortLimits.WINDOW.toSeconds() + " s");
		}
	}

}
