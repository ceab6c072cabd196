package io.submarine.cluster.internal.job;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;

/**
 * A run of a job that blocks no thread, for the simulation.
 *
 * @param planned the time that it is for
 * @param lock the lock of the job
 * @param attempt what has started it
 */
public record SimulatedRun(Instant planned, ClusterLock lock, Attempt attempt) {

	/** Empty if the job does not start. */
	public static CompletableFuture<Optional<SimulatedRun>> begin(Attempt attempt) {
		return attempt.begin()
			.thenApply((start) -> start.map((run) -> new SimulatedRun(run.planned(), run.lock(), attempt)));
	}

	public void end() {
		this.attempt.end(null);
	}

}
