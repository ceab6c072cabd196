package io.submarine.cluster.internal.lock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.submarine.cluster.internal.caller.CallingThread;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lock in the hands of its caller. */
final class HeldLock implements ClusterLock {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLocks.class);

	private final LockCalls lockCalls;

	private final LockLease lease;

	private final String key;

	private final long token;

	private final Supplier<CompletableFuture<?>> release;

	private final CompletableFuture<Void> lost = new CompletableFuture<>();

	/** The ends of the tasks for the loss that have begun. Guarded by "this". */
	private final Map<Thread, Future<?>> begun = new HashMap<>();

	/** Guarded by "this". */
	private @Nullable CompletableFuture<?> deletion;

	private volatile boolean closed;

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
		return !this.closed && this.lease.isHeld();
	}

	@Override
	public void onLost(Runnable task) {
		var unused = this.lost.thenRunAsync(() -> run(task), this.lockCalls.client.callbacks());
	}

	void lost() {
		this.lost.complete(null);
	}

	private void run(Runnable task) {
		CompletableFuture<Void> ended = new CompletableFuture<>();
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.begun.put(Thread.currentThread(), ended);
		}
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("The task for the loss of {} failed", this, ex);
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
			this.lockCalls.misuse.warn(Misuse.Kind.CLOSED_IN_TRANSACTION, Ticket.nameOf(this.key));
		}
		if (CallingThread.isNonBlocking()) {
			var unused = release();
			return;
		}
		long deadline = this.lockCalls.nanoTime() + this.lockCalls.timeout.toNanos();
		tasks.forEach((task) -> await(task, deadline));
		String problem = await(delete(), deadline);
		if (problem != null && this.lease.isHeld()) {
			logger.info("The cluster has not confirmed the release of {}, which is repeated in the background: {}",
					this, problem);
		}
	}

	/**
	 * Gives the lock up, without waiting.
	 * @return completes when the first attempt to delete the ticket has ended
	 */
	CompletableFuture<?> release() {
		return delete().handle((deleted, failure) -> failure == null);
	}

	/** Only once: the work under a lock may close it itself. */
	private synchronized CompletableFuture<?> delete() {
		this.closed = true;
		if (this.deletion == null) {
			this.deletion = this.release.get();
		}
		return this.deletion;
	}

	/**
	 * Also waits if interrupted, which is how a task for the loss may stop the holder.
	 * Returns what went wrong, if anything.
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
			return "no answer within the operation timeout";
		}
		catch (InterruptedException ex) {
			String problem = await(done, deadline);
			Thread.currentThread().interrupt();
			return problem;
		}
	}

	@Override
	public String toString() {
		return "lock '%s', token %s".formatted(Ticket.nameOf(this.key), this.token);
	}

}
