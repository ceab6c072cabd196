package io.submarine.cluster.internal.lock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.concurrent.CallScope;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * The {@link ClusterLock} that a caller receives after acquiring a lock.
 * <p>
 * When the lease lapses, the lock is <em>in doubt</em> until it is either confirmed or
 * lost. A lock that has an {@code onLost} callback is lost at once, because the callback
 * must stop the holder's work before another holder can start.
 * <p>
 * A lock that is closed inside a transaction keeps its ticket until that transaction has
 * completed, as {@code KeptLocks} arranges.
 */
final class HeldLock implements SettlingLock {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	private final LockCalls lockCalls;

	private final LockLease lease;

	private final String key;

	private final long token;

	private final Supplier<CompletableFuture<?>> release;

	private final Consumer<String> onGivenUp;

	private final Source source;

	/**
	 * Tasks that run when the lock may have changed its state. They must not block.
	 */
	private final List<Runnable> observers = new CopyOnWriteArrayList<>();

	private final CompletableFuture<Void> lost = new CompletableFuture<>();

	/**
	 * For each thread that has started an {@code onLost} callback, a future that
	 * completes when the callback returns.
	 */
	@GuardedBy("this")
	private final Map<Thread, Future<?>> begun = new HashMap<>();

	/**
	 * The first attempt to delete the ticket, or null if the lock has not been released
	 * yet.
	 */
	@GuardedBy("this")
	private @Nullable CompletableFuture<?> deletion;

	/**
	 * The number of open transactions that keep the lock.
	 */
	@GuardedBy("this")
	private int transactions;

	/**
	 * How often the lock was reopened, so that the callbacks of an earlier use do not
	 * run.
	 */
	@GuardedBy("this")
	private int use;

	/** Undoes the latest {@link #attach()}. */
	@GuardedBy("this")
	private @Nullable Runnable attachment;

	private volatile boolean closed;

	private volatile boolean givenUp;

	private volatile boolean hasCallbacks;

	/**
	 * The {@linkplain LockLease#trustedPeriod() period} in which the ticket was last
	 * known to exist.
	 */
	private volatile long confirmedPeriod;

	private final LogLimiter doubtWarning = new LogLimiter();

	/**
	 * Completes when the lock is released, with whether it was lost or in doubt.
	 */
	private final CompletableFuture<Boolean> lostAtRelease = new CompletableFuture<>();

	HeldLock(LockCalls lockCalls, LockLease lease, String key, long token, long period,
			Supplier<CompletableFuture<?>> release, Consumer<String> onGivenUp, Source source) {
		this.lockCalls = lockCalls;
		this.lease = lease;
		this.key = key;
		this.token = token;
		this.confirmedPeriod = period;
		this.release = release;
		this.onGivenUp = onGivenUp;
		this.source = source;
	}

	@Override
	public long token() {
		return this.token;
	}

	@Override
	public String key() {
		return this.key;
	}

	Name name() {
		return new Name(this.lockCalls, Ticket.nameOf(this.key));
	}

	/** Makes an open lock protect the work of the current thread. */
	synchronized void attach() {
		detach();
		if (!this.closed) {
			this.attachment = CallScope.attach(this);
		}
	}

	@Override
	public synchronized void detach() {
		if (this.attachment != null) {
			this.attachment.run();
			this.attachment = null;
		}
	}

	boolean hasOutlivedItsApplication() {
		return this.source.isClosed();
	}

	@Override
	public boolean isHeld() {
		return !this.closed && isConfirmed();
	}

	private boolean isConfirmed() {
		return !this.givenUp && this.lease.trustedPeriod() == this.confirmedPeriod;
	}

	@Override
	public synchronized void onLost(Runnable task) {
		this.hasCallbacks = true;
		int registeredIn = this.use;
		var _ = this.lost.thenRunAsync(() -> run(task, registeredIn), this.lockCalls.client.services());
		if (!isConfirmed()) {
			giveUp(this.lease.describe(Loss.UNCONFIRMED));
		}
	}

	/**
	 * Registers a task that runs when the lock comes into doubt, is confirmed or is lost.
	 * Unlike {@link #onLost}, this method does not make a lapse final.
	 */
	void observe(Runnable task) {
		this.observers.add(task);
	}

	private void changed() {
		this.observers.forEach(Runnable::run);
	}

	void reportLapse() {
		if (isConfirmed() || this.givenUp) {
			return;
		}
		String why = this.lease.describe(Loss.UNCONFIRMED);
		if (this.hasCallbacks) {
			giveUp(why);
			return;
		}
		if (!this.doubtWarning.once()) {
			return;
		}
		logger.warn(
				"Lock '{}' is in doubt because {}. Another caller may acquire the lock. This instance keeps "
						+ "sending heartbeats, and holds the lock again if it has not expired.",
				Ticket.nameOf(this.key), why);
		changed();
	}

