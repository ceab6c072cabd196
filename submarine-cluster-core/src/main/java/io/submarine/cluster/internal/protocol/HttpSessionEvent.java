package io.submarine.cluster.internal.protocol;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of messages on the internal topics for HTTP sessions. A message consists of
 * one byte for the kind, followed by the value of the session's entry.
 */
public enum HttpSessionEvent {

	/** Sent by the instance that has created the session. */
	CREATED(1),

	/** Sent by the instance that has deleted the session. */
	DELETED(2),

	/** Sent for a session that has expired or was evicted, normally by the servers. */
	EXPIRED(3);

	private final ByteString code;

	HttpSessionEvent(int code) {
		this.code = ByteString.copyFrom(new byte[] { (byte) code });
	}

	public ByteString message(ByteString session) {
		return this.code.concat(session);
	}

	/**
	 * Returns the kind of a message, or {@code null} if this release does not know it.
	 */
	public static @Nullable HttpSessionEvent kindOf(ByteString message) {
		for (HttpSessionEvent kind : values()) {
			if (message.startsWith(kind.code)) {
				return kind;
			}
		}
		return null;
	}

	public static ByteString sessionOf(ByteString message) {
		return message.substring(1);
	}

	/**
	 * Returns the destination of an event. Each user has a separate share of the buffers,
	 * and all anonymous sessions have one share.
	 * @param owner the party that the quota charges for the session
	 */
	public static String destination(Quota quota, String owner) {
		return (quota == Quota.SESSIONS) ? owner : "";
	}

	public static boolean isTopic(String topic) {
		return topic.startsWith("_cluster/sessions");
	}

	/** Returns the topic for the namespace of a key under {@link Keys#HTTP_SESSIONS}. */
	public static String topic(String key) {
		return "_cluster/" + key.substring(Keys.TRANSIENT.length(), key.lastIndexOf('/'));
	}

}
