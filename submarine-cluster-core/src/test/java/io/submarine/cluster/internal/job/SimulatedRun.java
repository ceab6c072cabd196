package io.submarine.cluster.internal.job;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.lock.ClusterLock;
import org.jspecify.annotations.Nullable;

/**
 * A run of a job that blocks no thread, for the simulation.
 *
 * @param planned the time that it is for
 * @param manual whether an operator requested the run
 * @param number the number of the attempt, which is higher than 1 for a repetition
 * @param lock the lock of the job
 * @param attempt what has started it
 */
public record SimulatedRun(Instant planned, boolean manual, int number, ClusterLock lock, Attempt attempt) {

	/** Tries to start a run. The result is empty if the job does not start. */
	public static CompletableFuture<Optional<SimulatedRun>> begin(Attempt attempt) {
		return attempt.begin()
			.thenApply((start) -> start.map((run) -> new SimulatedRun(run.run().planned(), run.run().manual(),
					run.run().attempt(), run.lock(), attempt)));
	}

	public void end(@Nullable Throwable failure) {
		this.attempt.end(failure);
	}

}
