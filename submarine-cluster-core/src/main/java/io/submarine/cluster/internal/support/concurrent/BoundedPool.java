package io.submarine.cluster.internal.support.concurrent;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;

/**
 * A thread pool with a limited number of threads, which are started on demand and exit
 * when idle. Unlike a {@link Pool}, it allows its owner to limit the queue size and to
 * handle rejected tasks. If a thread cannot be started, tasks stay queued until a retry
 * succeeds.
 */
public class BoundedPool extends ThreadPoolExecutor {

	private final ThreadStarter starter;

	/**
	 * Creates a pool with a bounded queue.
	 * @param onRejected the handler for tasks that are submitted while the queue is full
	 * or after the pool has been shut down
	 */
	@SuppressWarnings("this-escape") // No subclass method is called during construction.
	public BoundedPool(ThreadFactory factory, int threads, Duration idle, int queue,
			RejectedExecutionHandler onRejected) {
		super(threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new TaskQueue(queue), factory, onRejected);
		allowCoreThreadTimeOut(true);
		this.starter = new ThreadStarter((factory instanceof DaemonThreads named) ? named.name() : "the cluster server",
				ThreadLoop.TIMER, this::startThreads);
	}

	/**
	 * Queues the task first and then starts a thread, unless one is idle. The inherited
	 * method hands the task directly to a new thread, and loses the task if that thread
	 * fails to start.
	 */
	@Override
	public void execute(Runnable task) {
		if (isShutdown() || !getQueue().offer(task) || (isShutdown() && remove(task))) {
			getRejectedExecutionHandler().rejectedExecution(task, this);
		}
		else {
			this.starter.start();
		}
	}

	/**
	 * Starts a thread for any task that was queued while this thread still counted as
	 * idle.
	 */
	@Override
	protected void beforeExecute(Thread thread, Runnable task) {
		this.starter.start();
	}

	private void startThreads() {
		// A retry stands in for all starts that were skipped while it was pending, so
		// one thread may not be enough.
		int wanted = getQueue().size() - ((TaskQueue) getQueue()).idleThreads.get();
		while (wanted > 0 && prestartCoreThread()) {
			wanted--;
		}
	}

	/**
	 * Creates a pool without a queue. Each task runs on an idle thread or on a new
	 * thread. A task is silently discarded if the maximum number of threads are busy or
	 * the pool has been shut down.
	 */
	public static ThreadPoolExecutor withoutQueue(String name, int threads, Duration idle) {
		return new ThreadPoolExecutor(0, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new SynchronousQueue<>(),
				new DaemonThreads(name), new DiscardPolicy());
	}

	/**
	 * Counts the threads that are waiting for a task, so that no thread is started
	 * needlessly. Starting a thread blocks the caller, which is often an event loop,
	 * until the operating system has scheduled the new thread.
	 */
	@SuppressWarnings("serial")
	private static final class TaskQueue extends LinkedBlockingQueue<Runnable> {

		private final AtomicInteger idleThreads = new AtomicInteger();

		TaskQueue(int capacity) {
			super(capacity);
		}

		@Override
		public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
			Runnable task;
			this.idleThreads.incrementAndGet();
			try {
				task = super.poll(timeout, unit);
			}
			finally {
				this.idleThreads.decrementAndGet();
			}
			// A task that was queued just after the timeout may rely on this thread.
			return (task != null) ? task : poll();
		}

	}

}
