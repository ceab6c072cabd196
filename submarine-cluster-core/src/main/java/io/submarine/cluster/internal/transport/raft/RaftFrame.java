package io.submarine.cluster.internal.transport.raft;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.submarine.cluster.internal.transport.ProtoMarshaller;

/**
 * A request or response on one of the streams between Raft nodes. A serialized frame ends
 * with a checksum of the message. If the checksum does not match, the frame is not passed
 * to JRaft, and the stream is reopened.
 *
 * @param number the sequence number of the request, which is repeated in its response
 * @param type the request type
 * @param message the request or response message
 */
record RaftFrame(long number, RaftRequestType type, Message message) {

	/**
	 * The size of the frame header, which precedes the message and contains the sequence
	 * number and the request type.
	 */
	private static final int HEAD_BYTES = Long.BYTES + 1;

	static final Marshaller<RaftFrame> REQUESTS = new FrameMarshaller(true);

	private static final Marshaller<RaftFrame> RESPONSES = new FrameMarshaller(false);

	/**
	 * The gRPC method of the stream that carries AppendEntries, ReadIndex and keep-alive
	 * requests.
	 */
	static final MethodDescriptor<RaftFrame, RaftFrame> ENTRIES = stream("STREAM");

	static final MethodDescriptor<RaftFrame, RaftFrame> HEARTBEATS = stream("HEARTBEATS");

	static final MethodDescriptor<RaftFrame, RaftFrame> REPORTS = stream("REPORTS");

	private static MethodDescriptor<RaftFrame, RaftFrame> stream(String name) {
		return MethodDescriptor.<RaftFrame, RaftFrame>newBuilder()
			.setType(MethodType.BIDI_STREAMING)
			.setFullMethodName(MethodDescriptor.generateFullMethodName(RaftRequestType.SERVICE, name))
			.setRequestMarshaller(REQUESTS)
			.setResponseMarshaller(RESPONSES)
			.build();
	}

	private record FrameMarshaller(boolean requests) implements Marshaller<RaftFrame> {

		@Override
		public InputStream stream(RaftFrame frame) {
			byte[] head = ByteBuffer.allocate(HEAD_BYTES)
				.putLong(frame.number())
				.put((byte) frame.type().number())
				.array();
			return ProtoMarshaller.checked(head, frame.message());
		}

		/**
		 * Parses a frame and verifies its checksum. The log entries in the result
		 * reference the received array instead of copying it, because JRaft copies each
		 * log entry anyway.
		 */
		@Override
		public RaftFrame parse(InputStream stream) {
			byte[] bytes = ProtoMarshaller.bytes(stream);
			RaftRequestType type = (bytes.length >= HEAD_BYTES) ? RaftRequestType.numbered(bytes[Long.BYTES]) : null;
			if (type == null || !type.streamed()) {
				throw Status.INVALID_ARGUMENT
					.withDescription("the received data is not a valid frame for a Raft stream")
					.asRuntimeException();
			}
			int length = bytes.length - HEAD_BYTES - ProtoMarshaller.CHECKSUM_BYTES;
			if (length < 0 || !isIntact(bytes, length)) {
				throw Status.DATA_LOSS
					.withDescription("a Raft frame was corrupted in transit and failed its checksum verification")
					.asRuntimeException();
			}
			Message prototype = this.requests ? type.request() : type.response();
			Message message = ProtoMarshaller.parse(prototype.getParserForType(), bytes, HEAD_BYTES, length, true);
			return new RaftFrame(ByteBuffer.wrap(bytes).getLong(), type, message);
		}

		private static boolean isIntact(byte[] bytes, int length) {
			CRC32C checksum = new CRC32C();
			checksum.update(bytes, HEAD_BYTES, length);
			return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(HEAD_BYTES + length);
		}

	}

}
