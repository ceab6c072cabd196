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
 * Requests or answers that wait to be written. The first one wakes the event loop up, as
 * any write would. What is added until the loop runs is sent in the same message.
 *
 * @param <T> a request or an answer
 */
final class OutgoingQueue<T> {

	/** The usual size of a message with several requests or answers. */
	static final int MESSAGE_BYTES = 256 * 1024;

	private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean writeScheduled = new AtomicBoolean();

	private final int messageBytes;

	private final ToIntFunction<T> size;

	private final Executor loop;

	private final Runnable write;

	/**
	 * Creates a queue that combines elements into messages of a limited size.
	 * @param messageBytes the maximum size of a message, unless a single element is
	 * larger; 0 for one element in each
	 * @param write takes the elements, on the event loop
	 */
	OutgoingQueue(int messageBytes, ToIntFunction<T> size, Executor loop, Runnable write) {
		this.messageBytes = messageBytes;
		this.size = size;
		this.loop = loop;
		this.write = write;
	}

	/** Thread-safe. The other methods belong to the event loop. */
	void add(T next) {
		this.waiting.add(next);
		if (this.writeScheduled.compareAndSet(false, true)) {
			try {
				this.loop.execute(this::runWrite);
			}
			catch (RejectedExecutionException ex) {
				// The event loop has ended, and all of its connections with it.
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

	/** Removes the elements of the next message. */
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
