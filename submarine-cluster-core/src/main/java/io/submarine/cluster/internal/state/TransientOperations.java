package io.submarine.cluster.internal.state;

import java.util.Objects;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.ExpiryTime;
import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.PutResult;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.QuotaUse;
import io.submarine.cluster.internal.protocol.Quotas;
import org.jspecify.annotations.Nullable;

/**
 * Writes, expires and evicts transient entries. Requests from the internet cause these
 * changes, so they take no revision and stay out of the change feed, where they would
 * displace the application's events.
 */
final class TransientOperations {

	private static final int MAX_OWNER_LENGTH = 64;

	/**
	 * How many times as much as the longest idle user another user may hold in a full
	 * quota. Users legitimately differ in their number of devices. The owners in the
	 * other quotas are classes of entries, which get equal parts.
	 */
	static final int USER_TOLERANCE = 8;

	private TransientOperations() {
	}

	static void check(Put put) {
		boolean valid = Keys.isTransient(put.getKey()) ? Quotas.ALL.contains(put.getQuota()) && put.getTtlMillis() != 0
				&& put.getLeaseId() == 0 && !put.getKeepLease() : put.getQuota() == Quota.NO_QUOTA;
		if (!valid || put.getOwner().length() > MAX_OWNER_LENGTH || put.getOwner().contains("/")) {
			throw RejectedException.invalid(Rule.TRANSIENT_ENTRY, put.getKey());
		}
	}

	static PutResult write(Draft draft, Put put, @Nullable Entry present) {
		// Reuse the existing key, so that the map and the entry share one string.
		String key = (present != null) ? present.getKey() : put.getKey();
		Entry entry = Entry.newBuilder()
			.setKey(key)
			.setValue(put.getValue())
			.setVersion((present != null) ? present.getVersion() + 1 : 1)
			.setExpiresAtMillis(draft.timeMillis + put.getTtlMillis())
			.setExpiryWallOffsetMillis(draft.wallOffsetMillis)
			.setQuota(put.getQuota())
			.setUse(QuotaUse.newBuilder()
				.setOwner(put.getOwner())
				.setAtMillis(draft.timeMillis - Math.max(0, put.getIdleMillis()))
				.setTokens(put.getUsedTokens()))
			.build();
		if (present == null && key.startsWith(Keys.BUCKETS)) {
			EvictedBuckets.deleteRecord(draft, key);
		}
		draft.replace(key, present, entry);
		draft.writtenTransients.add(key);
		return PutResult.newBuilder()
			.setVersion(entry.getVersion())
			.setExpiresAtWallMillis(ExpiryTime.wallMillis(entry))
			.build();
	}

	/**
	 * Deletes up to {@link Expiry#BATCH} expired transient entries. Other entries have a
	 * separate allowance, so that a backlog of sessions cannot delay their expiry.
	 */
	static void expire(Draft draft) {
		for (int i = 0; i < Expiry.BATCH; i++) {
			Expiry next = draft.transients.nextExpiry();
			if (next == null || next.atMillis() > draft.timeMillis) {
				return;
			}
			end(draft, Objects.requireNonNull(draft.get(next.key())));
		}
	}

	/**
	 * Postpones the expiry of all HTTP sessions after a gap in the log's time, which is
	 * either downtime or a step of the database's clock. This cannot prolong a login,
	 * because each instance also checks a session's last access against its own clock.
	 */
	static void extendSessions(Draft draft, long millis) {
		for (Entry entry : draft.transients.entries().values()) {
			if (entry.getQuota() != Quota.RATE_LIMITS) {
				draft.replace(entry.getKey(), entry,
						entry.toBuilder().setExpiresAtMillis(entry.getExpiresAtMillis() + millis).build());
			}
		}
	}

	/**
	 * Evicts entries or rejects the current command if the command has made a quota grow
	 * beyond its limit. A quota whose limit was lowered shrinks gradually, because each
	 * command evicts a limited number of entries.
	 */
	static void enforceQuotas(Draft draft) {
		if (draft.writtenTransients.isEmpty()) {
			return;
		}
		for (Quota quota : Quotas.ALL) {
			long limit = Quotas.maxBytes(quota, draft.limits);
			long allowed = Math.max(limit, draft.quotaBytesBefore(quota));
			if (draft.transients.usage(quota).bytes() > allowed) {
				evict(draft, quota, limit);
			}
			long bytes = draft.transients.usage(quota).bytes();
			if (bytes > allowed) {
				throw RejectedException.of(Code.STORE_FULL, Rule.QUOTA_SIZE, quota.name(), bytes, limit);
			}
		}
	}

	/**
	 * Evicts entries until a quota fits into a limit. The application that holds the most
	 * always pays, so each of n applications can rely on one n-th of the quota.
	 */
	private static void evict(Draft draft, Quota quota, long limit) {
		int tolerance = (quota == Quota.SESSIONS) ? USER_TOLERANCE : 1;
		for (int i = 0; i < Expiry.BATCH && draft.transients.usage(quota).bytes() > limit; i++) {
			Entry victim = draft.transients.usage(quota).largestShare().victim(tolerance, draft.writtenTransients);
			if (victim == null) {
				return;
			}
			end(draft, victim);
			Entry companion = companion(draft, victim);
			if (companion != null && companion.getUse().getOwner().equals(victim.getUse().getOwner())) {
				end(draft, companion);
			}
		}
	}

	/**
	 * Returns the index entry of a session, or the session of an index entry. They are
	 * evicted together, because a session that is missing from the index would survive
	 * when its user is logged out everywhere.
	 */
	private static @Nullable Entry companion(Draft draft, Entry entry) {
		String key = entry.getKey();
		String application = TransientStore.application(key);
		String id = key.substring(key.lastIndexOf('/'));
		if (key.startsWith(Keys.HTTP_SESSIONS)) {
			return draft.get(Keys.PRINCIPALS + application + "/" + entry.getUse().getOwner() + id);
		}
		return key.startsWith(Keys.PRINCIPALS) ? draft.get(Keys.HTTP_SESSIONS + application + id) : null;
	}

	private static void end(Draft draft, Entry entry) {
		draft.replace(entry.getKey(), entry, null);
		boolean evicted = entry.getExpiresAtMillis() > draft.timeMillis;
		if (evicted && !entry.getKey().startsWith(Keys.PRINCIPALS)) {
			draft.transients = draft.transients.count(entry.getQuota(), 1, 0);
			EvictedBuckets.retain(draft, entry);
		}
		if (entry.getKey().startsWith(Keys.HTTP_SESSIONS)) {
			long number = draft.transients.endedSessions() + 1;
			draft.transients = draft.transients.withEndedSessions(number);
			draft.endedSessions.add(new EndedSession(number, entry, evicted));
		}
	}

}
