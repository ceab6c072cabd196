package io.submarine.cluster.internal.lock;

import java.nio.charset.StandardCharsets;
import java.time.Instant;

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

	/**
	 * The lock that this ticket is for.
	 * @return its name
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

	static void checkName(String name) {
		int bytes = name.getBytes(StandardCharsets.UTF_8).length;
		String problem;
		if (bytes > MAX_NAME_BYTES) {
			problem = "it has %s bytes of UTF-8, limit %s".formatted(bytes, MAX_NAME_BYTES);
		}
		else if (name.startsWith("!") || name.contains(MARK)) {
			problem = "no segment may begin with '!'";
		}
		else {
			problem = Keys.problem(name);
		}
		if (problem != null) {
			throw new NotAppliedException(Reason.INVALID_REQUEST,
					"'%.400s' cannot be the name of a lock or an election: %s".formatted(name, problem), null);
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
