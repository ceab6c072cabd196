package io.submarine.cluster.internal.protocol;

import java.util.HexFormat;

import org.jspecify.annotations.Nullable;

/**
 * The syntax rules and reserved prefixes for keys in the key-value store. Clients
 * validate keys before sending a request, and the state machine validates them again.
 */
public final class Keys {

	/**
	 * The maximum length of a key, in UTF-8 bytes.
	 */
	public static final int MAX_BYTES = 512;

	/**
	 * The reserved first key segment. Only the library itself may write keys that start
	 * with this segment.
	 */
	public static final String RESERVED = "_cluster";

	/**
	 * The key prefix of tickets, the entries that represent the holder and the waiters of
	 * a lock or election.
	 */
	public static final String TICKETS = RESERVED + "/locks/";

	/**
	 * The key prefix of the entries that store the state of scheduled jobs, one entry per
	 * job.
	 */
	public static final String JOBS = RESERVED + "/jobs/";

	/**
	 * The key prefix of the entries in which format level 2 listed the relayed rows of an
	 * outbox. Readers of jobs skip them.
	 */
	public static final String OUTBOX_RECEIPTS = JOBS + "!outbox/";

	/**
	 * The key prefix of the entries that mark instances which may have unpublished
	 * events. It lies under {@link #JOBS}, because the first format level accepts no new
	 * prefixes.
	 */
	public static final String PUBLISHERS = JOBS + "!publishers/";

	/**
	 * The key prefix of the entries with which the clients of earlier releases announced
	 * their shutdown in database mode. The state machine must keep accepting these keys,
	 * because a restored Raft log has to produce the same revisions again.
	 */
	public static final String LEAVING_CLIENTS = RESERVED + "/leaving/";

	/**
	 * The key prefix of transient entries. They count toward a {@link Quota} instead of
	 * the store size, and their changes take no revision and never enter the change feed.
	 */
	public static final String TRANSIENT = RESERVED + "/transient/";

	/**
	 * The key prefix of the transient entries that store HTTP sessions.
	 */
	public static final String HTTP_SESSIONS = TRANSIENT + "sessions/";

	/**
	 * The key prefix of the index of HTTP sessions by user. The session
	 * {@code <application>/<id>} has the index entry {@code <application>/<owner>/<id>}.
	 */
	public static final String PRINCIPALS = TRANSIENT + "principals/";

	/**
	 * The key prefix of the transient entries that store rate limit buckets.
	 */
	public static final String BUCKETS = TRANSIENT + "buckets/";

	/**
	 * The key prefix of the entries that store the end of ShedLock's
	 * {@code lockAtLeastFor}, one entry per task. This prefix is not reserved.
	 */
	public static final String SHEDLOCK = "shedlock/";

	private Keys() {
	}

	/**
	 * Returns whether a key or prefix refers to transient entries.
	 * @param key a key or a prefix
	 * @return {@code true} if it starts with {@link #TRANSIENT}
	 */
	public static boolean isTransient(String key) {
		return key.startsWith(TRANSIENT);
	}

	/**
	 * Validates the syntax of a key.
	 * @param key the key to validate
	 * @return a description of the violated rule for use in error messages, or
	 * {@code null} if the key is valid
	 */
	public static @Nullable String problem(String key) {
		if (key.isEmpty()) {
			return "a key must not be empty";
		}
		int bytes = 0;
		char last = '/';
		for (int i = 0; i < key.length(); i++) {
			char c = key.charAt(i);
			if (c == '/' && last == '/') {
				return "a key must not start or end with '/' or contain '//'";
			}
			if (Character.isISOControl(c)) {
				return "a key must not contain control characters, but this key has U+"
						+ HexFormat.of().withUpperCase().toHexDigits(c) + " at index " + i;
			}
			if (Character.isHighSurrogate(c) && i + 1 < key.length() && Character.isLowSurrogate(key.charAt(i + 1))) {
				i++;
				bytes += 4;
			}
			else if (Character.isSurrogate(c)) {
				return "a key must be valid Unicode, but this key has an unpaired surrogate at index %s".formatted(i);
			}
			else {
				bytes += (c < 0x80) ? 1 : (c < 0x800) ? 2 : 3;
			}
			last = c;
		}
		if (last == '/') {
			return "a key must not start or end with '/' or contain '//'";
		}
		return (bytes > MAX_BYTES) ? tooLong(bytes) : null;
	}

	static String tooLong(long bytes) {
		return "a key must not be longer than %s bytes in UTF-8, but this key is %s bytes long".formatted(MAX_BYTES,
				bytes);
	}

	/**
	 * Returns whether a key is reserved, which means that only the library itself may
	 * write it.
	 * @param key a valid key
	 * @return {@code true} for {@code _cluster} and all keys under it
	 */
	public static boolean isReserved(String key) {
		return key.startsWith(RESERVED) && (key.length() == RESERVED.length() || key.charAt(RESERVED.length()) == '/');
	}

	/**
	 * Returns whether a prefix selects a key. Only a reserved prefix selects reserved
	 * keys, so that a prefix such as {@code _} does not mix the library's entries into
	 * the application's data.
	 * @param prefix the prefix, which may be empty
	 * @param key a valid key
	 * @return {@code true} if a list or a watch of the prefix includes the key
	 */
	public static boolean selects(String prefix, String key) {
		return key.startsWith(prefix) && (!isReserved(key) || isReserved(prefix));
	}

}
