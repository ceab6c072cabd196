package io.submarine.cluster.internal.lock;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.registration.MemberRecord;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The place of a process in the queue of a lock, stored as
 * {@code _cluster/locks/<name>/!<lease>-<number>}. The {@code !} keeps the tickets of
 * {@code a/b} out of the list of {@code a}.
 *
 * @param key the key of the entry
 * @param token the revision at which it was stored
 * @param holder the id of the process as a member
 * @param since when the process asked for the lock, by its own clock; only for display
 * @param purpose what the library uses the lock for; empty for a lock of the application
 */
public record Ticket(String key, long token, String holder, String since, String purpose) {

	static final String PREFIX = Keys.TICKETS;

	private static final String MARK = "/!";

	/** Leaves room in a key for the prefix and two numbers. */
	private static final int MAX_NAME_BYTES = 400;

	private static final int READABLE_CHARS = 80;

	private static final Pattern UNREADABLE = Pattern.compile("[^\\w.:@=-]");

	/**
	 * The lock that this ticket is for.
	 * @return its {@linkplain #storedName name as it is stored}
	 */
	public String name() {
		return nameOf(this.key);
	}

	static String nameOf(String key) {
		return key.substring(PREFIX.length(), Math.max(PREFIX.length(), key.indexOf(MARK, PREFIX.length())));
	}

	static String prefixOf(String name) {
		return PREFIX + name + MARK;
	}

	/**
	 * Turns any text into a part of a key. Different texts give different parts.
	 * @param name the name of a lock, an election or a job
	 * @return the name itself if it can be stored as it is
	 * @throws NotAppliedException if the name is empty
	 */
	public static String storedName(String name) {
		if (name.isEmpty()) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"the name of a lock or an election must have at least one character", null);
		}
		if (Keys.problem(name) == null && !name.startsWith("!") && !name.contains(MARK)
				&& name.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES) {
			return name;
		}
		String beginning = name.substring(0, Math.min(name.length(), READABLE_CHARS));
		return "!" + UNREADABLE.matcher(beginning).replaceAll("_") + "-" + hash(name);
	}

	/**
	 * Hashes the characters themselves: an encoder would replace halves of surrogate
	 * pairs.
	 * @param text any text
	 * @return its SHA-256, in hexadecimal digits
	 */
	public static String hash(String text) {
		ByteBuffer bytes = ByteBuffer.allocate(2 * text.length());
		bytes.asCharBuffer().put(text);
		try {
			return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes.array()));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException("every JVM has SHA-256", ex);
		}
	}

	static ByteString value(String holder, String purpose, Instant since) {
		ObjectNode json = JsonMapper.shared().createObjectNode().put("holder", holder).put("since", since.toString());
		if (!purpose.isEmpty()) {
			json.put("purpose", purpose);
		}
		return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(json));
	}

	/** A ticket counts whatever its value contains. */
	static Ticket of(Entry entry) {
		ObjectNode json = MemberRecord.parse(entry.getKey(), entry.getValue());
		return new Ticket(entry.getKey(), entry.getCreateRevision(), json.path("holder").asString(""),
				json.path("since").asString(""), json.path("purpose").asString(""));
	}

}
