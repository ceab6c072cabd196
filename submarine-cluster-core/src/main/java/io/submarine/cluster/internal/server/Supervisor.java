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
 * Takes a server that has failed or stalled out of its cluster, and starts it again in
 * the same process. Its port closes first, so that the others elect a leader at once.
 * Until it has caught up again, its process is a client of the others.
 * <p>
 * Has a thread of its own from the start of the server to its stop: when the heap is full
 * or a disk hangs, no other thread can be relied on.
 */
final class Supervisor {

	private static final Logger logger = LoggerFactory.getLogger(Supervisor.class);

	private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/** A server that has run for so long begins with the minimum pause again. */
	private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long CLOSE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	private final AtomicReference<@Nullable ServerRuntime> running;

	private final UnaryOperator<ServerRuntime> restart;

	private final Runnable onRestarted;

	private final Thread thread;

	private volatile boolean stopped;

	/** The server that has been taken out of service last. */
	private @Nullable ServerRuntime failed;

	/** Since when that server is closed; {@code null} while it closes. */
	private @Nullable Long closedNanos;

	private long pauseNanos;

	private long startedNanos = Clock.SYSTEM.nanoTime();

	private String logged = "";

	/**
	 * Creates one that is not started.
	 * @param running the present run of the server, which a restart replaces
	 * @param restart starts the run that follows a failed one
	 * @param onRestarted called when that run is the present one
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
	 * Ends the supervision. A restart that takes longer than the limit is undone when it
	 * ends.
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
				// Each step is repeated until it succeeds.
				tryToLog(ex);
			}
			// A lock in the steps above may have used up the signal of a stop.
			if (!this.stopped) {
				LockSupport.parkNanos(delay);
			}
		}
	}

	private void tryToLog(Throwable thrown) {
		try {
			logOnce("The supervision of a server failed, and continues: " + thrown, thrown);
		}
		catch (Throwable ex) {
			// The heap is still full.
		}
	}

	/** Returns the nanoseconds until the next call. */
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
			stepAside(server);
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

	private void stepAside(ServerRuntime server) {
		String detail = "this server has closed its port, because %s. %s".formatted(server.failure.reason(),
				server.failure.isPermanent() ? "It stays closed"
						: "It tries to start again as soon as its disk and its threads respond");
		server.stepAside(detail);
		if (Clock.SYSTEM.nanoTime() - this.startedNanos > MAX_PAUSE_NANOS) {
			this.pauseNanos = 0;
			this.logged = "";
		}
		this.failed = server;
		lengthenPause();
		logOnce("%s at %s: %s".formatted(server.settings.cluster(), server.address, detail), server.failure.cause());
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
			String detail = "this server stays closed, because it cannot start again: "
					+ ((ex instanceof ServerStartException refused) ? refused.getMessage() + ". " + refused.action()
							: ex);
			server.status.failed(detail);
			logOnce("%s at %s: %s".formatted(server.settings.cluster(), server.address, detail),
					(ex instanceof ServerStartException) ? null : ex);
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
