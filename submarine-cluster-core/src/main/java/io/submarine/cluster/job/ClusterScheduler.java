package io.submarine.cluster.job;

import java.util.Map;

import io.submarine.cluster.NotAppliedException;

/**
 * Registers jobs in code, at startup or later. Such a job has the same guarantees as a
 * method with {@code @Scheduled(scheduler = "clusterScheduler")}: each scheduled run
 * starts on at most one instance, and holds the job's lock. You can inspect and control
 * the job with {@link ClusterJobs}.
 * <p>
 * A {@code Runnable} cannot be shared, so call {@link #schedule} on every instance that
 * should be able to run the job. The job follows the schedule that most instances have,
 * or the oldest in a tie. <b>{@link #reschedule} and {@link #remove} apply to all
 * instances</b>, until the job is rescheduled or an instance registers it anew, for
 * example at its startup. A schedule that must outlive restarts is a recurring
 * {@link io.submarine.cluster.task.Task}.
 * <p>
 * Implementations are thread-safe. The methods do not wait for the cluster, unless stated
 * otherwise. Changes are sent in order and before later {@link ClusterJobs} calls, but
 * not before the application context has been refreshed. They are not part of the
 * caller's database transaction, and a change inside a transaction causes a warning.
 */
public interface ClusterScheduler {

	/**
	 * Registers a job. If the cluster already knows a job with that name, the job
	 * continues with its history, and remains paused if it was paused.
	 * @param name the name of the job, which must be the same on all instances and across
	 * restarts. It consists of 1 to 200 characters other than slashes and control
	 * characters, and neither starts nor ends with whitespace. The cluster lists the job
	 * as {@code <spring.application.name>/<name>}
	 * @param schedule determines when the job is due
	 * @param task the work of one run. It runs on the application's
	 * {@code TaskScheduler}, or on a spare thread while that scheduler is busy
	 * @throws NotAppliedException with the reason {@code INVALID_REQUEST} if the name is
	 * invalid, or if this instance already has a job with that name that no instance has
	 * removed. To find that out, the method reads from the cluster, and the reason is
	 * {@code NO_QUORUM} if the read fails. Nothing is changed in these cases
	 */
	void schedule(String name, JobSchedule schedule, Runnable task);

	/**
	 * Changes the schedule of a registered job on all instances, even if another instance
	 * has removed the job. A run that is in progress continues. Times of a new cron
	 * schedule that precede this call are not caught up, and a new interval is measured
	 * from the job's last run. The job keeps its repetition unless the new schedule
	 * {@linkplain JobSchedule#specifiesRepetition() specifies one}. Nothing is written if
	 * the cluster already has that schedule.
	 * @param name the name with which the job was registered
	 * @param schedule the new schedule
	 * @throws NotAppliedException with the reason {@code INVALID_REQUEST} if no job with
	 * that name is registered on this instance
	 */
	void reschedule(String name, JobSchedule schedule);

	/**
	 * Removes a registered job from all instances, or only from this instance while its
	 * application context is closing. A run that is in progress continues. Later
	 * scheduled runs are neither caught up nor counted as missed. The cluster keeps the
	 * history and a pause for 30 days after the last instance with the job has left.
	 * @param name the name with which the job was registered
	 * @return {@code false} if no job with that name was registered on this instance
	 */
	boolean remove(String name);

	/**
	 * Returns the jobs that are registered on this instance, without {@code @Scheduled}
	 * methods. The result does not reflect the calls of other instances.
	 * @return an immutable copy of the schedules, by the names with which the jobs were
	 * registered
	 */
	Map<String, JobSchedule> schedules();

}
