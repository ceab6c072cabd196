package io.submarine.cluster.benchmark.application;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/** Turns the runs of a job into operations, each of which waits for the next run. */
final class JobRuns {

	static final Duration DELAY = Duration.ofMillis(1);

	private static final Semaphore runs = new Semaphore(0);

	private JobRuns() {
	}

	static void record() {
		runs.release();
	}

	static Operation awaitNext() {
		return Workload.blocking(() -> {
			runs.drainPermits();
			Trial.check(runs.tryAcquire(30, TimeUnit.SECONDS), "The job did not run within 30 seconds");
		});
	}

}
