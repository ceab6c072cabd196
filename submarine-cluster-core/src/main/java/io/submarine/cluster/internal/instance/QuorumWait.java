package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Blocks the startup of the application until the cluster has a Raft leader.
 */
public record QuorumWait(Duration limit) {

	private static final Logger logger = Loggers.get(QuorumWait.class);

	static final long PERIOD = TimeUnit.MILLISECONDS.toNanos(20);

	public QuorumWait {
		if (limit.isNegative()) {
			throw new ClusterStartException(
					"The property submarine.cluster.await-quorum is %s, but it must not be negative.".formatted(limit),
					"Set submarine.cluster.await-quorum to a positive duration, or to 0 to start without waiting.");
		}
	}

	/**
	 * Waits until the cluster is available. Returns immediately if the timeout is zero.
	 * Throws a {@link ClusterStartException} if the timeout elapses, the servers reject
	 * this instance, the thread is interrupted, or the JVM shuts down.
	 */
	void await(RoutedClusterClient client, WaitLog log) {
		if (this.limit.isZero()) {
			return;
		}
		long begun = Clock.SYSTEM.nanoTime();
		while (client.view().status() != ClusterStatus.AVAILABLE) {
			Duration waited = Duration.ofNanos(Clock.SYSTEM.nanoTime() - begun);
			if (isJvmShuttingDown() || Thread.currentThread().isInterrupted()) {
				logger.info(
						"Startup was aborted because this instance was stopped while it was waiting for a Raft leader");
				throw failure(client, waited);
			}
			boolean over = waited.compareTo(this.limit) >= 0;
			if (over || client.isRefused()) {
				throw failure(client, over ? this.limit : waited);
			}
			log.waited(waited);
			LockSupport.parkNanos(PERIOD);
		}
	}

	/**
	 * Blocks the startup until the next check is due. If the application is being
	 * stopped, the startup must not continue, because it would start the web server and
	 * call the runners first.
	 * @param purpose completes the words "it was waiting" in the message
	 * @throws ClusterStartException if the JVM is shutting down or the thread has been
	 * interrupted
	 */
	public static void pauseStartup(String purpose) {
		if (!pause()) {
			String message = "Startup was aborted because this instance was stopped while it was waiting %s."
				.formatted(purpose);
			// The JVM may exit before Spring Boot has reported the exception.
			logger.info(message);
			throw new ClusterStartException(message, "Start the application again.");
		}
	}

	/**
	 * Blocks until the next check is due. Returns {@code false} without blocking if the
	 * JVM is shutting down or the thread has been interrupted.
	 */
	static boolean pause() {
		if (isJvmShuttingDown() || Thread.currentThread().isInterrupted()) {
			return false;
		}
		LockSupport.parkNanos(PERIOD);
		return true;
	}

	/**
	 * Returns whether the JVM is shutting down. Waits during startup must check this
	 * themselves, because Spring cannot close an application context that is still
	 * starting, so nothing else would end them. A shutdown is detected from the fact that
	 * the JVM rejects changes to its shutdown hooks once the shutdown has started.
	 */
	public static boolean isJvmShuttingDown() {
		try {
			Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
			return false;
		}
		catch (IllegalStateException ex) {
			return true;
		}
	}

	private static ClusterStartException failure(RoutedClusterClient client, Duration waited) {
		ClusterView view = client.view();
		String detail = (view.detail() != null) ? " Details: " + view.detail() : "";
		return new ClusterStartException(
				"Cluster '%s' is not available after waiting %s ms at startup. Its status is %s.%s%s".formatted(
						client.displayName(), waited.toMillis(), view.status(),
						(client.isRefused() || view.servers().isEmpty()) ? "" : " " + reached(client.unreached()),
						detail),
				(client.isRefused()
						? "Configure this instance with the same secret as the servers, or with a certificate from "
								+ "the same certificate authority (submarine.cluster.security.*), and with the same "
								+ "submarine.cluster.environment"
						: "Start a majority of the servers, and make sure that this instance can connect to them")
						+ ". To start without waiting, set 'submarine.cluster.await-quorum' to 0.");
	}

	private static String reached(List<ServerAddress> unreached) {
		return unreached.isEmpty() ? "All servers are reachable, but none of them is the Raft leader."
				: "The following servers are unreachable: "
						+ unreached.stream().map(ServerAddress::toString).collect(Collectors.joining(", ")) + ".";
	}

}
