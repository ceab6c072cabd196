package io.submarine.cluster.internal.database;

import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the logins that the last server has saved at its shutdown until one of them
 * changes. The logins then survive a kill during that shutdown, and a release that takes
 * over and dies during its startup.
 * <p>
 * A takeover that may have lost writes normally deletes all sessions, because a lost
 * write could have been a logout. {@link ClusterRow#sessionsAt} rules that out. A final
 * backup or a {@link LoginBackup} sets that mark, and a leader changes no login until it
 * has removed the mark with a compare-and-set in its own term. A takeover that still
 * finds the mark therefore knows that no login has changed since the backup, which stays
 * in the table for as long as it is marked.
 * <p>
 * A leader that finds no mark performs the same update immediately, because its read may
 * be stale. Its first login then does not have to wait for the database. This class is
 * thread-safe.
 */
final class SavedSessions {

	private final Registry registry;

	private final RandomGenerator random;

	/**
	 * The term in which a client has most recently tried to change a login.
	 */
	private volatile Term requested = Term.NONE;

	/**
	 * The term in which this process has written the row without the mark, and may
	 * therefore change logins. Written while holding the monitor.
	 */
	private volatile Term unmarked = Term.NONE;

	/**
	 * The term in which this process has stopped changing logins in order to save them.
	 * Guarded by the monitor.
	 */
	private Term frozen = Term.NONE;

	SavedSessions(Registry registry, RandomGenerator random) {
		this.registry = registry;
		this.random = random;
	}

	/**
	 * Returns whether the leader of the term may change logins. If it may not, the next
	 * poll removes the mark. Never blocks.
	 */
	boolean requestChange(Term term) {
		this.requested = term;
		return this.unmarked.equals(term);
	}

	/**
	 * Returns whether a client is waiting for the removal of the mark.
	 */
	boolean isChangePending() {
		Term wanted = this.requested;
		return !wanted.equals(Term.NONE) && !wanted.equals(this.unmarked);
	}

	/**
	 * Removes the mark if that is due. The caller must just have renewed the lease. If
	 * the row changes in between, the next renewal retries.
	 * @param term the term in which this server is the leader, or {@link Term#NONE}
	 * @param known the row of the last poll, which shows whether a database restore has
	 * brought the mark back
	 */
	synchronized void afterRenewal(Term term, @Nullable ClusterRow known) {
		if (!this.requested.equals(term)) {
			// Nobody waits for a former leader. A request that is dropped by mistake is
			// repeated by its client.
			this.requested = Term.NONE;
		}
		boolean marked = known != null && known.sessionsAt().exists();
		if (term.equals(Term.NONE) || (this.unmarked.equals(term) && !marked)) {
			return;
		}
		boolean inUse = this.unmarked.equals(term) || this.requested.equals(term);
		if (!inUse && (marked || this.frozen.equals(term))) {
			return;
		}
		// Even an update that seems to fail can remove the mark.
		this.frozen = Term.NONE;
		ClusterRow row = this.registry.readCluster();
		if (row != null && (inUse || !row.sessionsAt().exists()) && replaceMark(row, term, LogPosition.NONE)) {
			this.unmarked = term;
		}
	}

	/**
	 * Stops accepting changes to logins if none has been requested since the previous
	 * call, and returns whether this call did so. The next request ends the freeze.
	 */
	synchronized boolean freeze(Term term) {
		if (!this.unmarked.equals(term)) {
			return false;
		}
		if (this.requested.equals(term)) {
			this.requested = Term.NONE;
			return false;
		}
		this.unmarked = Term.NONE;
		this.frozen = term;
		return true;
	}

	synchronized boolean isFrozen(Term term) {
		return this.frozen.equals(term);
	}

	/**
	 * Marks a backup that was taken during the current freeze, and returns whether that
	 * has succeeded.
	 * @param leadsAlone tests whether this server is still the only voter in the term.
	 * The test follows the read, so the update of any later leader either removes the
	 * mark or makes this update fail, however long the database delays it
	 */
	synchronized boolean mark(Term term, LogPosition backup, BooleanSupplier leadsAlone) {
		ClusterRow row = isFrozen(term) ? this.registry.readCluster() : null;
		return row != null && leadsAlone.getAsBoolean() && replaceMark(row, term, backup);
	}

	/**
	 * Leaves a row with idle time alone, because its version identifies the last renewal.
	 */
	private boolean replaceMark(ClusterRow row, Term term, LogPosition backup) {
		return row.dataSet() == term.dataSet() && !row.releasedAt().exists() && row.idleMillis() == 0
				&& this.registry.replaceCluster(row.version(), row.withSessionsAt(this.random.nextLong(), backup));
	}

	/**
	 * Must be called when the lease ends, and before a final backup sets the mark.
	 */
	synchronized void reset() {
		this.requested = Term.NONE;
		this.unmarked = Term.NONE;
		this.frozen = Term.NONE;
	}

	/**
	 * Identifies a Raft term across data sets.
	 */
	record Term(long dataSet, long number) {

		static final Term NONE = new Term(0, 0);

		static Term of(DatabaseHost.@Nullable Snapshot leader) {
			return (leader != null) ? new Term(leader.position().dataSet(), leader.position().term()) : NONE;
		}

	}

}
