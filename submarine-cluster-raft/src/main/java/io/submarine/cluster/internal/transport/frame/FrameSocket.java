package io.submarine.cluster.internal.transport.frame;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.frame.DisconnectException.Reason;
import io.submarine.cluster.internal.transport.frame.FrameEncoder.Batch;

/**
 * One end of a connection that carries frames. Frames are written in the order in which
 * they were queued, and only as fast as the other side reads them. All frames that are
 * queued when the event loop gets to them share one system call.
 * <p>
 * Only {@link #execute} and {@link #post} are thread-safe. All other methods must be
 * called on the event loop of the connection.
 */
public final class FrameSocket extends ChannelInboundHandlerAdapter {

	private static final Logger log = Loggers.get(FrameSocket.class);

	private static final int BATCH_BYTES = 64 * 1024;

	/**
	 * The number of checks into which the allowed silence is divided. Checks are counted
	 * instead of time, so that a pause of this process is not blamed on the other side.
	 */
	private static final int CHECKS = 5;

	private final Channel channel;

	private final FrameDecoder decoder;

	private final Listener listener;

	private final Queue<Source> queue = new ArrayDeque<>();

	private final Runnable flush = this::flush;

	private boolean flushScheduled;

	private @Nullable Future<?> checks;

	private int checksWithoutInput;

	private boolean hasWritten;

	private boolean closed;

	/**
	 * Adds the handlers for frames to the end of a pipeline.
	 * @param channel the connection, which is not yet registered with an event loop
	 * @param listener receives the frames, starting with the greeting
	 * @param incomplete receives the size of the buffer for an incomplete frame before it
	 * is allocated, and 0 after each complete frame
	 */
	public FrameSocket(Channel channel, Listener listener, IntConsumer incomplete) {
		this.channel = channel;
		this.listener = listener;
		this.decoder = new FrameDecoder(incomplete);
		channel.config().setAllocator(HeapBuffers.INSTANCE);
		channel.pipeline().addLast(this.decoder, new FrameEncoder(), this);
	}

	/**
	 * Allows all frames after a successful greeting, and starts sending pings.
	 * @param maximumBytes the maximum size of a received payload
	 * @param silence the time without input after which the connection is closed at the
	 * latest
	 */
	public void establish(int maximumBytes, Duration silence) {
		this.decoder.acceptFramesUpTo(maximumBytes);
		long period = silence.toNanos() / CHECKS;
		this.checks = this.channel.eventLoop()
			.scheduleWithFixedDelay(this::checkActivity, period, period, TimeUnit.NANOSECONDS);
	}

	private void checkActivity() {
		// While this side has paused reading, it cannot see the other side's pings.
		if (!this.channel.config().isAutoRead() && this.channel.isWritable()) {
			this.checksWithoutInput = 0;
		}
		if (++this.checksWithoutInput >= CHECKS) {
			close(new DisconnectException(Reason.SILENT, "stopped responding"));
		}
		else if (!this.hasWritten && this.queue.isEmpty()) {
			send(new OutgoingFrame(FrameType.PING, Frame.NO_ID));
		}
		this.hasWritten = false;
	}

	/**
	 * Queues a task on the event loop, unless that has shut down and closed the
	 * connection.
	 * @param task the task
	 */
	public void execute(Runnable task) {
		try {
			this.channel.eventLoop().execute(task);
		}
		catch (RejectedExecutionException ex) {
			log.trace("Dropped a task because the event loop of its connection has shut down", ex);
		}
	}

	/**
	 * Queues a frame from any thread.
	 * @param source provides the frame
	 */
	public void post(Source source) {
		execute(() -> send(source));
	}

	/**
	 * Queues a frame.
	 * @param frame the frame
	 */
	public void send(OutgoingFrame frame) {
		send(() -> frame);
	}

	/**
	 * Queues a frame. The source is never asked if the connection closes first.
	 * @param source provides the frame
	 */
	public void send(Source source) {
		if (!this.closed) {
			this.queue.add(source);
			scheduleFlush();
		}
	}

	private void scheduleFlush() {
		if (!this.flushScheduled) {
			this.flushScheduled = true;
			execute(this.flush);
		}
	}

