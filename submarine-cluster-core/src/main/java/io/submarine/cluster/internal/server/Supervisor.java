package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.DaemonThreads;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a failed or stalled server out of the cluster and restarts it in the same
 * process. The cluster port is closed first, so that the other servers can elect a new
 * leader immediately. Until the restarted server has caught up, the instance acts as a
 * client of the other servers.
 * <p>
 * The supervisor has a dedicated thread for as long as the server is started, because no
 * other thread is reliable when the heap is exhausted or a disk hangs.
 */
final class Supervisor {

	private static final Logger logger = LoggerFactory.getLogger(Supervisor.class);

	private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/**
	 * The maximum backoff between restarts. The backoff is reset to the minimum if the
	 * server ran for longer than this before it failed.
	 */
	private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long CLOSE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	private final AtomicReference<@Nullable ServerRuntime> running;

	private final UnaryOperator<ServerRuntime> restart;

	private final Runnable onRestarted;

	private final Thread thread;

	private volatile boolean stopped;

	/**
	 * The runtime that was most recently taken out of service.
	 */
	private @Nullable ServerRuntime failed;

	/**
	 * The time at which the failed runtime was found to be closed, or {@code null} while
	 * it is still closing.
	 */
	private @Nullable Long closedNanos;

	private long pauseNanos;

	private long startedNanos = Clock.SYSTEM.nanoTime();

	private String logged = "";

	/**
	 * Creates a supervisor without starting it.
	 * @param running holds the current runtime, which is replaced on each restart
	 * @param restart takes the failed runtime and starts a new one
	 * @param onRestarted called after the new runtime has become the current one
	 */
	Supervisor(String name, AtomicReference<@Nullable ServerRuntime> running, UnaryOperator<ServerRuntime> restart,
			Runnable onRestarted) {
		this.running = running;
		this.restart = restart;
		this.onRestarted = onRestarted;
		this.thread = DaemonThreads.create(name + "-supervisor", this::run);
	}

	void start() {
		this.thread.start();
	}

	/**
	 * Stops the supervisor and waits up to the given timeout for its thread to exit. If a
	 * restart is still in progress after the timeout, the new runtime is stopped as soon
	 * as it has started.
	 */
	void stop(Duration limit) {
		synchronized (this) {
			this.stopped = true;
		}
		LockSupport.unpark(this.thread);
		DaemonThreads.join(this.thread, limit);
	}

	private void run() {
		while (!this.stopped) {
			long delay = Watchdog.PERIOD_NANOS;
			try {
				ServerRuntime server = this.running.get();
				delay = (server != null) ? supervise(server) : delay;
			}
			catch (Throwable ex) {
				// Keep running. The next iteration retries the step that failed.
				tryToLog(ex);
			}
			// Check the flag again, because waiting for a lock above may have consumed
			// the unpark permit from stop().
			if (!this.stopped) {
				LockSupport.parkNanos(delay);
			}
		}
	}

	private void tryToLog(Throwable thrown) {
		try {
			logOnce("The server's supervisor encountered an error and will keep running. Cause: " + thrown, thrown);
		}
		catch (Throwable ex) {
			// Logging failed because the heap is still exhausted.
		}
	}

	/**
	 * Performs the next supervision step and returns the number of nanoseconds until the
	 * following call.
	 */
	private long supervise(ServerRuntime server) {
		server.failure.wakeUp(this.thread);
		if (!server.failure.hasHappened()) {
			String stall = server.watchdog.check();
			if (stall == null) {
				return Watchdog.PERIOD_NANOS;
			}
			server.fail(stall);
		}
		if (server != this.failed) {
			takeOutOfService(server);
		}
		if (server.failure.isPermanent()) {
			return MAX_PAUSE_NANOS;
		}
		if (!server.isClosed()) {
			return CLOSE_CHECK_NANOS;
		}
		if (this.closedNanos == null) {
			this.closedNanos = Clock.SYSTEM.nanoTime();
		}
		long left = this.closedNanos + this.pauseNanos - Clock.SYSTEM.nanoTime();
		return (left > 0) ? left : startAgain(server);
	}

	private void takeOutOfService(ServerRuntime server) {
		String detail = "this server has closed its cluster port because %s. %s".formatted(server.failure.reason(),
				server.failure.isPermanent() ? "The server will not restart automatically"
						: "The server will try to restart as soon as its disk and its threads respond");
		server.takeOutOfService(detail);
		if (Clock.SYSTEM.nanoTime() - this.startedNanos > MAX_PAUSE_NANOS) {
			this.pauseNanos = 0;
			this.logged = "";
		}
		this.failed = server;
		lengthenPause();
		logOnce("The server of cluster '%s' at %s has failed: %s".formatted(server.settings.cluster(), server.address,
				detail), server.failure.cause());
	}

	private void lengthenPause() {
		this.closedNanos = null;
		this.pauseNanos = Math.min(Math.max(MIN_PAUSE_NANOS, 2 * this.pauseNanos), MAX_PAUSE_NANOS);
	}

	private long startAgain(ServerRuntime server) {
		ServerRuntime next;
		try {
			next = this.restart.apply(server);
		}
		catch (RuntimeException | Error ex) {
			lengthenPause();
			String detail = "this server remains out of service because it cannot restart: "
					+ ((ex instanceof ServerStartException refused) ? refused.messageWithAction() : ex);
			server.status.failed(detail);
			logOnce("The server of cluster '%s' at %s is still down: %s".formatted(server.settings.cluster(),
					server.address, detail), (ex instanceof ServerStartException) ? null : ex);
			return 0;
		}
		this.startedNanos = Clock.SYSTEM.nanoTime();
		if (replace(next)) {
			this.onRestarted.run();
		}
		else {
			next.stop();
		}
		return 0;
	}

	private synchronized boolean replace(ServerRuntime next) {
		if (!this.stopped) {
			this.running.set(next);
		}
		return !this.stopped;
	}

	private void logOnce(String message, @Nullable Throwable cause) {
		if (!message.equals(this.logged)) {
			logger.error(message, cause);
			this.logged = message;
		}
	}

}
