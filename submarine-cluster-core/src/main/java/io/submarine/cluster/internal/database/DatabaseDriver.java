package io.submarine.cluster.internal.database;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.internal.support.concurrent.Loop;
import org.jspecify.annotations.Nullable;

/**
 * Connects a server or standby to its database. The driver tells the
 * {@link RegistryPoller} what the server needs, and runs backups and takeovers on a
 * separate thread, so that they never delay a renewal. The driver outlives the restarts
 * of its server. This class is thread-safe.
 */
public final class DatabaseDriver {

	/**
	 * The minimum time for which a stopped server keeps its claim to the cluster. The
	 * claim must end eventually, because no watchdog notices if the disk hangs at that
	 * point.
	 */
	private static final long CLAIM_NANOS = TimeUnit.MINUTES.toNanos(2);

	private final RegistryPoller poller;

	private final DatabaseHost host;

	private final DatabaseBackups backups;

	private final Takeover takeover;

	private final Release release;

	private final LoginBackup logins;

	private final LostTakeovers lostTakeovers;

	private final long maxSessionBytes;

	private final AtomicBoolean workRequested = new AtomicBoolean();

	private volatile @Nullable Loop loop;

	/**
	 * What the poller does while the server is stopped for a takeover or a final backup.
	 */
	private volatile Participation whileStopped = Participation.NONE;

	private volatile long whileStoppedNanos;

	private volatile boolean takeoverRequested;

	private volatile boolean stopping;

	/**
	 * Creates a driver that has not been started.
	 * @param maxSessionBytes the size above which a shutdown does not save all HTTP
	 * sessions
	 */
	public DatabaseDriver(RegistryPoller poller, DatabaseHost host, long maxSessionBytes) {
		this.poller = poller;
		this.host = host;
		this.maxSessionBytes = maxSessionBytes;
		this.logins = new LoginBackup(poller.lease().sessions, host::settledSnapshot, maxSessionBytes,
				poller.scheduler.clock());
		this.backups = new DatabaseBackups(poller.registry, poller.settings().cluster(), poller.scheduler.clock(),
				this::savedLogins);
		this.takeover = new Takeover(poller, host, this.backups, this::whileStopped);
		this.lostTakeovers = new LostTakeovers(poller.scheduler.clock());
		this.release = new Release(poller, host, this.backups, this::whileStopped);
	}

	/**
	 * Returns the backup whose logins are still needed. The last poll may not show yet
	 * what this process has marked.
	 */
	private LogPosition savedLogins() {
		LogPosition own = this.logins.position();
		Tables tables = this.poller.tables();
		return (own.exists() || tables == null) ? own : tables.row().sessionsAt();
	}

	public RegistryPoller poller() {
		return this.poller;
	}

	/**
	 * Starts the driver and its poller, unless they are already running.
	 */
	public void start() {
		this.poller.participate(this::participation, this::needsRepair, this.host);
		this.poller.start();
		synchronized (this) {
			if (this.loop == null) {
				this.stopping = false;
				Loop started = this.poller.scheduler.newLoop("database-backup-" + this.poller.settings().cluster());
				this.loop = started;
				this.workRequested.set(false);
				started.repeat(this::work, this.poller.settings().shortIntervalNanos() / 2);
			}
		}
	}

	private void whileStopped(Participation next) {
		this.whileStoppedNanos = this.poller.scheduler.clock().nanoTime();
		this.whileStopped = next;
		this.poller.serverChanged();
	}

	private Participation participation() {
		Tables tables = this.poller.tables();
		ServerState server = this.host.server();
		if (server == null) {
			long limit = Math.max(CLAIM_NANOS, 2 * this.poller.settings().lease().toNanos());
			return (this.poller.scheduler.clock().nanoTime() - this.whileStoppedNanos < limit) ? this.whileStopped
					: Participation.NONE;
		}
		// A voter whose state is behind the row has not caught up yet, or was started
		// with an old copy of its data directory. It would issue the same fencing tokens
		// again.
		boolean behind = !this.poller.lease().wasHeld(server.dataSet())
				&& (tables == null || server.revision() < tables.row().revision());
		Participation.Duty duty = switch (server.role()) {
			case LEADER -> behind ? Participation.Duty.WAIT : Participation.Duty.LEAD;
			// The renewal of a follower that is shutting down could undo the release.
			case FOLLOWER -> (behind || server.leaving()) ? Participation.Duty.OBSERVE : Participation.Duty.RENEW;
			case STANDBY -> Participation.Duty.OBSERVE;
			case LEADERLESS -> Participation.Duty.WAIT;
		};
		LocalLog log = this.takeover.usable(server.log());
		return new Participation(server.dataSet(), duty, server.revision(),
				(server.canRecover() && !this.takeover.isFailing()) ? log.position() : LogPosition.NONE,
				ExpiryReport.of(tables, log));
	}

