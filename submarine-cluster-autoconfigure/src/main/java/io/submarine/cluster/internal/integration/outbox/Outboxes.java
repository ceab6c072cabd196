package io.submarine.cluster.internal.integration.outbox;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

import javax.sql.DataSource;

import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.ClassUtils;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Creates a {@link JdbcOutbox} for each combination of a cluster and a transaction
 * manager that has a {@link DataSource}. It only observes the beans that the application
 * creates, so it causes no early initialization.
 */
final class Outboxes
		implements BeanPostProcessor, BeanFactoryInitializer<ListableBeanFactory>, SmartLifecycle, PriorityOrdered {

	private static final int MAX_NAME_LENGTH = 255;

	private static final boolean ORM = ClassUtils.isPresent("org.springframework.orm.jpa.JpaTransactionManager",
			Outboxes.class.getClassLoader());

	private final Function<Services, String> clusterNames;

	@GuardedBy("this")
	private final List<Services> clusters = new ArrayList<>();

	@GuardedBy("this")
	private final List<OpenTransaction.Manager> managers = new ArrayList<>();

	@GuardedBy("this")
	private final List<JdbcOutbox> outboxes = new ArrayList<>();

	@GuardedBy("this")
	private boolean running;

	Outboxes(Function<Services, String> clusterNames) {
		this.clusterNames = clusterNames;
	}

	@Override
	public void initialize(ListableBeanFactory beans) {
		Collection<ClusterInstance> instances = beans.getBeansOfType(ClusterInstance.class, false, false).values();
		instances.forEach((instance) -> ClusterParts.findServices(instance, instances).ifPresent(this::add));
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof AbstractPlatformTransactionManager transactions) {
			DataSource dataSource = (bean instanceof DataSourceTransactionManager jdbc) ? jdbc.getDataSource()
					: ORM ? Orm.dataSourceOf(bean) : null;
			if (dataSource != null) {
				OpenTransaction.Manager manager = new OpenTransaction.Manager(beanName, dataSource);
				// The application may have set an immutable collection.
				List<TransactionExecutionListener> listeners = new ArrayList<>(List.of(manager));
				listeners.addAll(transactions.getTransactionExecutionListeners());
				transactions.setTransactionExecutionListeners(listeners);
				add(manager);
			}
		}
		return bean;
	}

	/**
	 * Sees each transaction manager before another post-processor wraps it in a proxy.
	 */
	@Override
	public int getOrder() {
		return LOWEST_PRECEDENCE;
	}

	private synchronized void add(Services cluster) {
		this.clusters.add(cluster);
		this.managers.forEach((manager) -> connect(cluster, manager));
	}

	private synchronized void add(OpenTransaction.Manager manager) {
		this.managers.add(manager);
		this.clusters.forEach((cluster) -> connect(cluster, manager));
	}

	private synchronized void connect(Services cluster, OpenTransaction.Manager manager) {
		// Two managers may or may not share a database. With a name for each, a receipt
		// always covers exactly the rows that its relay can see.
		String name = String.join(":", this.clusterNames.apply(cluster), cluster.applicationName(), manager.beanName());
		if (name.length() > MAX_NAME_LENGTH) {
			name = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
		}
		JdbcOutbox outbox = new JdbcOutbox(manager, cluster.events(), name, Scheduler.SYSTEM);
		cluster.events().addOutbox(outbox);
		this.outboxes.add(outbox);
		if (this.running) {
			outbox.start();
		}
	}

	@Override
	public synchronized void start() {
		this.running = true;
		this.outboxes.forEach(JdbcOutbox::start);
	}

	@Override
	public synchronized void stop() {
		this.running = false;
		this.outboxes.forEach(JdbcOutbox::stop);
	}

	@Override
	public synchronized boolean isRunning() {
		return this.running;
	}

	/**
	 * Starts directly after the clusters, and stops after the application's components.
	 */
	@Override
	public int getPhase() {
		return Integer.MIN_VALUE / 2 + 1;
	}

	/**
	 * Contains the code that needs spring-orm, which is an optional dependency.
	 */
	private static final class Orm {

		static @Nullable DataSource dataSourceOf(Object manager) {
			if (manager instanceof JpaTransactionManager jpa) {
				return jpa.getDataSource();
			}
			return (manager instanceof HibernateTransactionManager hibernate) ? hibernate.getDataSource() : null;
		}

	}

}
