package io.submarine.cluster.internal.lock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.CallbackPool;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link ClusterLock} that a caller receives after acquiring a lock.
 */
final class HeldLock implements ClusterLock {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final LockCalls lockCalls;

	private final LockLease lease;

	private final String key;

	private final long token;

	private final Supplier<CompletableFuture<?>> release;

	private final CompletableFuture<Void> lost = new CompletableFuture<>();

	/**
	 * For each thread that has started an {@code onLost} callback, a future that
	 * completes when the callback returns. Guarded by "this".
	 */
	private final Map<Thread, Future<?>> begun = new HashMap<>();

	/**
	 * The first attempt to delete the ticket, or null if the lock has not been released
	 * yet. Guarded by "this".
	 */
	private @Nullable CompletableFuture<?> deletion;

	private volatile boolean closed;

	private volatile boolean revoked;

	/**
	 * Completes when the lock is released, with whether it had been lost by then.
	 */
	private final CompletableFuture<Boolean> lostAtRelease = new CompletableFuture<>();

	HeldLock(LockCalls lockCalls, LockLease lease, String key, long token, Supplier<CompletableFuture<?>> release) {
		this.lockCalls = lockCalls;
		this.lease = lease;
		this.key = key;
		this.token = token;
		this.release = release;
	}

	@Override
	public long token() {
		return this.token;
	}

	@Override
	public String key() {
		return this.key;
	}

	@Override
	public boolean isHeld() {
		return !this.closed && !this.revoked && this.lease.isHeld();
	}

	@Override
	public void onLost(Runnable task) {
		onLost(task, this.lockCalls.client.callbacks(CallbackPool.LOSS));
	}

	void onLost(Runnable task, Executor executor) {
		var unused = this.lost.thenRunAsync(() -> run(task), executor);
	}

	void onClosed(Runnable task) {
		var unused = this.lostAtRelease.thenRun(task);
	}

	boolean wasLost() {
		return this.lostAtRelease.getNow(!this.lease.isHeld());
	}

	void lost() {
		this.lost.complete(null);
	}

	/**
	 * Treats the lock as lost, because it is about to be released while its holder is
	 * still working.
	 */
	void revoke() {
		this.revoked = true;
		this.lostAtRelease.complete(true);
		lost();
	}

	private void run(Runnable task) {
		CompletableFuture<Void> ended = new CompletableFuture<>();
		synchronized (this) {
			if (this.closed && !this.revoked) {
				return;
			}
			this.begun.put(Thread.currentThread(), ended);
		}
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("The onLost callback for {} threw an exception", this, ex);
		}
		ended.complete(null);
	}

	@Override
	public void close() {
		List<Future<?>> tasks;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.begun.remove(Thread.currentThread());
			tasks = List.copyOf(this.begun.values());
		}
		if (CallingThread.isInTransaction() && this.lease.isHeld()) {
			this.lockCalls.warnOfMisuse(Ticket.nameOf(this.key),
					"was closed inside a transaction. The next holder can therefore read data before the "
							+ "transaction commits, and then overwrite the transaction's changes. Acquire and close "
							+ "the lock outside the transaction, or use @ClusterLocked");
		}
		if (CallingThread.isNonBlocking()) {
			var unused = release();
			return;
		}
		long deadline = this.lockCalls.nanoTime() + this.lockCalls.timeout.toNanos();
		tasks.forEach((task) -> await(task, deadline));
		String problem = await(delete(), deadline);
		if (problem != null && this.lease.isHeld()) {
			logger.info("The cluster has not confirmed the release of {}. The release will be retried in the "
					+ "background. Cause: {}", this, problem);
		}
	}

	/**
	 * Releases the lock without blocking.
	 * @return a future that completes when the first attempt to delete the ticket has
	 * succeeded or failed
	 */
	CompletableFuture<?> release() {
		return delete().handle((deleted, failure) -> failure == null);
	}

	/**
	 * Starts deleting the ticket unless that has already happened. A second call is
	 * possible because the work passed to {@code withLock} may close the lock itself.
	 */
	private synchronized CompletableFuture<?> delete() {
		this.closed = true;
		if (this.deletion == null) {
			this.lostAtRelease.complete(!this.lease.isHeld());
			this.deletion = this.release.get();
		}
		return this.deletion;
	}

	/**
	 * Waits for the future until the deadline, and returns a description of the failure
	 * or null on success. An interrupt does not end the wait, because an {@code onLost}
	 * callback may interrupt the holder's thread to stop its work. The interrupt flag is
	 * restored afterward.
	 */
	private @Nullable String await(Future<?> done, long deadline) {
		try {
			done.get(deadline - this.lockCalls.nanoTime(), TimeUnit.NANOSECONDS);
			return null;
		}
		catch (ExecutionException ex) {
			return Objects.requireNonNullElse(ex.getCause(), ex).getMessage();
		}
		catch (TimeoutException ex) {
			return "the cluster did not respond within the operation timeout";
		}
		catch (InterruptedException ex) {
			String problem = await(done, deadline);
			Thread.currentThread().interrupt();
			return problem;
		}
	}

	@Override
	public String toString() {
		return "lock '%s' (token %s)".formatted(Ticket.nameOf(this.key), this.token);
	}

}
