package io.submarine.cluster.internal.server.lifecycle;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes a failed or stalled server out of the cluster and restarts it in the same
 * process. The cluster port is closed first, so that the other servers can elect a new
 * leader immediately. Until the restarted server has caught up, the instance acts as a
 * client of the other servers.
 * <p>
 * The supervisor has a dedicated thread for as long as the server is started, because no
 * other thread is reliable when the heap is exhausted or a disk hangs.
 *
 * @param <S> the type of the runtime
 */
public final class Supervisor<S extends Supervisor.Server> {

	/**
	 * The interval between calls of {@link Server#checkForStall}.
	 */
	public static final long STALL_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final Logger logger = Loggers.get(Supervisor.class);

	private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/**
	 * The maximum backoff between restarts. The backoff is reset to the minimum if the
	 * server ran for longer than this before it failed.
	 */
	private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long CLOSE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	private final AtomicReference<@Nullable S> running;

	private final UnaryOperator<S> restart;

	private final Clock clock;

	private final Thread thread;

	private volatile boolean stopped;

	/**
	 * The runtime that was most recently taken out of service.
	 */
	private @Nullable S failed;

	/**
	 * The time at which the failed runtime was found to be closed, or {@code null} while
	 * it is still closing.
	 */
	private @Nullable Long closedNanos;

	private long pauseNanos;

	private long startedNanos;

	private String logged = "";

	/**
	 * Creates a supervisor without starting it.
	 * @param running holds the current runtime, which is replaced on each restart
	 * @param restart takes the failed runtime and starts a new one
	 */
	Supervisor(String name, AtomicReference<@Nullable S> running, UnaryOperator<S> restart, Clock clock) {
		this.running = running;
		this.restart = restart;
		this.clock = clock;
		this.startedNanos = clock.nanoTime();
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
			long delay = step();
			// Check the flag again, because waiting for a lock above may have consumed
			// the unpark permit from stop().
			if (!this.stopped) {
				LockSupport.parkNanos(delay);
			}
		}
	}

	/**
	 * Performs the next supervision step and returns the number of nanoseconds until the
	 * following call.
	 */
	public long step() {
		try {
			S server = this.running.get();
			if (server != null && !this.stopped) {
				return supervise(server);
			}
		}
		catch (Throwable ex) {
			// Keep running. The next step retries what has failed.
			tryToLog(ex);
		}
		return STALL_CHECK_NANOS;
	}

	private void tryToLog(Throwable thrown) {
		try {
			logOnce("The server's supervisor encountered an error and will keep running. Cause: " + thrown, thrown);
		}
		catch (Throwable ex) {
			// Logging failed because the heap is still exhausted.
		}
	}

	private long supervise(S server) {
		server.failure().wakeUp(this.thread);
		if (!server.failure().hasHappened()) {
			String stall = server.checkForStall();
			if (stall == null) {
				// Waiting for a lock during the check may have consumed the unpark permit
				// of a failure.
				return server.failure().hasHappened() ? 0 : STALL_CHECK_NANOS;
			}
			server.failure().report(stall, null, false);
		}
		if (!server.equals(this.failed)) {
			takeOutOfService(server);
		}
		if (server.failure().isPermanent()) {
			return MAX_PAUSE_NANOS;
		}
		if (!server.isClosed()) {
			return CLOSE_CHECK_NANOS;
		}
		if (this.closedNanos == null) {
			this.closedNanos = this.clock.nanoTime();
		}
		long left = this.closedNanos + this.pauseNanos - this.clock.nanoTime();
		return (left > 0) ? left : startAgain(server);
	}

	private void takeOutOfService(S server) {
		String detail = "this server has closed its cluster port because %s. %s".formatted(server.failure().reason(),
				server.failure().isPermanent() ? "The server will not restart automatically"
						: "The server will keep trying to restart automatically");
		server.takeOutOfService(detail);
		if (this.clock.nanoTime() - this.startedNanos > MAX_PAUSE_NANOS) {
			this.pauseNanos = 0;
		}
		this.failed = server;
		lengthenPause();
		// Log every failure, because the server may have recovered since the last one.
		// The backoff limits the rate.
		this.logged = "";
		logOnce("%s has failed: %s".formatted(server.description(), detail), server.failure().cause());
	}

	private void lengthenPause() {
		this.closedNanos = null;
		this.pauseNanos = Math.clamp(2 * this.pauseNanos, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
	}

	private long startAgain(S server) {
		S next;
		try {
			next = this.restart.apply(server);
		}
		catch (RuntimeException | Error ex) {
			lengthenPause();
			String detail = "this server remains out of service because it cannot restart: "
					+ ((ex instanceof ServerStartException refused) ? refused.messageWithAction() : ex);
			server.restartFailed(detail);
			logOnce("%s is still down: %s".formatted(server.description(), detail),
					(ex instanceof ServerStartException) ? null : ex);
			return 0;
		}
		this.startedNanos = this.clock.nanoTime();
		if (!replace(next)) {
			next.stop();
		}
		return 0;
	}

	private synchronized boolean replace(S next) {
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

	/**
	 * A server from one startup to its next shutdown or failure. Only {@link #stop} may
	 * block.
	 */
	public interface Server {

		/**
		 * Returns the words that identify the server at the start of a log message.
		 */
		String description();

		ServerFailure failure();

		/**
		 * Runs the watchdog, and returns the reason why the server must be restarted, or
		 * {@code null} if there is none.
		 */
		@Nullable String checkForStall();

		/**
		 * Rejects all calls and starts closing all resources in the background.
		 */
		void takeOutOfService(String detail);

		/**
		 * Returns whether closing has finished, so that a new runtime can use the cluster
		 * port and the data directory.
		 */
		boolean isClosed();

		/**
		 * Records why the server could not be restarted, for the health details.
		 */
		void restartFailed(String detail);

		void stop();

	}

}
