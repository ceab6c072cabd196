package io.submarine.cluster.internal.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks on another executor one at a time, in submission order. Tasks must not throw
 * exceptions.
 * <p>
 * The thread is returned to the underlying executor after each task, so that thousands of
 * watches can share a few threads fairly. In contrast, Guava's sequential executor
 * occupies a thread until its queue is empty.
 */
public final class SerialExecutor implements Executor {

	private final Executor executor;

	private final Queue<Runnable> waiting = new ArrayDeque<>();

	private boolean running;

	public SerialExecutor(Executor executor) {
		this.executor = executor;
	}

	/**
	 * Runs a task after all previously submitted tasks have finished.
	 * @param task the task to run
	 * @throws RejectedExecutionException if the underlying executor rejects the task, in
	 * which case all queued tasks are discarded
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
