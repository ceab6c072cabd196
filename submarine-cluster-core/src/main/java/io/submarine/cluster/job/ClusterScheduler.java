package io.submarine.cluster.job;

import java.util.Map;

import io.submarine.cluster.NotAppliedException;

/**
 * Registers jobs in code, at startup or later. Such a job has the same guarantees as a
 * method with {@code @Scheduled(scheduler = "clusterScheduler")}: each scheduled run
 * starts on at most one instance, and holds the job's lock. You can inspect and control
 * the job with {@link ClusterJobs}.
 * <p>
 * <b>All methods affect only this instance</b>, because a {@code Runnable} cannot be
 * shared. Make the same calls on every instance that should be able to run the job. The
 * calls do not have to happen at the same moment. A job runs for as long as at least one
 * instance has registered it. If the instances still disagree about a schedule or a
 * removal after five minutes, the library logs a warning.
 * <p>
 * Implementations are thread-safe. The methods send no requests and do not need a quorum.
 * They take effect within about a second, but not before the application context has been
 * refreshed, and they are not part of the caller's database transaction. A change inside
 * a transaction causes a warning.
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
	 * invalid, or if this instance already has a job with that name. Nothing is changed
	 * in that case
	 */
	void schedule(String name, JobSchedule schedule, Runnable task);

	/**
	 * Changes the schedule of a registered job. A run that is in progress continues.
	 * Times of a new cron schedule that precede this call are not caught up, and a new
	 * interval is measured from the job's last run. Does nothing if the schedule is
	 * unchanged.
	 * @param name the name with which the job was registered
	 * @param schedule the new schedule
	 * @throws NotAppliedException with the reason {@code INVALID_REQUEST} if no job with
	 * that name is registered on this instance
	 */
	void reschedule(String name, JobSchedule schedule);

	/**
	 * Removes a registered job. A run that is in progress continues. Once no instance has
	 * the job, its scheduled runs are neither caught up nor counted as missed. The
	 * cluster keeps the history and a pause until 30 days after the time at which the
	 * next run would have been due.
	 * @param name the name with which the job was registered
	 * @return {@code false} if no job with that name was registered on this instance
	 */
	boolean remove(String name);

	/**
	 * Returns the jobs that are registered on this instance, without {@code @Scheduled}
	 * methods.
	 * @return an immutable copy of the schedules, by the names with which the jobs were
	 * registered
	 */
	Map<String, JobSchedule> schedules();

}
