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
import io.submarine.cluster.internal.protocol.Done;

/**
 * Writes and reads protobuf messages for gRPC, which has checked their size before.
 *
 * @param <T> the message
 */
public final class ProtoMarshaller<T extends MessageLite> implements Marshaller<T> {

	/** The size of a checksum, which is the CRC32C of the message. */
	public static final int CHECKSUM_BYTES = Integer.BYTES;

	private static final byte[] NOTHING = {};

	private final Parser<? extends T> parser;

	public ProtoMarshaller(Parser<? extends T> parser) {
		this.parser = parser;
	}

	@Override
	public InputStream stream(T value) {
		return of(value);
	}

	static InputStream of(MessageLite message) {
		return new MessageStream(NOTHING, message, false);
	}

	/** Writes a message that is encoded already, as the head of an empty one. */
	static InputStream of(byte[] encoded) {
		return new MessageStream(encoded, Done.getDefaultInstance(), false);
	}

	/**
	 * Writes a message between a few other bytes and a checksum.
	 * @param head the bytes before the message
	 * @param message the message
	 * @return a stream for gRPC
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
	 * Reads a received message. Both sides have compression switched off, so gRPC knows
	 * its length.
	 * @param stream the message from gRPC
	 * @return a new array
	 */
	public static byte[] bytes(InputStream stream) {
		try {
			byte[] bytes = new byte[stream.available()];
			int length = stream.readNBytes(bytes, 0, bytes.length);
			if (length != bytes.length || stream.read() != -1) {
				throw Status.INTERNAL.withDescription("message of unknown length").asRuntimeException();
			}
			return bytes;
		}
		catch (IOException ex) {
			throw Status.INTERNAL.withDescription("unreadable message").withCause(ex).asRuntimeException();
		}
	}

	/**
	 * Parses a part of an array that is used for nothing else.
	 * @param <T> the message
	 * @param parser reads the message
	 * @param bytes the array
	 * @param offset where the message begins
	 * @param length the message's length
	 * @param aliasing whether {@code bytes} fields may refer to the array. That saves a
	 * copy, and keeps the whole array in memory as long as one of them is in use
	 * @return the message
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
			throw Status.INVALID_ARGUMENT.withDescription("not a valid message").withCause(ex).asRuntimeException();
		}
	}

	/** A message to send. gRPC writes it into its own buffer and never reads it. */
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
			throw new UnsupportedOperationException("drainTo writes the message");
		}

	}

}
