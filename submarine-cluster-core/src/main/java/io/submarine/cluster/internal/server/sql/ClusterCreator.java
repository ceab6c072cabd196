package io.submarine.cluster.internal.server.sql;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.server.InitialState;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.RowId;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Creates the log of a cluster that has none, from the tables of an earlier release, from
 * a backup, or empty. Only a starting instance does so. A running instance that finds no
 * log waits, because somebody may be restoring the database, and its
 * {@link MissingDataSignal} prevents starting instances from creating a log meanwhile.
 *
 * @param context the settings and the tables
 */
record ClusterCreator(LogContext context) {

	private static final Logger logger = Loggers.get(ClusterCreator.class);

	/** If several instances do this at the same time, only one inserts the first row. */
	void createIfMissing() {
		LogStore store = this.context.store();
		if (store.firstIndex() != 0) {
			this.context.tables().earlier().requireTakenOver();
			return;
		}
		this.context.tables().guard().checkCreation();
		RandomGenerator random = this.context.scheduler().newRandom();
		RowId first = new RowId(1, random.nextLong());
		ClusterState state = initialState(random.nextLong(1, Long.MAX_VALUE));
		if (this.context.snapshots().upload(first, state)
				&& store.create(first.tag(), this.context.identity().writer())) {
			logger.info("Created cluster '{}' in the database with {} entries", this.context.settings().displayName(),
					state.entryCount());
			this.context.tables().earlier().requireTakenOver();
		}
	}

	private ClusterState initialState(long history) {
		LogSettings settings = this.context.settings();
		Path file = settings.restoreFrom();
		ClusterState backup = (file != null) ? readBackup(file, settings) : null;
		ClusterState state = this.context.tables().earlier().takeOver(backup);
		if (state == null) {
			if (backup == null) {
				this.context.tables().guard().checkEmptyCreation();
			}
			state = ((backup != null) ? backup : ClusterState.empty(settings.cluster(), DefaultLimits.limits()))
				.restored(0, this.context.clock().wallMillis());
		}
		Configure.Builder configure = Configure.newBuilder().setHistory(history).setFormatLevel(settings.formatLevel());
		if (!settings.isClient()) {
			configure.setLimits(this.context.identity().limits());
		}
		return ClusterStateMachine
			.apply(state,
					CommandBatch.newBuilder()
						.setWallOffsetMillis(state.wallOffsetMillis())
						.addCommands(Command.newBuilder().setConfigure(configure))
						.build())
			.state();
	}

	private static ClusterState readBackup(Path file, LogSettings settings) {
		// The directory of one of several servers may lack acknowledged writes.
		boolean singleInstance = Files.isDirectory(file)
				&& StoredServer.read(file).filter(StoredServer::wasAlone).isPresent();
		return new InitialState(file, settings.cluster(), settings.displayName(), settings.formatLevel(),
				settings.directories())
			.read(file, !singleInstance);
	}

}
