package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@link Pool} that grows on demand up to a maximum number of threads. While tasks are
 * queued, the pool keeps at least one more thread active than the number of threads that
 * are running tasks. A blocking task therefore does not delay other tasks until the
 * maximum is reached, while short tasks share a small number of threads.
 * <p>
 * Idle threads exit. The pool logs a warning if all threads are blocked while tasks are
 * queued.
 */
final class ElasticPool implements Pool {

	private static final Logger logger = Loggers.get(ElasticPool.class);

	private static final long IDLE_SECONDS = 10;

	private static final Duration BLOCKED = Duration.ofSeconds(5);

	private final String name;

	private final int limit;

	private final Loop timer;

	private Threads threads;

	ElasticPool(String name, int limit, Loop timer) {
		this(name, limit, timer, DaemonThreads.forApplication(name));
	}

	ElasticPool(String name, int limit, Loop timer, DaemonThreads factory) {
		this.name = name;
		this.timer = timer;
		this.limit = limit;
		this.threads = new Threads(factory);
	}

	@Override
	public synchronized void execute(Runnable task) {
		this.threads.add(task);
	}

	@Override
	public void stop(Duration limit) {
		Threads stopping;
		synchronized (this) {
			stopping = this.threads;
			this.threads = new Threads(stopping.factory.successor());
		}
		stopping.end(limit).forEach(this::execute);
	}

	/**
	 * Lets the only thread of this pool act as the timer for a task that it schedules for
	 * itself. With the shared timer, each run of a periodic task would take three
	 * wake-ups instead of one.
	 * @param submit submits the task to this pool when it is due, and must not block
	 * @return {@code null} if the caller is not the only thread, and must use the shared
	 * timer
	 */
	synchronized Loop.@Nullable Task trySchedule(Runnable submit, long delayNanos) {
		return (this.limit == 1) ? this.threads.trySchedule(submit, delayNanos) : null;
	}

	/**
	 * The threads and the task queue that are in use until the next call of
	 * {@link ElasticPool#stop}, which replaces them.
	 */
	private final class Threads {

		private final DaemonThreads factory;

		private final ThreadPoolExecutor pool;

		private final ThreadStarter starter;

		@GuardedBy("this")
		private final Queue<Runnable> waiting = new ArrayDeque<>();

		private final DelayedTasks delayed = new DelayedTasks(ElasticPool.this.timer);

		/**
		 * The number of threads that are running a task or are about to poll the queue.
		 */
		@GuardedBy("this")
		private int active;

		/**
		 * The number of threads that are running a task.
		 */
		@GuardedBy("this")
		private int busy;

		/**
		 * The total number of tasks that have been started, which is used to detect a
		 * lack of progress.
		 */
		@GuardedBy("this")
		private long begun;

		/**
		 * The thread that most recently started a task. Its stack trace is included in
		 * the warning about blocked threads.
		 */
		@GuardedBy("this")
		private @Nullable Thread latest;

		/** Whether {@link #checkProgress} is scheduled. */
		@GuardedBy("this")
		private boolean checking;

		/**
		 * Whether the warning about blocked threads has been logged. The flag is reset
		 * when the queue becomes empty, so that each backlog causes only one warning.
		 */
		@GuardedBy("this")
		private boolean warned;

		Threads(DaemonThreads factory) {
			this.factory = factory;
			this.pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS,
					new SynchronousQueue<>(), factory);
			this.starter = new ThreadStarter(ElasticPool.this.name, ElasticPool.this.timer, this::startThreads);
		}

		synchronized void add(Runnable task) {
			this.waiting.add(task);
			notifyAll();
			wake();
		}

		synchronized Loop.@Nullable Task trySchedule(Runnable submit, long delayNanos) {
			return (Thread.currentThread() == this.latest && !this.pool.isShutdown())
					? this.delayed.add(submit, delayNanos) : null;
		}

		private void submitDue() {
			for (Runnable submit = this.delayed.pollDue(); submit != null; submit = this.delayed.pollDue()) {
				submit.run();
			}
		}

