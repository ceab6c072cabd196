package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.sqllog.LogStoreException.Problem;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Starts and stops the runtime, and replaces it when the state must be loaded again. This
 * class is thread-safe.
 */
final class LogLifecycle {

	private static final Duration RETRY = Duration.ofMillis(500);

	private static final Duration ADDRESS_CHECK = Duration.ofMillis(200);

	/** For this long after a reload, a differing state does not cause another one. */
	private static final long RELOAD_MEMORY_NANOS = Duration.ofMinutes(10).toNanos();

	private static final Logger logger = Loggers.get(LogLifecycle.class);

	private final LogContext context;

	private final LogSettings settings;

	private final LogStore store;

	private final Runnable startupCheck;

	private final Runnable onChange;

	private final AtomicLong reloads = new AtomicLong();

	private final AtomicLong dataLosses = new AtomicLong();

	private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.STOPPED);

	private volatile @Nullable Long doubtedNanos;

	/**
	 * Creates a stopped lifecycle.
	 * @param onChange called whenever the status may have changed. It must not block
	 */
	LogLifecycle(LogContext context, Runnable startupCheck, Runnable onChange) {
		this.context = context;
		this.settings = context.settings();
		this.store = context.store();
		this.startupCheck = startupCheck;
		this.onChange = onChange;
	}

	Phase phase() {
		return Objects.requireNonNull(this.phase.get());
	}

	/**
	 * Returns the number by which the client recognizes the loaded state. It rises with
	 * each reload, because the client's leases and revisions may then be invalid.
	 */
	long dataSet() {
		return reloads() + 1;
	}

	long reloads() {
		return this.reloads.get();
	}

	long dataLosses() {
		return this.dataLosses.get();
	}

	/**
	 * Prepares the tables without holding a lock, because the application's migrations
	 * run first and may use the cluster from other threads.
	 */
	void prepare() {
		if (phase().threads() == null) {
			this.store.prepare();
		}
	}

	/** Returns when this instance has applied the log and has appended to it. */
	synchronized void start() {
		if (phase().threads() != null) {
			return;
		}
		LogThreads threads = LogThreads.create(this.settings.cluster(), this.context.scheduler());
		try {
			LogRuntime runtime = loadAtStartup(threads);
			run(threads, runtime, Phase.STOPPED);
			threads.polls().start(List.of(() -> withRuntime((current) -> current.poller.tick())));
			threads.ticks().start(List.of(() -> withRuntime(LogRuntime::tick), this::updateStatus));
			threads.maintenance()
				.repeat(() -> ifLoaded((current) -> current.compactor.run()), Compactor.INTERVAL_NANOS);
			this.store.listen(this.context.identity().writer(),
					(index) -> ifLoaded((current) -> current.announced(index)));
			awaitUniqueAddress(runtime);
		}
		catch (RuntimeException | Error ex) {
			stop(threads);
			throw ex;
		}
	}

	private long withRuntime(ToLongFunction<LogRuntime> tick) {
		LogRuntime runtime = phase().runtime();
		return (runtime != null) ? tick.applyAsLong(runtime) : Long.MAX_VALUE;
	}

	private long updateStatus() {
		this.onChange.run();
		return Long.MAX_VALUE;
	}

	private void ifLoaded(Consumer<LogRuntime> action) {
		Optional.ofNullable(phase().runtime()).ifPresent(action);
	}

	private LogRuntime loadAtStartup(LogThreads threads) {
		long begun = this.context.clock().nanoTime();
		LogLimiter waitWarning = new LogLimiter();
		for (int attempt = 1;; attempt++) {
			LogStoreException failure;
			try {
				new ClusterCreator(this.context).createIfMissing();
				return load(threads);
			}
			catch (UnsuitableInstanceException ex) {
				throw startFailure(ex);
			}
			catch (LogStoreException ex) {
				failure = ex;
			}
			if (failure.problem() != Problem.UNAVAILABLE || (attempt > 1
					&& this.context.clock().nanoTime() - begun > this.settings.startupTimeout().toNanos())) {
				throw startFailure(failure);
			}
			if (attempt > 1 && waitWarning.once()) {
				logger.warn(
						"The startup of cluster '{}' waits for the database for up to {} s "
								+ "(submarine.cluster.startup-timeout). {}",
						this.settings.displayName(), this.settings.startupTimeout().toSeconds(), failure.getMessage());
			}
			pause(RETRY);
		}
	}

	private ClusterStartException startFailure(RuntimeException cause) {
		return new ClusterStartException("Cluster '%s' cannot start in database mode. %s"
			.formatted(this.settings.displayName(), cause.getMessage()),
				"Correct the problem, and start the application again.", cause);
	}

	private void pause(Duration duration) {
		this.startupCheck.run();
		this.context.scheduler().park(duration);
	}

	private LogRuntime load(LogThreads threads) {
		LogRuntime runtime;
		try {
			runtime = LogRuntime.load(this.context, threads, this::wasRecentlyInDoubt);
		}
		catch (OutOfMemoryError ex) {
			throw new UnsuitableInstanceException(
					("The cluster's data does not fit into this instance's heap of %s MB. In database mode, every "
							+ "instance holds all data, so increase the heap size (-Xmx).")
						.formatted(this.settings.heapBytes() >> 20),
					ex);
		}
		Ending ending = runtime.end.get();
		if (ending != null) {
			String message = "This instance cannot load the cluster's state, because %s.".formatted(ending.reason());
			throw (ending.kind() == Ending.Kind.PERMANENT) ? new UnsuitableInstanceException(message, null)
					: new LogStoreException(Problem.UNAVAILABLE, message, false, null);
		}
		return runtime;
	}

	private boolean wasRecentlyInDoubt() {
		Long doubted = this.doubtedNanos;
		return doubted != null && this.context.clock().nanoTime() - doubted < RELOAD_MEMORY_NANOS;
	}

	/**
	 * An older instance with the same ID is either this instance before a crash, which
	 * times out, or a running one, whose next row makes this instance change its ID.
	 */
	private void awaitUniqueAddress(LogRuntime runtime) {
		while (runtime.instances.isTaken(this.context.identity().address()) && !runtime.end.hasHappened()
				&& runtime.problem() == null) {
			runtime.appender.reportSoon();
			pause(ADDRESS_CHECK);
		}
	}

	private void run(LogThreads threads, LogRuntime runtime, Phase expected) {
		Phase running = new Phase(threads, runtime, null, false);
		if (change(expected, running)) {
			runtime.end.whenReported((ending) -> ended(running, runtime, ending));
		}
		else {
			runtime.end.report(Ending.Kind.STOPPED, "it has been stopped");
		}
	}

	/** Fails if the server has been stopped in the meantime. */
	private boolean change(Phase expected, Phase next) {
		boolean changed = this.phase.compareAndSet(expected, next);
		this.onChange.run();
		return changed;
	}

	private void ended(Phase running, LogRuntime runtime, Ending ending) {
		LogThreads threads = Objects.requireNonNull(running.threads());
		boolean permanent = ending.kind() == Ending.Kind.PERMANENT;
		String detail = (permanent ? "This instance has stopped taking part in the cluster, because %s."
				: "This instance is loading the cluster's state again, because %s.")
			.formatted(ending.reason());
		Phase next = new Phase(threads, null, detail, permanent);
		if (ending.kind() == Ending.Kind.STOPPED || !change(running, next)) {
			return;
		}
		// The reporting thread holds the follower's lock, and the callbacks of the
		// waiting calls run the client's code.
		threads.timer().execute(() -> runtime.close(RequestRefusals.unavailable(detail)));
		if (permanent) {
			logGivingUp(detail);
			return;
		}
		if (ending.kind() == Ending.Kind.STATE_IN_DOUBT) {
			this.doubtedNanos = this.context.clock().nanoTime();
		}
		long lastIndex = (ending.kind() == Ending.Kind.ANCHOR_MISSING) ? runtime.follower.anchor().index() : 0;
		threads.writer().execute(() -> reload(next, lastIndex));
	}

	/**
	 * Loads the state until that succeeds.
	 * @param missingIndex the index of the anchor that has disappeared, or 0
	 */
	private void reload(Phase reloading, long missingIndex) {
		LogThreads threads = Objects.requireNonNull(reloading.threads());
		try {
			long firstIndex = this.store.firstIndex();
			if (firstIndex == 0) {
				throw new LogStoreException(Problem.MISSING_TABLES,
						"The table submarine_log has no rows of this cluster. "
								+ "Restore the tables. To start with an empty cluster instead, stop all instances "
								+ "and then start them again.",
						false, null);
			}
			LogRuntime runtime = load(threads);
			this.reloads.incrementAndGet();
			if (firstIndex <= missingIndex) {
				reportDataLoss(missingIndex);
			}
			run(threads, runtime, reloading);
		}
		catch (UnsuitableInstanceException ex) {
			String detail = "This instance has stopped taking part in the cluster. " + ex.getMessage();
			if (change(reloading, new Phase(threads, null, detail, true))) {
				logGivingUp(detail);
			}
		}
		catch (RuntimeException ex) {
			Phase next = new Phase(threads, null,
					"This instance cannot load the cluster's state again. " + ex.getMessage(), false);
			if (change(reloading, next)) {
				threads.writer().schedule(() -> reload(next, missingIndex), RETRY);
			}
		}
	}

	private void logGivingUp(String detail) {
		logger.error("{} Its calls to cluster '{}' fail until it is restarted.", detail, this.settings.displayName());
	}

	private void reportDataLoss(long missingIndex) {
		this.dataLosses.incrementAndGet();
		logger.error("The database has lost committed rows of cluster '{}', including row {}, for example because it "
				+ "was restored or has failed over to a standby that was behind. The writes in those rows are lost. This "
				+ "instance continues with the data that the database has, and has lost its locks.",
				this.settings.displayName(), missingIndex);
	}

	synchronized void stop() {
		LogThreads threads = phase().threads();
		LogRuntime runtime = phase().runtime();
		if (runtime != null && runtime.problem() == null) {
			LogThreads.await(runtime.leave());
		}
		stop(threads);
	}

	private void stop(@Nullable LogThreads threads) {
		// A reload can install a runtime at any time, which must then be closed too.
		LogRuntime runtime = Objects.requireNonNull(this.phase.getAndSet(Phase.STOPPED)).runtime();
		this.onChange.run();
		if (runtime != null) {
			runtime.end.report(Ending.Kind.STOPPED, "it has been stopped");
			runtime.close(RequestRefusals.unavailable("this instance is stopping"));
		}
		if (threads != null) {
			threads.close();
		}
		this.store.close();
	}

	/**
	 * The state of the lifecycle.
	 *
	 * @param threads the threads, or {@code null} if the server is stopped
	 * @param runtime the runtime, or {@code null} if no state is loaded
	 * @param detail why no state is loaded, or {@code null} if a state is loaded
	 * @param failed whether the instance has given up
	 */
	record Phase(@Nullable LogThreads threads, @Nullable LogRuntime runtime, @Nullable String detail, boolean failed) {

		static final Phase STOPPED = new Phase(null, null, "The cluster is not running on this instance.", false);

	}

}
