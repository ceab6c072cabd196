package io.submarine.cluster.internal.database;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Saves the data of a server that has stopped gracefully. The last voter stores a final
 * backup and releases the cluster row, so that the next instance can take over without
 * waiting for the lease. Any other server that leaves no leader behind stores its log as
 * an ordinary backup, because its disk may be deleted next.
 */
final class Release {

	private static final Logger logger = Loggers.get(Release.class);

	/**
	 * How long failed statements are retried, which delays the exit of the process.
	 */
	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final RegistryPoller poller;

	private final DatabaseHost host;

	private final DatabaseBackups backups;

	private final Consumer<Participation> whileStopped;

	Release(RegistryPoller poller, DatabaseHost host, DatabaseBackups backups, Consumer<Participation> whileStopped) {
		this.poller = poller;
		this.host = host;
		this.backups = backups;
		this.whileStopped = whileStopped;
	}

	/**
	 * Stores the backup that the stopped server owes, if any.
	 * @param log the log of the stopped server
	 * @param led whether another server was the leader of the row's data set
	 */
	void run(DatabaseHost.StoppedServer stopped, LocalLog log, boolean led, long maxSessionBytes) {
		try {
			if (log.onlyVoter() && this.poller.lease().wasHeld(log.position().dataSet())) {
				// No log reaches this position, so no other backup has the same key.
				release(log.position().next(), stopped.state(), maxSessionBytes);
			}
			else if (!led && log.position().exists()) {
				retry(() -> {
					if (log.position().isAfter(this.poller.registry.newestBackup())) {
						this.backups.store(log.position(), stopped.state().forBackup(), this::retryChunk);
					}
					return true;
				});
			}
		}
		catch (RuntimeException ex) {
			if (this.poller.registry.isTemporary()) {
				// H2's shutdown hook can discard an in-memory database first.
				logger.debug("The in-memory database was closed before the final backup", ex);
				return;
			}
			this.host
				.reportDataLoss(("could not complete its final backup. Unless a server with the latest data returns, "
						+ "the next instance waits for the lease and the writes since the last backup are lost. "
						+ "Users whose HTTP sessions are stored in the cluster then have to log in again. Cause: %s")
					.formatted(String.valueOf(ex.getMessage()).replaceFirst("\\.$", "")));
		}
	}

	private void release(LogPosition position, ClusterState state, long maxSessionBytes) {
		long begun = this.poller.scheduler.clock().nanoTime();
		long sessionBytes = state.quota(Quota.SESSIONS).bytes();
		if (maxSessionBytes > 0 && sessionBytes > maxSessionBytes) {
			logger.warn("The final backup of cluster '{}' omits some HTTP sessions, so their users must log in again. "
					+ "The sessions use {} bytes, but submarine.cluster.sessions.final-backup-max-size is {} bytes.",
					this.poller.settings().displayName(), sessionBytes, maxSessionBytes);
		}
		// Keep the lease, so that nobody takes over with older data during a long upload.
		this.whileStopped
			.accept(new Participation(position.dataSet(), Participation.Duty.RENEW, state.revision(), position));
		ClusterState saved = state.forFinalBackup(maxSessionBytes);
		this.backups.store(position, saved, this::retryChunk);
		this.whileStopped.accept(Participation.NONE);
		this.poller.lease().end();
		retry(() -> releaseRow(position, saved));
		logger.info("This instance was the last server of cluster '{}' and has stored a final backup in {} ms",
				this.poller.settings().displayName(),
				TimeUnit.NANOSECONDS.toMillis(this.poller.scheduler.clock().nanoTime() - begun));
	}

	/**
	 * Releases the row with a compare-and-set, so that a delayed statement cannot release
	 * a cluster that has restarted. The row keeps its lease time, because a former voter
	 * could use its old lease if this server restarted and promoted it again.
	 */
	private boolean releaseRow(LogPosition position, ClusterState state) {
		ClusterRow row = this.poller.registry.readCluster();
		if (row == null || row.dataSet() != position.dataSet()) {
			return row != null && row.dataSet() > position.dataSet();
		}
		// Without leases, no other process can be holding a lock.
		long idleMillis = (state.leaseCount() == 0) ? row.lockMillis() : 0;
		long version = this.poller.random.nextLong();
		return this.poller.registry.replaceCluster(row.version(),
				new ClusterRow(row.dataSet(), version, row.leaseMillis(), row.lockMillis(), idleMillis, position,
						Math.max(row.revision(), state.revision()), row.secret())
					.withRenewalTime(row.renewedMillis())
					.withSessionsAt(version, (state.transientBytes() > 0) ? position : LogPosition.NONE));
	}

	private void retryChunk(Runnable write) {
		retry(() -> {
			write.run();
			return true;
		});
	}

	private void retry(BooleanSupplier step) {
		Clock clock = this.poller.scheduler.clock();
		long begun = clock.nanoTime();
		RegistryException failure = new RegistryException("the row in the table submarine_cluster kept changing", null);
		do {
			try {
				if (step.getAsBoolean()) {
					return;
				}
			}
			catch (RegistryException ex) {
				if (this.poller.registry.isTemporary()) {
					throw ex;
				}
				failure = ex;
			}
			this.host.pause();
		}
		while (clock.nanoTime() - begun < RETRY_NANOS);
		throw failure;
	}

}
