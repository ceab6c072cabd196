package io.submarine.cluster.internal.server.replicated;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.lifecycle.Supervisor;
import io.submarine.cluster.internal.server.raft.LeaderProbe;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Starts and stops the components of a server. Each restart creates a new runtime.
 */
final class ServerRuntime implements Supervisor.Server {

	private static final Logger logger = Loggers.get(ServerRuntime.class);

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long WRITES_BEFORE_STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private static final Duration SNAPSHOT_BEFORE_STOP = Duration.ofSeconds(2);

	private static final long TRANSFER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

	/**
	 * The number of stall timeouts that a graceful shutdown may take. The limit is
	 * generous because the shutdown waits for a snapshot that is being written.
	 */
	private static final int STOP_TIMEOUTS = 6;

	private static final int CLOSE_ATTEMPTS = 30;

	private final ServerContext context;

	private final ServerParts parts;

	private final BooleanSupplier restarting;

	/** The actions that close the open resources, in the order in which they must run. */
	private final Deque<Runnable> open;

	/**
	 * The thread that closes this runtime, or {@code null} if closing has not started.
	 */
	@GuardedBy("this")
	private @Nullable Thread closing;

	ServerRuntime(ServerContext context, ServerParts parts, BooleanSupplier restarting, Deque<Runnable> open) {
		this.context = context;
		this.parts = parts;
		this.restarting = restarting;
		this.open = open;
	}

	ServerParts parts() {
		return this.parts;
	}

	/** Starts the membership logic, which starts the Raft node when that is safe. */
	void start() {
		this.parts.reports().disk().check();
		this.open.push(this::stopNode);
		this.parts.raft().serveReports(this.parts.voters()::answer, this.parts.threads().raft());
		this.parts.voters().start();
		LeaderProbe probe = new LeaderProbe(this.parts.node(), this.parts.status()::leader,
				this.parts.threads().timer(), this.parts.threads().raft(), this.parts.settings().electionTimeout());
		this.parts.raft().whenConnectionFails(probe::connectionFailed);
	}

	@Override
	public String description() {
		return "The server of cluster '%s' at %s".formatted(this.parts.settings().displayName(), this.parts.address());
	}

	@Override
	public ServerFailure failure() {
		return this.parts.failure();
	}

	@Override
	public @Nullable String checkForStall() {
		return this.parts.watchdog().check();
	}

	@Override
	public void restartFailed(String detail) {
		this.parts.status().failed(detail);
	}

	@Override
	public void takeOutOfService(String detail) {
		this.parts.status().failed(detail);
		close(() -> {
			this.parts.commits().close(RequestRefusals.unavailable(detail));
			this.parts.reader().close(RequestRefusals.unavailable(detail));
			this.parts.relay().close();
			// Close the port before stopping the Raft node, which may hang while it
			// continues to send heartbeats.
			this.parts.port().close();
		});
	}

	/**
	 * Shuts down gracefully by transferring leadership to another server, if possible,
	 * and closing all resources. If a component hangs, this method returns after a
	 * timeout so that the process can exit.
	 */
	@Override
	public void stop() {
		boolean restarts = this.restarting.getAsBoolean();
		Thread thread = close(() -> {
			this.parts.commits().close(RequestRefusals.unavailable("this server is stopping"));
			// A restart replaces the data set, so a successor would have nothing to
			// serve.
			if (!restarts && this.parts.status().now().leading() && canBeReplaced()) {
				handOverLeadership();
			}
			this.parts.raft().announceStop();
			this.parts.status().stopping(restarts);
			this.parts.reader()
				.close(RequestRefusals.unavailable("server %s is stopping".formatted(this.parts.address())));
			this.parts.relay().close();
			if (!restarts) {
				snapshotBeforeStop();
			}
		});
		boolean hanging = this.parts.failure().hasHappened() || this.parts.watchdog().isDiskStalled();
		Duration limit = this.parts.settings().stallTimeout().multipliedBy(hanging ? 1 : STOP_TIMEOUTS);
		if (!DaemonThreads.join(thread, limit)) {
			logger.warn(
					"The server of cluster '{}' at {} did not stop within {} ms because its disk or one of "
							+ "its threads is hanging. The data directory {} remains locked until the disk or thread "
							+ "responds, or until this process exits.",
					this.parts.settings().displayName(), this.parts.address(), limit.toMillis(),
					this.parts.settings().dataDirectory());
			this.parts.port().close();
		}
		this.parts.status().stopping(restarts);
		this.context.stoppedIn(this.parts.status().now().term(), restarts);
	}

