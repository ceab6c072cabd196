package io.submarine.cluster.internal.transport.guard;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that does not use HTTP/2 or that floods the server with control
 * frames. The counted frames are SETTINGS and PRIORITY frames, and empty DATA or
 * CONTINUATION frames that do not end their stream or header block. Such frames are cheap
 * to send, and neither Netty nor gRPC limits them.
 * <p>
 * This handler inspects only the frame headers and passes all bytes on unchanged. If TLS
 * is used, the handler is placed after the TLS handler, so it sees decrypted data.
 */
final class FrameGuard extends ChannelInboundHandlerAdapter {

	/**
	 * The HTTP/2 connection preface, which every client must send first.
	 */
	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

	private static final int HEADER_BYTES = 9;

	private static final int DATA = 0;

	private static final int PRIORITY = 2;

	private static final int SETTINGS = 4;

	private static final int CONTINUATION = 9;

	private static final int END_STREAM = 1;

	private static final int END_HEADERS = 4;

	private final Consumer<String> reject;

	private int count;

	private long windowStart = Clock.SYSTEM.nanoTime();

	/**
	 * The number of bytes of the connection preface that have been received.
	 */
	private int prefaceBytes;

	/**
	 * The number of payload bytes to skip before the next frame header.
	 */
	private long skip;

	/**
	 * The number of bytes of the current frame header that have been received.
	 */
	private int headerBytes;

	private int length;

	private int type;

	private boolean closing;

	/**
	 * Creates a guard that reports a violation by passing the reason to the given
	 * callback, which must close the connection.
	 */
	FrameGuard(Consumer<String> reject) {
		this.reject = reject;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		String violation = (!this.closing && message instanceof ByteBuf bytes) ? violation(bytes) : null;
		if (!this.closing && violation == null) {
			context.fireChannelRead(message);
			return;
		}
		ReferenceCountUtil.release(message);
		if (violation != null) {
			this.closing = true;
			this.reject.accept(violation);
		}
	}

	private @Nullable String violation(ByteBuf bytes) {
		int at = bytes.readerIndex();
		int end = bytes.writerIndex();
		while (at < end) {
			if (this.prefaceBytes < PREFACE.length) {
				if (bytes.getByte(at++) != PREFACE[this.prefaceBytes++]) {
					return "the caller does not use HTTP/2";
				}
			}
			else if (this.skip > 0) {
				long step = Math.min(this.skip, end - at);
				this.skip -= step;
				at += (int) step;
			}
			else if (header(bytes.getUnsignedByte(at++)) && ++this.count > PortLimits.CONTROL_FRAMES_PER_WINDOW
					&& !newWindow()) {
				return "the caller sent more than %s HTTP/2 control frames within %s s"
					.formatted(PortLimits.CONTROL_FRAMES_PER_WINDOW, PortLimits.WINDOW.toSeconds());
			}
		}
		return null;
	}

	/**
	 * Processes the next byte of a frame header. A header consists of a three-byte
	 * length, followed by the type, the flags and the stream ID.
	 * @return {@code true} if this byte identifies the frame as one that counts toward
	 * the limit for control frames
	 */
	private boolean header(int value) {
		int position = this.headerBytes++;
		boolean counts = false;
		if (position < 3) {
			this.length = (position == 0) ? value : this.length << 8 | value;
		}
		else if (position == 3) {
			this.type = value;
		}
		else if (position == 4) {
			counts = this.type == SETTINGS || this.type == PRIORITY || (this.length == 0 && endsNothing(value));
		}
		if (this.headerBytes == HEADER_BYTES) {
			this.headerBytes = 0;
			this.skip = this.length;
		}
		return counts;
	}

	private boolean endsNothing(int flags) {
		return (this.type == DATA && (flags & END_STREAM) == 0)
				|| (this.type == CONTINUATION && (flags & END_HEADERS) == 0);
	}

	private boolean newWindow() {
		long now = Clock.SYSTEM.nanoTime();
		if (now - this.windowStart < PortLimits.WINDOW.toNanos()) {
			return false;
		}
		this.windowStart = now;
		this.count = 1;
		return true;
	}

}
