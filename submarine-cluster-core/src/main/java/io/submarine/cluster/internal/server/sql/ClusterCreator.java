package io.submarine.cluster.internal.server.sql;

import java.nio.file.Path;
import java.util.random.RandomGenerator;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.sqllog.EarlierTables;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * Creates the log of a cluster that has none, from the tables of an earlier release, from
 * a backup, or empty. Only a starting instance does so. A running instance that finds no
 * log waits, because somebody may be restoring the database.
 *
 * @param settings the settings of this instance
 * @param store the tables
 * @param earlier the tables of the earlier releases
 * @param snapshots the snapshots in the tables
 * @param scheduler the source of the time and of random IDs
 */
record ClusterCreator(LogSettings settings, LogStore store, EarlierTables earlier, Snapshots snapshots,
		Scheduler scheduler) {

	private static final Logger logger = Loggers.get(ClusterCreator.class);

	/** If several instances do this at the same time, only one inserts the first row. */
	void createIfMissing(long writer) {
		if (this.store.firstIndex() != 0) {
			this.earlier.requireTakenOver();
			return;
		}
		RandomGenerator random = this.scheduler.newRandom();
		RowId first = new RowId(1, random.nextLong());
		ClusterState state = initialState(random.nextLong(1, Long.MAX_VALUE));
		if (this.snapshots.upload(first, state) && this.store.create(first.tag(), writer)) {
			logger.info("Created cluster '{}' in the database with {} entries", this.settings.displayName(),
					state.entryCount());
			this.earlier.requireTakenOver();
		}
	}

	private ClusterState initialState(long history) {
		Path file = this.settings.restoreFrom();
		ClusterState backup = (file != null) ? readBackup(file) : null;
		ClusterState state = this.earlier.takeOver(backup);
		if (state == null) {
			state = ((backup != null) ? backup : ClusterState.empty(this.settings.cluster(), DefaultLimits.limits()))
				.restored(0, this.scheduler.clock().wallMillis());
		}
		Configure.Builder configure = Configure.newBuilder()
			.setHistory(history)
			.setFormatLevel(this.settings.formatLevel());
		if (!this.settings.isClient()) {
			configure.setLimits(this.settings.limits());
		}
		return ClusterStateMachine
			.apply(state,
					CommandBatch.newBuilder()
						.setWallOffsetMillis(state.wallOffsetMillis())
						.addCommands(Command.newBuilder().setConfigure(configure))
						.build())
			.state();
	}

	private ClusterState readBackup(Path file) {
		return InitialState.readBackup(file, this.settings.cluster(), this.settings.displayName(),
				new SnapshotFiles(this.settings.cluster(), this.settings.formatLevel()), true);
	}

}
