package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ReadFailedException;
import org.slf4j.Logger;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Makes a starting application wait for its cluster, and decides when the instance is
 * ready. This class is thread-safe.
 */
final class InstanceStartup {

	private static final Logger log = Loggers.get(InstanceStartup.class);

	private static final Duration WATCH_LIMIT = Duration.ofSeconds(10);

	private static final Duration SHUTDOWN_CHECK = Duration.ofMillis(200);

	final StartupTimeout timeout;

	private final RoutedClusterClient client;

	private final QuorumWait quorumWait;

	private final Runnable endLockWaits;

	/** Whether the instance has ever joined. From then on, Spring handles SIGTERM. */
	volatile boolean joined;

	private volatile boolean applicationReady;

	/** Whether the instance may report readiness. Never returns to {@code false}. */
	private volatile boolean ready;

	InstanceStartup(RoutedClusterClient client, QuorumWait quorumWait, Duration timeout, boolean alwaysReady,
			Runnable endLockWaits) {
		this.client = client;
		this.quorumWait = quorumWait;
		this.ready = alwaysReady;
		this.endLockWaits = endLockWaits;
		this.timeout = new StartupTimeout(timeout, client, newWaitLog(), Clock.SYSTEM,
				() -> !client.isRefused() && QuorumWait.pause(), this::abortOnShutdown);
	}

	/**
	 * Starts the client, and waits for the quorum and for the watches that beans have
	 * requested.
	 */
	void startClient() {
		Map<String, CompletableFuture<?>> watches = this.client.startAndOpen();
		this.quorumWait.await(this.client, newWaitLog());
		awaitWatches(watches);
		watches.values().forEach(InstanceStartup::checkOpened);
	}

	private static void checkOpened(CompletableFuture<?> watch) {
		if (watch.state() == Future.State.FAILED && watch.exceptionNow() instanceof ReadFailedException unreadable) {
			throw new ClusterStartException(
					"The application would start with an incomplete copy of its data, because "
							+ unreadable.getMessage(),
					"Change the watched class so that it can read the entry, or correct or delete the entry.",
					unreadable);
		}
	}

	private WaitLog newWaitLog() {
		return new WaitLog(this.client.displayName(), this.client::view, this.client::unreached);
	}

	/**
	 * Checks periodically whether the JVM is shutting down while the application context
	 * is starting. Spring cannot close such a context, so startup code that waits for a
	 * lock or for the future of an asynchronous call would otherwise outlast SIGTERM.
	 */
	private void abortOnShutdown() {
		this.client.scheduler().schedule(() -> {
			if (this.joined || this.client.isStopped()) {
				return;
			}
			if (QuorumWait.isJvmShuttingDown()) {
				DaemonThreads.create("submarine-cluster-abort", this::failWaitingCalls).start();
			}
			else {
				abortOnShutdown();
			}
		}, SHUTDOWN_CHECK, Runnable::run);
	}

	private void failWaitingCalls() {
		this.endLockWaits.run();
		// A working client is still needed to release locks and to close the session.
		if (!StartupTimeout.isUsable(this.client.view(), false)) {
			this.client.stop();
		}
	}

	/**
	 * Waits up to {@link #WATCH_LIMIT} for the watches to open. If the cluster responds
	 * in time, beans that cache entries have therefore loaded them before the application
	 * receives its first request.
	 */
	private static void awaitWatches(Map<String, CompletableFuture<?>> watches) {
		long begun = Clock.SYSTEM.nanoTime();
		while (!watches.values().stream().allMatch(CompletableFuture::isDone)) {
			if (Clock.SYSTEM.nanoTime() - begun >= WATCH_LIMIT.toNanos()) {
				log.warn("The watches {} are not open yet, because no server responded within {} s. The "
						+ "application continues to start without them. The watches will open as soon as a server "
						+ "responds.", watches.keySet(), WATCH_LIMIT.toSeconds());
				return;
			}
			QuorumWait.pauseStartup("for its watches to open");
		}
	}

	void applicationReady() {
		this.applicationReady = true;
		checkReadiness();
	}

	/** Checks immediately, because the quorum may be lost again before the next probe. */
	void viewChanged() {
		if (this.applicationReady) {
			checkReadiness();
		}
	}

	boolean checkReadiness() {
		if (!this.ready && this.client.view().status() == ClusterStatus.AVAILABLE) {
			this.ready = true;
		}
		return this.ready;
	}

}
