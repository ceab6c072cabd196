package io.submarine.cluster.internal.transport.guard;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.submarine.cluster.internal.concurrent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that does not use HTTP/2, or that sends many control frames. These
 * cost the sender nothing, and neither Netty nor gRPC limits them: SETTINGS, PRIORITY,
 * and empty DATA or CONTINUATION frames that are not the last. Reads the frame headers
 * only, and passes all bytes on unchanged. With TLS, it comes after the TLS handler.
 */
final class FrameGuard extends ChannelInboundHandlerAdapter {

	/** The first bytes of each client. */
	private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

	private static final int HEADER_BYTES = 9;

	private static final int DATA = 0;

	private static final int PRIORITY = 2;

	private static final int SETTINGS = 4;

	private static final int CONTINUATION = 9;

	private static final int END_STREAM = 1;

	private static final int END_HEADERS = 4;

	private final Consumer<String> refuse;

	private int count;

	private long windowStart = Clock.SYSTEM.nanoTime();

	/** Received bytes of the preface. */
	private int prefaceBytes;

	/** Bytes until the next frame header. */
	private long skip;

	/** Received bytes of the present frame header. */
	private int headerBytes;

	private int length;

	private int type;

	private boolean closing;

	/** The consumer closes the connection for the given reason. */
	FrameGuard(Consumer<String> refuse) {
		this.refuse = refuse;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		String objection = (!this.closing && message instanceof ByteBuf bytes) ? objection(bytes) : null;
		if (!this.closing && objection == null) {
			context.fireChannelRead(message);
			return;
		}
		ReferenceCountUtil.release(message);
		if (objection != null) {
			this.closing = true;
			this.refuse.accept(objection);
		}
	}

	private @Nullable String objection(ByteBuf bytes) {
		int at = bytes.readerIndex();
		int end = bytes.writerIndex();
		while (at < end) {
			if (this.prefaceBytes < PREFACE.length) {
				if (bytes.getByte(at++) != PREFACE[this.prefaceBytes++]) {
					return "it does not use HTTP/2";
				}
			}
			else if (this.skip > 0) {
				long step = Math.min(this.skip, end - at);
				this.skip -= step;
				at += (int) step;
			}
			else if (header(bytes.getUnsignedByte(at++)) && ++this.count > PortLimits.CONTROL_FRAMES_PER_WINDOW
					&& !newWindow()) {
				return "more than %s control frames".formatted(PortLimits.CONTROL_FRAMES_PER_WINDOW);
			}
		}
		return null;
	}

	/**
	 * Reads a byte of a frame header: three bytes of length, then type, flags and stream.
	 * @return whether the frame counts as a control frame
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
