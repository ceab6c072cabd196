package io.submarine.cluster.internal.transport.frame;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/**
 * A received frame, whose payload has not been parsed yet.
 *
 * @param type the {@link FrameType}
 * @param id the ID of the request or stream, or {@link #NO_ID}
 * @param payload the serialized message
 */
public record Frame(int type, long id, ByteString payload) {

	/** The ID of a frame that belongs to no request, and thus receives no response. */
	public static final long NO_ID = 0;

	static final int TYPE_OFFSET = Integer.BYTES;

	static final int ID_OFFSET = TYPE_OFFSET + 1;

	static final int HEADER_BYTES = ID_OFFSET + Long.BYTES;

	static final int OVERHEAD_BYTES = HEADER_BYTES + Integer.BYTES;

	/**
	 * Returns the size of this frame on the wire.
	 * @return the number of bytes
	 */
	public int bytes() {
		return OVERHEAD_BYTES + this.payload.size();
	}

	/**
	 * Parses the payload. The {@code bytes} fields of a Raft request refer to the payload
	 * instead of copying it, because JRaft copies each log entry anyway.
	 * @param <T> the message type
	 * @param parser the parser for the message type
	 * @return the message
	 * @throws DisconnectException if the payload is not such a message
	 */
	public <T> T parse(Parser<T> parser) throws DisconnectException {
		try {
			CodedInputStream input = this.payload.newCodedInput();
			input.enableAliasing(this.type >= FrameType.FIRST_OF_RAFT);
			T message = parser.parseFrom(input);
			input.checkLastTagWas(0);
			return message;
		}
		catch (InvalidProtocolBufferException ex) {
			throw DisconnectException.violation("sent a frame that does not contain a valid message");
		}
	}

	/**
	 * Returns the failure for a frame that its receiver does not expect.
	 * @return the exception to throw
	 */
	public DisconnectException unexpected() {
		return DisconnectException.violation("sent an unexpected frame of type " + this.type);
	}

}
