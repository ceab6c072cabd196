package io.submarine.cluster.internal.transport.guard;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Counts the bytes that a connection sends and receives on the wire, and detects
 * unresponsive peers.
 * <p>
 * gRPC closes a connection if the peer does not respond to keepalive pings, for example
 * because the peer's machine has lost power, but gRPC does not report that reason. A live
 * peer responds to every ping, so this handler infers the reason if a connection is
 * closed after a long period without incoming data.
 */
final class ConnectionMonitor extends ChannelDuplexHandler {

	private final LongAdder received;

	private final LongAdder sent;

	private final long silenceNanos;

	private final Runnable onSilentPeer;

	private long lastReadNanos = Clock.SYSTEM.nanoTime();

	private boolean closing;

	ConnectionMonitor(LongAdder received, LongAdder sent, Duration silence, Runnable onSilentPeer) {
		this.received = received;
		this.sent = sent;
		this.silenceNanos = silence.toNanos();
		this.onSilentPeer = onSilentPeer;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		this.lastReadNanos = Clock.SYSTEM.nanoTime();
		count(message, this.received);
		context.fireChannelRead(message);
	}

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
		count(message, this.sent);
		var _ = context.write(message, promise);
	}

	private static void count(Object message, LongAdder bytes) {
		if (message instanceof ByteBuf buffer) {
			bytes.add(buffer.readableBytes());
		}
	}

	@Override
	public void close(ChannelHandlerContext context, ChannelPromise promise) {
		// Report only the first close. The HTTP/2 handler closes the channel again for
		// each call that is terminated along with the connection.
		if (!this.closing && Clock.SYSTEM.nanoTime() - this.lastReadNanos >= this.silenceNanos) {
			this.onSilentPeer.run();
		}
		this.closing = true;
		var _ = context.close(promise);
	}

}
