package io.submarine.cluster.internal.transport.guard;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Limits the amount of data that callers may send before they are authenticated. While a
 * handshake waits for the handshake thread, the TLS handler buffers everything that
 * arrives, so a caller could otherwise fill the memory. This handler is placed before the
 * TLS handler, and removes itself after the caller has been authenticated.
 */
final class HandshakeGuard extends ChannelInboundHandlerAdapter {

	/**
	 * The limit for one connection, which is twice the size of the largest certificate
	 * chain that the JDK accepts.
	 */
	static final int MAX_BYTES = 64 * 1024;

	/**
	 * The limit for all unauthenticated connections of a port together.
	 */
	static final long MAX_BYTES_OF_ALL = 32 * 1024 * 1024;

	/**
	 * The size up to which a handshake is exempt from {@link #MAX_BYTES_OF_ALL}, so that
	 * ordinary handshakes succeed while other callers send large ones.
	 */
	static final int SMALL_BYTES = 8 * 1024;

	private final BooleanSupplier authenticated;

	private final AtomicLong bytesOfAll;

	private final Consumer<String> reject;

	private long bytes;

	/**
	 * Creates a guard that reports a violation by passing the reason to the given
	 * callback, which must close the connection.
	 */
	HandshakeGuard(BooleanSupplier authenticated, AtomicLong bytesOfAll, Consumer<String> reject) {
		this.authenticated = authenticated;
		this.bytesOfAll = bytesOfAll;
		this.reject = reject;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		if (this.authenticated.getAsBoolean()) {
			context.pipeline().remove(this);
		}
		else if (message instanceof ByteBuf buffer) {
			this.bytes += buffer.readableBytes();
			long ofAll = this.bytesOfAll.addAndGet(buffer.readableBytes());
			long limit = (ofAll > MAX_BYTES_OF_ALL) ? SMALL_BYTES : MAX_BYTES;
			if (this.bytes > limit) {
				buffer.release();
				this.reject.accept("the caller sent more than %s bytes before it was authenticated".formatted(limit));
				return;
			}
		}
		context.fireChannelRead(message);
	}

	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		this.bytesOfAll.addAndGet(-this.bytes);
	}

}
