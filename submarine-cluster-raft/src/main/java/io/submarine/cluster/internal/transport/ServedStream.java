package io.submarine.cluster.internal.transport;

import java.util.Objects;

import com.google.common.base.Strings;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import com.google.protobuf.StringValue;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * The server's side of a scan, change feed or topic stream. It requests the next part
 * from the service only while the reader has room for it and the socket keeps up. A slow
 * reader therefore occupies little more than one part. This class is thread-safe.
 *
 * @param <P> the type of a part
 */
final class ServedStream<P extends MessageLite> implements StreamReceiver<P> {

	/** The size of the parts that may wait for the socket while another is requested. */
	private static final int QUEUED_BYTES = 32 * 1024;

	private final long id;

	private final FrameSocket socket;

	private final Runnable onEndSent;

	@GuardedBy("this")
	private @Nullable StreamCall source;

	/** The number of bytes that the reader has room for. A large part can overdraw it. */
	@GuardedBy("this")
	private long window = FrameType.WINDOW_BYTES;

	@GuardedBy("this")
	private long queuedBytes;

	/** Whether a part has been requested from the service but not delivered yet. */
	@GuardedBy("this")
	private boolean requested;

	/**
	 * Whether a thread is requesting a part. The service may deliver the part before that
	 * request returns, and this flag prevents an unbounded recursion.
	 */
	@GuardedBy("this")
	private boolean requesting;

	@GuardedBy("this")
	private boolean ended;

	/**
	 * Creates a stream that requests no parts until it is started.
	 * @param onEndSent runs on the event loop when the last frame is written
	 */
	ServedStream(long id, FrameSocket socket, Runnable onEndSent) {
		this.id = id;
		this.socket = socket;
		this.onEndSent = onEndSent;
	}

	void start(StreamCall parts) {
		synchronized (this) {
			this.source = parts;
		}
		requestParts();
	}

	/** Returns {@code false} if the reader cannot have consumed that much. */
	boolean credit() {
		synchronized (this) {
			if (this.window + FrameType.CREDIT_BYTES > FrameType.WINDOW_BYTES) {
				return false;
			}
			this.window += FrameType.CREDIT_BYTES;
		}
		requestParts();
		return true;
	}

	void cancel() {
		StreamCall parts;
		synchronized (this) {
			this.ended = true;
			parts = this.source;
		}
		if (parts != null) {
			parts.cancel();
		}
	}

	@Override
	public void onNext(P part) {
		OutgoingFrame frame = new OutgoingFrame(FrameType.PART, this.id, part);
		int bytes = frame.bytes();
		synchronized (this) {
			if (this.ended) {
				return;
			}
			this.requested = false;
			this.window -= bytes;
			this.queuedBytes += bytes;
			this.socket.post(() -> {
				written(bytes);
				return frame;
			});
		}
		requestParts();
	}

	private void written(int bytes) {
		synchronized (this) {
			this.queuedBytes -= bytes;
		}
		requestParts();
	}

	@Override
	public void onEnd() {
		end("");
	}

	@Override
	public void onFailure(LinkException failure) {
		end(Objects.requireNonNullElse(Strings.emptyToNull(failure.getMessage()), "the stream failed"));
	}

	private synchronized void end(String failure) {
		if (!this.ended) {
			this.ended = true;
			this.socket.post(() -> {
				this.onEndSent.run();
				return new OutgoingFrame(FrameType.END, this.id, StringValue.of(failure));
			});
		}
	}

	private void requestParts() {
		for (StreamCall parts = beginRequest(); parts != null; parts = nextRequest()) {
			parts.request(1);
		}
	}

	private synchronized @Nullable StreamCall beginRequest() {
		if (this.requesting || this.requested || this.ended || this.source == null || this.window <= 0
				|| this.queuedBytes >= QUEUED_BYTES) {
			return null;
		}
		this.requesting = true;
		this.requested = true;
		return this.source;
	}

	private synchronized @Nullable StreamCall nextRequest() {
		this.requesting = false;
		return beginRequest();
	}

}
