package io.submarine.cluster.internal.integration.outbox;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import javax.sql.DataSource;

import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.instance.ClusterParts.Services;
import io.submarine.cluster.internal.integration.transaction.TransactionManagers;
import io.submarine.cluster.internal.jdbc.OutboxDatabase;
import io.submarine.cluster.internal.jdbc.OutboxDatabase.Setup;
import io.submarine.cluster.internal.outbox.Outbox;
import io.submarine.cluster.internal.support.concurrent.Clock;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Gives each cluster an outbox for each transaction manager that has a
 * {@link DataSource}, and starts and stops those outboxes with the application context.
 */
final class OutboxRegistrar implements BeanFactoryInitializer<ListableBeanFactory>, SmartLifecycle, DisposableBean {

	static final String BEAN = "submarine.outboxes";

	/** How long the startup lets a small pool look for the table. */
	private static final Duration SHARED_SEARCH_TIMEOUT = Duration.ofSeconds(1);

	private final ConfigurableListableBeanFactory beans;

	private final ConfigurableEnvironment environment;

	private final TransactionManagers managers;

	private final DatabaseInitializers initializers;

	private final Function<DataSource, Setup> setups;

	private final List<ClusterParts> clusters = new CopyOnWriteArrayList<>();

	private final Map<String, Registered> outboxes = new ConcurrentHashMap<>();

	private volatile boolean migrated;

	private volatile boolean running;

	OutboxRegistrar(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment,
			TransactionManagers managers, DatabaseInitializers initializers, Function<DataSource, Setup> setups) {
		this.beans = beans;
		this.environment = environment;
		this.managers = managers;
		this.initializers = initializers;
		this.setups = setups;
	}

	@Override
	public void initialize(ListableBeanFactory beans) {
		Collection<ClusterInstance> instances = beans.getBeansOfType(ClusterInstance.class, false, false).values();
		for (ClusterInstance instance : instances) {
			ClusterParts parts = ClusterParts.of(instance, instances);
			Services cluster = Objects.requireNonNull(parts.services());
			OutboxNames names = OutboxNames.of(cluster, this.environment);
			this.clusters.add(parts);
			this.managers.subscribe((beanName, manager) -> add(cluster, names, beanName, manager));
		}
	}

	private void add(Services cluster, OutboxNames names, String beanName, PlatformTransactionManager manager) {
		DataSource dataSource = DataSources.of(manager);
		if (dataSource == null) {
			return;
		}
		String name = names.forManager(beanName);
		OutboxDatabase database = new OutboxDatabase(dataSource, name, names.isolated(), Clock.SYSTEM);
		Runnable migrations = () -> prepare(database, dataSource);
		Outbox outbox = cluster.events()
			.outboxes()
			.add(name, manager, new JdbcOutboxTable(database, dataSource, migrations));
		// A scoped bean repeats its name. The outbox of its former manager still relays
		// on demand, but no longer keeps a connection.
		Registered former = this.outboxes.put(cluster.clusterName() + " " + name,
				new Registered(outbox, database, dataSource));
		if (former != null) {
			former.outbox().stop();
		}
		// The last rows must be relayed before the DataSource is closed.
		this.beans.registerDependentBean(beanName, BEAN);
		if (this.running) {
			migrations.run();
			outbox.start();
		}
	}

	/**
	 * Runs everything that must precede the creation of the table. It holds no lock,
	 * because migrations may use the cluster from other threads.
	 */
	private void prepare(OutboxDatabase database, DataSource dataSource) {
		if (database.setup() != null) {
			return;
		}
		if (!this.migrated) {
			this.initializers.runAll();
			// Database mode creates its own tables, unless that would break a restore.
			for (ClusterParts cluster : this.clusters) {
				if (cluster.localServer() != null) {
					cluster.localServer().local().prepare();
				}
			}
			this.migrated = true;
		}
		database.migrated(this.setups.apply(dataSource));
	}

	@Override
	public void start() {
		this.running = true;
		for (Registered each : this.outboxes.values()) {
			prepare(each.database(), each.dataSource());
			// The first transaction could otherwise hold the pool's only connection
			// while it waits for the table.
			if (each.database().mayLackConnection()) {
				each.database().awaitSearch(SHARED_SEARCH_TIMEOUT, false);
			}
			each.outbox().start();
		}
	}

	@Override
	public void stop() {
		this.running = false;
		this.outboxes.values().forEach((each) -> each.outbox().stop());
	}

	/**
	 * A transaction after the shutdown, or in a failed startup, also opens a connection.
	 */
	@Override
	public void destroy() {
		stop();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/**
	 * Starts directly after the clusters, and stops after the application's components.
	 */
	@Override
	public int getPhase() {
		return Integer.MIN_VALUE / 2 + 1;
	}

	private record Registered(Outbox outbox, OutboxDatabase database, DataSource dataSource) {
	}

}
