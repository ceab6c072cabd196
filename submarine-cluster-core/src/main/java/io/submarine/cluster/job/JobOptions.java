package io.submarine.cluster.job;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Configures a method with {@code @Scheduled(scheduler = "clusterScheduler")}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
public @interface JobOptions {

	/**
	 * The name of the job, without the application name. When you rename the bean or the
	 * method, set this attribute to the old name, so that the job keeps its history and
	 * does not run twice during the deployment. The name must be unique, and follow the
	 * rules of {@link ClusterScheduler#schedule}.
	 * @return the name, or an empty string for {@code <bean name>.<method name>}
	 */
	String name() default "";

	/**
	 * The time after which a run fails, its lock is revoked, and its thread is
	 * interrupted.
	 * @return a duration such as {@code 30m}, which can contain placeholders, or an empty
	 * string for no timeout
	 */
	String timeout() default "";

}
