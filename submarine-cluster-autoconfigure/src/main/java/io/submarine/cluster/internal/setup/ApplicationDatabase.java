package io.submarine.cluster.internal.setup;

import java.lang.annotation.Annotation;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/**
 * Finds the application's {@link DataSource} and its database initializers when the
 * cluster starts. The cluster bean cannot depend on them, because a migration may use the
 * cluster.
 *
 * @param qualifier the annotation with which the application selects one of several data
 * sources
 */
public record ApplicationDatabase(ClusterName name, ConfigurableListableBeanFactory beans, Environment environment,
		Class<? extends Annotation> qualifier) {

	private static final Logger log = Loggers.get(ApplicationDatabase.class);

	/**
	 * The bean with which DevTools shuts down an in-memory database.
	 */
	private static final String DEVTOOLS_SHUTDOWN = "inMemoryDatabaseShutdownExecutor";

	public DataSource dataSource() {
		String bean = beanName();
		DataSource dataSource = this.beans.getBean(bean, DataSource.class);
		// The DataSource must outlive the last write. This applies even if its
		// configuration is copied, because it may depend on an embedded database or a
		// tunnel. Spring still destroys the beans that depend on the cluster first.
		this.beans.registerDependentBean(bean, ClusterCloser.NAME);
		if (this.beans.containsBean(DEVTOOLS_SHUTDOWN)) {
			this.beans.registerDependentBean(DEVTOOLS_SHUTDOWN, ClusterCloser.NAME);
		}
		return isPresent("org.springframework.jdbc.datasource.DelegatingDataSource")
				? SpringJdbc.unwrap(bean, dataSource) : dataSource;
	}

	private String beanName() {
		List<String> qualified = Stream
			.of(BeanFactoryUtils.beanNamesForAnnotationIncludingAncestors(this.beans, this.qualifier))
			.map((bean) -> ScopedProxyUtils.isScopedTarget(bean) ? ScopedProxyUtils.getOriginalBeanName(bean) : bean)
			.distinct()
			.toList();
		if (qualified.size() > 1) {
			throw ambiguous(qualified.toString());
		}
		try {
			return qualified.isEmpty() ? this.beans.resolveNamedBean(DataSource.class).getBeanName() : qualified.get(0);
		}
		catch (NoUniqueBeanDefinitionException ex) {
			throw ambiguous(String.valueOf(ex.getBeanNamesFound()));
		}
		catch (NoSuchBeanDefinitionException ex) {
			throw new ClusterStartException(
					"%s selects database mode, but the application has no DataSource bean.".formatted(selector()),
					"Add spring-boot-starter-jdbc and a JDBC driver, and set spring.datasource.url. If the application "
							+ "uses R2DBC, Spring Boot creates no DataSource, so define a DataSource bean for the same "
							+ "database and annotate it with @ClusterDataSource.",
					ex);
		}
	}

	private ClusterStartException ambiguous(String candidates) {
		return new ClusterStartException(
				"%s selects database mode, but the cluster cannot choose between the DataSource beans %s.".formatted(
						selector(), candidates),
				"Annotate exactly one DataSource bean with @ClusterDataSource.");
	}

	private String selector() {
		boolean byDefault = DefaultAddress.databaseName(this.name, this.environment) != null;
		return (byDefault ? "The default of " : "") + this.name.addressProperty();
	}

	void runInitializers() {
		new DetectedInitializers(this.beans, this.environment).runAll();
	}

	private boolean isPresent(String type) {
		return ClassUtils.isPresent(type, this.beans.getBeanClassLoader());
	}

	/**
	 * Isolates the optional dependency on spring-jdbc.
	 */
	private static final class SpringJdbc {

		/**
		 * Rejects a routing data source, and removes a proxy that would make the cluster
		 * commit the transaction of the calling thread.
		 */
		static DataSource unwrap(String bean, DataSource dataSource) {
			try {
				if (dataSource.isWrapperFor(AbstractRoutingDataSource.class)) {
					throw new ClusterStartException(
							("Database mode cannot use the routing DataSource '%s', because instances that are routed to "
									+ "different databases would form separate clusters.")
								.formatted(bean),
							"Define a HikariDataSource bean for one writable database, and annotate it with @ClusterDataSource from the package io.submarine.cluster.autoconfigure.");
				}
				if (dataSource.isWrapperFor(TransactionAwareDataSourceProxy.class)) {
					return Objects
						.requireNonNull(dataSource.unwrap(TransactionAwareDataSourceProxy.class).getTargetDataSource());
				}
			}
			catch (SQLException ex) {
				log.debug("The DataSource '{}' cannot be unwrapped", bean, ex);
			}
			return dataSource;
		}

	}

}
