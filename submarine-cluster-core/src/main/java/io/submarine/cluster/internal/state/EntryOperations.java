package io.submarine.cluster.internal.state;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.DeleteResult;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ExpiryTime;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Increment;
import io.submarine.cluster.internal.protocol.IncrementResult;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.PutResult;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that write, delete and expire entries in the key-value store.
 */
final class EntryOperations {

	private static final Pattern JSON_INTEGER = Pattern.compile("\\s*+(-?(?:0|[1-9][0-9]{0,18}))\\s*+");

	private EntryOperations() {
	}

	static PutResult put(Draft draft, Put put, boolean reserved) {
		checkPut(draft, put, reserved);
		Entry present = draft.get(put.getKey());
		if (put.hasExpectedVersion()) {
			checkVersion(put.getKey(), put.getExpectedVersion(), present);
		}
		return write(draft, put, present);
	}

	static IncrementResult increment(Draft draft, Increment increment) {
		String key = increment.getKey();
		checkKey(key, false);
		Entry present = draft.get(key);
		// The leader deletes expired entries with a delay. An increment during that delay
		// belongs to the next time window, and must not be deleted with the old counter.
		if (present != null && present.getExpiresAtMillis() != 0 && present.getExpiresAtMillis() <= draft.timeMillis) {
			remove(draft, present, Deletion.Cause.EXPIRED);
			present = null;
		}
		long current = (present != null) ? counterValue(present) : 0;
		long delta = increment.getDelta();
		if ((delta > 0) ? current > Long.MAX_VALUE - delta : current < Long.MIN_VALUE - delta) {
			throw RejectedException.invalid(Rule.COUNTER_RANGE, key, current, delta);
		}
		Put put = Put.newBuilder()
			.setKey(key)
			.setValue(ByteString.copyFromUtf8(Long.toString(current + delta)))
			.setKeepLease(true)
			.setLeaseId(increment.getLeaseId())
			.setTtlMillis(increment.getTtlMillis())
			.build();
		checkPut(draft, put, false);
		return IncrementResult.newBuilder().setValue(current + delta).setPut(write(draft, put, present)).build();
	}

	private static long counterValue(Entry entry) {
		Matcher integer = JSON_INTEGER.matcher(entry.getValue().toString(StandardCharsets.US_ASCII));
		BigInteger value = integer.matches() ? new BigInteger(integer.group(1)) : null;
		if (value == null || value.bitLength() >= Long.SIZE) {
			throw RejectedException.invalid(Rule.COUNTER_FORMAT, entry.getKey(), entry.getValue().size(), 0);
		}
		return value.longValue();
	}

	static DeleteResult delete(Draft draft, Delete delete, boolean reserved) {
		checkKey(delete.getKey(), reserved);
		Entry present = draft.get(delete.getKey());
		if (delete.hasExpectedVersion()) {
			checkVersion(delete.getKey(), delete.getExpectedVersion(), present);
		}
		return erase(draft, present);
	}

	static void checkPut(Draft draft, Put put, boolean reserved) {
		// A receipt that changed after its conversion would let a row be applied twice.
		checkKey(put.getKey(), reserved
				&& !(put.getKey().startsWith(Keys.OUTBOX_RECEIPTS) && FormatLevel.THIRD.appliesAt(draft.formatLevel)));
		int size = put.getValue().size();
		// The setting protects the change feed, which HTTP sessions never enter.
		boolean session = put.getKey().startsWith(Keys.HTTP_SESSIONS)
				&& FormatLevel.SECOND.appliesAt(draft.formatLevel);
		long limit = session ? RequestLimits.VALUE_BYTES : draft.limits.getMaxValueBytes();
		if (size > limit) {
			throw RejectedException.tooLarge(Rule.VALUE_SIZE, put.getKey(), size, limit);
		}
		if (put.getTtlMillis() < 0 || put.getTtlMillis() > Expiry.MAX_TTL_MILLIS) {
			throw RejectedException.invalid(Rule.ENTRY_TTL_RANGE, put.getKey(), put.getTtlMillis(),
					Expiry.MAX_TTL_MILLIS);
		}
		TransientOperations.check(put);
	}

	/**
	 * Validates the key of an entry that is about to be written or deleted. Reserved keys
	 * are only allowed for the library's own commands.
	 */
	static void checkKey(String key, boolean reserved) {
		checkKey(key);
		if (Keys.isReserved(key) && !(reserved && Ownership.isLibraryKey(key))) {
			throw RejectedException.of(Failure.Code.RESERVED_KEY, key);
		}
	}

	static void checkKey(String key) {
		if (Keys.problem(key) != null) {
			throw RejectedException.invalid(Rule.KEY_SYNTAX, key, key.getBytes(StandardCharsets.UTF_8).length,
					Keys.MAX_BYTES);
		}
	}

	private static void checkVersion(String key, long expected, @Nullable Entry present) {
		if (expected < 0) {
			throw RejectedException.invalid(Rule.VERSION_RANGE, key, expected, 0);
		}
		if (expected != ((present != null) ? present.getVersion() : 0)) {
			throw RejectedException.conditionFailed(key, expected, present);
		}
	}

