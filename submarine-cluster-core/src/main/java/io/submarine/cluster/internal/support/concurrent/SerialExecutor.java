package io.submarine.cluster.internal.support.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks on another executor one at a time, in submission order. If a task throws,
 * the failure is passed to the underlying executor, and later tasks still run.
 * <p>
 * The thread is returned to the underlying executor after each task, so that thousands of
 * watches can share a few threads fairly. In contrast, Guava's sequential executor
 * occupies a thread until its queue is empty.
 */
public final class SerialExecutor implements Executor {

	private final Executor executor;

	private final Queue<Runnable> waiting = new ArrayDeque<>();

	/**
	 * Whether a task is running or a call of {@link #runNext} has been submitted.
	 */
	private boolean submitted;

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
			if (this.submitted) {
				return;
			}
			this.submitted = true;
		}
		try {
			this.executor.execute(this::runNext);
		}
		catch (RuntimeException | Error ex) {
			// After any failure other than a rejection, the tasks stay queued and run
			// together with the next task.
			synchronized (this.waiting) {
				if (ex instanceof RejectedExecutionException) {
					this.waiting.clear();
				}
				this.submitted = false;
			}
			throw ex;
		}
	}

	private void runNext() {
		Runnable task;
		synchronized (this.waiting) {
			// An executor that threw may have queued the call nevertheless, so surplus
			// calls are possible.
			if (this.running) {
				return;
			}
			task = this.waiting.poll();
			this.running = task != null;
		}
		if (task != null) {
			try {
				CallScope.run(task);
			}
			finally {
				submitNext();
			}
		}
	}

	private void submitNext() {
		synchronized (this.waiting) {
			this.running = false;
			this.submitted = !this.waiting.isEmpty();
			if (!this.submitted) {
				return;
			}
		}
		try {
			this.executor.execute(this::runNext);
		}
		catch (RejectedExecutionException | OutOfMemoryError ex) {
			runNext();
		}
	}

}
