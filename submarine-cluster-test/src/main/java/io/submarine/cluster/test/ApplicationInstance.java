package io.submarine.cluster.test;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * One instance of the application in a {@link TestCluster}. The instance keeps its
 * cluster address and its data directory when it is restarted, but it has new beans and a
 * new web port.
 * <p>
 * All methods except {@link #isRunning()}, {@link #restart()} and {@link #toString()}
 * throw an {@link IllegalStateException} if the instance is not running.
 */
public final class ApplicationInstance {

	private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(60);

	private static final Duration REGISTRATION_WAIT = Duration.ofSeconds(5);

	private final TestCluster cluster;

	private final String name;

	private final Supplier<Incarnation> launcher;

	private volatile @Nullable Incarnation incarnation;

	ApplicationInstance(TestCluster cluster, String name, Supplier<Incarnation> launcher) {
		this.cluster = cluster;
		this.name = name;
		this.launcher = launcher;
	}

	/**
	 * Returns the current application context of this instance.
	 * @return the context
	 */
	public ConfigurableApplicationContext context() {
		ConfigurableApplicationContext context = incarnation().context();
		if (context == null) {
			throw notRunning();
		}
		return context;
	}

	/**
	 * Returns a bean of this instance.
	 * @param <T> the type of the bean
	 * @param type the class of the bean
	 * @return the only bean of that type, or the primary bean
	 */
	public <T> T bean(Class<T> type) {
		return context().getBean(type);
	}

	/**
	 * Returns the port of this instance's web server, which listens on {@code 127.0.0.1}.
	 * @return the port
	 * @throws IllegalStateException if the application has no web server
	 */
	public int port() {
		Integer port = context().getEnvironment().getProperty("local.server.port", Integer.class);
		if (port == null) {
			throw new IllegalStateException(
					"Cannot return the port of %s, because the application has no web server.".formatted(this));
		}
		return port;
	}

	/**
	 * Returns an HTTP address on this instance's web server.
	 * @param path the encoded path and query, such as {@code /orders?page=2}, including
	 * any context path
	 * @return the address
	 * @throws IllegalStateException if the application has no web server
	 */
	public URI uri(String path) {
		return URI.create("http://127.0.0.1:" + port()).resolve(path.startsWith("/") ? path : "/" + path);
	}

	/**
	 * Returns whether this instance is running. An isolated instance is running.
	 * @return {@code false} after a crash or a shutdown
	 */
	public boolean isRunning() {
		Incarnation current = this.incarnation;
		return current != null && current.context() != null;
	}

	/**
	 * Simulates a crash. The instance releases nothing, so its locks, leases and member
	 * registration remain until they expire.
	 * <p>
	 * This method disconnects the instance from the cluster, closes its connection pools,
	 * and interrupts the threads that run its code. It then closes the application
	 * context. Shutdown callbacks and {@code finally} blocks therefore still run, but can
	 * reach neither the cluster nor a pooled database.
	 * @throws IllegalStateException if a thread is still running the application's code
	 * ten seconds after the context was closed
	 */
	public void crash() {
		running().crash();
	}

	/**
	 * Shuts this instance down gracefully, as {@code SIGTERM} does.
	 * @throws IllegalStateException if a thread is still running the application's code
	 * ten seconds after the context was closed
	 */
	public void stop() {
		running().stop();
	}

	/**
	 * Starts this instance again, after a graceful shutdown if it is still running. This
	 * method returns when the instance has joined the cluster. If a server list has no
	 * connected majority, it returns as soon as the application has started.
	 * @throws IllegalStateException if the application fails to start or to join
	 * @see TestCluster#start()
	 */
	public void restart() {
		if (isRunning()) {
			stop();
		}
		this.cluster.start(List.of(this));
	}

	/**
	 * Disconnects this instance from the cluster. With a server list, all connections to
	 * and from other instances fail. In database mode, the cluster's statements fail. The
	 * application keeps running, and can still use its web server and its database.
	 */
	public void isolate() {
		running().links.cut();
	}

	/**
	 * Ends the isolation of this instance. This method returns when the instance has
	 * rejoined the cluster, or at once if a server list has no connected majority.
	 * @throws IllegalStateException if the instance does not rejoin within a minute
	 */
	public void reconnect() {
		running().links.restore();
		awaitJoined();
	}

	/**
	 * Returns the name of this instance, such as {@code instance-0}.
	 * @return the name
	 */
	@Override
	public String toString() {
		return this.name;
	}

	Incarnation launch() {
		Incarnation next = this.launcher.get();
		this.incarnation = next;
		return next;
	}

	boolean isConnected() {
		return isRunning() && !incarnation().links.isCut();
	}

	void awaitJoined() {
		if (this.cluster.hasQuorum()) {
			Cluster own = bean(Cluster.class);
			incarnation().await(() -> own.view().status() == ClusterStatus.AVAILABLE, JOIN_TIMEOUT,
					() -> "has not joined the cluster. Its view is " + own.view());
			// The application may have disabled the registration, so it is not required.
			long end = System.nanoTime() + REGISTRATION_WAIT.toNanos();
			incarnation().await(() -> own.self().isPresent() || System.nanoTime() - end > 0, JOIN_TIMEOUT,
					() -> "has not registered as a member");
		}
	}

	/** Returns the latest incarnation, or {@code null} if there has never been one. */
	@Nullable Incarnation latest() {
		return this.incarnation;
	}

	private Incarnation running() {
		if (!isRunning()) {
			throw notRunning();
		}
		return incarnation();
	}

	private Incarnation incarnation() {
		Incarnation current = this.incarnation;
		if (current == null) {
			throw notRunning();
		}
		return current;
	}

	private IllegalStateException notRunning() {
		return new IllegalStateException(
				"The test cannot use %s, because it has crashed or stopped. Call restart() first.".formatted(this));
	}

}