		/** Returns the next task, and waits for it while any delayed tasks remain. */
		private @Nullable Runnable next() {
			for (;;) {
				try {
					submitDue();
					synchronized (this) {
						long nanos = this.delayed.nanosUntilDue();
						if (!this.waiting.isEmpty() || nanos == Long.MAX_VALUE) {
							return begin();
						}
						// Limit the wait, so that the thread exits if the task is
						// canceled.
						TimeUnit.NANOSECONDS.timedWait(this, Math.min(nanos, TimeUnit.SECONDS.toNanos(IDLE_SECONDS)));
					}
				}
				catch (InterruptedException ex) {
					// The interrupt was meant for a task that has finished.
				}
				catch (Throwable ex) {
					tryToLog(ex);
				}
			}
		}

		private synchronized void startThreads() {
			// One spare thread is enough as long as tasks are short. A large number of
			// busy threads suggests that tasks are blocking, so several threads are then
			// started at a time.
			int wanted = Math.min(this.busy + Math.min(this.waiting.size(), 1 + this.busy / 4), ElasticPool.this.limit);
			while (this.active < wanted && !this.pool.isShutdown()) {
				this.pool.execute(this::work);
				this.active++;
			}
		}

		@GuardedBy("this")
		private void wake() {
			this.starter.start();
			if (this.busy == ElasticPool.this.limit && !this.waiting.isEmpty() && !this.checking && !this.warned) {
				this.checking = true;
				long before = this.begun;
				ElasticPool.this.timer.schedule(() -> checkProgress(before), BLOCKED);
			}
		}

		private void checkProgress(long begunBefore) {
			Thread blocked;
			int tasks;
			synchronized (this) {
				this.checking = false;
				blocked = this.latest;
				tasks = this.waiting.size();
				if (blocked == null || tasks == 0 || this.begun != begunBefore) {
					wake();
					return;
				}
				this.warned = true;
			}
			Throwable place = new Throwable("Stack trace of blocked thread " + blocked.getName());
			place.setStackTrace(blocked.getStackTrace());
			logger.warn(
					"All {} threads of the pool '{}' have been blocked for {} s, which delays {} queued "
							+ "callbacks. Move blocking work to an executor of your application. For a watch, use "
							+ "WatchOptions.executor. For a CompletableFuture, pass an executor to a method such as "
							+ "thenApplyAsync.",
					ElasticPool.this.limit, ElasticPool.this.name, BLOCKED.toSeconds(), tasks, place);
		}

		private void work() {
			for (Runnable task = next(); task != null; task = next()) {
				try {
					CallScope.run(task);
				}
				catch (Throwable ex) {
					tryToLog(ex);
				}
				// Clear the interrupt status, so that an interrupt that was meant for
				// this task does not affect the next task.
				Thread.interrupted();
				synchronized (this) {
					this.busy--;
				}
			}
		}

		/**
		 * Logs a failure without ever throwing. A thread that exited here would still be
		 * counted as active, and a pool with one thread would never run another task.
		 */
		private void tryToLog(Throwable failure) {
			try {
				logger.error("A task in the thread pool '{}' threw an unexpected exception", ElasticPool.this.name,
						failure);
			}
			catch (Throwable ex) {
				// Logging failed as well, usually because the heap is still exhausted.
			}
		}

		@GuardedBy("this")
		private @Nullable Runnable begin() {
			Runnable task = this.waiting.poll();
			if (task == null) {
				this.active--;
				this.warned = false;
			}
			else {
				this.busy++;
				this.begun++;
				this.latest = Thread.currentThread();
				try {
					wake();
				}
				catch (Throwable ex) {
					// The task has left the queue, so it must run regardless.
					tryToLog(ex);
				}
			}
			return task;
		}

		List<Runnable> end(Duration limit) {
			synchronized (this) {
				this.pool.shutdown();
				this.delayed.moveToTimer();
				notifyAll();
			}
			DaemonThreads.join(this.pool, limit);
			synchronized (this) {
				List<Runnable> left = List.copyOf(this.waiting);
				this.waiting.clear();
				return left;
			}
		}

	}

}