	/**
	 * Writes an entry. The caller must already have validated the request with
	 * {@link #checkPut}.
	 */
	static PutResult write(Draft draft, Put put, @Nullable Entry present) {
		if (Keys.isTransient(put.getKey())) {
			return TransientOperations.write(draft, put, present);
		}
		if (present == null && TaskKeys.isOldJob(put.getKey()) && FormatLevel.SECOND.appliesAt(draft.formatLevel)) {
			// Instances of earlier releases would otherwise run a migrated job too.
			throw RejectedException.invalid(Rule.OLD_JOB_RECORD, put.getKey());
		}
		draft.needSpaceFor(put.getKey());
		// Represent a missing entry by the default instance, in which all numeric fields
		// are 0.
		Entry before = (present != null) ? present : Entry.getDefaultInstance();
		boolean keep = put.getKeepLease() && present != null;
		long lease = keep ? before.getLeaseId() : put.getLeaseId();
		// A marked lease is about to end. If it accepted entries, an instance could
		// acquire a lock or register as a member with a lease that it cannot renew.
		Lease attached = (lease != 0) ? draft.leases.get(lease) : Lease.NONE;
		if (attached == null || (attached.marked() && !keep)) {
			throw RejectedException.leaseNotFound(lease);
		}
		Ownership.checkPut(draft, put.getKey(), present, lease);
		long expiresAt = (put.getTtlMillis() != 0) ? draft.timeMillis + put.getTtlMillis() : 0;
		long wallOffset = (put.getTtlMillis() != 0) ? draft.wallOffsetMillis : 0;
		long revision = draft.nextRevision();
		Entry entry = Entry.newBuilder()
			.setKey(put.getKey())
			.setValue(put.getValue())
			.setVersion(before.getVersion() + 1)
			.setCreateRevision((present != null) ? present.getCreateRevision() : revision)
			.setModRevision(revision)
			.setLeaseId(lease)
			.setExpiresAtMillis(keep ? before.getExpiresAtMillis() : expiresAt)
			.setExpiryWallOffsetMillis(keep ? before.getExpiryWallOffsetMillis() : wallOffset)
			.build();
		draft.replace(put.getKey(), present, entry);
		draft.change().setPut(entry);
		if (present == null || present.getLeaseId() != lease) {
			MemberOperations.changed(draft, entry, MemberChange.Kind.JOINED);
			// A process that restarts quickly replaces the record of its predecessor,
			// which contains a different start time.
			if (present != null && !present.getValue().equals(entry.getValue())) {
				Incidents.abandoned(draft, present);
			}
		}
		return PutResult.newBuilder()
			.setVersion(entry.getVersion())
			.setCreateRevision(entry.getCreateRevision())
			.setModRevision(revision)
			.setLeaseId(lease)
			.setExpiresAtWallMillis(ExpiryTime.wallMillis(entry))
			.setOnlyTicket(FormatLevel.SECOND.appliesAt(draft.formatLevel) && isOnlyTicket(draft, put.getKey()))
			.build();
	}

	/**
	 * Returns whether the key is a lock's only ticket. The tickets of one lock are
	 * adjacent, because their keys are equal up to the last exclamation mark.
	 */
	private static boolean isOnlyTicket(Draft draft, String key) {
		if (!key.startsWith(Keys.TICKETS)) {
			return false;
		}
		String queue = key.substring(0, key.lastIndexOf('!') + 1);
		String next = draft.entries.higherKey(key);
		return key.equals(draft.entries.ceilingKey(queue)) && (next == null || !next.startsWith(queue));
	}

	/**
	 * Deletes the given entry, or does nothing if the entry is {@code null}.
	 */
	static DeleteResult erase(Draft draft, @Nullable Entry present) {
		if (present == null) {
			return DeleteResult.getDefaultInstance();
		}
		if (Keys.isTransient(present.getKey())) {
			draft.replace(present.getKey(), present, null);
			return DeleteResult.newBuilder().setDeleted(true).build();
		}
		Ownership.checkDelete(draft, present);
		long revision = draft.nextRevision();
		remove(draft, present, Deletion.Cause.DELETED);
		return DeleteResult.newBuilder().setDeleted(true).setRevision(revision).build();
	}

	/**
	 * Deletes up to {@link Expiry#BATCH} expired entries, earliest first. Each deletion
	 * forms a separate feed batch.
	 */
	static void expire(Draft draft) {
		for (int i = 0; i < Expiry.BATCH && !draft.expiries.isEmpty(); i++) {
			Expiry next = draft.expiries.first();
			if (next.atMillis() > draft.timeMillis) {
				return;
			}
			remove(draft, Objects.requireNonNull(draft.get(next.key())), Deletion.Cause.EXPIRED);
			draft.endFeedBatch();
		}
	}

	static void remove(Draft draft, Entry entry, Deletion.Cause cause) {
		draft.replace(entry.getKey(), entry, null);
		draft.change().setDeletion(Deletion.newBuilder().setKey(entry.getKey()).setCause(cause));
		MemberOperations.changed(draft, entry,
				(cause == Deletion.Cause.LEASE_EXPIRED) ? MemberChange.Kind.LOST : MemberChange.Kind.LEFT);
		if (cause == Deletion.Cause.LEASE_EXPIRED) {
			Incidents.abandoned(draft, entry);
		}
	}

}
