package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads for tasks that may block, up to a limit. While tasks wait, one more thread than
 * those that run a task is started. So a task that blocks delays no other until the limit
 * is reached, and short tasks share a few threads. Idle threads end. A warning shows when
 * all threads block while tasks wait.
 */
final class ElasticPool implements Pool {

	private static final Logger logger = LoggerFactory.getLogger(ElasticPool.class);

	private static final long IDLE_SECONDS = 10;

	private static final Duration BLOCKED = Duration.ofSeconds(5);

	private final String name;

	private final int limit;

	private final Loop timer;

	private Threads threads;

	ElasticPool(String name, int limit, Loop timer) {
		this.name = name;
		this.timer = timer;
		this.limit = limit;
		this.threads = new Threads(new DaemonThreads(name));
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

	/** The threads until the next stop. Guarded by itself. */
	private final class Threads {

		private final DaemonThreads factory;

		private final ThreadPoolExecutor pool;

		private final Queue<Runnable> waiting = new ArrayDeque<>();

		/** Threads that run a task or look for one. */
		private int active;

		/** Threads that run a task. */
		private int busy;

		/** The number of tasks that have begun. */
		private long begun;

		/** The thread that has begun the last one. */
		private @Nullable Thread latest;

		/** Whether {@link #checkProgress} is scheduled. */
		private boolean checking;

		/** Until no task waits, so that one backlog causes one warning. */
		private boolean warned;

		Threads(DaemonThreads factory) {
			this.factory = factory;
			this.pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS,
					new SynchronousQueue<>(), factory);
		}

		synchronized void add(Runnable task) {
			this.waiting.add(task);
			wake();
		}

		private void wake() {
			// One thread that looks for a task is enough while tasks are short. The more
			// threads run one, the more of them block: then several start at a time.
			int wanted = Math.min(this.busy + Math.min(this.waiting.size(), 1 + this.busy / 4), ElasticPool.this.limit);
			while (this.active < wanted && !this.pool.isShutdown()) {
				this.pool.execute(this::work);
				this.active++;
			}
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
			Throwable place = new Throwable("where " + blocked.getName() + " is blocked");
			place.setStackTrace(blocked.getStackTrace());
			logger
				.warn("All {} threads of {} have been blocked for {} s, and {} other calls wait for them. Move work that"
						+ " blocks to an executor of the application: for a watch with WatchOptions.executor, for a future with"
						+ " thenApplyAsync", ElasticPool.this.limit, ElasticPool.this.name, BLOCKED.toSeconds(), tasks,
						place);
		}

		private void work() {
			for (Runnable task = begin(); task != null; task = begin()) {
				try {
					task.run();
				}
				catch (Throwable ex) {
					logger.error("A task of {} failed", ElasticPool.this.name, ex);
				}
				// An interrupt was meant for this task, not for the next.
				Thread.interrupted();
				synchronized (this) {
					this.busy--;
				}
			}
		}

		private synchronized @Nullable Runnable begin() {
			Runnable task = this.waiting.poll();
			if (task == null) {
				this.active--;
				this.warned = false;
			}
			else {
				this.busy++;
				this.begun++;
				this.latest = Thread.currentThread();
				wake();
			}
			return task;
		}

		List<Runnable> end(Duration limit) {
			synchronized (this) {
				this.pool.shutdown();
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
