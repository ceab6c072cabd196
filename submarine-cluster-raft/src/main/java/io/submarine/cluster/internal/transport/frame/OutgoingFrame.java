package io.submarine.cluster.internal.transport.frame;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;

/**
 * A frame to send, whose message has not been serialized yet.
 *
 * @param type the {@link FrameType}
 * @param id the ID of the request or stream, or {@link Frame#NO_ID}
 * @param message the payload
 */
public record OutgoingFrame(int type, long id, MessageLite message) {

	/**
	 * Creates a frame without a payload.
	 * @param type the {@link FrameType}
	 * @param id the ID of the stream, or {@link Frame#NO_ID}
	 */
	public OutgoingFrame(int type, long id) {
		this(type, id, Empty.getDefaultInstance());
	}

	/**
	 * Returns the size of this frame on the wire.
	 * @return the number of bytes
	 */
	public int bytes() {
		return Frame.OVERHEAD_BYTES + this.message.getSerializedSize();
	}

}
