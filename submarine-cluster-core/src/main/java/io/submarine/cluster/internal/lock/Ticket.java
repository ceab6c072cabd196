package io.submarine.cluster.internal.lock;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Pattern;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.member.MemberRecord;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An instance's position in the queue for a lock, stored as an entry with the key
 * {@code _cluster/locks/<name>/!<lease>-<number>}. The {@code !} ensures that a prefix
 * query for the tickets of lock {@code a} does not return the tickets of lock
 * {@code a/b}.
 *
 * @param key the key of the entry
 * @param token the revision at which the ticket was stored, which is the fencing token
 * @param holder the member ID of the instance that owns the ticket
 * @param since when the instance requested the lock, according to its own clock. The
 * order of the queue does not depend on this time
 * @param purpose what the library uses the lock for, or empty if the application
 * requested the lock
 * @param displayName the name of the lock as the application wrote it, or the stored form
 * if the ticket does not record that name
 */
public record Ticket(String key, long token, String holder, String since, String purpose, String displayName) {

	static final String PREFIX = Keys.TICKETS;

	/** The purpose of the ticket of a candidate in a leader election. */
	static final String CANDIDACY = "election";

	private static final String MARK = "/!";

	/**
	 * The longest lock name that is stored unchanged. The limit leaves room in the key
	 * for the prefix, the lease ID and the ticket number.
	 */
	private static final int MAX_NAME_BYTES = 400;

	private static final int MAX_NAME_CHARS = 65_536;

	private static final int READABLE_CHARS = 80;

	private static final int DISPLAYED_CHARS = 200;

	private static final Pattern UNREADABLE = Pattern.compile("[^\\w.:@=-]");

	/**
	 * Returns the name of the lock that this ticket belongs to.
	 * @return the name in its {@linkplain #storedName stored form}
	 */
	public String name() {
		return nameOf(this.key);
	}

	/**
	 * Returns whether this ticket belongs to a candidate in a leader election.
	 * @return {@code false} for the ticket of an ordinary lock
	 */
	public boolean isCandidacy() {
		return CANDIDACY.equals(this.purpose);
	}

	static String nameOf(String key) {
		return key.substring(PREFIX.length(), Math.max(PREFIX.length(), key.indexOf(MARK, PREFIX.length())));
	}

	public static String prefixOf(String name) {
		return PREFIX + name + MARK;
	}

	/**
	 * Converts an arbitrary name to a form that can be used as part of a key. Different
	 * names produce different results.
	 * @param name the name of a lock, an election or a job
	 * @return the name itself if it can be stored unchanged, otherwise an encoded form
	 * @throws NotAppliedException if the name is empty or too long
	 */
	public static String storedName(String name) {
		if (name.isEmpty()) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"The name of a lock or an election must contain at least one character", null);
		}
		if (name.length() > MAX_NAME_CHARS) {
			throw new NotAppliedException(Reason.LIMIT_EXCEEDED,
					"The name of the lock or election that starts with '%.80s' has %s characters, but the limit is %s"
						.formatted(name, name.length(), MAX_NAME_CHARS),
					null);
		}
		if (Keys.problem(name) == null && !name.startsWith("!") && !name.contains(MARK)
				&& name.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES) {
			return name;
		}
		String beginning = name.substring(0, Math.min(name.length(), READABLE_CHARS));
		return "!" + UNREADABLE.matcher(beginning).replaceAll("_") + "-" + hash(name);
	}

	/**
	 * Computes the SHA-256 hash of a string's UTF-16 code units. A charset encoder is not
	 * used because it would replace unpaired surrogates, so that different strings could
	 * have the same hash.
	 * @param text the string to hash
	 * @return the hash in hexadecimal form
	 */
	public static String hash(String text) {
		ByteBuffer bytes = ByteBuffer.allocate(2 * text.length());
		bytes.asCharBuffer().put(text);
		return Hashing.sha256().hashBytes(bytes.array()).toString();
	}

	static ByteString value(String name, String holder, String purpose, Instant since) {
		ObjectNode json = JsonMapper.shared().createObjectNode().put("holder", holder).put("since", since.toString());
		if (!purpose.isEmpty()) {
			json.put("purpose", purpose);
		}
		// Operators could not find a lock by its encoded name. The hash keeps shortened
		// names distinct.
		if (!storedName(name).equals(name)) {
			String shown = (name.length() <= DISPLAYED_CHARS) ? name
					: name.substring(0, DISPLAYED_CHARS) + "..." + hash(name);
			if (StandardCharsets.UTF_8.newEncoder().canEncode(shown)) {
				json.put("name", shown);
			}
		}
		return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(json));
	}

	/**
	 * Converts an entry to a ticket. An entry with a malformed value still occupies its
	 * position in the queue, so missing fields default to empty strings.
	 */
	static Ticket of(Entry entry) {
		ObjectNode json = MemberRecord.parse(entry.getKey(), entry.getValue());
		return new Ticket(entry.getKey(), entry.getCreateRevision(), json.path("holder").asString(""),
				json.path("since").asString(""), json.path("purpose").asString(""),
				json.path("name").asString(nameOf(entry.getKey())));
	}

}
