package io.submarine.cluster.internal.integration.session;

import java.time.Duration;
import java.time.Instant;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.store.TransientEntries;

/**
 * Maps sessions to transient entries. A session with a principal also has an empty index
 * entry, which is written in the same transaction and has the same time to live.
 *
 * @param namespace the segment of the keys that separates applications
 * @param knowsLogins whether every login has a principal. Otherwise, any session that its
 * visitor has used again may be a login, and must not be evicted
 */
record SessionLayout(String namespace, boolean knowsLogins) {

	String prefix() {
		return Keys.HTTP_SESSIONS + this.namespace + "/";
	}

	String key(String id) {
		return prefix() + TransientEntries.hash(id);
	}

	String indexPrefix(String principal) {
		return Keys.PRINCIPALS + this.namespace + "/" + TransientEntries.hash(principal) + "/";
	}

	private @Nullable String indexKey(SessionRecord session) {
		String principal = session.principal();
		return (principal != null) ? indexPrefix(principal) + TransientEntries.hash(session.id()) : null;
	}

	/**
	 * Returns the transaction that replaces one version of a session and its index entry.
	 */
	Transaction replacement(StoredSession current, SessionRecord after, ByteString value, Instant now) {
		Duration timeToLive = after.timeToLive(now);
		SessionRecord before = current.record();
		String key = key(after.id());
		String index = indexKey(after);
		boolean mayBeLogin = !this.knowsLogins && after.principal() == null && !current.isNew();
		String owner = mayBeLogin ? TransientEntries.hash(after.id()) : owner(after, value.size(), current.isNew());
		Quota quota = mayBeLogin ? Quota.SESSIONS : quota(after);
		Duration idle = Duration.between(after.accessed(), now);
		boolean moves = !current.isNew() && !before.id().equals(after.id());
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare(TransientEntries.versionIs(key, moves ? 0 : current.version()))
			.addSuccess(TransientEntries.charge(TransientEntries.put(key, value, quota, timeToLive), owner, idle, 0));
		if (index != null) {
			transaction.addSuccess(TransientEntries
				.charge(TransientEntries.put(index, ByteString.EMPTY, Quota.SESSIONS, timeToLive), owner, idle, 0));
		}
		if (moves) {
			transaction.addCompare(TransientEntries.versionIs(key(before.id()), current.version()))
				.addSuccess(TransientEntries.delete(key(before.id())));
		}
		String previousIndex = indexKey(before);
		if (previousIndex != null && !previousIndex.equals(index)) {
			transaction.addSuccess(TransientEntries.delete(previousIndex));
		}
		return transaction.build();
	}

	/**
	 * Returns the party that is charged for a session. Anonymous visitors cannot be told
	 * apart, so their sessions are grouped by size, in powers of two, and by whether they
	 * have been saved again. A flood then displaces only sessions that resemble its own.
	 */
	static String owner(SessionRecord session, int bytes, boolean isNew) {
		String principal = session.principal();
		return (principal != null) ? TransientEntries.hash(principal)
				: (isNew ? "n" : "u") + Integer.highestOneBit(bytes);
	}

	static Quota quota(SessionRecord session) {
		return (session.principal() != null) ? Quota.SESSIONS : Quota.ANONYMOUS_SESSIONS;
	}

	/** Returns the transaction that deletes a session and its index entry. */
	Transaction removal(SessionRecord session, Compare condition) {
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare(condition)
			.addSuccess(TransientEntries.delete(key(session.id())));
		String index = indexKey(session);
		if (index != null) {
			transaction.addSuccess(TransientEntries.delete(index));
		}
		return transaction.build();
	}

}
