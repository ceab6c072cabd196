package io.submarine.cluster.internal.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;

/**
 * A gRPC marshaller for protobuf messages. It does not check the size of incoming
 * messages because gRPC has already enforced the size limit.
 *
 * @param <T> the message type
 */
public final class ProtoMarshaller<T extends MessageLite> implements Marshaller<T> {

	/**
	 * The size in bytes of the CRC32C checksum that {@link #checked} appends to a
	 * message.
	 */
	public static final int CHECKSUM_BYTES = Integer.BYTES;

	private static final byte[] NOTHING = {};

	private final Parser<? extends T> parser;

	public ProtoMarshaller(Parser<? extends T> parser) {
		this.parser = parser;
	}

	@Override
	public InputStream stream(T value) {
		return new MessageStream(NOTHING, value, false);
	}

	/**
	 * Returns a stream that writes a header, the message, and a CRC32C checksum of the
	 * message. The checksum does not cover the header.
	 * @param head the header bytes to write before the message
	 * @param message the message to write
	 * @return the stream to pass to gRPC
	 */
	public static InputStream checked(byte[] head, MessageLite message) {
		return new MessageStream(head, message, true);
	}

	@Override
	public T parse(InputStream stream) {
		byte[] bytes = bytes(stream);
		return parse(this.parser, bytes, 0, bytes.length, false);
	}

	/**
	 * Reads all bytes of a received message. Compression is disabled on both sides, so
	 * gRPC knows the exact length in advance.
	 * @param stream the message stream that gRPC provides
	 * @return a new array that contains the message
	 */
	public static byte[] bytes(InputStream stream) {
		try {
			byte[] bytes = new byte[stream.available()];
			int length = stream.readNBytes(bytes, 0, bytes.length);
			if (length != bytes.length || stream.read() != -1) {
				throw Status.INTERNAL
					.withDescription("the length of the received message differs from the length that gRPC reported")
					.asRuntimeException();
			}
			return bytes;
		}
		catch (IOException ex) {
			throw Status.INTERNAL.withDescription("the received message could not be read")
				.withCause(ex)
				.asRuntimeException();
		}
	}

	/**
	 * Parses a message from a range of a byte array. The array is not copied, so the
	 * caller must not modify or reuse it.
	 * @param <T> the message type
	 * @param parser the parser for the message type
	 * @param bytes the array that contains the message
	 * @param offset the index of the first byte of the message
	 * @param length the length of the message in bytes
	 * @param aliasing whether protobuf {@code bytes} fields may reference the array
	 * directly. Aliasing avoids a copy, but keeps the whole array in memory for as long
	 * as any such field is in use
	 * @return the parsed message
	 */
	public static <T extends MessageLite> T parse(Parser<T> parser, byte[] bytes, int offset, int length,
			boolean aliasing) {
		try {
			CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes, offset, length).newCodedInput();
			input.enableAliasing(aliasing);
			T message = parser.parseFrom(input);
			input.checkLastTagWas(0);
			return message;
		}
		catch (InvalidProtocolBufferException ex) {
			throw Status.INVALID_ARGUMENT.withDescription("the received data is not a valid protobuf message")
				.withCause(ex)
				.asRuntimeException();
		}
	}

	/**
	 * An outgoing message. gRPC calls {@link #drainTo} to serialize the message directly
	 * into its own buffer, so {@link #read()} is never called.
	 */
	@SuppressWarnings("InputStreamSlowMultibyteRead")
	private static final class MessageStream extends InputStream implements Drainable, KnownLength {

		private final byte[] head;

		private final MessageLite message;

		private final boolean checked;

		private MessageStream(byte[] head, MessageLite message, boolean checked) {
			this.head = head;
			this.message = message;
			this.checked = checked;
		}

		@Override
		public int drainTo(OutputStream target) throws IOException {
			target.write(this.head);
			if (this.checked) {
				CheckedOutputStream body = new CheckedOutputStream(target, new CRC32C());
				this.message.writeTo(body);
				target.write(ByteBuffer.allocate(CHECKSUM_BYTES).putInt((int) body.getChecksum().getValue()).array());
			}
			else {
				this.message.writeTo(target);
			}
			return available();
		}

		@Override
		public int available() {
			return this.head.length + this.message.getSerializedSize() + (this.checked ? CHECKSUM_BYTES : 0);
		}

		@Override
		public int read() {
			throw new UnsupportedOperationException("This stream cannot be read. Use drainTo to write the message.");
		}

	}

}
