package io.submarine.cluster.job;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Repeats a run of a job that was interrupted, because its instance terminated or lost
 * the job's lock. Use this annotation on a method with
 * {@code @Scheduled(scheduler = "clusterScheduler")}. For a job that is registered in
 * code, use {@link JobSchedule#repeatIfInterrupted()}.
 * <p>
 * Any instance that has the job can repeat the run as soon as the lock has expired.
 * <b>The job must be idempotent</b>, because the first attempt may have committed its
 * work, and may still be running on an instance that is frozen, disconnected or shutting
 * down.
 * <p>
 * A run is not repeated in the following cases:
 * <ul>
 * <li>The run threw an exception while it still held the lock.</li>
 * <li>Another run is due, which then starts instead.</li>
 * <li>The job was paused, disabled or removed.</li>
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
public @interface RepeatIfInterrupted {

	/**
	 * The maximum number of attempts for one run, including the first attempt. The limit
	 * prevents a job that crashes its JVM from crashing one instance after another. The
	 * first two attempts that are interrupted by a graceful shutdown do not count, unless
	 * the job itself has stopped the application.
	 * @return a number from 1 to 10
	 */
	int maxAttempts() default 2;

}
