package io.submarine.cluster.internal.server.lifecycle;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts, stops and restarts a server. Every startup creates a new runtime. The following
 * rules protect the data:
 * <ul>
 * <li>Startups, shutdowns and restarts that change the files are <i>transitions</i>, and
 * only one transition runs at a time.</li>
 * <li>The files are read or replaced only after the runtime and its {@link Supervisor}
 * have stopped. A running Raft node could otherwise acknowledge a write that the new data
 * set does not contain.</li>
 * <li>A change applies only to the runtime for which it was decided. A later runtime may
 * already belong to another data set.</li>
 * </ul>
 * A restart with a new server ID and a manual recovery both use {@link #tryRestartWith}.
 * A restart after a failure leaves the files unchanged.
 * <p>
 * This class is thread-safe.
 *
 * @param <R> the type of the runtime
 */
public final class ServerLifecycle<R extends Supervisor.Server> {

	private static final Logger logger = Loggers.get(ServerLifecycle.class);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

	private static final Duration START_RETRY_DELAY = Duration.ofSeconds(1);

	private final Host<R> host;

	private final Scheduler scheduler;

	private final String name;

	private final Duration stallTimeout;

	private final AtomicReference<@Nullable R> running = new AtomicReference<>();

	/**
	 * Held during a transition.
	 */
	private final Semaphore transition = new Semaphore(1);

	/**
	 * Whether the server should be running. Remains {@code true} during a restart, when
	 * there is no runtime. Written only during a transition.
	 */
	private volatile boolean started;

	/**
	 * Written only during a transition.
	 */
	private volatile boolean restarting;

	private volatile boolean shuttingDown;

	/**
	 * Accessed only during a transition.
	 */
	private @Nullable Supervisor<R> supervisor;

	/**
	 * Creates the lifecycle of a server that has not been started.
	 * @param name the prefix of thread names
	 * @param stallTimeout how long a shutdown waits for a restart after a failure
	 */
	public ServerLifecycle(String name, Duration stallTimeout, Host<R> host, Scheduler scheduler) {
		this.name = name;
		this.stallTimeout = stallTimeout;
		this.host = host;
		this.scheduler = scheduler;
	}

	/**
	 * Returns the current runtime, which may have failed, or {@code null} while the
	 * server is stopped.
	 */
	public @Nullable R runtime() {
		return this.running.get();
	}

	private @Nullable R healthyRuntime() {
		R runtime = runtime();
		return (runtime != null && !runtime.failure().hasHappened()) ? runtime : null;
	}

	/**
	 * Starts the server, unless it is running. A failed startup is not retried.
	 */
	public void start() {
		awaitTransition(this::startRuntime);
	}

	private void awaitTransition(Runnable steps) {
		this.transition.acquireUninterruptibly();
		try {
			steps.run();
		}
		finally {
			this.transition.release();
		}
	}

	/**
	 * Runs the steps and returns their result, or returns {@code false} if another
	 * transition is in progress.
	 */
	private boolean tryTransition(BooleanSupplier steps) {
		if (!this.transition.tryAcquire()) {
			return false;
		}
		try {
			return steps.getAsBoolean();
		}
		finally {
			this.transition.release();
		}
	}

	private void startRuntime() {
		if (runtime() != null) {
			return;
		}
		this.running.set(this.host.start());
		this.started = true;
		this.supervisor = new Supervisor<>(this.name, this.running, this.host::startAfterFailure,
				this.scheduler.clock());
		this.supervisor.start();
	}

	private void stopRuntime() {
		if (this.supervisor != null) {
			this.supervisor.stop(this.stallTimeout);
			this.supervisor = null;
		}
		R runtime = runtime();
		if (runtime != null) {
			runtime.stop();
			this.running.set(null);
		}
	}

	/**
	 * Stops the given runtime, applies a change to its files, and starts a new runtime.
	 * The server also restarts if the change throws an exception. If the startup throws
	 * an exception, it is retried in the background.
	 * @return {@code false} if nothing was done, because the runtime has stopped or
	 * failed, or because another transition is in progress
	 */
	public boolean tryRestartWith(R runtime, Runnable change) {
		return tryTransition(() -> {
			if (!runtime.equals(healthyRuntime())) {
				return false;
			}
			this.restarting = true;
			stopRuntime();
			try {
				change.run();
			}
			finally {
				startOrKeepTrying();
			}
			return true;
		});
	}

	private void startOrKeepTrying() {
		try {
			startRuntime();
		}
		catch (RuntimeException | Error ex) {
			// No supervisor exists while there is no runtime.
			repeatInBackground(() -> tryTransition(this::startAgain), START_RETRY_DELAY);
			logger.error("{} failed to restart and will keep retrying", this.host.description(), ex);
			throw ex;
		}
		finally {
			this.restarting = false;
		}
	}

	private boolean startAgain() {
		try {
			if (this.started) {
				startRuntime();
			}
			return true;
		}
		catch (RuntimeException ex) {
			logger.debug("{} failed to restart", this.host.description(), ex);
			return false;
		}
	}

	/**
	 * Calls {@link #tryRestartWith} in the background, for a caller whose thread
	 * terminates with the runtime.
	 */
	public void restartSoonWith(R runtime, Runnable change) {
		repeatInBackground(() -> {
			try {
				return tryRestartWith(runtime, change) || !runtime.equals(healthyRuntime());
			}
			catch (RuntimeException ex) {
				// A failed startup has already been logged.
				if (runtime() != null) {
					logger.error("{} could not replace its files and will try again", this.host.description(), ex);
				}
				return true;
			}
		}, POLL_INTERVAL);
	}

	/**
	 * Repeats an attempt on a temporary thread until it returns {@code true}.
	 */
	private void repeatInBackground(BooleanSupplier attempt, Duration delay) {
		Loop loop = this.scheduler.newLoop(this.name + "-restart");
		loop.repeat(() -> {
			if (attempt.getAsBoolean()) {
				loop.close(Duration.ZERO);
			}
		}, delay.toNanos());
	}

	/**
	 * Returns whether the server has been stopped only to change its files.
	 */
	public boolean isRestarting() {
		return this.restarting;
	}

	/**
	 * Signals that a graceful shutdown has started, during which the loss of the quorum
	 * is expected.
	 */
	public void applicationStopping() {
		this.shuttingDown = this.started;
	}

	public boolean isShuttingDown() {
		return this.shuttingDown;
	}

	/**
	 * Shuts the server down gracefully, after any transition that is in progress.
	 */
	public void stop() {
		applicationStopping();
		awaitTransition(() -> {
			try {
				this.started = false;
				this.restarting = false;
				stopRuntime();
			}
			finally {
				this.shuttingDown = false;
			}
		});
	}

	/**
	 * Creates the runtimes of a server.
	 *
	 * @param <R> the type of the runtime
	 */

	public interface Host<R> {

		/**
		 * Returns the words that identify the server at the start of a log message.
		 */
		String description();

		/**
		 * Starts a runtime. If that fails, no resource remains open.
		 */
		R start();

		/**
		 * Starts the successor of a runtime that has failed and is closed.
		 */
		R startAfterFailure(R failed);

	}

}
