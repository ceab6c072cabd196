package io.submarine.cluster.internal.database;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Incident;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes over the cluster with a new data set, which starts from the local log or from the
 * newest backup. The first bootstrap is a takeover without any data.
 * <p>
 * The survivor of two voters continues the history with its leases, sessions and change
 * feed, as a new Raft leader does. That leader restarts the time to live of every lease,
 * so a holder that cannot reach it gives up its lock before the lock is granted again.
 * Every other takeover has waited for all locks, and starts a new history.
 * <p>
 * The Raft node is stopped before the decisive read, because a running node could
 * acknowledge further writes or lock renewals. The data is loaded before the cluster row
 * is changed, so that an instance with unreadable data does not block the others. Only
 * one thread may call {@link #attempt}.
 */
final class Takeover {

	private static final Logger logger = Loggers.get(Takeover.class);

	/**
	 * How long the compare-and-set is retried, and how long an instance leaves the
	 * takeover to others after a failure.
	 */
	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

	/**
	 * A renewal time that is further ahead comes from a wrong clock. Jobs tolerate the
	 * same difference.
	 */
	private static final long MAX_CLOCK_SKEW_MILLIS = TimeUnit.MINUTES.toMillis(10);

	private final RegistryPoller poller;

	private final DatabaseHost host;

	private final DatabaseBackups backups;

	private final Clock clock;

	private final Consumer<Participation> whileStopped;

	private volatile long foreignDataSet;

	private volatile long createdDataSet;

	/**
	 * The data set whose local log is known to lack acknowledged writes.
	 */
	private volatile long outdatedDataSet;

	/**
	 * The data set with which the server has caught up, possibly before it restarted.
	 */
	private volatile long caughtUpDataSet;

	private volatile @Nullable Failure failure;

	/**
	 * For how long the current attempt has blocked the row, or 0 if it has not won.
	 */
	private long claimedNanos;

	/**
	 * Creates an instance for the lifetime of the process.
	 * @param whileStopped tells the poller what to do until the server is running again
	 */
	Takeover(RegistryPoller poller, DatabaseHost host, DatabaseBackups backups, Consumer<Participation> whileStopped) {
		this.poller = poller;
		this.host = host;
		this.backups = backups;
		this.clock = poller.scheduler.clock();
		this.whileStopped = whileStopped;
	}

	/**
	 * Returns the local log as the rules may use it. A log whose data set is higher than
	 * the row's may come from another database. Such a log remains excluded when a later
	 * takeover has raised the row above it.
	 */
	LocalLog usable(LocalLog log) {
		Tables tables = this.poller.tables();
		// An empty log matches the row of a new cluster, and must not clear the
		// exclusion.
		if (tables == null || log.position().dataSet() == 0) {
			return LocalLog.EMPTY;
		}
		long dataSet = log.position().dataSet();
		if (dataSet == tables.row().dataSet() || dataSet == this.createdDataSet) {
			this.foreignDataSet = 0;
		}
		else if (dataSet > tables.row().dataSet()) {
			this.foreignDataSet = dataSet;
		}
		if (dataSet == this.foreignDataSet) {
			return LocalLog.EMPTY;
		}
		if (this.poller.lease().isBeingRenewed(dataSet)) {
			this.outdatedDataSet = 0;
		}
		if (log.caughtUp()) {
			this.caughtUpDataSet = dataSet;
		}
		if (dataSet != this.outdatedDataSet) {
			return (dataSet == this.caughtUpDataSet) ? log.afterCatchUp() : log;
		}
		// After an election, an old copy can have a higher position than the final
		// backup.
		boolean hasFinalBackup = tables.row().releasedAt().exists()
				&& tables.row().releasedAt().equals(tables.backup());
		return hasFinalBackup ? LocalLog.EMPTY : LocalLog.withoutVote(log.position());
	}

	boolean isForeign(long dataSet) {
		return dataSet == this.foreignDataSet;
	}

	@Nullable String problem() {
		Failure last = this.failure;
		return (last != null && this.clock.nanoTime() - last.nanos < 2 * RETRY_NANOS) ? last.message : null;
	}

	void attempt() {
		Tables tables = this.poller.tables();
		ServerState server = this.host.server();
		Failure last = this.failure;
		if (tables == null || server == null || !server.canRecover()
				|| (last != null && this.clock.nanoTime() - last.nanos < RETRY_NANOS)) {
			return;
		}
		this.claimedNanos = 0;
		try {
			LocalLog log = usable(server.log());
			Tables current = this.poller.readNow();
			if (current == null || current.row().dataSet() != tables.row().dataSet()) {
				return;
			}
			TakeoverRules.Verdict verdict = TakeoverRules.judge(current, log, server.leaving());
			if (!verdict.allowsTakeover()
					|| (verdict == TakeoverRules.Verdict.CONTINUE && !isWorthStopping(current.row()))) {
				return;
			}
			LogPosition source = TakeoverRules.source(current, log);
			// The reference is cleared before the server restarts and loads a second
			// copy.
			AtomicReference<DatabaseHost.@Nullable Snapshot> backup = new AtomicReference<>();
			if (source.isAfter(log.position())) {
				backup.set(new DatabaseHost.Snapshot(source, this.backups.load(source, this.host.formatLevel())));
			}
			this.whileStopped.accept(new Participation(server.dataSet(), Participation.Duty.WAIT, 0, log.position(),
					ExpiryReport.of(tables, log)));
			this.host.whileStopped(
					(stopped) -> takeOver(stopped, current.row().dataSet(), backup.getAndSet(null), server.leaving()));
		}
		catch (IOException ex) {
			fail(("the newest backup in the table submarine_backup %s. The cluster does not start with older or empty "
					+ "data. If a newer release wrote the backup, deploy that release again. To give up the data in "
					+ "the backup, delete the rows of this cluster from that table")
				.formatted(ex.getMessage()));
		}
		catch (RegistryException ex) {
			// Retry immediately, but show the cause in case the failure persists.
			if (this.claimedNanos == 0) {
				this.failure = new Failure(String.valueOf(ex.getMessage()), this.clock.nanoTime() - RETRY_NANOS, false);
			}
		}
		catch (RuntimeException | OutOfMemoryError ex) {
			logger.debug("The takeover failed", ex);
			fail(ex.toString());
		}
	}

	/**
	 * Returns whether the survivor of two voters is likely to win, and still needs to.
	 * Stopping the Raft node would otherwise prevent an election with a voter that was
	 * only paused. The update only shows that the database accepts writes.
	 */
	private boolean isWorthStopping(ClusterRow row) {
		boolean writable = this.poller.registry.replaceCluster(row.version(), row.withIdleTime(1));
		ServerState server = this.host.server();
		return writable && server != null && server.role() == ServerState.Role.LEADERLESS;
	}

	/**
	 * Suspends the attempts of this instance. If it has failed after winning, the others
	 * have to wait for its lease, so it must not compete again until they had their turn.
	 */
	private void fail(String message) {
		this.failure = new Failure(message, this.clock.nanoTime() + this.claimedNanos, true);
	}

	/**
	 * Returns whether the other instances should not wait for this instance, because it
	 * has recently failed to load or install its data.
	 */
	boolean isFailing() {
		Failure last = this.failure;
		return last != null && last.local && problem() != null;
	}

	private void takeOver(DatabaseHost.StoppedServer stopped, long replaced, DatabaseHost.@Nullable Snapshot backup,
			boolean leaving) {
		LocalLog log = usable(stopped.log());
		DatabaseHost.Snapshot source = (backup != null) ? backup : new DatabaseHost.Snapshot(log.position(),
				log.position().exists() ? stopped.state() : stopped.initialState());
		Claim claim = claim(replaced, log, source, leaving);
		if (claim == null) {
			return;
		}
		long dataSet = claim.row.dataSet();
		this.createdDataSet = dataSet;
		this.failure = null;
		this.claimedNanos = TimeUnit.MILLISECONDS.toNanos(claim.row.expiryMillis());
		this.whileStopped
			.accept(new Participation(dataSet, Participation.Duty.RENEW, claim.row.revision(), log.position()));
		long now = this.clock.wallMillis();
		ClusterState state = claim.continues()
				? source.state().continued(stopped.logMillis(), now).withIncident(claim.kind)
				: newHistory(source, claim, now);
		LogPosition archived = stopped.log().position();
		boolean unknown = !this.poller.registry.isTemporary() && archived.exists()
				&& !archived.equals(source.position())
				&& (isForeign(archived.dataSet()) || this.poller.wasForgotten(archived.dataSet()));
		if (unknown) {
			this.host.reportDataLoss("is archiving the data in its data directory, because the database does not know "
					+ "that data. The database may have been restored or replaced. To use the data, stop all "
					+ "instances, delete the rows of this cluster from the database, and set "
					+ "submarine.cluster.restore-from to a copy of the archive (before-...)");
		}
		if (claim.continues()) {
			logger
				.warn("This instance continues as the only server of cluster '{}', because the other server has stopped "
						+ "or does not respond. All data and locks are kept. Until another instance has become a server, "
						+ "a crash of this instance can lose the writes since the last backup.",
						this.poller.settings().displayName());
		}
		else if (claim.complete()) {
			logger.info("This instance is {} cluster '{}'{}",
					source.position().exists() ? "taking over" : "bootstrapping", this.poller.settings().displayName(),
					source.position().exists() ? " with all acknowledged writes" : "");
		}
		try {
			stopped.install(dataSet,
					claim.complete() ? state : reportLoss(source.state(), state, backup != null, now, claim), unknown);
		}
		catch (RuntimeException ex) {
			logger.debug("Failed to write the files of the new data set", ex);
			fail(ex.toString());
			if (backup == null && source.position().exists()) {
				// Another instance takes over next, and would otherwise use older data.
				this.backups.store(source.position(), source.state().forBackup(), Runnable::run);
			}
			return;
		}
		this.poller.renewNow();
	}

	private ClusterState newHistory(DatabaseHost.Snapshot source, Claim claim, long now) {
		ClusterState state = source.state()
			.restored(claim.row.dataSet(), now, claim.complete())
			.startingAt(claim.row.revision());
		if (!claim.complete() && claim.keepsLogins()) {
			state = withLoginsOf(claim.row.sessionsAt(), state);
		}
		return (!claim.complete() || source.position().exists()) ? state.withIncident(claim.kind) : state;
	}

	/**
	 * Writes a new data set ID to the cluster row, and retries for as long as the rules
	 * allow the takeover. Returns {@code null} if this instance has not won or cannot
	 * find out. In the second case, the row may name a data set that nobody has, as it
	 * does if a winner crashes.
	 */
	private @Nullable Claim claim(long replaced, LocalLog log, DatabaseHost.Snapshot source, boolean leaving) {
		long dataSet = this.poller.newDataSet(Math.max(replaced, source.position().dataSet()));
		Map<Long, Claim> sent = new HashMap<>();
		long begun = this.clock.nanoTime();
		boolean inDoubt = false;
		do {
			try {
				Tables tables = this.poller.readNow();
				if (tables == null || tables.row().dataSet() != replaced) {
					// An update whose response was lost may have succeeded. However, a
					// read also shows commits that a failover would lose, so only a
					// further write proves the success.
					return (tables != null && tables.row().dataSet() == dataSet
							&& this.poller.registry.renew(dataSet, this.poller.random.nextLong(), 0, 0, 0, 0))
									? sent.get(tables.row().revision()) : null;
				}
				ClusterRow row = tables.row();
				boolean outdated = source.state().revision() < row.revision();
				if (outdated && source.position().equals(log.position())) {
					this.outdatedDataSet = log.position().dataSet();
				}
				TakeoverRules.Verdict verdict = TakeoverRules.judge(tables, usable(log), leaving);
				if (!verdict.allowsTakeover() || !TakeoverRules.source(tables, usable(log)).equals(source.position())
						|| (outdated && verdict == TakeoverRules.Verdict.CONTINUE)) {
					return null;
				}
				Claim claim = newClaim(row, dataSet, source.state(),
						outdated ? TakeoverRules.Verdict.POSSIBLE_LOSS : verdict);
				sent.merge(claim.row.revision(), claim, Claim::cautious);
				boolean wasInDoubt = inDoubt;
				inDoubt = true;
				if (this.poller.registry.replaceCluster(row.version(), claim.row)) {
					return claim;
				}
				inDoubt = wasInDoubt;
			}
			catch (RegistryException ex) {
				logger.debug("A statement of the takeover failed and will be retried", ex);
			}
			this.host.pause();
		}
		while (this.clock.nanoTime() - begun < RETRY_NANOS || (inDoubt && !this.host.isShuttingDown()));
		return null;
	}

	private Claim newClaim(ClusterRow row, long dataSet, ClusterState state, TakeoverRules.Verdict verdict) {
		long leaseMillis = this.poller.settings().lease().toMillis();
		long lockMillis = this.poller.settings().lockTime().toMillis();
		if (verdict == TakeoverRules.Verdict.CONTINUE) {
			// Nothing has expired, so a further takeover must wait at least as long as
			// before. The locks are still trusted. The other voter may still have its
			// lease, and could use it if this instance crashed now and restarted its old
			// Raft node after a stale read.
			return new Claim(
					successor(row, dataSet, Math.max(leaseMillis, row.leaseMillis()),
							Math.max(lockMillis, row.lockMillis()), state.revision()),
					Incident.Kind.TAKEOVER_BY_SURVIVOR, 0);
		}
		ClusterRow next = successor(row, dataSet, leaseMillis, lockMillis,
				Math.max(state.restoredRevision(this.clock.wallMillis()), row.unreachedRevision()));
		if (verdict == TakeoverRules.Verdict.COMPLETE) {
			return new Claim(next, row.releasedAt().exists() ? Incident.Kind.RESTART : Incident.Kind.TAKEOVER, 0);
		}
		return new Claim(next, Incident.Kind.TAKEOVER_WITH_POSSIBLE_LOSS, activeUntilMillis(row, state));
	}

	private ClusterRow successor(ClusterRow row, long dataSet, long leaseMillis, long lockMillis, long revision) {
		long version = this.poller.random.nextLong();
		return new ClusterRow(dataSet, version, leaseMillis, lockMillis, 0, LogPosition.NONE, revision, row.secret())
			.withRenewalTime(Math.max(plausible(row.renewedMillis()), this.clock.wallMillis()))
			.withSessionsAt(version, row.sessionsAt());
	}

	/**
	 * Adds the logins of a marked backup. A failure costs only those logins, because the
	 * other instances would have to wait for the new lease if this takeover gave up.
	 */
	private ClusterState withLoginsOf(LogPosition marked, ClusterState state) {
		try {
			return state.withTransientEntriesOf(this.backups.load(marked, this.host.formatLevel()));
		}
		catch (IOException | RegistryException ex) {
			logger.warn(
					"Cluster '{}' could not load the logins that it had saved at its last shutdown, so those users have to log in again. Cause: {}",
					this.poller.settings().displayName(), ex.getMessage());
			return state;
		}
	}

	/**
	 * Returns the latest time that the clocks of the previous cluster can have shown when
	 * it started a run. A run starts only after a write, which needs a lease, and only
	 * while its lock is held. The time is in the future if those clocks were ahead.
	 * <p>
	 * If the row may lack later renewals, the cluster may have been active until now.
	 */
	private long activeUntilMillis(ClusterRow row, ClusterState source) {
		long stateMillis = source.timeMillis() + source.wallOffsetMillis();
		long renewedMillis = plausible(row.renewedMillis());
		long expiredMillis = Math.max(renewedMillis, plausible(stateMillis)) + row.expiryMillis();
		boolean doubtful = renewedMillis == 0 || stateMillis > renewedMillis + row.expiryMillis()
				|| this.foreignDataSet != 0 || this.poller.registry.mayBeRestored(row.version());
		return doubtful ? Math.max(expiredMillis, this.clock.wallMillis()) : renewedMillis + row.expiryMillis();
	}

	/**
	 * Returns the given time of another clock, or 0 if waiting for it would stop the jobs
	 * for too long.
	 */
	private long plausible(long millis) {
		return (millis < this.clock.wallMillis() + MAX_CLOCK_SKEW_MILLIS) ? millis : 0;
	}

	/**
	 * Reports that writes may be lost, and records that in the new state for the health
	 * details and for the jobs, whose records may be outdated.
	 */
	private ClusterState reportLoss(ClusterState source, ClusterState state, boolean fromBackup, long now,
			Claim claim) {
		long stateMillis = source.timeMillis() + source.wallOffsetMillis();
		String consequence = (stateMillis == 0) ? "No log and no backup is left, so all previous data is lost"
				: "The cluster continues with the data as of %s from %s, and later writes may be lost"
					.formatted(Instant.ofEpochMilli(stateMillis), fromBackup ? "the last backup" : "this instance");
		String logins = (state.transientBytes() > 0)
				? "The logins that were saved at the last shutdown were kept, because none of them has changed since then"
				: "All HTTP sessions and rate limits in the cluster were deleted, so users have to log in again if their sessions were stored there";
		this.host.reportDataLoss(("has taken over the cluster because the previous lease in the database expired "
				+ "without a final backup. %s. %s. This happens if the only server or a majority of the servers has crashed, was paused "
				+ "or was partitioned from the database, or if the database was restored. Otherwise, check "
				+ "that the JVM receives SIGTERM and can use the database until it exits")
			.formatted(consequence, logins));
		return state.withInitialEntry(Keys.POSSIBLE_DATA_LOSS,
				ByteString.copyFromUtf8("{\"takeoverMillis\":%s,\"stateMillis\":%s,\"activeUntilMillis\":%s}"
					.formatted(now, stateMillis, claim.activeUntilMillis)));
	}

	private record Claim(ClusterRow row, Incident.Kind kind, long activeUntilMillis) {

		boolean complete() {
			return this.kind != Incident.Kind.TAKEOVER_WITH_POSSIBLE_LOSS;
		}

		boolean continues() {
			return this.kind == Incident.Kind.TAKEOVER_BY_SURVIVOR;
		}

		boolean keepsLogins() {
			return this.row.sessionsAt().exists();
		}

		/**
		 * Returns a claim that is safe whichever of two updates the database has applied.
		 */
		Claim cautious(Claim other) {
			Claim later = (this.activeUntilMillis > other.activeUntilMillis) ? this : other;
			return (keepsLogins() && other.keepsLogins()) ? later
					: new Claim(later.row.withSessionsAt(later.row.version(), LogPosition.NONE), later.kind,
							later.activeUntilMillis);
		}

	}

	private record Failure(String message, long nanos, boolean local) {
	}

}
