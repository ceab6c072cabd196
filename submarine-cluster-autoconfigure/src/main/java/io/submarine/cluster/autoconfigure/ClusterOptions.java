package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;

import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.ExponentialBackOff;

/**
 * Advanced options of a cluster. The defaults suit almost all applications, so these
 * options have no configuration properties. To change them, define a
 * {@link ClusterCustomizer} bean.
 * <p>
 * The setters do not validate their arguments, but an invalid value causes application
 * startup to fail. This class is not thread-safe.
 */
public final class ClusterOptions {

	private final String cluster;

	boolean registered = true;

	int watchThreads = 64;

	BackOff listenerBackOff = defaultBackOff();

	Duration listenerShutdownTimeout = Duration.ofSeconds(5);

	final List<Consumer<NodeOptions>> nodeOptions = new ArrayList<>();

	final List<Consumer<RaftOptions>> raftOptions = new ArrayList<>();

	ClusterOptions(String cluster) {
		this.cluster = cluster;
	}

	private static BackOff defaultBackOff() {
		ExponentialBackOff backOff = new ExponentialBackOff(500, 2);
		backOff.setMaxInterval(10_000);
		backOff.setMaxAttempts(4);
		return backOff;
	}

	/**
	 * Returns the name of the cluster to which these options apply.
	 * @return {@code submarine-server} or {@code workbench-server}
	 */
	public String cluster() {
		return this.cluster;
	}

	/**
	 * Sets whether this instance registers as a member in the cluster directory.
	 * Registration allows other instances to find this instance and address events to it.
	 * @param registered whether to register (the default is {@code true})
	 */
	public void setRegistered(boolean registered) {
		this.registered = registered;
	}

	/**
	 * Sets the number of threads that call watch listeners, which limits how many of
	 * those listeners can run concurrently.
	 * @param threads the maximum number of threads (the default is 64)
	 */
	public void setWatchThreads(int threads) {
		this.watchThreads = threads;
	}

	/**
	 * Sets the back-off policy for retrying an event listener that has thrown an
	 * exception. When the retries are exhausted, the event is published as a dead letter.
	 * @param backOff the back-off policy (the default is four retries, with delays of 500
	 * milliseconds, 1 second, 2 seconds and 4 seconds)
	 */
	public void setListenerBackOff(BackOff backOff) {
		this.listenerBackOff = backOff;
	}

	/**
	 * Sets how long the application waits during shutdown for running event listeners to
	 * return. Listeners that are still running after this timeout are interrupted.
	 * @param timeout the maximum time to wait (the default is 5 seconds)
	 */
	public void setListenerShutdownTimeout(Duration timeout) {
		this.listenerShutdownTimeout = timeout;
	}

	/**
	 * Adds a callback that customizes JRaft's {@link NodeOptions}. The callback is
	 * invoked each time the server in this instance starts or restarts. The server fails
	 * to start if the callback changes the state machine, the storage or the peers.
	 * @param customizer the callback, which receives the options after the configuration
	 * properties have been applied
	 */
	public void customizeNode(Consumer<NodeOptions> customizer) {
		this.nodeOptions.add(customizer);
	}

	/**
	 * Adds a callback that customizes JRaft's {@link RaftOptions}. The callback is
	 * invoked each time the server in this instance starts or restarts.
	 * @param customizer the callback, which receives the options after the configuration
	 * properties have been applied
	 */
	public void customizeRaft(Consumer<RaftOptions> customizer) {
		this.raftOptions.add(customizer);
	}

}
