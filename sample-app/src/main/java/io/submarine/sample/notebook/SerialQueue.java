package io.submarine.sample.notebook;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded queue whose tasks run one at a time, in order, on a shared executor. Each
 * browser has its own queues, so a slow browser cannot exhaust the heap or delay other
 * browsers. This class is thread-safe.
 */
final class SerialQueue {

	private static final Logger log = LoggerFactory.getLogger(SerialQueue.class);

	private final Executor executor;

	private final long limit;

	private final Queue<Task> waiting = new ArrayDeque<>();

	private long weight;

	private boolean busy;

	/**
	 * Creates an empty queue.
	 * @param executor the executor for the tasks, which may block
	 * @param limit the maximum total weight of the tasks that are queued or running
	 */
	SerialQueue(Executor executor, long limit) {
		this.executor = executor;
		this.limit = limit;
	}

	/**
	 * Adds a task to the queue, unless that would exceed the weight limit.
	 * @param taskWeight the weight of the task, such as the length of a message. An empty
	 * queue accepts a task of any weight
	 * @param task the task to run. If it throws an exception, the exception is logged and
	 * the next task runs
	 * @return {@code false} if the task was rejected
	 */
	synchronized boolean offer(long taskWeight, Runnable task) {
		if (this.weight > 0 && this.weight + taskWeight > this.limit) {
			return false;
		}
		this.waiting.add(new Task(taskWeight, task));
		this.weight += taskWeight;
		if (!this.busy) {
			this.busy = true;
			this.executor.execute(this::work);
		}
		return true;
	}

	/**
	 * Discards all queued tasks, and runs the given task after the currently running task
	 * has finished.
	 */
	synchronized void finish(Runnable last) {
		this.waiting.clear();
		this.weight = 0;
		offer(0, last);
	}

	private void work() {
		for (Task task = next(null); task != null; task = next(task)) {
			try {
				task.action().run();
			}
			catch (RuntimeException ex) {
				log.error("Failed to process a WebSocket message to or from a browser. The message has been dropped.",
						ex);
			}
		}
	}

	private synchronized @Nullable Task next(@Nullable Task done) {
		this.weight -= (done != null) ? done.weight() : 0;
		Task next = this.waiting.poll();
		this.busy = next != null;
		return next;
	}

	private record Task(long weight, Runnable action) {

	}

}
