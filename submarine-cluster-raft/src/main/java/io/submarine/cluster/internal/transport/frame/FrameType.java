package io.submarine.cluster.internal.transport.frame;

/**
 * The types of frames. The caller chooses an ID for each request and stream, and all
 * related frames repeat that ID.
 */
public final class FrameType {

	/** The oldest version of the protocol that this release can use. */
	public static final int OLDEST_VERSION = 1;

	/** The newest version of the protocol that this release can use. */
	public static final int NEWEST_VERSION = 1;

	/** The caller's {@code Greeting}, or the server's {@code GreetingReply}. */
	public static final int GREETING = 1;

	/** Shows that the sender is alive. It has no payload and receives no response. */
	public static final int PING = 2;

	/** The response to a {@link #CALL} or to a Raft request. */
	public static final int RESPONSE = 3;

	/** A {@code CallRequest}. */
	public static final int CALL = 4;

	/** A {@code ScanRequest}, which opens a stream of {@code ScanPage} parts. */
	public static final int SCAN = 5;

	/** A {@code FeedRequest}, which opens a stream of {@code FeedChunk} parts. */
	public static final int FEED = 6;

	/** A {@code TopicListenRequest}, which opens a stream of {@code TopicBatch} parts. */
	public static final int LISTEN = 7;

	/** One part of a stream. */
	public static final int PART = 8;

	/** Ends a stream. Its {@code StringValue} is empty, or describes a failure. */
	public static final int END = 9;

	/** Reports that the reader of a stream has consumed {@link #CREDIT_BYTES} more. */
	public static final int CREDIT = 10;

	/** Tells the server that the reader of a stream wants no further parts. */
	public static final int CANCEL = 11;

	/** The types from this number on are Raft requests, which only servers may send. */
	public static final int FIRST_OF_RAFT = 32;

	/** The number of bytes that one {@link #CREDIT} allows the server to send. */
	public static final int CREDIT_BYTES = 512 * 1024;

	/** The number of bytes by which a stream may run ahead of its reader. */
	public static final int WINDOW_BYTES = 2 * CREDIT_BYTES;

	private FrameType() {
	}

}
