package io.submarine.cluster.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A limited number of threads, which start on demand and end when they are idle. Unlike a
 * {@link Pool}, it lets its owner limit the queue and decide about rejected tasks.
 */
public class BoundedPool extends ThreadPoolExecutor {

	/** Creates a pool with an unlimited queue, for an owner that never shuts it down. */
	public BoundedPool(String name, int threads, Duration idle) {
		this(new DaemonThreads(name), threads, idle, Integer.MAX_VALUE, new AbortPolicy());
	}

	/**
	 * Creates a pool with a limited queue.
	 * @param onRejected receives a task if the queue is full or the pool is shut down
	 */
	@SuppressWarnings("this-escape") // The setter calls no method of a subclass.
	public BoundedPool(ThreadFactory factory, int threads, Duration idle, int queue,
			RejectedExecutionHandler onRejected) {
		super(threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(queue), factory,
				onRejected);
		allowCoreThreadTimeOut(true);
	}

	/**
	 * Creates a pool without a queue. A task takes an idle thread, or starts one. It is
	 * dropped if all are busy, or the pool is shut down.
	 */
	public static ThreadPoolExecutor withoutQueue(String name, int threads, Duration idle) {
		return new ThreadPoolExecutor(0, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new SynchronousQueue<>(),
				new DaemonThreads(name), new DiscardPolicy());
	}

}