	private void work() {
		if (this.takeoverRequested && !this.stopping) {
			try {
				this.takeover.attempt();
			}
			finally {
				this.takeoverRequested = false;
				whileStopped(Participation.NONE);
			}
		}
		DatabaseHost.Snapshot snapshot = this.host.leaderSnapshot();
		boolean serves = snapshot != null && this.poller.lease().isHeld(snapshot.position().dataSet());
		boolean leaving = serves && this.host.isLeaving();
		this.backups.storeIfDue(serves ? snapshot : null, leaving, this::isBackupCanceled);
		this.logins.storeIfDue(leaving ? snapshot : null, (position, state) -> this.backups.store(position, state,
				DatabaseBackups.unless(this::isBackupCanceled)));
	}

	/**
	 * Returns whether a backup must end, because this thread has more urgent work.
	 */
	private boolean isBackupCanceled() {
		return this.stopping || this.takeoverRequested;
	}

	/**
	 * Records that the server is about to discard the given log, because another data set
	 * has replaced it.
	 */
	public void discarding(LocalLog log) {
		LocalLog usable = this.takeover.usable(log);
		if (usable.isOneOfTwo() && usable.caughtUp()) {
			this.lostTakeovers.add(usable.position().dataSet());
		}
	}

	/**
	 * Returns for how long this instance must respond promptly before it becomes the
	 * second voter (see {@link LostTakeovers}).
	 */
	public long probationMillis() {
		return this.lostTakeovers.probationMillis();
	}

	/**
	 * Returns whether a local data set is unrelated to the one in the row, because the
	 * database was emptied, restored or replaced. No other instance can report its loss.
	 */
	public boolean isUnknownToDatabase(long dataSet) {
		return this.takeover.isForeign(dataSet) || this.poller.wasForgotten(dataSet);
	}

	/**
	 * Returns whether the running server could not take over, however long it waited.
	 */
	public boolean needsRepair() {
		ServerState server = this.host.server();
		return server != null && (!server.canRecover() || this.takeover.isFailing());
	}

	/**
	 * Requests a takeover, which checks all conditions again. Never blocks.
	 */
	public void requestTakeover() {
		this.takeoverRequested = true;
		Loop running = this.loop;
		if (running != null) {
			running.scheduleOnce(this.workRequested, this::work, 0);
		}
	}

	/**
	 * Returns the input for a membership decision of the server with the given log. Never
	 * blocks.
	 */
	public DatabaseStatus status(LocalLog log) {
		Tables tables = this.poller.tables();
		List<InstanceRow> admitted = (tables == null) ? List.of()
				: tables.running().stream().filter((row) -> this.poller.isAdmitted(row.processId())).toList();
		return new DatabaseStatus(tables, this.poller.problem(), admitted, this.poller.seesRenewals(),
				this.takeover.usable(log), this.takeover.problem(), this.backups.problem());
	}

	/**
	 * Saves the data of the server after a graceful shutdown, and releases the cluster if
	 * the server was its last voter. Blocks until that has succeeded or failed.
	 * @param last the state of the server just before it stopped, or {@code null} if the
	 * server had failed
	 */
	public void release(@Nullable ServerState last, DatabaseHost.StoppedServer stopped) {
		this.stopping = true;
		Tables tables = this.poller.tables();
		boolean led = last != null && tables != null && last.isLed(tables.row())
				&& last.role() != ServerState.Role.LEADER;
		LocalLog log = this.takeover.usable(stopped.log());
		try {
			whileStopped(new Participation(0, Participation.Duty.WAIT, 0, led ? LogPosition.NONE : log.position()));
			this.release.run(stopped, log, led, this.maxSessionBytes);
		}
		finally {
			whileStopped(Participation.NONE);
		}
	}

	/**
	 * Stops the driver and its poller. The server must already be stopped.
	 */
	public synchronized void stop() {
		this.stopping = true;
		Loop running = this.loop;
		this.loop = null;
		if (running != null) {
			running.close(Duration.ofSeconds(1));
		}
		this.poller.stop();
	}

}
