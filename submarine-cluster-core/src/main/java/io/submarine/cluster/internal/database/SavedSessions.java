package io.submarine.cluster.internal.database;

import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the logins of a final backup in the database until one of them changes, so that
 * they survive a release that takes over and then dies during its startup.
 * <p>
 * A takeover that may have lost writes normally deletes all sessions, because a lost
 * write could have been a logout. {@link ClusterRow#sessionsAt} rules that out. A final
 * backup sets that mark, and a leader changes no login until its process has removed the
 * mark with a compare-and-set. A takeover that still finds the mark therefore knows that
 * no login has changed since the final backup, which stays in the table for as long as it
 * is marked.
 * <p>
 * A voter that finds no mark performs the same update immediately, because its read may
 * be stale. An election then does not have to wait for the database. This class is
 * thread-safe.
 */
final class SavedSessions {

	private final Registry registry;

	private final RandomGenerator random;

	/**
	 * The data set for which a client has tried to change a login.
	 */
	private volatile long requested;

	/**
	 * The data set whose row this process has written without the mark.
	 */
	private volatile long unmarked;

	SavedSessions(Registry registry, RandomGenerator random) {
		this.registry = registry;
		this.random = random;
	}

	/**
	 * Returns whether the leader of the data set may change logins. If it may not, the
	 * next poll removes the mark. Never blocks.
	 */
	boolean requestChange(long dataSet) {
		if (this.unmarked == dataSet) {
			return true;
		}
		this.requested = dataSet;
		return false;
	}

	/**
	 * Returns whether a client is waiting for the removal of the mark.
	 */
	boolean isChangePending(long dataSet) {
		return this.requested == dataSet && this.unmarked != dataSet;
	}

	/**
	 * Removes the mark if that is due. The caller must just have renewed the lease. If
	 * the row changes in between, the next renewal tries again.
	 * @param known the row of the last poll, which shows whether a database restore has
	 * brought the mark back
	 */
	void afterRenewal(long dataSet, @Nullable ClusterRow known) {
		if (this.unmarked == dataSet && (known == null || !known.sessionsAt().exists())) {
			return;
		}
		boolean inUse = this.unmarked == dataSet || this.requested == dataSet;
		if (!inUse && known != null && known.sessionsAt().exists()) {
			return;
		}
		ClusterRow row = this.registry.readCluster();
		if (row != null && row.dataSet() == dataSet && (inUse || !row.sessionsAt().exists())
				&& !row.releasedAt().exists() && row.idleMillis() == 0 && this.registry.replaceCluster(row.version(),
						row.withSessionsAt(this.random.nextLong(), LogPosition.NONE))) {
			this.unmarked = dataSet;
		}
	}

	/**
	 * Must be called before this process sets the mark, because its server may start
	 * again.
	 */
	void reset() {
		this.requested = 0;
		this.unmarked = 0;
	}

}
