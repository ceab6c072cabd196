package io.submarine.cluster.internal.transport.guard;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.submarine.cluster.internal.concurrent.Clock;

/**
 * Counts the bytes of a connection as they are on the wire, and reports when gRPC closes
 * it because its pings are not answered, for example after the other machine lost its
 * power. gRPC does not report that. A live peer answers each ping, so a long time without
 * any data shows it.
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
		var unused = context.write(message, promise);
	}

	private static void count(Object message, LongAdder bytes) {
		if (message instanceof ByteBuf buffer) {
			bytes.add(buffer.readableBytes());
		}
	}

	@Override
	public void close(ChannelHandlerContext context, ChannelPromise promise) {
		// HTTP/2 closes once more for each call that ends with the connection.
		if (!this.closing && Clock.SYSTEM.nanoTime() - this.lastReadNanos >= this.silenceNanos) {
			this.onSilentPeer.run();
		}
		this.closing = true;
		var unused = context.close(promise);
	}

}
