package io.submarine.cluster.internal.database;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls the {@link Registry} for one instance. On a server or standby, the poller also
 * writes the heartbeat, renews the lease, accumulates idle time while there is no leader,
 * and corrects the cluster row after a database restore. The poller keeps running while
 * the server restarts.
 * <p>
 * This class is thread-safe. Of the public methods, only {@link #start}, {@link #stop}
 * and {@link #readListedInstances} block.
 */
public final class RegistryPoller {

	private static final Logger logger = Loggers.get(RegistryPoller.class);

	/**
	 * How long a change of the cluster row is treated as a sign of ongoing activity.
	 */
	private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final int SECRET_BYTES = 32;

	private static final int RANDOM_BITS = 20;

	final Registry registry;

	final Scheduler scheduler;

	final RandomGenerator random;

	private final DatabaseSettings settings;

	private final long processId;

	private final DatabaseLease lease;

	private final Routes routes;

	private final IdleTime idleTime;

	private final WaitingTimes waitingTimes;

	private final Admissions admissions = new Admissions();

	private volatile Supplier<Participation> participation = () -> Participation.NONE;

	private volatile Supplier<DatabaseHost.@Nullable Snapshot> leaderSnapshot = () -> null;

	private volatile BooleanSupplier needsRepair = () -> false;

	private volatile Runnable afterPoll = () -> {
	};

	private final AtomicBoolean checkRequested = new AtomicBoolean();

	private volatile boolean pollRequested;

	private volatile @Nullable Loop loop;

	private volatile @Nullable Tables tables;

	private volatile @Nullable String problem;

	private volatile long forgottenDataSet;

	private volatile long renewalSeenNanos;

	private volatile long idlingSeenNanos;

	// The remaining fields are used only by the polling thread.

	private long heartbeat;

	private long polledNanos;

	private long pollEndedNanos;

	private Loop.Task nextCheck = Loop.Task.DROPPED;

	private Participation polledFor = Participation.NONE;

	/**
	 * When the read of {@link #tables} returned, or {@code null} if the last poll failed.
	 */
	private @Nullable Long readNanos;

	public RegistryPoller(DatabaseSettings settings, Registry registry, Routes routes) {
		this(settings, registry, routes, Scheduler.SYSTEM, new SecureRandom());
	}

	public RegistryPoller(DatabaseSettings settings, Registry registry, Routes routes, Scheduler scheduler,
			RandomGenerator random) {
		this.settings = settings;
		this.registry = registry;
		this.routes = routes;
		this.idleTime = new IdleTime(registry, scheduler.clock());
		this.waitingTimes = new WaitingTimes(this, scheduler.clock());
		this.scheduler = scheduler;
		this.random = random;
		this.processId = random.nextLong(1, Long.MAX_VALUE);
		this.lease = new DatabaseLease(settings, registry, scheduler.clock(), random);
		this.polledNanos = scheduler.clock().nanoTime() - RECENT_NANOS;
		this.pollEndedNanos = this.polledNanos;
		this.renewalSeenNanos = this.polledNanos;
		this.idlingSeenNanos = this.polledNanos;
	}

	/**
	 * Opens the registry and starts polling, unless the poller is already running.
	 */
	public void start() {
		if (this.loop != null) {
			return;
		}
		// Opening can run database migrations that use the cluster, so hold no lock.
		this.registry.open();
		synchronized (this) {
			if (this.loop == null) {
				Loop started = this.scheduler.newLoop("database-" + this.settings.cluster());
				this.loop = started;
				this.checkRequested.set(false);
				started.execute(() -> check(started));
			}
		}
	}

	/**
	 * Stops polling, deletes the row of this instance, and closes the registry.
	 */
	public synchronized void stop() {
		Loop running = this.loop;
		if (running == null) {
			return;
		}
		this.loop = null;
		running.close(Duration.ofNanos(RECENT_NANOS));
		try {
			if (this.settings.self() != null && this.problem == null) {
				this.registry.deleteInstance(this.processId);
			}
		}
		catch (RegistryException ex) {
			logger.debug("Failed to delete the row of this instance. A Raft leader will delete it later.", ex);
		}
		finally {
			this.routes.redirect(Map.of());
			this.registry.close();
		}
	}

	void participate(Supplier<Participation> server, BooleanSupplier needsRepair, DatabaseHost host) {
		this.needsRepair = needsRepair;
		this.participation = server;
		this.leaderSnapshot = host::leaderSnapshot;
		this.afterPoll = host::polled;
	}

	/**
	 * Makes the poller check whether the server needs a poll before the next regular one.
	 */
	public void serverChanged() {
		Loop running = this.loop;
		if (running != null) {
			running.scheduleOnce(this.checkRequested, () -> check(running), 0);
		}
	}

	/**
	 * Shortens the interval until the next poll, because the row appears to have changed.
	 */
	public void pollSoon() {
		this.pollRequested = true;
		serverChanged();
	}

	/**
	 * Renews the lease on the calling thread, so that the winner of a takeover can serve
	 * without waiting for the next poll.
	 */
	void renewNow() {
		try {
			renew();
		}
		catch (RegistryException ex) {
			logger.debug("Failed to renew the lease. The next poll will retry.", ex);
		}
	}

	/**
	 * Reports the clocks of the standbys as well, because they run jobs but do not renew.
	 */
	private void renew() {
		Tables last = this.tables;
		if (this.lease.renew(this.participation,
				this.admissions.admitted().stream().mapToLong(InstanceRow::heartbeat).max().orElse(0))) {
			this.lease.sessions.afterRenewal(SavedSessions.Term.of(this.leaderSnapshot.get()),
					(last != null) ? last.row() : null);
		}
	}

	/**
	 * Polls if that is due, and schedules the next check even after an unexpected
	 * failure.
	 */
	private void check(Loop running) {
		long delay = this.settings.shortIntervalNanos();
		try {
			Participation server = this.participation.get();
			boolean changed = server.duty() != this.polledFor.duty() || server.dataSet() != this.polledFor.dataSet();
			if (this.loop == null) {
				return;
			}
			if (changed || nanosUntilDue(server) <= 0) {
				tryPoll(server);
				this.pollEndedNanos = this.scheduler.clock().nanoTime();
				this.afterPoll.run();
			}
			delay = Math.max(0, nanosUntilDue(server));
		}
		finally {
			this.nextCheck.cancel();
			this.nextCheck = running.schedule(() -> check(running), delay);
		}
	}

	private long nanosUntilDue(Participation server) {
		long now = this.scheduler.clock().nanoTime();
		// Pause even after a slow poll, because a takeover needs the same connection.
		return Math.max(this.polledNanos + intervalNanos(server) - now,
				this.pollEndedNanos + this.settings.admissionIntervalNanos() - now);
	}

	private long intervalNanos(Participation server) {
		Tables last = this.tables;
		long shortNanos = this.settings.shortIntervalNanos();
		if (last == null || this.readNanos == null) {
			return shortNanos;
		}
		boolean isClient = this.settings.self() == null;
		// A client has no row, so the servers do not speed up their heartbeats for it.
		// A waiting instance advances its heartbeat only once per short interval, so the
		// fast polls must continue for longer than that.
		if (!isClient && this.admissions.hasPending(2 * shortNanos)) {
			return this.settings.admissionIntervalNanos();
		}
		if (server.renews() && this.lease.sessions.isChangePending()) {
			return this.settings.admissionIntervalNanos();
		}
		boolean urgent = this.pollRequested || server.waits(last.row()) || this.admissions.hasPending()
				|| (server.renews() && !this.lease.isHeld(server.dataSet()))
				|| (isClient && last.row().idleMillis() > 0);
		return urgent ? shortNanos : this.settings.intervalNanos();
	}

	private void tryPoll(Participation server) {
		this.polledNanos = this.scheduler.clock().nanoTime();
		this.polledFor = server;
		this.pollRequested = false;
		try {
			poll(server, this.tables);
			if (this.problem != null) {
				this.problem = null;
				logger.info("Cluster '{}' can use its database again", this.settings.displayName());
			}
		}
		catch (RegistryException ex) {
			this.readNanos = null;
			// Stopping the poller interrupts a poll that is in progress.
			if (this.problem == null && this.loop != null) {
				logger.warn("Cluster '{}' cannot use its database and will keep trying. If no server can use the "
						+ "database for {} s (submarine.cluster.database.lease), the cluster pauses until the database "
						+ "is available again. Cause: {}", this.settings.displayName(),
						this.settings.lease().toSeconds(), ex.getMessage());
			}
			this.problem = String.valueOf(ex.getMessage());
		}
	}

	private void poll(Participation server, @Nullable Tables last) {
		Long previous = this.readNanos;
		long watchedNanos = (previous != null)
				? Math.min(this.scheduler.clock().nanoTime() - previous, IdleTime.MAX_STEP_NANOS) : 0;
		if (previous == null) {
			this.idleTime.interrupt();
		}
		this.idleTime.step();
		this.readNanos = null;
		renew();
		ServerAddress self = this.settings.self();
		boolean waits = last == null || server.waits(last.row());
		ServerAddress movedTo = this.routes.movedTo();
		if (self != null) {
			this.heartbeat = Math.max(this.heartbeat + 1, this.scheduler.clock().wallMillis());
			this.registry.writeInstance(new InstanceRow(this.processId, self, this.settings.hostName(), this.heartbeat,
					waits ? server.position() : LogPosition.NONE, server.expiry(), movedTo));
		}
		if (waits) {
			this.idleTime.addToRow();
		}
		ClusterRow row = readCurrentRow((last != null) ? last.row() : null);
		if (row == null) {
			return;
		}
		this.idleTime.watch(row);
		long now = this.scheduler.clock().nanoTime();
		List<InstanceRow> others = readOthers();
		this.admissions.observe(others, now, watchedNanos);
		this.idleTime.step();
		redirect(movedTo);
		if (last != null && row.version() != last.row().version()) {
			if (row.idleMillis() > last.row().idleMillis() || row.releasedAt().exists()) {
				this.idlingSeenNanos = now;
			}
			else {
				this.renewalSeenNanos = now;
			}
		}
		if (last != null && row.dataSet() != last.row().dataSet() && !row.secret().equals(last.row().secret())) {
			this.forgottenDataSet = last.row().dataSet();
		}
		this.tables = complete(row, others, server.waits(row));
		this.readNanos = now;
		if (server.duty() == Participation.Duty.LEAD && this.lease.isHeld(row.dataSet())) {
			this.admissions.abandoned().forEach((crashed) -> this.registry.deleteInstance(crashed.processId()));
			this.waitingTimes.lowerIfUnused(row, this.leaderSnapshot);
		}
	}

	private void redirect(@Nullable ServerAddress ownAddress) {
		Map<ServerAddress, ServerAddress> moved = new HashMap<>();
		for (InstanceRow other : this.admissions.admitted()) {
			ServerAddress current = other.movedTo();
			if (current != null && this.admissions.mayBeRunning(other)) {
				moved.put(other.address(), current);
			}
		}
		ServerAddress self = this.settings.self();
		if (self != null && ownAddress != null) {
			moved.put(self, ownAddress);
		}
		this.routes.redirect(moved);
	}

	/**
	 * Reads the cluster row. A server creates the row if it is missing, and corrects it
	 * if it is older than the known row. Returns {@code null} if there is no usable row.
	 */
	private @Nullable ClusterRow readCurrentRow(@Nullable ClusterRow known) {
		ClusterRow row = this.registry.readCluster();
		if (row != null && (known == null || row.dataSet() >= known.dataSet())) {
			return row;
		}
		if (this.settings.self() == null) {
			return row;
		}
		boolean restored = known != null && known.dataSet() != 0;
		ClusterRow next = (known != null && restored) ? fence(known, (row != null) ? row : known) : firstRow();
		// The update fails if the read was merely stale.
		if (!((row != null) ? this.registry.replaceCluster(row.version(), next) : this.registry.insertCluster(next))) {
			return null;
		}
		if (restored) {
			logger.warn("The row of cluster '{}' in the table submarine_cluster was deleted or restored to an earlier "
					+ "state. The cluster pauses for about {} s and all locks are lost. It then continues with the "
					+ "most recent data of the running instances.", this.settings.displayName(),
					TimeUnit.MILLISECONDS.toSeconds(next.leaseMillis() + next.lockMillis()));
		}
		return next;
	}

	/**
	 * Returns the row of a new cluster. Its short lease delays the bootstrap until
	 * running instances have polled, because this instance's own migration tool may just
	 * have dropped their tables. Those instances then replace the row.
	 */
	private ClusterRow firstRow() {
		long nanos = this.registry.isTemporary() ? 0
				: this.settings.intervalNanos() + 2 * this.settings.shortIntervalNanos();
		return new ClusterRow(0, this.random.nextLong(), TimeUnit.NANOSECONDS.toMillis(nanos), 0, 0, LogPosition.NONE,
				0, newSecret());
	}

	/**
	 * Returns a row that names a data set that nobody has. An ordinary takeover follows,
	 * which waits for all leases and locks and then chooses the most recent log.
	 */
	private ClusterRow fence(ClusterRow known, ClusterRow restored) {
		long leaseMillis = Math.max(known.leaseMillis(), restored.leaseMillis());
		long lockMillis = Math.max(known.lockMillis(), restored.lockMillis());
		long renewedMillis = Math.max(known.renewedMillis(), this.scheduler.clock().wallMillis());
		return new ClusterRow(newDataSet(known.dataSet()), this.random.nextLong(),
				Math.max(leaseMillis, this.settings.lease().toMillis()),
				Math.max(lockMillis, this.settings.lockTime().toMillis()), 0, LogPosition.NONE,
				Math.max(known.unreachedRevision(), restored.unreachedRevision()), known.secret(), renewedMillis,
				RecentRenewals.NONE, LogPosition.NONE);
	}

	/**
	 * Generates a data set ID from the current time, as a listed server does. The ID
	 * exceeds the given ID even if the clock of this machine is behind.
	 */
	long newDataSet(long above) {
		return Math.max(above, this.scheduler.clock().wallMillis() << RANDOM_BITS)
				+ this.random.nextInt(1, 1 << RANDOM_BITS);
	}

	private String newSecret() {
		byte[] bytes = new byte[SECRET_BYTES];
		this.random.nextBytes(bytes);
		return Base64.getEncoder().encodeToString(bytes);
	}

	/**
	 * Reads all tables on the calling thread. Returns {@code null} if the cluster row is
	 * missing.
	 */
	@Nullable Tables readNow() {
		ClusterRow row = this.registry.readCluster();
		return (row != null) ? complete(row, readOthers(), true) : null;
	}

	private List<InstanceRow> readOthers() {
		return this.registry.readInstances().stream().filter((row) -> row.processId() != this.processId).toList();
	}

	/**
	 * Reads the backups last, because a stopping instance stores its backup before it
	 * releases the cluster row or deletes its own row.
	 */
	private Tables complete(ClusterRow row, List<InstanceRow> others, boolean withBackup) {
		return new Tables(row, others.stream().filter(this.admissions::mayBeRunning).toList(),
				withBackup ? this.registry.newestBackup() : null);
	}

	/**
	 * Returns whether the leader of the given term may change logins now. If it may not,
	 * the poller makes that possible (see {@link SavedSessions}).
	 */
	public boolean requestChangeOfLogins(long dataSet, long term) {
		boolean allowed = this.lease.sessions.requestChange(new SavedSessions.Term(dataSet, term));
		if (!allowed) {
			serverChanged();
		}
		return allowed;
	}

	public DatabaseSettings settings() {
		return this.settings;
	}

	public long processId() {
		return this.processId;
	}

	public DatabaseLease lease() {
		return this.lease;
	}

	/**
	 * Returns the result of the last successful poll, or {@code null} if no cluster row
	 * has been read yet.
	 */
	public @Nullable Tables tables() {
		return this.tables;
	}

	/**
	 * Returns why the last poll failed, or {@code null} if it succeeded.
	 */
	public @Nullable String problem() {
		return this.problem;
	}

	/**
	 * Returns whether reports from the given process may be trusted.
	 */
	public boolean isAdmitted(long otherProcessId) {
		return this.admissions.isAdmitted(otherProcessId);
	}

	/**
	 * Returns the addresses of the admitted instances and of this instance.
	 */
	public List<ServerAddress> addresses() {
		return Stream
			.concat(Stream.ofNullable(this.settings.self()),
					this.admissions.admitted().stream().map(InstanceRow::address))
			.distinct()
			.toList();
	}

	/**
	 * Reads the addresses of all other instances, even if they have not been admitted, on
	 * the calling thread. The result is empty if the rows may come from a dump, whose
	 * instances belong to another system.
	 * @throws RegistryException if the database cannot be read
	 */
	public List<ServerAddress> readListedInstances() {
		ServerAddress self = this.settings.self();
		List<ServerAddress> listed = readOthers().stream()
			.map(InstanceRow::address)
			.filter((address) -> !address.equals(self))
			.distinct()
			.toList();
		// Another starting instance can change the version between the two
		// statements.
		for (int attempt = 0; attempt < 3 && !listed.isEmpty(); attempt++) {
			ClusterRow row = this.registry.readCluster();
			if (row != null && !this.registry.mayBeRestored(row.version())) {
				return listed;
			}
		}
		return List.of();
	}

	/**
	 * Returns whether the row of the given data set was deleted, and a new instance
	 * bootstrapped a cluster before this instance could correct that.
	 */
	boolean wasForgotten(long dataSet) {
		return dataSet == this.forgottenDataSet;
	}

	/**
	 * Returns whether some voter has recently renewed its lease.
	 */
	boolean seesRenewals() {
		return this.scheduler.clock().nanoTime() - this.renewalSeenNanos < RECENT_NANOS;
	}

	/**
	 * Returns whether the idle time is growing without interruption, so that an instance
	 * will take over when the lease of the previous voters has expired.
	 */
	public boolean isTakeoverPending() {
		return !seesRenewals() && this.scheduler.clock().nanoTime() - this.idlingSeenNanos < RECENT_NANOS;
	}

	/**
	 * Returns whether the servers of the previous cluster are gone, and this instance
	 * cannot take over yet. The result decides only whether a starting application waits,
	 * so safety does not depend on it.
	 */
	public boolean areServersGone() {
		Tables last = this.tables;
		if (last == null || last.row().dataSet() == 0 || this.problem != null || seesRenewals()) {
			return false;
		}
		// A client adds no idle time, so it cannot recognize a crash by the row alone.
		return (this.settings.self() == null && last.running().isEmpty())
				|| TakeoverRules.waitsWithoutServers(last, this.needsRepair.getAsBoolean());
	}

}
