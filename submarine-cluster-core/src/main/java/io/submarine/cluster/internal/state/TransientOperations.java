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
import io.submarine.cluster.internal.protocol.Quotas;
import org.jspecify.annotations.Nullable;

/**
 * Writes, expires and evicts transient entries. Requests from the internet cause these
 * changes, so they take no revision and stay out of the change feed, where they would
 * displace the application's events.
 */
final class TransientOperations {

	private TransientOperations() {
	}

	static void check(Put put) {
		boolean valid = Keys.isTransient(put.getKey()) ? Quotas.ALL.contains(put.getQuota()) && put.getTtlMillis() != 0
				&& put.getLeaseId() == 0 && !put.getKeepLease() : put.getQuota() == Quota.NO_QUOTA;
		if (!valid) {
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
			.build();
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
			end(draft, next);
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
			if (quota != Quota.SESSIONS && draft.transients.usage(quota).bytes() > allowed) {
				evict(draft, quota, limit);
			}
			long bytes = draft.transients.usage(quota).bytes();
			if (bytes > allowed) {
				throw RejectedException.of(Code.STORE_FULL, Rule.QUOTA_SIZE, quota.name(), bytes, limit);
			}
		}
	}

	private static void evict(Draft draft, Quota quota, long limit) {
		int evicted = 0;
		for (Expiry next : draft.transients.usage(quota).expiries()) {
			if (evicted == Expiry.BATCH || draft.transients.usage(quota).bytes() <= limit) {
				return;
			}
			if (!draft.writtenTransients.contains(next.key())) {
				end(draft, next);
				evicted++;
			}
		}
	}

	private static void end(Draft draft, Expiry expiry) {
		Entry entry = Objects.requireNonNull(draft.get(expiry.key()));
		draft.replace(entry.getKey(), entry, null);
		boolean evicted = expiry.atMillis() > draft.timeMillis;
		if (evicted) {
			draft.transients = draft.transients.count(entry.getQuota(), 1, 0);
		}
		if (entry.getKey().startsWith(Keys.HTTP_SESSIONS)) {
			long number = draft.transients.endedSessions() + 1;
			draft.transients = draft.transients.withEndedSessions(number);
			draft.endedSessions.add(new EndedSession(number, entry, evicted));
		}
	}

}
