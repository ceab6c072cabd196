package io.submarine.cluster.internal.protocol;

import java.util.HexFormat;

import org.jspecify.annotations.Nullable;

/**
 * The rules for keys. Clients check them early, and the state machine checks them again.
 */
public final class Keys {

	/** The maximum size of a key in UTF-8. */
	public static final int MAX_BYTES = 512;

	/** Only the library itself writes keys with this first segment. */
	public static final String RESERVED = "_cluster";

	/** The tickets of locks and elections. */
	public static final String TICKETS = RESERVED + "/locks/";

	/** The last committed submission of each journal. */
	public static final String COMMIT_MARKERS = RESERVED + "/retry-queues/";

	/** The record of each scheduled job. */
	public static final String JOBS = RESERVED + "/jobs/";

	private Keys() {
	}

	/**
	 * Checks a key.
	 * @param key the key
	 * @return the rule that the key breaks, as a text for messages; {@code null} if it is
	 * valid
	 */
	public static @Nullable String problem(String key) {
		if (key.isEmpty()) {
			return "a key has at least one character";
		}
		int bytes = 0;
		char last = '/';
		for (int i = 0; i < key.length(); i++) {
			char c = key.charAt(i);
			if (c == '/' && last == '/') {
				return "a key has no empty segment: no '/' at its ends, no two in a row";
			}
			if (Character.isISOControl(c)) {
				return "a key has no control characters: U+" + HexFormat.of().withUpperCase().toHexDigits(c) + " at "
						+ i;
			}
			if (Character.isHighSurrogate(c) && i + 1 < key.length() && Character.isLowSurrogate(key.charAt(i + 1))) {
				i++;
				bytes += 4;
			}
			else if (Character.isSurrogate(c)) {
				return "a key is valid Unicode: half a surrogate pair at %s".formatted(i);
			}
			else {
				bytes += (c < 0x80) ? 1 : (c < 0x800) ? 2 : 3;
			}
			last = c;
		}
		if (last == '/') {
			return "a key has no empty segment: no '/' at its ends, no two in a row";
		}
		return (bytes > MAX_BYTES) ? tooLong(bytes) : null;
	}

	static String tooLong(long bytes) {
		return "a key has at most %s bytes of UTF-8, this one has %s".formatted(MAX_BYTES, bytes);
	}

	/**
	 * Returns whether only the library itself may write a key.
	 * @param key a valid key
	 * @return true for {@code _cluster} and all keys under it
	 */
	public static boolean isReserved(String key) {
		return key.startsWith(RESERVED) && (key.length() == RESERVED.length() || key.charAt(RESERVED.length()) == '/');
	}

}
