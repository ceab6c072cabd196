package io.submarine.cluster.internal.integration.locking;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.LockTimeoutException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.lock.KeptLocks;
import io.submarine.cluster.internal.lock.ThreadLocks;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.util.function.SingletonSupplier;

/**
 * Acquires the lock for a {@link ClusterLocked} method, invokes the method, and releases
 * the lock. Thread-safe.
 */
final class LockInterceptor implements MethodInterceptor {

	private static final Logger logger = Loggers.get(ClusterLocked.class);

	private static final int MAX_THREADS = 256;

	private final ConfigurableBeanFactory beans;

	/**
	 * Looks up the {@link ClusterLocks} bean lazily, because advisors are created before
	 * ordinary beans.
	 */
	private final Supplier<ClusterLocks> locks;

	private final Map<MethodClassKey, LockedMethod> methods = new ConcurrentHashMap<>();

	/**
	 * The locks that are currently held, by thread and lock name. This is not a
	 * thread-local because a transaction that times out can complete on a different
	 * thread.
	 */
	private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

	/**
	 * Releases the locks of methods that returned a {@code CompletionStage}. Releasing a
	 * lock blocks, and the thread that completes the stage may not be allowed to block.
	 */
	private final Executor releases = Scheduler.SYSTEM.newPool("cluster-unlock", MAX_THREADS);

	/**
	 * Invokes reactive methods that reenter a lock. They may block, and must not delay
	 * the release of other locks.
	 */
	private final Executor nestedCalls = Scheduler.SYSTEM.newPool("cluster-locked", MAX_THREADS);

	LockInterceptor(ConfigurableBeanFactory beans) {
		this.beans = beans;
		this.locks = SingletonSupplier.of(() -> beans.getBean(ClusterLocks.class));
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Object target = invocation.getThis();
		Method called = invocation.getMethod();
		Class<?> type = (target != null) ? AopUtils.getTargetClass(target) : called.getDeclaringClass();
		LockedMethod method = this.methods.computeIfAbsent(new MethodClassKey(called, type),
				(absent) -> LockedMethod.of(LockedMethod.targetMethod(called, type), type, this.beans));
		String name = method.lockName(target, invocation.getArguments());
		if (method.reactive) {
			return new LockedMono(this.locks.get(), name, method, (ProxyMethodInvocation) invocation, this.nestedCalls)
				.toMono();
		}
		Hold hold = enter(name, method);
		// The lock of the enclosing job or method still protects this call's
		// transactions.
		Runnable unbindOuter = ThreadLocks.bind(ClusterLock.current().orElse(null));
		try {
			return CallingThread.withLock(hold.lock).call(() -> proceed(invocation, method, hold));
		}
		finally {
			unbindOuter.run();
			hold.leave();
		}
	}

	private @Nullable Object proceed(MethodInvocation invocation, LockedMethod method, Hold hold) throws Throwable {
		Frame frame = CurrentTransaction.frame();
		if (frame != null) {
			CommitCheck.protect(frame, hold.lock);
			KeptLocks.keep(frame, hold.lock, hold.enter()::leave);
		}
		Object result = invocation.proceed();
		result = (method.returnsStream && result instanceof Stream<?> lazy) ? DeferredWork.evaluate(lazy) : result;
		// An open transaction is checked at its commit, and a stage when it completes.
		if (frame == null && !(result instanceof CompletableFuture<?> stage && !stage.isDone())
				&& !ThreadLocks.awaitSettled(hold.lock)) {
			throw lost(hold.lock);
		}
		return holdForResult(result, invocation.getMethod().getReturnType(), method, hold);
	}

	static OutcomeUnknownException lost(ClusterLock lock) {
		return new OutcomeUnknownException(
				("The method has run, but %s was lost before the method finished. Another caller "
						+ "may have held the lock at the same time, and the method's changes have not been undone.")
					.formatted(lock),
				null, null);
	}

	private Hold enter(String name, LockedMethod method) {
		Owner owner = new Owner(Thread.currentThread(), name);
		Hold hold = this.holds.get(owner);
		if (hold != null) {
			hold.awaitStages(method.timeout);
			if (!AcquiredLocks.awaitHeld(hold.lock)) {
				throw new NotAppliedException(Reason.LEASE_NOT_FOUND,
						"Cannot reenter lock '%.400s' because this thread has lost it".formatted(name), null);
			}
			return hold.enter();
		}
		ClusterLock lock = this.locks.get().tryAcquire(name, method.timeout);
		if (lock == null) {
			throw new LockTimeoutException(name, method.timeout, holder(name));
		}
		// A transaction or stage can keep the lock, but it protects the thread
		// only during the calls.
		lock.detach();
		hold = new Hold(owner, lock);
		this.holds.put(owner, hold);
		return hold.enter();
	}

