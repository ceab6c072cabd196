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

	/** The first step sends a part, and the second step finds nothing further. */
	private static final int BRIEF_STEPS = 2;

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

	/**
	 * Like {@link #proceed}, but leaves the rest to the executor if other threads keep
	 * adding work.
	 */
	void proceedBriefly() {
		if (this.signals.getAndIncrement() == 0) {
			run(BRIEF_STEPS);
		}
	}

	private void run() {
		run(Long.MAX_VALUE);
	}

	private void run(long maxSteps) {
		long steps = 0;
		int seen = 1;
		do {
			while (step()) {
				if (++steps >= maxSteps) {
					this.executor.execute(this::run);
					return;
				}
			}
			seen = this.signals.addAndGet(-seen);
		}
		while (seen > 0);
	}

	/** Returns whether there may be more to send. */
	private boolean step() {
		if (this.ended || this.cancelled) {
			return false;
		}
		try {
			LinkException reason = this.failure;
			if (reason == null) {
				return this.demand.get() != 0 && advance();
			}
			this.ended = true;
			this.receiver.onFailure(reason);
		}
		catch (RuntimeException ex) {
			logger.error("Closing a change feed or scan stream because an exception was thrown while sending data "
					+ "to its reader", ex);
			cancel();
		}
		return false;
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
