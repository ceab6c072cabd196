package io.submarine.cluster.task;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a singleton bean that runs the tasks of one type. The method can
 * declare a parameter for the task's data, and one for the {@link TaskContext}. If it
 * returns a future or a publisher, the run lasts until that has completed, as it does for
 * a suspending function. A {@code void} method with {@code @Async} fails the startup.
 * Each run gets a new thread. That thread is virtual if Spring's threads are, and can
 * also be virtual if most recent runs of the type took less than 0.2 ms.
 * <p>
 * <b>The method must be idempotent</b>, because a task runs again after a failure or a
 * crash. In a {@link Workflow}, its return value is the task's result, and may have up to
 * 64 KiB. Elsewhere, that value is ignored.
 * <p>
 * The properties below {@code submarine.cluster.tasks.types.<type>} override the
 * attributes. Each instance applies its own settings.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
public @interface TaskHandler {

	/**
	 * The default {@link #concurrency()}. The type can always use one thread on each
	 * instance, and up to three more of those that all such types share
	 * ({@code submarine.cluster.tasks.shared-runs}).
	 */
	int SHARED = -1;

	/**
	 * The type of the tasks. A type without a slash gets the prefix
	 * {@code <spring.application.name>/}.
	 * @return the type, which can contain placeholders
	 */
	String value();

	/**
	 * The number of tasks that each instance runs at the same time.
	 * @return a number from 1 to 1,000, or {@link #SHARED}
	 */
	int concurrency() default SHARED;

	/**
	 * The number of tasks that all instances together run at the same time.
	 * @return the limit, or 0 for none
	 */
	int maxRunning() default 0;

	/**
	 * The number of tasks of one {@linkplain Task#group(String) group} that all instances
	 * together run at the same time. A task also counts while it waits for a retry, so a
	 * limit of 1 keeps the tasks of a group and a priority in order. Tasks without a
	 * group are not limited.
	 * @return the limit, or 0 for none
	 */
	int maxPerGroup() default 0;

	/**
	 * How many runs all instances together start in a period, including retries and tasks
	 * that an instance hands back. The runs are spaced evenly, and stay about a tenth
	 * below the rate to leave room for delays.
	 * @return a rate such as {@code 5/1s} or {@code 100/1h}, which can contain
	 * placeholders, or an empty string for no limit
	 */
	String rate() default "";

	/**
	 * Like {@link #rate()}, for each {@linkplain Task#group(String) group}. Tasks without
	 * a group are not limited.
	 * @return a rate such as {@code 10/1m}, which can contain placeholders, or an empty
	 * string for no limit
	 */
	String ratePerGroup() default "";

	/**
	 * How often a task is retried after an exception or a timeout.
	 * @return the number of retries
	 */
	int maxRetries() default 10;

	/**
	 * The delay before the first retry. It doubles with each retry, up to an hour.
	 * @return a duration such as {@code 10s}, which can contain placeholders
	 */
	String backOff() default "1s";

	/**
	 * How often a task is repeated after its instance has crashed or lost contact. The
	 * limit prevents a task from crashing one instance after another. Graceful shutdowns
	 * do not count. The last attempt runs alone, so that the task that causes the crashes
	 * does not make other tasks fail. For that purpose, the instance starts no other
	 * tasks for up to 30 seconds before and after that attempt starts. An instance claims
	 * very short tasks in advance, so a crash can also count for a task that had not
	 * started.
	 * @return the number of crashes in a row that a task survives
	 */
	int maxCrashes() default 2;

	/**
	 * The time after which a run fails, its lock is revoked, and its thread is
	 * interrupted. A run that ignores the interrupt for five seconds can overlap its
	 * retry. While such a run is in a database call or a transaction, it still counts
	 * toward {@link #concurrency()}, so that its retries cannot take all connections.
	 * @return a duration such as {@code 6h}, which can contain placeholders, or an empty
	 * string for no timeout
	 */
	String timeout() default "";

}
