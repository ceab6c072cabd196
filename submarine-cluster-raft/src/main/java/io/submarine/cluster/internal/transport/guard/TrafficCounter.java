package io.submarine.cluster.internal.transport.guard;

import java.util.concurrent.atomic.LongAdder;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/** Counts the bytes that a connection sends and receives on the wire. */
final class TrafficCounter extends ChannelDuplexHandler {

	private final LongAdder received;

	private final LongAdder sent;

	TrafficCounter(LongAdder received, LongAdder sent) {
		this.received = received;
		this.sent = sent;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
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

}
