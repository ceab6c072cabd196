package io.submarine.cluster.test;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.submarine.cluster.internal.instance.ClusterInstance;
import io.submarine.cluster.internal.properties.RaftModule;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ClassUtils;

/**
 * One life of an instance, from its startup to its shutdown or crash.
 * <p>
 * Startup has two steps. The application's beans may need a quorum, so all servers must
 * be running first. The beans are then created for one instance at a time, because
 * logging systems and SQL scripts do not tolerate concurrent initialization.
 */
final class Incarnation {

	private static final Duration TIMEOUT = Duration.ofMinutes(2);

	private static final Duration THREAD_TIMEOUT = Duration.ofSeconds(10);

	final Links links = new Links();

	private final String name;

	private final ApplicationThreads threads;

	private final Thread main;

	private final CompletableFuture<Boolean> serverStarted = new CompletableFuture<>();

	private final CompletableFuture<Boolean> mayCreateBeans = new CompletableFuture<>();

	private volatile @Nullable ConfigurableApplicationContext context;

	private volatile @Nullable Throwable failure;

	/** Begins the first step of the startup. */
	Incarnation(String name, SpringApplication application, List<Class<?>> sources) {
		this.name = name;
		ClassLoader loader = Objects.requireNonNull(ClassUtils.getDefaultClassLoader());
		this.threads = new ApplicationThreads(loader, sources);
		application.addInitializers((starting) -> {
			// A proxy of a package-private class must be defined by that class's loader.
			starting.setClassLoader(loader);
			starting.getBeanFactory().setBeanClassLoader(loader);
			starting.getBeanFactory().registerSingleton("submarine.testLinks", this.links);
			if (RaftModule.isPresent()) {
				starting.getBeanFactory().registerSingleton("submarine.testSockets", new Sockets(this.links));
			}
			// Spring calls this singleton after the bean that starts the server.
			starting.getBeanFactory().registerSingleton("submarine.testStartup", new Pause());
		});
		this.main = this.threads.start(name, () -> {
			try {
				this.context = application.run();
			}
			catch (RuntimeException | Error ex) {
				this.failure = ex;
			}
		});
	}

	void awaitServer() {
		awaitStartup(this.serverStarted::isDone);
	}

	void finishStartup() {
		this.mayCreateBeans.complete(true);
		awaitStartup(() -> false);
	}

	private void awaitStartup(BooleanSupplier farEnough) {
		await(() -> farEnough.getAsBoolean() || !this.main.isAlive(), TIMEOUT, () -> "is still starting");
		Throwable thrown = this.failure;
		if (thrown != null) {
			throw new IllegalStateException(
					"The application failed to start as %s. Cause: %s".formatted(this.name, reason(thrown)), thrown);
		}
	}

	/** Skips the exceptions in which Spring wraps the cause. */
	private static Throwable reason(Throwable thrown) {
		Throwable cause = thrown.getCause();
		return (thrown instanceof BeansException && cause != null) ? reason(cause) : thrown;
	}

	/** Returns the context from the end of the startup until it is closed. */
	@Nullable ConfigurableApplicationContext context() {
		ConfigurableApplicationContext started = this.context;
		return (started != null && started.isActive()) ? started : null;
	}

	void stop() {
		ConfigurableApplicationContext running = context();
		if (running != null) {
			running.close();
		}
		crash();
	}

	/** Ends whatever remains of this incarnation, even if it has not fully started. */
	void crash() {
		this.mayCreateBeans.cancel(false);
		await(() -> {
			this.main.interrupt();
			return !this.main.isAlive();
		}, TIMEOUT, () -> "is still starting");
		disconnect();
		ConfigurableApplicationContext running = context();
		CompletableFuture<?> closed = (running != null) ? close(running) : CompletableFuture.completedFuture(true);
		await(() -> {
			this.threads.interrupt();
			return closed.isDone();
		}, TIMEOUT, () -> "is still closing its application context");
		closed.join();
		await(() -> this.threads.interrupt().isEmpty(), THREAD_TIMEOUT,
				() -> ("has been shut down, but its threads %s are still running. Make sure that their code ends when "
						+ "it is interrupted")
					.formatted(this.threads.interrupt()));
	}

	/** Makes sure that the instance can no longer change the cluster. */
	void disconnect() {
		this.links.cut();
		ConfigurableApplicationContext running = context();
		if (running != null) {
			// The only server of a cluster could commit writes without any network.
			for (ClusterInstance cluster : running.getBeansOfType(ClusterInstance.class).values()) {
				MonitoredServer server = cluster.raftServer();
				if (server != null) {
					server.stop();
				}
			}
		}
	}

	/** Closes the context on another thread, without waiting for work in progress. */
	private CompletableFuture<?> close(ConfigurableApplicationContext running) {
		// Closing a pool rolls back its open transactions, as the database would.
		for (DataSource pool : running.getBeansOfType(DataSource.class, false, false).values()) {
			closePool(pool);
		}
		running.getBeansOfType(DefaultLifecycleProcessor.class)
			.values()
			.forEach((processor) -> processor.setTimeoutPerShutdownPhase(0));
		running.getBeansOfType(ExecutorConfigurationSupport.class, false, false).values().forEach((executor) -> {
			executor.setWaitForTasksToCompleteOnShutdown(false);
			executor.setAwaitTerminationMillis(THREAD_TIMEOUT.toMillis());
		});
		return CompletableFuture.runAsync(() -> {
			try (running) {
				// Otherwise, each call of a shutdown callback would wait for its timeout.
				running.getBeansOfType(ClusterInstance.class).values().forEach(ClusterInstance::stop);
			}
		}, (task) -> new Thread(task, this.name + "-crash").start());
	}

	private void closePool(DataSource pool) {
		try {
			if (pool instanceof AutoCloseable closeable) {
				closeable.close();
			}
			else if (pool.isWrapperFor(AutoCloseable.class)) {
				pool.unwrap(AutoCloseable.class).close();
			}
		}
		catch (Exception ex) {
			// Spring closes the pool again when it destroys the bean, and logs a failure.
		}
	}

	/** Waits for a condition, and otherwise reports the given state of the instance. */
	void await(BooleanSupplier condition, Duration timeout, Supplier<String> state) {
		long begun = System.nanoTime();
		while (!condition.getAsBoolean()) {
			if (System.nanoTime() - begun > timeout.toNanos()) {
				throw new IllegalStateException(
						"After %s seconds, %s %s.".formatted(timeout.toSeconds(), this.name, state.get()));
			}
			try {
				Thread.sleep(20);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new IllegalStateException("The test was interrupted while it waited for " + this.name + ".", ex);
			}
		}
	}

	private final class Pause implements BeanFactoryInitializer<ListableBeanFactory> {

		@Override
		public void initialize(ListableBeanFactory beans) {
			Incarnation.this.serverStarted.complete(true);
			Incarnation.this.mayCreateBeans.join();
		}

	}

}
