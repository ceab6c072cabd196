package io.submarine.cluster.internal.server.lifecycle;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.database.DatabaseHost;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.ServerState;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The mode of a server whose cluster is formed through the application's database. Such a
 * server serves only while it holds the lease, restarts for a takeover, and saves its
 * data in the database when it shuts down. The mode owns the {@link DatabaseDriver}, and
 * gives the driver access to the current runtime.
 */
public final class DatabaseServerMode implements ServerMode, DatabaseHost {

	private static final Logger logger = Loggers.get(DatabaseServerMode.class);

	private static final Duration RETRY_DELAY = Duration.ofMillis(100);

	private final ServerLifecycle<?> lifecycle;

	private final RegistryPoller poller;

	private final Settings settings;

	private final DatabaseDriver driver;

	public DatabaseServerMode(ServerLifecycle<?> lifecycle, RegistryPoller poller, Settings settings) {
		this.lifecycle = lifecycle;
		this.poller = poller;
		this.settings = settings;
		this.driver = new DatabaseDriver(poller, this, settings.finalBackupMaxSessionBytes());
	}

	@Override
	public void beforeStart() {
		this.driver.start();
	}

	@Override
	public boolean mayServe(long dataSet) {
		return dataSet != 0 && this.poller.lease().isHeld(dataSet);
	}

	@Override
	public boolean requestChangeOfLogins(long dataSet, long term) {
		return this.poller.requestChangeOfLogins(dataSet, term);
	}

	@Override
	public long pausedMillis() {
		return this.poller.lease().lostMillis();
	}

	@Override
	public Consumer<ServerFiles> prepareSwitch(ManagedRuntime runtime, long dataSet, @Nullable String reason) {
		boolean unknown = reason != null && this.driver.isUnknownToDatabase(runtime.voters().dataSet());
		if (unknown) {
			reportDataLoss(
					("is discarding its local data and joining another cluster because %s. Writes that exist only in "
							+ "the discarded data are lost, unless you restore the archive (before-...) in %s")
						.formatted(reason, this.settings.dataDirectory()));
			this.lifecycle.host.dataDiscarded();
		}
		else if (reason != null) {
			// The winner of the takeover knows whether writes may be lost, and reports
			// it.
			logger
				.info("This instance replaces its outdated copy of the data of cluster '{}', because {}. This is normal "
						+ "after a restart of all instances, and after one of two servers has lost contact with the other. "
						+ "No data was lost, unless an instance has logged an error about the takeover.",
						this.poller.settings().displayName(), reason);
		}
		if (reason != null) {
			this.driver.discarding(runtime.voters().serverState().log());
		}
		return (files) -> files.archive(unknown, () -> files.switchDataSet(dataSet, reason != null));
	}

	@Override
	public Runnable prepareRelease(ManagedRuntime runtime) {
		ServerState last = server();
		return () -> {
			try (ServerFiles files = runtime.openFiles()) {
				this.driver.release(last, files);
			}
			catch (ServerStartException ex) {
				reportDataLoss("could not read its files for a final backup. If it was the last server, the writes "
						+ "since the last backup are lost. Cause: " + ex.getMessage());
			}
		};
	}

	@Override
	public void afterStop() {
		this.driver.stop();
	}

	@Override
	public DatabaseDriver database() {
		return this.driver;
	}

	@Override
	public @Nullable ServerState server() {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		return (runtime != null) ? runtime.voters().serverState() : null;
	}

	@Override
	public @Nullable Snapshot leaderSnapshot() {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		return (runtime != null) ? runtime.leaderSnapshot() : null;
	}

	@Override
	public @Nullable Snapshot settledSnapshot() {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		return (runtime != null && runtime.isSettled()) ? runtime.leaderSnapshot() : null;
	}

	@Override
	public void polled() {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		if (runtime != null) {
			runtime.voters().decideSoon();
		}
	}

	@Override
	public boolean isLeaving() {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		return runtime != null && runtime.voters().isLeaving();
	}

	@Override
	public int formatLevel() {
		return this.settings.formatLevel();
	}

	@Override
	public boolean isShuttingDown() {
		return this.lifecycle.isShuttingDown();
	}

	@Override
	public void whileStopped(Consumer<StoppedServer> task) {
		ManagedRuntime runtime = this.lifecycle.healthyRuntime();
		if (runtime != null) {
			// If the restart is not possible now, the next decision requests it again.
			this.lifecycle.tryRestartWith(runtime, (files) -> {
				warnIfRestoreIsIgnored();
				task.accept(files);
			});
		}
	}

	private void warnIfRestoreIsIgnored() {
		Tables tables = this.poller.tables();
		if (this.settings.restoreFrom() != null && tables != null && !LogPosition.NONE.equals(tables.backup())) {
			logger.warn("Cluster '{}' is not restoring {} (submarine.cluster.restore-from), because the database "
					+ "already contains its data. To replace that data, stop all instances and delete the rows of "
					+ "this cluster from the tables submarine_cluster and submarine_backup.",
					this.poller.settings().displayName(), this.settings.restoreFrom());
		}
	}

	@Override
	public void reportDataLoss(String message) {
		this.lifecycle.host.reportDataLoss(message);
	}

	@Override
	public void pause() {
		this.lifecycle.scheduler.park(RETRY_DELAY);
	}

	/**
	 * The settings of the server that this mode needs.
	 *
	 * @param restoreFrom the backup that the user has configured, if any
	 * @param formatLevel the highest format level that this release can read
	 * @param finalBackupMaxSessionBytes the size above which the final backup omits some
	 * HTTP sessions
	 */
	public record Settings(Path dataDirectory, @Nullable Path restoreFrom, int formatLevel,
			long finalBackupMaxSessionBytes) {
	}

}
