package io.submarine.cluster.internal.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks on another executor one at a time, in their order. After each task the
 * thread is free for others, so that thousands of watches share a few threads. (Guava's
 * sequential executor keeps the thread until no task is left.) Tasks must not throw.
 */
public final class SerialExecutor implements Executor {

	private final Executor executor;

	private final Queue<Runnable> waiting = new ArrayDeque<>();

	private boolean running;

	public SerialExecutor(Executor executor) {
		this.executor = executor;
	}

	/**
	 * Runs a task after all earlier ones.
	 * @param task the task
	 * @throws RejectedExecutionException if the executor rejects it; waiting tasks are
	 * dropped then
	 */
	@Override
	public void execute(Runnable task) {
		synchronized (this.waiting) {
			this.waiting.add(task);
			if (this.running) {
				return;
			}
			this.running = true;
		}
		try {
			this.executor.execute(this::runNext);
		}
		catch (RejectedExecutionException ex) {
			synchronized (this.waiting) {
				this.waiting.clear();
				this.running = false;
			}
			throw ex;
		}
	}

	private void runNext() {
		Runnable task;
		synchronized (this.waiting) {
			task = this.waiting.remove();
		}
		task.run();
		synchronized (this.waiting) {
			this.running = !this.waiting.isEmpty();
			if (!this.running) {
				return;
			}
		}
		try {
			this.executor.execute(this::runNext);
		}
		catch (RejectedExecutionException ex) {
			runNext();
		}
	}

}
