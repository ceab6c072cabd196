package io.submarine.cluster.internal.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;

/**
 * Queues outgoing requests or responses so that they can be written in batches. Adding
 * the first element schedules a write on the event loop. Elements that are added before
 * that write runs are sent in the same message, so batching does not delay the first
 * element.
 *
 * @param <T> the type of the queued requests or responses
 */
final class OutgoingQueue<T> {

	/**
	 * The default size limit, in bytes, for a message that contains a batch of requests
	 * or responses.
	 */
	static final int MESSAGE_BYTES = 256 * 1024;

	private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean writeScheduled = new AtomicBoolean();

	private final int messageBytes;

	private final ToIntFunction<T> size;

	private final Executor loop;

	private final Runnable write;

	/**
	 * Creates a queue that batches elements into messages of a limited size.
	 * @param messageBytes the maximum size of a message, which a single large element may
	 * exceed; 0 sends each element in a separate message
	 * @param write the task that takes elements from the queue and writes them; runs on
	 * the event loop
	 */
	OutgoingQueue(int messageBytes, ToIntFunction<T> size, Executor loop, Runnable write) {
		this.messageBytes = messageBytes;
		this.size = size;
		this.loop = loop;
		this.write = write;
	}

	/**
	 * Adds an element and schedules a write if none is scheduled. This method can be
	 * called from any thread. All other methods must be called on the event loop.
	 */
	void add(T next) {
		this.waiting.add(next);
		if (this.writeScheduled.compareAndSet(false, true)) {
			try {
				this.loop.execute(this::runWrite);
			}
			catch (RejectedExecutionException ex) {
				// The event loop has shut down and closed its connections, so there is
				// nothing to write to.
			}
		}
	}

	private void runWrite() {
		this.writeScheduled.set(false);
		this.write.run();
	}

	boolean isEmpty() {
		return this.waiting.isEmpty();
	}

	/**
	 * Removes and returns as many elements as fit into one message. Returns at least one
	 * element unless the queue is empty.
	 */
	List<T> take() {
		List<T> taken = new ArrayList<>();
		int bytes = 0;
		for (T next = this.waiting.peek(); next != null; next = this.waiting.peek()) {
			bytes += this.size.applyAsInt(next);
			if (!taken.isEmpty() && bytes > this.messageBytes) {
				break;
			}
			taken.add(this.waiting.remove());
		}
		return taken;
	}

	void clear() {
		this.waiting.clear();
	}

}
