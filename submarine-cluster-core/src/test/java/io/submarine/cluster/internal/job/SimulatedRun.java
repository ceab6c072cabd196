package io.submarine.cluster.internal.job;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A run of a job that blocks no thread, for the simulation.
 *
 * @param planned the time that it is for
 * @param attempt what has started it
 */
public record SimulatedRun(Instant planned, Attempt attempt) {

	/** Empty if the job does not start. */
	public static CompletableFuture<Optional<SimulatedRun>> begin(Attempt attempt) {
		return attempt.begin().thenApply((start) -> start.map((run) -> new SimulatedRun(run.planned(), attempt)));
	}

	public void end() {
		this.attempt.end(null);
	}

}
