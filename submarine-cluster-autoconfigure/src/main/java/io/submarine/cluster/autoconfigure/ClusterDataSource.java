package io.submarine.cluster.autoconfigure;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Marks the {@code DataSource} bean that the cluster uses in database mode, instead of
 * the application's primary {@code DataSource}. At most one bean can have this
 * annotation.
 * <p>
 * The bean must always connect to the same writable database, so a routing data source is
 * rejected at startup. If the bean is a Hikari pool, the cluster copies its configuration
 * and opens two separate connections. Otherwise, the cluster borrows up to two
 * connections at a time from the bean.
 * <p>
 * Declare the bean with {@code @Bean(defaultCandidate = false)} if Spring Boot should
 * still auto-configure the application's own {@code DataSource}.
 */
@Target({ ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface ClusterDataSource {

}