	private @Nullable String holder(String name) {
		try {
			return this.locks.get().holder(name).orElse(null);
		}
		catch (ClusterException ex) {
			logger.debug("Cannot determine the holder of lock '{}'", name, ex);
			return null;
		}
	}

	private @Nullable Object holdForResult(@Nullable Object result, Class<?> declared, LockedMethod method, Hold hold) {
		if (result instanceof Future<?> future && future.isDone()) {
			method.checkValue(result);
			return result;
		}
		if (result instanceof CompletionStage<?> stage && declared.isAssignableFrom(CompletableFuture.class)) {
			CompletableFuture<@Nullable Object> copy = new CompletableFuture<>();
			Runnable stageCompleted = hold.addStage();
			var _ = stage.whenCompleteAsync(Callbacks.logged((value, failure) -> {
				boolean held = failure == null && ThreadLocks.awaitSettled(hold.lock);
				stageCompleted.run();
				if (!held) {
					copy.completeExceptionally((failure != null) ? failure : lost(hold.lock));
				}
				else {
					method.checkValue(value);
					copy.complete(value);
				}
			}), this.releases);
			return copy;
		}
		if (result instanceof Future<?>) {
			method
				.warnOnce(() -> "The method returned a Future that has not completed, but its lock is released now. To "
						+ "hold the lock until the work has finished, return a CompletableFuture.");
		}
		else {
			method.checkValue(result);
		}
		return result;
	}

	private record Owner(Thread thread, String lock) {
	}

	/**
	 * An acquired lock with reference counts. The lock is released when no method call,
	 * transaction or pending stage needs it anymore.
	 */
	private final class Hold {

		private final Owner owner;

		private final ClusterLock lock;

		/**
		 * The number of the owner thread's method calls and transactions that are still
		 * active. The thread can reenter the lock while this number is positive.
		 */
		private final AtomicInteger entries = new AtomicInteger();

		/**
		 * The number of active method calls and transactions, plus the number of returned
		 * stages that have not completed. The lock is closed when this number reaches
		 * zero.
		 */
		private final AtomicInteger uses = new AtomicInteger();

		/**
		 * One latch for each returned stage that the owner thread has not waited for yet.
		 * Accessed only by that thread.
		 */
		private final List<CountDownLatch> stages = new ArrayList<>();

		Hold(Owner owner, ClusterLock lock) {
			this.owner = owner;
			this.lock = lock;
		}

		Hold enter() {
			this.entries.incrementAndGet();
			this.uses.incrementAndGet();
			return this;
		}

		/**
		 * Keeps the lock for a stage, and returns the action to run when that stage
		 * completes.
		 */
		Runnable addStage() {
			CountDownLatch completed = new CountDownLatch(1);
			this.stages.add(completed);
			this.uses.incrementAndGet();
			return () -> {
				release();
				completed.countDown();
			};
		}

		/**
		 * Waits for the stages that earlier calls have returned. Their work runs on other
		 * threads, so a call that reentered the lock immediately would overlap with that
		 * work.
		 */
		void awaitStages(Duration timeout) {
			long deadline = Clock.SYSTEM.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
			try {
				for (CountDownLatch stage : this.stages) {
					if (!stage.await(deadline - Clock.SYSTEM.nanoTime(), TimeUnit.NANOSECONDS)) {
						throw new LockTimeoutException(this.owner.lock(), timeout,
								"an earlier call of this thread, whose future has not completed");
					}
				}
				this.stages.clear();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new NotAppliedException(Reason.INTERRUPTED,
						"Cannot reenter lock '%.400s' because the calling thread was interrupted"
							.formatted(this.owner.lock()),
						ex);
			}
		}

		void leave() {
			if (this.entries.decrementAndGet() == 0) {
				LockInterceptor.this.holds.remove(this.owner, this);
			}
			release();
		}

		void release() {
			if (this.uses.decrementAndGet() == 0) {
				this.lock.close();
			}
		}

	}

}
