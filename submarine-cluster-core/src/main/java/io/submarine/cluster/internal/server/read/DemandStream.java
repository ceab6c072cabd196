package io.submarine.cluster.internal.server.read;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Base class for streams with backpressure, which only send a part when the reader has
 * requested one. A stream has no dedicated thread. Instead, any thread can call
 * {@link #signal} or {@link #proceed} when the stream may be able to make progress, and
 * this class ensures that only one thread sends at a time.
 */
abstract class DemandStream<T> implements StreamCall {

	private static final Logger logger = Loggers.get(DemandStream.class);

	private final StreamReceiver<T> receiver;

	private final Executor executor;

	private final AtomicInteger signals = new AtomicInteger();

	/**
	 * The number of parts that the reader has requested but not yet received.
	 */
	private final AtomicLong demand = new AtomicLong();

	private volatile boolean cancelled;

	private volatile @Nullable LinkException failure;

	/**
	 * Whether the stream has completed or failed. Only accessed by the thread that is
	 * currently sending.
	 */
	private boolean ended;

	DemandStream(StreamReceiver<T> receiver, Executor executor) {
		this.receiver = receiver;
		this.executor = executor;
	}

	/**
	 * Tries to make progress, typically by calling {@link #send} or {@link #end}. Returns
	 * {@code false} if the stream has to wait for the next signal.
	 */
	abstract boolean advance();

	/**
	 * Releases the stream's resources after it has completed, failed or been canceled.
	 * May be called more than once.
	 */
	abstract void closed();

	@Override
	public void request(int parts) {
		this.demand.addAndGet(parts);
		signal();
	}

	@Override
	public void cancel() {
		this.cancelled = true;
		closed();
	}

	void fail(LinkException reason) {
		this.failure = reason;
		closed();
		signal();
	}

	/**
	 * Fails the stream with an error that allows the reader to reopen the stream on
	 * another server.
	 */
	void refuse(Refusal refusal) {
		fail(new LinkException(refusal.getMessage(), false, null));
	}

	/**
	 * Resumes sending on the executor, unless another thread is already sending.
	 */
	void signal() {
		if (this.signals.getAndIncrement() == 0) {
			this.executor.execute(this::run);
		}
	}

	/**
	 * Resumes sending on the calling thread, unless another thread is already sending.
	 */
	void proceed() {
		if (this.signals.getAndIncrement() == 0) {
			run();
		}
	}

	private void run() {
		int seen = 1;
		do {
			try {
				sendAll();
			}
			catch (RuntimeException ex) {
				logger.error("Closing a change feed or scan stream because an exception was thrown while sending data "
						+ "to its reader", ex);
				cancel();
			}
			seen = this.signals.addAndGet(-seen);
		}
		while (seen > 0);
	}

	private void sendAll() {
		while (!this.ended && !this.cancelled) {
			LinkException reason = this.failure;
			if (reason != null) {
				this.ended = true;
				this.receiver.onFailure(reason);
			}
			else if (this.demand.get() == 0 || !advance()) {
				return;
			}
		}
	}

	void send(T part) {
		this.demand.decrementAndGet();
		this.receiver.onNext(part);
	}

	void end() {
		this.ended = true;
		closed();
		this.receiver.onEnd();
	}

}