	/**
	 * Starts closing all resources on a dedicated thread, unless closing has already
	 * started, and returns that thread.
	 */
	private synchronized Thread close(Runnable first) {
		Thread thread = this.closing;
		if (thread == null) {
			thread = this.parts.threads().start("closing", () -> {
				this.open.push(first);
				closeAll(this.open);
			});
			this.closing = thread;
		}
		return thread;
	}

	@Override
	public synchronized boolean isClosed() {
		return this.closing != null && !this.closing.isAlive();
	}

	/**
	 * Stops the Raft node. A deadlocked node never stops, so after a failure the node is
	 * abandoned once it can no longer access the network or the files. A hanging disk
	 * write is awaited without a timeout, because it could otherwise modify a file that
	 * the next runtime is using.
	 */
	private void stopNode() {
		if (!this.parts.failure().hasHappened()) {
			this.parts.node().stop();
			return;
		}
		// Use a flag, because an Error can terminate the thread before the node has
		// stopped.
		AtomicBoolean stopped = new AtomicBoolean();
		Thread stopping = this.parts.threads().start("node-stop", () -> {
			this.parts.node().stop();
			stopped.set(true);
		});
		if (DaemonThreads.join(stopping, this.parts.settings().stallTimeout()) && stopped.get()) {
			return;
		}
		this.parts.node().closeStorage();
		this.parts.directory().closeLog();
		this.parts.threads().finishBackground();
		if (!DaemonThreads.join(stopping, this.parts.settings().stallTimeout()) || !stopped.get()) {
			logger.warn(
					"The Raft node of cluster '{}' at {} did not stop and has been abandoned. Its threads "
							+ "remain until this process exits.",
					this.parts.settings().displayName(), this.parts.address());
			this.parts.node().abandon();
			this.parts.discardState();
		}
	}

	/**
	 * Returns whether another server could take over as leader, which requires a
	 * connected majority of the voters.
	 */
	private boolean canBeReplaced() {
		int voters = this.parts.status().peers().size();
		return voters > 1 && this.parts.raft().connected() >= voters / 2;
	}

	private void handOverLeadership() {
		try {
			this.parts.commits().awaitIdle(WRITES_BEFORE_STOP_NANOS);
			CompletableFuture<?> transferred = this.parts.transfer()
				.begin(null, this.parts.settings().electionTimeout());
			// Stop waiting if the majority is lost, because the other servers may be
			// shutting down as well.
			while (!transferred.isDone() && canBeReplaced()) {
				TimeUnit.NANOSECONDS.sleep(TRANSFER_CHECK_NANOS);
			}
			transferred.getNow(null);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (CompletionException ex) {
			logger.info("Leadership could not be transferred before shutdown. Cause: {}", ex.getMessage());
		}
	}

	/**
	 * Writes a snapshot if that is quick and spares the next startup from replaying many
	 * log entries.
	 */
	private void snapshotBeforeStop() {
		if (this.parts.watchdog().isDiskStalled() || this.parts.reports().disk().hasNoSpace()
				|| !this.parts.snapshots().isWorthTakingAtShutdown(this.parts.replica().state().snapshotBytes())) {
			return;
		}
		Callbacks.await(this.parts.snapshots().take(), SNAPSHOT_BEFORE_STOP, (ex) -> logger
			.debug("No snapshot was completed before shutdown. The next startup replays the Raft log instead.", ex));
	}

	static void closeAll(Deque<Runnable> open) {
		for (Runnable close = open.poll(); close != null; close = open.poll()) {
			closePart(close);
		}
	}

	/**
	 * Closes one resource, retrying after an {@link OutOfMemoryError}. The cluster port
	 * and the data directory must be released even if the heap is temporarily exhausted.
	 */
	private static void closePart(Runnable close) {
		for (int attempt = 0; attempt < CLOSE_ATTEMPTS; attempt++) {
			try {
				close.run();
				return;
			}
			catch (OutOfMemoryError ex) {
				LockSupport.parkNanos(SECOND_NANOS);
			}
			catch (RuntimeException | Error ex) {
				logger.error("Failed to close a component of the stopped server", ex);
				return;
			}
		}
	}

}
