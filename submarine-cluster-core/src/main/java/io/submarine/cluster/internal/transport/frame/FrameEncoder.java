package io.submarine.cluster.internal.transport.frame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToByteEncoder;

/** Serializes a batch of frames into one buffer. */
public final class FrameEncoder extends MessageToByteEncoder<FrameEncoder.Batch> {

	private final CRC32C checksum = new CRC32C();

	FrameEncoder() {
		super(Batch.class);
	}

	@Override
	protected ByteBuf allocateBuffer(ChannelHandlerContext context, Batch batch, boolean direct) {
		return context.alloc().ioBuffer(batch.bytes());
	}

	@Override
	protected void encode(ChannelHandlerContext context, Batch batch, ByteBuf out) throws IOException {
		ByteBuffer target = out.nioBuffer(0, batch.bytes());
		for (OutgoingFrame frame : batch.frames()) {
			int start = target.position();
			target.putInt(frame.message().getSerializedSize()).put((byte) frame.type()).putLong(frame.id());
			CodedOutputStream payload = CodedOutputStream.newInstance(target.duplicate());
			frame.message().writeTo(payload);
			int end = target.position() + frame.message().getSerializedSize();
			this.checksum.reset();
			this.checksum.update(target.slice(start, end - start));
			target.position(end).putInt((int) this.checksum.getValue());
		}
		out.writerIndex(batch.bytes());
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
