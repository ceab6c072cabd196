package io.submarine.cluster.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.concurrent.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the start of the application wait for a leader. */
public final class QuorumWait {

	private static final Logger logger = LoggerFactory.getLogger(QuorumWait.class);

	static final long PERIOD = TimeUnit.MILLISECONDS.toNanos(20);

	private final Duration limit;

	QuorumWait(Duration limit) {
		if (limit.isNegative()) {
			throw new ClusterStartException("The property await-quorum is %s.".formatted(limit),
					"Set a duration in submarine.cluster.await-quorum, or 0 to start without waiting.");
		}
		this.limit = limit;
	}

	/**
	 * Waits until the cluster is available.
	 */
	void await(RoutedClusterClient client) {
		if (this.limit.isZero()) {
			return;
		}
		long begun = Clock.SYSTEM.nanoTime();
		while (client.view().status() != ClusterStatus.AVAILABLE) {
			Duration waited = Duration.ofNanos(Clock.SYSTEM.nanoTime() - begun);
			if (isProcessEnding() || Thread.currentThread().isInterrupted()) {
				logger.info("The start was aborted, because this process was stopped while it waited for a leader");
				throw failure(client, waited);
			}
			boolean over = waited.compareTo(this.limit) >= 0;
			if (over || client.isRefused()) {
				throw failure(client, over ? this.limit : waited);
			}
			LockSupport.parkNanos(PERIOD);
		}
	}

	/**
	 * Waits for a leader for a while, and goes on without one. Instances that begin a
	 * cluster wait for each other for longer than a call does. An application that uses
	 * the cluster during its start would fail, and end before any cluster has begun.
	 */
	static void awaitBeginning(RoutedClusterClient client, Duration limit) {
		long begun = Clock.SYSTEM.nanoTime();
		while (client.view().status() != ClusterStatus.AVAILABLE && Clock.SYSTEM.nanoTime() - begun < limit.toNanos()
				&& !isProcessEnding() && !Thread.currentThread().isInterrupted()) {
			LockSupport.parkNanos(PERIOD);
		}
	}

	/**
	 * The context cannot be closed while it starts, so nobody else would end the wait.
	 * Java says that it ends by refusing changes of its shutdown hooks.
	 */
	public static boolean isProcessEnding() {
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
		String detail = (view.detail() != null) ? " (" + view.detail() + ")" : "";
		return new ClusterStartException(
				"The cluster '%s' is %s after %s ms%s%s.".formatted(view.cluster(), view.status(), waited.toMillis(),
						detail, client.isRefused() ? "" : ": " + reached(client.unreached())),
				(client.isRefused()
						? "Give this process the same secret, or a certificate of the same authority (submarine.cluster.security.*), and the same submarine.cluster.environment"
						: "Start more than half of the servers, or let this process reach them")
						+ ". To start without waiting, set 'submarine.cluster.await-quorum' to 0.");
	}

	private static String reached(List<ServerAddress> unreached) {
		return unreached.isEmpty() ? "all servers were reached, but none of them is the leader"
				: "unreachable servers: "
						+ unreached.stream().map(ServerAddress::toString).collect(Collectors.joining(", "));
	}

}
