package io.submarine.cluster.autoconfigure;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.submarine.cluster.internal.properties.ClusterName;

import org.springframework.context.annotation.Conditional;

/**
 * A {@link Conditional @Conditional} that matches if this instance belongs to one of the
 * given clusters.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ ElementType.TYPE, ElementType.METHOD })
@Conditional(OnClusterCondition.class)
@interface ConditionalOnCluster {

	/**
	 * The clusters to check, in order. The first cluster that the instance belongs to
	 * determines the outcome, and the remaining clusters are ignored.
	 */
	ClusterName[] value() default { ClusterName.SUBMARINE, ClusterName.WORKBENCH };

	/**
	 * Whether the condition only matches if the instance is a server of the cluster.
	 */
	boolean server() default false;

}
