package io.submarine.cluster.test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;

/**
 * A JUnit extension that runs several instances of a Spring Boot application as one
 * cluster, in the JVM of the test.
 *
 * <pre class="code">
 * &#64;RegisterExtension
 * final TestCluster cluster = TestCluster.database(ShopApplication.class);
 *
 * &#64;Test
 * void lockOfACrashedInstanceExpires() {
 *     cluster.instance(0).bean(ClusterLocks.class).acquire("import");
 *     cluster.instance(0).crash();
 *     cluster.instance(1).bean(ClusterLocks.class).acquire("import").close();
 * }
 * </pre>
 *
 * In an instance field, the extension creates an empty cluster for each test. In a static
 * field, all tests of the class share one cluster, and instances that a test has stopped
 * or isolated are restored before the next test. You can also call {@link #start()} and
 * {@link #close()} yourself.
 * <p>
 * The instances load the application's configuration, except for the cluster's addresses,
 * directories and secrets and the address of the web server. Configure the cluster before
 * it starts, and start and stop instances from one thread.
 */
public final class TestCluster
		implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {

	private final boolean database;

	private final List<Class<?>> sources = new ArrayList<>();

	private final Map<String, Supplier<?>> properties = new LinkedHashMap<>();

	private final Map<Integer, Map<String, Object>> instanceProperties = new HashMap<>();

	private final List<ApplicationContextInitializer<ConfigurableApplicationContext>> initializers = new ArrayList<>();

	private final List<ApplicationInstance> instances = new CopyOnWriteArrayList<>();

	private int size = 3;

	private volatile @Nullable Deployment deployment;

	/** The ID of the test or class at whose end the cluster is closed. */
	private @Nullable String owner;

	private TestCluster(boolean database, Class<?> application, Class<?>... configurations) {
		this.database = database;
		this.sources.add(Objects.requireNonNull(application, "The application class must not be null."));
		this.sources.addAll(List.of(configurations));
	}

	/**
	 * Defines a cluster in database mode, which uses the application's
	 * {@code DataSource}. The cluster has a unique name, so it does not affect other
	 * clusters in that database. If the application configures no URL, all instances
	 * share one embedded database.
	 * @param application the application's main configuration class
	 * @param configurations additional configuration classes for the test
	 * @return a cluster of three instances that has not been started
	 */
	public static TestCluster database(Class<?> application, Class<?>... configurations) {
		return new TestCluster(true, application, configurations);
	}

	/**
	 * Defines a cluster with a server list that contains all initial instances.
	 * @param application the application's main configuration class
	 * @param configurations additional configuration classes for the test
	 * @return a cluster of three instances that has not been started
	 */
	public static TestCluster serverList(Class<?> application, Class<?>... configurations) {
		return new TestCluster(false, application, configurations);
	}

	/**
	 * Sets the number of instances with which the cluster starts.
	 * @param instances the number, which must be at least 1
	 * @return this cluster
	 */
	public TestCluster size(int instances) {
		requireNotStarted();
		Assert.isTrue(instances > 0,
				() -> "A test cluster needs at least one instance, but its size is " + instances + ".");
		this.size = instances;
		return this;
	}

	/**
	 * Sets properties of all instances, which override any other configuration.
	 * @param pairs the properties in the form {@code name=value}
	 * @return this cluster
	 */
	public TestCluster properties(String... pairs) {
		parse(pairs).forEach((name, value) -> property(name, () -> value));
		return this;
	}

	/**
	 * Sets properties of one initial instance, which override those of all instances.
	 * @param index the position of the instance, starting at 0
	 * @param pairs the properties in the form {@code name=value}
	 * @return this cluster
	 */
	public TestCluster propertiesOf(int index, String... pairs) {
		requireNotStarted();
		this.instanceProperties.computeIfAbsent(index, (key) -> new HashMap<>()).putAll(parse(pairs));
		return this;
	}

	/**
	 * Sets a property of all instances whose value is not known yet, such as the URL of a
	 * database in a container.
	 * @param name the name of the property
	 * @param value called whenever an instance starts
	 * @return this cluster
	 */
	public TestCluster property(String name, Supplier<?> value) {
		requireNotStarted();
		this.properties.put(name, value);
		return this;
	}

	/**
	 * Adds a callback that is called whenever an instance starts, before its beans are
	 * created. For example, it can register an object of the test as a bean.
	 * @param initializer the callback
	 * @return this cluster
	 */
	public TestCluster initializer(ApplicationContextInitializer<ConfigurableApplicationContext> initializer) {
		requireNotStarted();
		this.initializers.add(initializer);
		return this;
	}

	/**
	 * Starts all instances that are not running, reconnects all that are isolated, and
	 * waits until they have joined the cluster. If the first startup fails, the cluster
	 * is closed.
	 * @return this cluster
	 * @throws IllegalStateException if an instance fails to start or to join
	 */
	public TestCluster start() {
		if (this.deployment != null) {
			running().forEach((instance) -> Objects.requireNonNull(instance.latest()).links.restore());
			start(this.instances.stream().filter((instance) -> !instance.isRunning()).toList());
			this.instances.forEach(ApplicationInstance::awaitJoined);
			return this;
		}
		this.instanceProperties.keySet()
			.forEach((index) -> Assert.state(index >= 0 && index < this.size,
					() -> "The test sets properties of instance %s, but the size of the cluster is %s.".formatted(index,
							this.size)));
		this.deployment = new Deployment(this.database, this.size);
		try {
			while (this.instances.size() < this.size) {
				define(this.instanceProperties.getOrDefault(this.instances.size(), Map.of()));
			}
			start(this.instances);
			return this;
		}
		catch (RuntimeException | Error ex) {
			attempt(this::close, ex);
			throw ex;
		}
	}

	/**
	 * Starts one more instance and waits until it has joined the cluster. With a server
	 * list, the new instance is a client.
	 * @param pairs properties of only this instance, in the form {@code name=value}
	 * @return the new instance
	 * @throws IllegalStateException if the instance fails to start or to join
	 */
	public ApplicationInstance add(String... pairs) {
		ApplicationInstance instance = define(parse(pairs));
		try {
			start(List.of(instance));
		}
		finally {
			if (!instance.isRunning()) {
				this.instances.remove(instance);
			}
		}
		return instance;
	}

	/**
	 * Returns an instance, whether or not it is running.
	 * @param index the position in the order of creation, starting at 0
	 * @return the instance
	 */
	public ApplicationInstance instance(int index) {
		deployment();
		Assert.isTrue(index >= 0 && index < this.instances.size(),
				() -> "There is no instance %s. The cluster consists of %s.".formatted(index, this.instances));
		return this.instances.get(index);
	}

	/**
	 * Returns the instances that are running, including those that are isolated.
	 * @return an immutable list in the order of creation
	 */
	public List<ApplicationInstance> running() {
		deployment();
		return this.instances.stream().filter(ApplicationInstance::isRunning).toList();
	}

	/**
	 * Ends all instances without waiting for work in progress, and deletes the cluster's
	 * files and its rows in the database. Does nothing if the cluster is not started.
	 * @throws IllegalStateException if a thread does not end or data cannot be deleted
	 */
	@Override
	public void close() {
		Deployment ending = this.deployment;
		if (ending == null) {
			return;
		}
		RuntimeException problems = new IllegalStateException(
				"The test cluster was not cleaned up completely. See the suppressed exceptions.");
		List<Incarnation> all = this.instances.stream()
			.map(ApplicationInstance::latest)
			.filter(Objects::nonNull)
			.toList();
		// JUnit interrupts a test that times out, which must not prevent the cleanup.
		boolean interrupted = Thread.interrupted();
		// Otherwise, the survivors would take over work only to be interrupted.
		all.forEach((incarnation) -> incarnation.links.cut());
		// A disconnected instance spends most of its shutdown waiting for timeouts.
		CompletableFuture
			.allOf(all.stream()
				.map((incarnation) -> CompletableFuture.runAsync(() -> attempt(incarnation::crash, problems),
						(task) -> new Thread(task, "test-cluster-close").start()))
				.toArray(CompletableFuture<?>[]::new))
			.join();
		attempt(ending.data::cleanUp, problems);
		attempt(ending::deleteFiles, problems);
		this.instances.clear();
		this.deployment = null;
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		if (problems.getSuppressed().length > 0) {
			throw problems;
		}
	}

	@Override
	public void beforeAll(ExtensionContext context) {
		beforeEach(context);
	}

	@Override
	public void beforeEach(ExtensionContext context) {
		if (this.deployment == null || this.owner == null) {
			this.owner = context.getUniqueId();
		}
		start();
	}

	@Override
	public void afterEach(ExtensionContext context) {
		if (context.getUniqueId().equals(this.owner)) {
			this.owner = null;
			close();
		}
	}

	@Override
	public void afterAll(ExtensionContext context) {
		afterEach(context);
	}

	void start(List<ApplicationInstance> stopped) {
		deployment();
		List<Incarnation> starting = new ArrayList<>();
		try {
			for (ApplicationInstance instance : stopped) {
				Incarnation incarnation = instance.launch();
				starting.add(incarnation);
				incarnation.awaitServer();
			}
			starting.forEach(Incarnation::finishStartup);
		}
		catch (RuntimeException ex) {
			starting.forEach((incarnation) -> attempt(incarnation::crash, ex));
			throw ex;
		}
		stopped.forEach(ApplicationInstance::awaitJoined);
	}

	/** Returns whether enough instances are connected for the cluster to be available. */
	boolean hasQuorum() {
		int servers = deployment().servers();
		return this.database
				|| this.instances.stream().limit(servers).filter(ApplicationInstance::isConnected).count() > servers
						/ 2;
	}

	private ApplicationInstance define(Map<String, Object> own) {
		Deployment current = deployment();
		int index = this.instances.size();
		String name = "instance-" + index;
		ApplicationInstance instance = new ApplicationInstance(this, name, () -> {
			Map<String, Object> values = new LinkedHashMap<>();
			this.properties.forEach((key, value) -> values.put(key, value.get()));
			values.putAll(own);
			SpringApplication application = new SpringApplication(this.sources.toArray(Class<?>[]::new));
			application.setMainApplicationClass(this.sources.get(0));
			current.configure(application, index, values);
			this.initializers.forEach(application::addInitializers);
			return new Incarnation(name, application, this.sources);
		});
		this.instances.add(instance);
		return instance;
	}

	private Deployment deployment() {
		Deployment current = this.deployment;
		if (current == null) {
			throw new IllegalStateException(
					"The test cluster is not running. Annotate its field with @RegisterExtension, or call start().");
		}
		return current;
	}

	private void requireNotStarted() {
		Assert.state(this.deployment == null,
				"The test cluster cannot be configured after it has started. Configure it where you create it.");
	}

	private static Map<String, Object> parse(String... pairs) {
		Map<String, Object> values = new LinkedHashMap<>();
		for (String pair : pairs) {
			int separator = pair.indexOf('=');
			Assert.isTrue(separator > 0 && !pair.startsWith("-"),
					() -> "The property '%s' must have the form name=value.".formatted(pair));
			values.put(pair.substring(0, separator).trim(), pair.substring(separator + 1).trim());
		}
		return values;
	}

	private static void attempt(Runnable step, Throwable problems) {
		try {
			step.run();
		}
		catch (RuntimeException ex) {
			problems.addSuppressed(ex);
		}
	}

}