	/**
	 * Records that a read which started in the given period has found the ticket.
	 */
	synchronized void confirm(long period) {
		if (period == this.confirmedPeriod || period != this.lease.trustedPeriod() || wasLost()) {
			return;
		}
		this.confirmedPeriod = period;
		this.doubtWarning.reset();
		logger.info("Lock '{}' is held again. No other caller has held it in the meantime.", Ticket.nameOf(this.key));
		changed();
	}

	@Override
	public void giveUp(String why) {
		this.givenUp = true;
		this.onGivenUp.accept(why);
		changed();
	}

	@Override
	public CompletableFuture<Boolean> whenSettled() {
		if (isHeld()) {
			return CompletableFuture.completedFuture(true);
		}
		CompletableFuture<Boolean> settled = new CompletableFuture<>();
		Runnable check = () -> {
			if (this.lostAtRelease.isDone() || isConfirmed() || wasLost()) {
				settled.complete(!wasLost());
			}
		};
		Loop.Task limit = this.lockCalls.loop.schedule(
				() -> giveUp("the cluster has not confirmed the lock within %s s".formatted(MAX_DOUBT.toSeconds())),
				MAX_DOUBT);
		observe(check);
		check.run();
		return settled.whenComplete((held, failure) -> {
			limit.cancel();
			this.observers.remove(check);
		});
	}

	@Override
	public boolean wasLost() {
		return this.lostAtRelease
			.getNow(this.givenUp || !this.lease.isAlive() || (this.hasCallbacks && !isConfirmed()));
	}

	void lost() {
		this.lost.complete(null);
		changed();
	}

	private void run(Runnable task, int registeredIn) {
		CompletableFuture<Void> ended = new CompletableFuture<>();
		synchronized (this) {
			if (this.closed || registeredIn != this.use) {
				return;
			}
			this.begun.put(Thread.currentThread(), ended);
		}
		Callbacks.guard(task, (ex) -> logger.error("The onLost callback for {} threw an exception", this, ex));
		ended.complete(null);
	}

	@Override
	public void close() {
		boolean kept;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			kept = markClosed();
		}
		if (CallingThread.isNonBlocking()) {
			if (!kept) {
				var _ = release();
			}
			return;
		}
		long deadline = this.lockCalls.nanoTime() + this.lockCalls.timeout.toNanos();
		otherThreadsCallbacks().forEach((task) -> await(task, deadline));
		String problem = kept ? null : await(delete(), deadline);
		if (problem != null && isConfirmed()) {
			logger.info("The cluster has not confirmed the release of {}. The release will be retried in the "
					+ "background. Cause: {}", this, problem);
		}
	}

	/**
	 * Closes the lock without blocking.
	 * @return a future like that of {@link #release}, which does not wait for a
	 * transaction
	 */
	CompletableFuture<?> closeAsync() {
		return markClosed() ? CompletableFuture.completedFuture(true) : release();
	}

	/** Returns whether a transaction keeps the lock. */
	private synchronized boolean markClosed() {
		if (this.closed) {
			return this.transactions > 0;
		}
		this.source.closing(this);
		this.closed = true;
		detach();
		// No callback starts anymore, so a lapse no longer has to be final.
		if (!wasLost()) {
			this.hasCallbacks = false;
		}
		return this.transactions > 0;
	}

	synchronized void transactionJoined() {
		this.transactions++;
	}

	/**
	 * Releases a closed lock after its last transaction, without blocking.
	 * @return a future like that of {@link #release}
	 */
	synchronized CompletableFuture<?> transactionCompleted() {
		this.transactions--;
		return (this.transactions == 0 && this.closed) ? release() : CompletableFuture.completedFuture(true);
	}

	/** Opens this lock again if it is kept only for a transaction. */
	synchronized boolean reopen() {
		if (!this.closed || this.transactions == 0 || this.deletion != null) {
			return false;
		}
		if (wasLost()) {
			var _ = release();
			return false;
		}
		this.use++;
		this.closed = false;
		return true;
	}

	private synchronized List<Future<?>> otherThreadsCallbacks() {
		this.begun.remove(Thread.currentThread());
		return List.copyOf(this.begun.values());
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
			this.lostAtRelease.complete(!isConfirmed());
			this.deletion = this.release.get();
			changed();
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
			Uninterruptibles.getUninterruptibly(done, deadline - this.lockCalls.nanoTime(), TimeUnit.NANOSECONDS);
			return null;
		}
		catch (ExecutionException ex) {
			return Objects.requireNonNullElse(ex.getCause(), ex).getMessage();
		}
		catch (TimeoutException ex) {
			return "the cluster did not respond within the operation timeout";
		}

	}

	@Override
	public String toString() {
		return "lock '%s' (token %s)".formatted(Ticket.nameOf(this.key), this.token);
	}

	/** Identifies a lock among those of all clusters and instances in this JVM. */
	record Name(LockCalls instance, String storedName) {
	}

	/** The instance that has granted a lock. Its methods must not block. */
	interface Source {

		/** Called on the thread that closes a lock. */
		void closing(HeldLock lock);

		/** Returns whether the application has shut down permanently. */
		boolean isClosed();

	}

}
