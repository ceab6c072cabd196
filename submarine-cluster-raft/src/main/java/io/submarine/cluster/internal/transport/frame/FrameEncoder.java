package io.submarine.cluster.internal.transport.frame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/** Serializes a batch of frames into one array. */
public final class FrameEncoder extends ChannelOutboundHandlerAdapter {

	/**
	 * The JDK copies a whole buffer each time it tries to write it, so a large buffer is
	 * passed on in slices.
	 */
	private static final int SLICE_BYTES = 128 * 1024;

	private final CRC32C checksum = new CRC32C();

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws IOException {
		byte[] bytes = encode((Batch) message);
		int offset = 0;
		for (; bytes.length - offset > SLICE_BYTES; offset += SLICE_BYTES) {
			var _ = context.write(Unpooled.wrappedBuffer(bytes, offset, SLICE_BYTES), context.voidPromise());
		}
		var _ = context.write(Unpooled.wrappedBuffer(bytes, offset, bytes.length - offset), promise);
	}

	private byte[] encode(Batch batch) throws IOException {
		ByteBuffer target = ByteBuffer.allocate(batch.bytes());
		byte[] bytes = target.array();
		for (OutgoingFrame frame : batch.frames()) {
			int start = target.position();
			int length = frame.message().getSerializedSize();
			target.putInt(length).put((byte) frame.type()).putLong(frame.id());
			frame.message().writeTo(CodedOutputStream.newInstance(bytes, target.position(), length));
			this.checksum.reset();
			this.checksum.update(bytes, start, Frame.HEADER_BYTES + length);
			target.position(target.position() + length).putInt((int) this.checksum.getValue());
		}
		return bytes;
	}

	/**
	 * The frames that are sent with one system call.
	 *
	 * @param frames the frames in their order
	 */
	public record Batch(List<OutgoingFrame> frames) {

		int bytes() {
			int bytes = 0;
			for (OutgoingFrame frame : this.frames) {
				bytes += frame.bytes();
			}
			return bytes;
		}

	}

}
