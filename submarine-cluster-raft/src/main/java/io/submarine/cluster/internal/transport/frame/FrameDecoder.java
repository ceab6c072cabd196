package io.submarine.cluster.internal.transport.frame;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import io.submarine.cluster.internal.transport.frame.DisconnectException.Reason;

/**
 * Splits the received bytes into {@link Frame frames}. The announced length of a frame is
 * checked as soon as it arrives, and the memory for a frame grows only with the bytes
 * that have arrived.
 * <p>
 * Netty's decoders are not used, because a few further bytes would make them retain the
 * whole buffer of a large frame, without any limit noticing.
 */
final class FrameDecoder extends ChannelInboundHandlerAdapter {

	static final int GREETING_BYTES = 8 * 1024;

	/** The first four bytes that an HTTP/2 client sends, which spell "PRI ". */
	private static final int HTTP2_PREFACE = 0x50524920;

	/** The type of the frame with which an HTTP/2 server starts. */
	private static final int HTTP2_SETTINGS = 4;

	private static final int GROWTH = 4;

	private final IntConsumer incomplete;

	private final CRC32C checksum = new CRC32C();

	/** The maximum length of a payload, or 0 while only a greeting is allowed. */
	private int maximumBytes;

	private boolean stopped;

	/** The length and the type of the current frame. */
	private final byte[] prefix = new byte[Frame.ID_OFFSET];

	/** The start of the current frame. */
	private byte[] bytes = this.prefix;

	private int received;

	/**
	 * Creates a decoder that accepts only a greeting.
	 * @param incomplete receives the size of the buffer for an incomplete frame before it
	 * is allocated, and 0 after each complete frame
	 */
	FrameDecoder(IntConsumer incomplete) {
		this.incomplete = incomplete;
	}

	void acceptFramesUpTo(int limit) {
		this.maximumBytes = limit;
	}

	/** Discards all further input. */
	void stop() {
		this.stopped = true;
		this.bytes = this.prefix;
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) throws DisconnectException {
		ByteBuf in = (ByteBuf) message;
		try {
			while (!this.stopped && in.isReadable()) {
				if (read(in)) {
					context.fireChannelRead(takeFrame());
				}
			}
		}
		finally {
			in.release();
		}
	}

	/**
	 * Reads as much of the current frame as possible, and returns whether it is whole.
	 */
	private boolean read(ByteBuf in) throws DisconnectException {
		if (this.received < this.prefix.length) {
			fill(in, Math.min(this.prefix.length, this.received + in.readableBytes()));
			if (this.received < this.prefix.length) {
				return false;
			}
		}
		int length = ByteBuffer.wrap(this.prefix).getInt();
		check(length, Byte.toUnsignedInt(this.prefix[Frame.TYPE_OFFSET]));
		int total = Frame.OVERHEAD_BYTES + length;
		int available = Math.min(total, this.received + in.readableBytes());
		if (available > this.bytes.length) {
			int capacity = (int) Math.min(total, (long) GROWTH * available);
			if (available < total) {
				this.incomplete.accept(capacity);
			}
			if (this.stopped) {
				return false;
			}
			this.bytes = Arrays.copyOf(this.bytes, capacity);
		}
		fill(in, available);
		return available == total;
	}

	private void fill(ByteBuf in, int end) {
		in.readBytes(this.bytes, this.received, end - this.received);
		this.received = end;
	}

	private Frame takeFrame() throws DisconnectException {
		ByteBuffer frame = ByteBuffer.wrap(this.bytes);
		this.bytes = this.prefix;
		this.received = 0;
		this.incomplete.accept(0);
		int end = frame.capacity() - Integer.BYTES;
		this.checksum.reset();
		this.checksum.update(frame.array(), 0, end);
		if (frame.getInt(end) != (int) this.checksum.getValue()) {
			throw DisconnectException.violation("sent a frame whose checksum is wrong");
		}
		return new Frame(Byte.toUnsignedInt(frame.get(Frame.TYPE_OFFSET)), frame.getLong(Frame.ID_OFFSET),
				UnsafeByteOperations.unsafeWrap(frame.array(), Frame.HEADER_BYTES, end - Frame.HEADER_BYTES));
	}

	private void check(int length, int type) throws DisconnectException {
		if (this.maximumBytes == 0) {
			checkGreeting(length, type);
		}
		else if (length < 0 || length > this.maximumBytes) {
			throw DisconnectException.violation("sent a frame of %s bytes, which exceeds the limit of %s bytes"
				.formatted(Integer.toUnsignedString(length), this.maximumBytes));
		}
	}

	private static void checkGreeting(int length, int type) throws DisconnectException {
		// An HTTP/2 frame starts with a length of three bytes, its type and its flags.
		if (length == HTTP2_PREFACE || ((length & 0xffff00ff) == HTTP2_SETTINGS && type == 0)) {
			throw new DisconnectException(Reason.EARLIER_RELEASE,
					"uses HTTP/2, so it probably runs an earlier release, which cannot work together with this "
							+ "instance. To upgrade, stop all instances of the earlier release, including clients, "
							+ "and then start them with the newer release");
		}
		if (type != FrameType.GREETING || length < 0 || length > GREETING_BYTES) {
			throw DisconnectException
				.violation("does not use the protocol of the cluster port (either it is another program, such as an "
						+ "HTTP client, or it has another submarine.cluster.security.mode)");
		}
	}

}