	/** Writes the queued frames now, as far as the connection takes them. */
	public void flush() {
		this.flushScheduled = false;
		while (!this.queue.isEmpty() && this.channel.isWritable()) {
			List<OutgoingFrame> frames = new ArrayList<>();
			for (long bytes = 0; bytes < BATCH_BYTES && !this.queue.isEmpty();) {
				OutgoingFrame frame = this.queue.remove().take();
				if (frame != null) {
					frames.add(frame);
					bytes += frame.bytes();
				}
			}
			this.hasWritten |= !frames.isEmpty();
			var _ = this.channel.writeAndFlush(new Batch(frames), this.channel.voidPromise());
		}
	}

	/**
	 * Pauses or resumes reading. The frames that have already been received still reach
	 * the listener.
	 * @param reading whether to read
	 */
	public void setReading(boolean reading) {
		this.channel.config().setAutoRead(reading);
	}

	/**
	 * Sends the only frame of a connection that is being rejected. Unlike {@link #send},
	 * this method also works in {@link Listener#onClosed}.
	 * @param frame the frame
	 */
	public void sendLast(OutgoingFrame frame) {
		var _ = this.channel.writeAndFlush(new Batch(List.of(frame)));
	}

	/**
	 * Sends the queued frames that the connection can take immediately, and closes it.
	 */
	public void close() {
		flush();
		close(null);
	}

	/**
	 * Closes the connection immediately, and notifies the listener. Does nothing if the
	 * connection is already closed.
	 * @param cause the failure, or {@code null} if this side no longer wants the
	 * connection
	 */
	public void close(@Nullable Throwable cause) {
		if (this.closed) {
			return;
		}
		this.closed = true;
		this.decoder.stop();
		this.queue.clear();
		if (this.checks != null) {
			this.checks.cancel(false);
		}
		try {
			this.listener.onClosed(cause);
		}
		finally {
			// TLS would wait until the other side has read the queued data. A connection
			// that was never established has none, and its TLS alert tells the other side
			// why.
			ChannelHandlerContext outermost = (this.checks != null) ? this.channel.pipeline().firstContext() : null;
			var _ = (outermost != null) ? outermost.close() : this.channel.close();
		}
	}

	@Override
	public void channelActive(ChannelHandlerContext context) {
		this.listener.onConnected();
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object frame) throws DisconnectException {
		if (!this.closed) {
			this.listener.onFrame((Frame) frame);
		}
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) {
		this.checksWithoutInput = 0;
	}

	@Override
	public void channelWritabilityChanged(ChannelHandlerContext context) {
		if (this.channel.isWritable()) {
			// The other side has read data, so it is alive.
			this.checksWithoutInput = 0;
			scheduleFlush();
		}
	}

	@Override
	public void channelInactive(ChannelHandlerContext context) {
		close(new DisconnectException(Reason.CLOSED, "closed the connection"));
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
		Throwable cause = (thrown instanceof DecoderException) ? Objects.requireNonNullElse(thrown.getCause(), thrown)
				: thrown;
		if (!this.closed && !(cause instanceof IOException)) {
			log.error("Unexpected exception on the cluster connection with {}. The connection is closed.",
					this.channel.remoteAddress(), cause);
		}
		close(cause);
	}

	/** Receives the events of a socket on its event loop. */
	public interface Listener {

		/** Called when an outgoing connection is ready for the greeting. */
		default void onConnected() {
		}

		/**
		 * Handles a received frame.
		 * @param frame the frame
		 * @throws DisconnectException to close the connection
		 */
		void onFrame(Frame frame) throws DisconnectException;

		/**
		 * Called once, just before the connection is closed.
		 * @param cause the failure, or {@code null} if this side has closed the
		 * connection voluntarily
		 */
		void onClosed(@Nullable Throwable cause);

	}

	/** A queued frame, which learns when it is sent and can be withdrawn until then. */
	@FunctionalInterface
	public interface Source {

		/**
		 * Called on the event loop just before the frame is written.
		 * @return the frame, or {@code null} if it is no longer needed
		 */
		@Nullable OutgoingFrame take();

	}

}
