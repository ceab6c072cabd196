package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * What the runtimes of one started server share.
 *
 * @param settings the settings
 * @param store the tables
 * @param identity what this process reports about itself
 * @param threads the loops and pools
 * @param instrumentation the receiver of measurements
 * @param scheduler the source of the time and of random numbers
 */
record LogContext(LogSettings settings, LogStore store, Identity identity, LogThreads threads,
		Instrumentation instrumentation, Scheduler scheduler) {

	Clock clock() {
		return this.scheduler.clock();
	}

	Snapshots snapshots() {
		return new Snapshots(this.store, this.settings.cluster(), this.settings.formatLevel());
	}

}
