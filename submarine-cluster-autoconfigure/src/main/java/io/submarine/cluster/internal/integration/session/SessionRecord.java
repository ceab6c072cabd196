package io.submarine.cluster.internal.integration.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.submarine.cluster.internal.store.TransientEntries;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a session. The attributes are serialized separately, so that the
 * changes of parallel requests can be merged without deserializing anything.
 *
 * @param id the session ID
 * @param created the creation time
 * @param accessed the time of the last recorded access. Later accesses within the
 * {@link #renewalInterval} are not recorded
 * @param timeout the maximum time between two accesses, or a negative duration if the
 * session does not time out
 * @param principal the name of the user, or {@code null} for an anonymous session
 * @param attributes the serialized attributes
 */
record SessionRecord(String id, Instant created, Instant accessed, Duration timeout, @Nullable String principal,
		Map<String, ByteString> attributes) {

	static final Duration NO_TIMEOUT = Duration.ofSeconds(-1);

	private static final Duration MAX_RENEWAL_INTERVAL = Duration.ofMinutes(1);

	private static final int FORMAT = 1;

	Duration renewalInterval() {
		return this.timeout.isNegative() ? MAX_RENEWAL_INTERVAL
				: min(Duration.ofMillis(this.timeout.toMillis() / 10), MAX_RENEWAL_INTERVAL);
	}

	/**
	 * Returns the remaining lifetime. It includes the renewal interval, because the
	 * session may be accessed for that long without a write.
	 */
	Duration timeToLive(Instant now) {
		if (this.timeout.isNegative()) {
			return TransientEntries.MAX_TTL;
		}
		Duration idle = now.isAfter(this.accessed) ? Duration.between(this.accessed, now) : Duration.ZERO;
		return min(this.timeout.plus(renewalInterval()).minus(idle), TransientEntries.MAX_TTL);
	}

	boolean isRevoked() {
		return this.attributes.containsKey(SessionChanges.REVOKED);
	}

	boolean isExpired(Instant now) {
		return timeToLive(now).compareTo(Duration.ZERO) <= 0;
	}

	/**
	 * Returns a copy with a later creation time, because that time distinguishes the
	 * sessions of one user.
	 */
	SessionRecord recreated(Instant now) {
		Instant time = Instant.ofEpochMilli(Math.max(now.toEpochMilli(), this.created.toEpochMilli() + 1));
		return new SessionRecord(this.id, time, this.accessed, this.timeout, this.principal, this.attributes);
	}

	SessionRecord withoutAttributes() {
		return new SessionRecord(this.id, this.created, this.accessed, this.timeout, this.principal, Map.of());
	}

	static Duration min(Duration first, Duration second) {
		return (first.compareTo(second) <= 0) ? first : second;
	}

	/**
	 * Encodes the record. The times have a fixed width, so that a renewal never adds
	 * data, which would cause an eviction from a full quota.
	 */
	ByteString encode() {
		ByteString.Output bytes = ByteString.newOutput();
		CodedOutputStream output = CodedOutputStream.newInstance(bytes);
		try {
			output.writeUInt32NoTag(FORMAT);
			output.writeStringNoTag(this.id);
			output.writeFixed64NoTag(this.created.toEpochMilli());
			output.writeFixed64NoTag(this.accessed.toEpochMilli());
			output.writeFixed64NoTag(this.timeout.toMillis());
			output.writeBoolNoTag(this.principal != null);
			if (this.principal != null) {
				output.writeStringNoTag(this.principal);
			}
			output.writeUInt32NoTag(this.attributes.size());
			for (Map.Entry<String, ByteString> attribute : this.attributes.entrySet()) {
				output.writeStringNoTag(attribute.getKey());
				output.writeBytesNoTag(attribute.getValue());
			}
			output.flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toByteString();
	}

	static SessionRecord decode(ByteString bytes) throws IOException {
		CodedInputStream input = bytes.newCodedInput();
		int format = input.readUInt32();
		if (format != FORMAT) {
			throw new IOException("Unknown session format " + format);
		}
		String id = input.readString();
		Instant created = Instant.ofEpochMilli(input.readFixed64());
		Instant accessed = Instant.ofEpochMilli(input.readFixed64());
		Duration timeout = Duration.ofMillis(input.readFixed64());
		String principal = input.readBool() ? input.readString() : null;
		Map<String, ByteString> attributes = new HashMap<>();
		for (int remaining = input.readUInt32(); remaining > 0; remaining--) {
			attributes.put(input.readString(), input.readBytes());
		}
		return new SessionRecord(id, created, accessed, timeout, principal, attributes);
	}

	/** Omits all components, because they are confidential. */
	@Override
	public String toString() {
		return "SessionRecord";
	}

}
