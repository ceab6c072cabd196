package io.submarine.cluster.internal.server.lifecycle;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.submarine.cluster.internal.server.voters.PromotionSettings;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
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
 * set or the final backup does not contain.</li>
 * <li>A change applies only to the runtime for which it was decided. A later runtime may
 * already belong to another data set.</li>
 * <li>A shutdown first waits for the handover, then stops the runtime, and then saves the
 * data. The {@link ServerMode} stops last, because it renews the lease until then.</li>
 * </ul>
 * A takeover, a switch to another data set and a manual recovery all use
 * {@link #tryRestartWith}. A restart after a failure leaves the files unchanged.
 * <p>
 * This class is thread-safe. The methods whose names start with "try" never wait for
 * another thread's transition, which also allows a simulation to interleave them.
 *
 * @param <R> the type of the runtime
 */
public final class ServerLifecycle<R extends ManagedRuntime> {

	private static final Logger logger = Loggers.get(ServerLifecycle.class);

	/**
	 * How long a shutdown waits for the handover before it logs that it is waiting.
	 */
	private static final Duration QUIET_HANDOVER = Duration.ofSeconds(2);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

	private static final Duration START_RETRY_DELAY = Duration.ofSeconds(1);

	final Host<R> host;

	final Scheduler scheduler;

	private final String name;

	private final Duration stallTimeout;

	private final ServerMode mode;

	private final AtomicReference<@Nullable R> running = new AtomicReference<>();

	private final AtomicReference<Application> application = new AtomicReference<>(new Application(false, null, false));

	/**
	 * Held during a transition. Unlike a lock, a semaphore also excludes the threads of a
	 * simulation, which share one real thread.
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

	/**
	 * Accessed only during a transition.
	 */
	private @Nullable Supervisor<R> supervisor;

	/**
	 * The runtime that a restart has stopped, until its successor has started. If that
	 * never happens, the shutdown must still save the data in the files. Accessed only
	 * during a transition.
	 */
	private @Nullable ManagedRuntime predecessor;

	/**
	 * Creates the lifecycle of a server that has not been started.
	 * @param name the prefix of thread names
	 * @param stallTimeout how long a shutdown waits for a restart after a failure
	 * @param mode creates the mode, which must not call the lifecycle yet
	 */
	public ServerLifecycle(String name, Duration stallTimeout, Host<R> host, Scheduler scheduler,
			Function<ServerLifecycle<?>, ServerMode> mode) {
		this.name = name;
		this.stallTimeout = stallTimeout;
		this.host = host;
		this.scheduler = scheduler;
		this.mode = mode.apply(this);
	}

	public ServerMode mode() {
		return this.mode;
	}

	/**
	 * Returns the current runtime, which may have failed, or {@code null} while the
	 * server is stopped.
	 */
	public @Nullable R runtime() {
		return this.running.get();
	}

	@Nullable R healthyRuntime() {
		R runtime = runtime();
		return (runtime != null && !runtime.failure().hasHappened()) ? runtime : null;
	}

	/**
	 * Starts the server, unless it is running. A failed startup is not retried.
	 */
	public void start() {
		this.mode.beforeStart();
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
		this.predecessor = null;
		this.started = true;
		reportApplication();
		this.supervisor = new Supervisor<>(this.name, this.running, this.host::startAfterFailure,
				this::reportApplication, this.scheduler.clock());
		this.host.supervise(this.supervisor);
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
	public boolean tryRestartWith(ManagedRuntime runtime, Consumer<ServerFiles> change) {
		return tryTransition(() -> {
			if (runtime != healthyRuntime()) {
				return false;
			}
			this.restarting = true;
			stopRuntime();
			this.predecessor = runtime;
			try (ServerFiles files = runtime.openFiles()) {
				change.accept(files);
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
	 * Restarts the server so that it joins another data set. The restart runs in the
	 * background, because the caller is a thread that terminates with the runtime.
	 * @param reason why the server discards its data, or {@code null} if it has no data
	 */
	public void switchDataSet(R runtime, long dataSet, @Nullable String reason) {
		Consumer<ServerFiles> change = this.mode.prepareSwitch(runtime, dataSet, reason);
		repeatInBackground(() -> {
			try {
				return tryRestartWith(runtime, change) || runtime != healthyRuntime();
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
	 * Signals that the application has finished starting.
	 */
	public void applicationReady() {
		updateApplication((now) -> new Application(true, now.leavingNanos, now.stopped));
	}

	/**
	 * Signals that a graceful shutdown has started, so that the handover can run while
	 * the application finishes its work.
	 */
	public void applicationStopping() {
		long nanos = this.scheduler.clock().nanoTime();
		updateApplication(
				(now) -> (now.leavingNanos == null && this.started) ? new Application(now.ready, nanos, false) : now);
	}

	/**
	 * Returns whether the server has been stopped only to change its files.
	 */
	public boolean isRestarting() {
		return this.restarting;
	}

	public boolean isShuttingDown() {
		return application().leavingNanos != null;
	}

	private Application application() {
		return Objects.requireNonNull(this.application.get());
	}

	private void updateApplication(UnaryOperator<Application> update) {
		this.application.updateAndGet(update);
		reportApplication();
	}

	/**
	 * Passes the progress of the application to the current runtime. A new runtime needs
	 * this call as well, because the application signals each step only once.
	 */
	private void reportApplication() {
		R runtime = runtime();
		Application now = application();
		if (runtime == null) {
			return;
		}
		if (now.leavingNanos != null) {
			runtime.voters().applicationStopping(now.leavingNanos);
			if (now.stopped) {
				runtime.voters().applicationStopped(now.leavingNanos);
			}
		}
		else if (now.ready) {
			runtime.voters().applicationReady();
		}
	}

	/**
	 * Shuts the server down gracefully. An interrupt ends the wait for the handover, but
	 * the server still stops and saves its data.
	 */
	public void stop() {
		Shutdown shutdown = beginShutdown();
		while (!shutdown.tryComplete()) {
			if (Thread.currentThread().isInterrupted()) {
				awaitTransition(() -> completeShutdown(true));
				return;
			}
			this.scheduler.park(POLL_INTERVAL);
		}
	}

	/**
	 * Performs the first step of {@link #stop}, which signals that the application no
	 * longer uses the cluster.
	 */
	public Shutdown beginShutdown() {
		applicationStopping();
		updateApplication((now) -> new Application(now.ready, now.leavingNanos, true));
		return new Shutdown();
	}

	/**
	 * Stops the server without a handover and without saving its data in the database.
	 */
	public void halt() {
		awaitTransition(() -> completeShutdown(false));
	}

	private void completeShutdown(boolean saveData) {
		try {
			this.started = false;
			this.restarting = false;
			ManagedRuntime runtime = (this.predecessor != null) ? this.predecessor : runtime();
			this.predecessor = null;
			Runnable release = (runtime != null && saveData) ? this.mode.prepareRelease(runtime) : null;
			stopRuntime();
			if (release != null) {
				release.run();
			}
		}
		finally {
			this.application.updateAndGet((now) -> new Application(now.ready, null, false));
			this.mode.afterStop();
		}
	}

	/**
	 * A graceful shutdown that waits until other instances have taken over from this
	 * server. The server can still restart during that wait. Not thread-safe.
	 */
	public final class Shutdown {

		private final long begunNanos = ServerLifecycle.this.scheduler.clock().nanoTime();

		private final LogLimiter delayMessage = new LogLimiter();

		private Shutdown() {
		}

		/**
		 * Stops the server if the handover has completed or timed out, and returns
		 * whether the server has stopped.
		 */
		public boolean tryComplete() {
			return tryTransition(() -> {
				R runtime = runtime();
				boolean completes = runtime == null || runtime.failure().isPermanent() || runtime.voters().mayStop()
						|| hasTimedOut(runtime);
				if (completes) {
					completeShutdown(true);
				}
				return completes;
			});
		}

		private boolean hasTimedOut(R runtime) {
			long waited = ServerLifecycle.this.scheduler.clock().nanoTime() - this.begunNanos;
			long limit = Math.max(PromotionSettings.HANDOVER_TIMEOUT.toNanos(),
					waited + runtime.voters().remainingHandoverExtension().toNanos());
			if (waited >= limit) {
				logger.warn("{} is shutting down although its handover did not complete within {} s.",
						runtime.description(), TimeUnit.NANOSECONDS.toSeconds(waited));
				return true;
			}
			if (waited > QUIET_HANDOVER.toNanos() && this.delayMessage.once()) {
				logger.info(
						"{} is delaying its shutdown until the other instances have taken over or have finished "
								+ "their work, for at most {} s.",
						runtime.description(), TimeUnit.NANOSECONDS.toSeconds(limit));
			}
			return false;
		}

	}

	/**
	 * The progress of the application.
	 *
	 * @param leavingNanos the time at which the graceful shutdown started, if it has
	 * @param stopped whether the application no longer uses the cluster
	 */
	private record Application(boolean ready, @Nullable Long leavingNanos, boolean stopped) {
	}

	/**
	 * Creates the runtimes of a server, and records the events that outlive them.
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

		/**
		 * Runs the steps of the given supervisor on a dedicated thread.
		 */
		void supervise(Supervisor<?> supervisor);

		/**
		 * Logs an error about data that may be lost, and counts it for the alert rules.
		 */
		void reportDataLoss(String message);

		/**
		 * Counts that the server is discarding data that no other instance has.
		 */
		void dataDiscarded();

	}

}
