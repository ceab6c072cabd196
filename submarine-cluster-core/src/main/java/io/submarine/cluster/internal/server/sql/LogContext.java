package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.sqllog.EarlierTables;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * What the components of one server share.
 *
 * @param settings the settings
 * @param store the tables
 * @param earlier the tables of the earlier releases
 * @param identity what this process reports about itself
 * @param instrumentation the receiver of measurements
 * @param scheduler the source of the time and of random numbers
 */
record LogContext(LogSettings settings, LogStore store, EarlierTables earlier, Identity identity,
		Instrumentation instrumentation, Scheduler scheduler) {

	Clock clock() {
		return this.scheduler.clock();
	}

	Snapshots snapshots() {
		return new Snapshots(this.store, this.settings.cluster(), this.settings.formatLevel());
	}

}
