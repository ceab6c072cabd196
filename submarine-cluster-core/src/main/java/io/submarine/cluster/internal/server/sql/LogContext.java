package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * What the components of one server share.
 *
 * @param settings the settings
 * @param tables the access to the database
 * @param identity what this process reports about itself
 * @param instrumentation the receiver of measurements
 * @param scheduler the source of the time and of random numbers
 */
record LogContext(LogSettings settings, ClusterTables tables, Identity identity, Instrumentation instrumentation,
		Scheduler scheduler) {

	LogStore store() {
		return this.tables.store();
	}

	Clock clock() {
		return this.scheduler.clock();
	}

	Snapshots snapshots() {
		return new Snapshots(store(), this.settings.cluster(), this.settings.formatLevel());
	}

}
