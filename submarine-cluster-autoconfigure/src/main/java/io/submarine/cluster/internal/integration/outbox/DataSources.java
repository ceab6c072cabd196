package io.submarine.cluster.internal.integration.outbox;

import java.util.function.Predicate;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.DefaultJpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Inspects the data sources of transaction managers without connecting.
 */
final class DataSources {

	private static final boolean ORM = ClassUtils.isPresent("org.springframework.orm.jpa.JpaTransactionManager",
			DataSources.class.getClassLoader());

	private DataSources() {
	}

	/**
	 * Returns the data source of a manager, or {@code null} if its transactions cannot
	 * have an outbox. On a single shared connection, the relay would commit them.
	 */
	static @Nullable DataSource of(PlatformTransactionManager manager) {
		DataSource source = (manager instanceof DataSourceTransactionManager jdbc) ? jdbc.getDataSource()
				: ORM ? Orm.dataSourceOf(manager) : null;
		return (source == null || target(source) instanceof SingleConnectionDataSource) ? null : source;
	}

	private static DataSource target(DataSource source) {
		DataSource next = (source instanceof DelegatingDataSource proxy) ? proxy.getTargetDataSource() : null;
		return (next != null) ? target(next) : source;
	}

	/**
	 * Returns whether the relay can keep a connection without starving the application.
	 */
	static boolean sparesConnection(DataSource source, Predicate<DataSource> isLargePool) {
		DataSource target = target(source);
		// A routing data source would be unwrapped for the calling thread's tenant.
		return target instanceof AbstractDriverBasedDataSource || target instanceof EmbeddedDatabase
				|| (!(target instanceof AbstractRoutingDataSource) && isLargePool.test(target));
	}

	/**
	 * Contains the code that needs spring-orm, which is an optional dependency.
	 */
	private static final class Orm {

		static @Nullable DataSource dataSourceOf(Object manager) {
			if (manager instanceof JpaTransactionManager jpa) {
				// The default dialect does not expose the transaction's connection.
				return (jpa.getJpaDialect().getClass() != DefaultJpaDialect.class) ? jpa.getDataSource() : null;
			}
			return (manager instanceof HibernateTransactionManager hibernate) ? hibernate.getDataSource() : null;
		}

	}

}
