package io.submarine.cluster.job;

import java.util.List;
import java.util.Optional;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;

/**
 * Inspects and controls jobs. A method that is annotated with
 * {@code @Scheduled(scheduler = "clusterScheduler")} has the name
 * {@code <spring.application.name>/<bean name>.<method name>} unless {@link JobOptions}
 * sets another one, and a job that is registered with {@link ClusterScheduler} has the
 * name {@code <spring.application.name>/<registered name>}. For a job of your own
 * application, you can omit the application name and the slash.
 * <p>
 * All operations apply to the whole cluster and work on any instance, including one that
 * does not define the job. Changes are stored in the cluster, so they survive
 * deployments. They take effect immediately, and are not part of the caller's database
 * transaction. Running or resuming a job inside a transaction logs a warning.
 * <p>
 * Implementations are thread-safe. Every method needs a quorum, and blocks for a few
 * requests, each of which is limited by {@code submarine.cluster.operation-timeout}.
 */
public interface ClusterJobs {

	/**
	 * Returns the jobs of all instances. A new job appears shortly after the first
	 * instance that defines the job has started.
	 * @return an immutable list, sorted by name
	 * @throws ReadFailedException if the jobs cannot be read
	 */
	List<JobInfo> list();

	/**
	 * Returns the state and the history of one job.
	 * @param name the name of the job
	 * @return the job, or an empty {@code Optional} if the cluster has no such job
	 * @throws ReadFailedException if the job cannot be read
	 */
	Optional<JobInfo> find(String name);

	/**
	 * Requests a run, and returns without waiting for that run. The run starts at most
	 * once, on any instance that has the job, and holds the job's lock. If a run is in
	 * progress, the requested run starts afterward. The next run that starts fulfills all
	 * waiting requests, even if it is a scheduled run. A paused job runs and remains
	 * paused.
	 * @param name the name of the job
	 * @throws NotAppliedException if no run was requested. The reason is
	 * {@code INVALID_REQUEST} if the job does not exist, is disabled or was removed
	 * @throws OutcomeUnknownException if the change may or may not have been applied.
	 * Calling this method again can cause a second run
	 */
	void runNow(String name);

	/**
	 * Prevents scheduled runs until the job is {@linkplain #resume resumed}. A run whose
	 * start has already been recorded continues. Does nothing if the job is already
	 * paused.
	 * @param name the name of the job
	 * @throws NotAppliedException if the job was not paused. The reason is
	 * {@code INVALID_REQUEST} if the job does not exist
	 * @throws OutcomeUnknownException if the change may or may not have been applied. You
	 * can safely call this method again
	 */
	void pause(String name);

	/**
	 * Resumes a paused job. Cron runs that were due during the pause are neither caught
	 * up nor counted as missed. A job with a fixed rate or delay runs immediately if its
	 * interval has elapsed. Does nothing if the job is not paused.
	 * @param name the name of the job
	 * @throws NotAppliedException if the job was not resumed. The reason is
	 * {@code INVALID_REQUEST} if the job does not exist
	 * @throws OutcomeUnknownException if the change may or may not have been applied. You
	 * can safely call this method again
	 */
	void resume(String name);

}
