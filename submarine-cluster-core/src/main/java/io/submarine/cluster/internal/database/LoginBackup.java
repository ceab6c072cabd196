package io.submarine.cluster.internal.database;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import io.submarine.cluster.internal.database.SavedSessions.Term;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the logins while the last server is shutting down but still serves. That server
 * waits for the work of its own application and of other instances, and cannot know when
 * the platform will kill it. The other entries are already in the regular backups, which
 * do not wait for their interval during a shutdown.
 * <p>
 * A request can still change a login afterward. {@link SavedSessions} then invalidates
 * the backup, and this class stores a new one. Only one thread may call
 * {@link #storeIfDue}.
 */
final class LoginBackup {

	private static final Logger logger = Loggers.get(LoginBackup.class);

	/**
	 * For how long no login must have changed. A short shutdown therefore needs no such
	 * backup, and the last requests do not have to wait for the database.
	 */
	private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private final SavedSessions sessions;

	private final Supplier<DatabaseHost.@Nullable Snapshot> settled;

	private final long maxBytes;

	private final Clock clock;

	private long checkedNanos;

	private boolean stored;

	private boolean marked;

	private final LogLimiter failureWarning = new LogLimiter();

	private volatile LogPosition position = LogPosition.NONE;

	/**
	 * Creates an instance for the lifetime of the process.
	 * @param settled supplies {@link DatabaseHost#settledSnapshot}
	 * @param maxBytes the size above which the backup omits some sessions
	 */
	LoginBackup(SavedSessions sessions, Supplier<DatabaseHost.@Nullable Snapshot> settled, long maxBytes, Clock clock) {
		this.sessions = sessions;
		this.settled = settled;
		this.maxBytes = maxBytes;
		this.clock = clock;
		this.checkedNanos = clock.nanoTime();
	}

	/**
	 * Returns the backup that is marked or about to be marked, or
	 * {@link LogPosition#NONE}.
	 */
	LogPosition position() {
		return this.position;
	}

	/**
	 * Performs the next step, if any.
	 * @param leaving the state of this server if it is a leader that is shutting down
	 * @param store uploads a backup
	 */
	void storeIfDue(DatabaseHost.@Nullable Snapshot leaving, BiConsumer<LogPosition, ClusterState> store) {
		long now = this.clock.nanoTime();
		if (leaving == null || this.maxBytes == 0 || leaving.state().quota(Quota.SESSIONS).bytes() == 0) {
			this.checkedNanos = now;
			forget();
			return;
		}
		Term term = Term.of(leaving);
		if (!this.sessions.isFrozen(term)) {
			forget();
			if (now - this.checkedNanos < QUIET_NANOS || this.settled.get() == null) {
				return;
			}
			this.checkedNanos = now;
			if (!this.sessions.freeze(term)) {
				return;
			}
		}
		try {
			this.stored = this.stored || upload(term, store);
			this.marked = this.marked || (this.stored
					&& this.sessions.mark(term, this.position, () -> Term.of(this.settled.get()).equals(term)));
		}
		catch (RegistryException ex) {
			// A server that has stopped in the meantime stores its final backup instead.
			if (this.settled.get() != null && this.failureWarning.once()) {
				logger.warn("The last server could not save the logins in the database during its shutdown, and will "
						+ "keep trying. If the server is killed before its final backup, users have to log in again. "
						+ "Cause: {}", ex.getMessage());
			}
		}
	}

	private void forget() {
		this.position = LogPosition.NONE;
		this.stored = false;
		this.marked = false;
	}

	private boolean upload(Term term, BiConsumer<LogPosition, ClusterState> store) {
		// Only a state from after the freeze contains all changes that were accepted.
		DatabaseHost.Snapshot snapshot = this.settled.get();
		if (snapshot == null || !Term.of(snapshot).equals(term)) {
			return false;
		}
		// This key is unique, and precedes the position of every backup that contains
		// entries.
		this.position = new LogPosition(0, term.dataSet(), snapshot.position().index());
		store.accept(this.position, snapshot.state().forLoginBackup(this.maxBytes));
		return true;
	}

}
