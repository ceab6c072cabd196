package io.submarine.cluster.internal.server.read;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream that sends a part whenever its reader has requested one. It needs no thread of
 * its own: any thread calls {@link #signal} or {@link #proceed} when the stream may be
 * able to continue. Only one thread at a time sends.
 */
abstract class DemandStream<T> implements StreamCall {

	private static final Logger logger = LoggerFactory.getLogger(DemandStream.class);

	private final StreamReceiver<T> receiver;

	private final Executor executor;

	private final AtomicInteger signals = new AtomicInteger();

	/** The number of parts that the reader has requested and not received. */
	private final AtomicLong demand = new AtomicLong();

	private volatile boolean cancelled;

	private volatile @Nullable LinkException failure;

	/** Only the thread that sends uses this. */
	private boolean ended;

	DemandStream(StreamReceiver<T> receiver, Executor executor) {
		this.receiver = receiver;
		this.executor = executor;
	}

	/** Makes progress, by {@link #send} or {@link #end}; false if it has to wait. */
	abstract boolean advance();

	/** The stream has ended, for whatever reason. May be called several times. */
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

	/** Fails the stream so that its reader may open it at another server. */
	void refuse(Refusal refusal) {
		fail(new LinkException(refusal.getMessage(), false, null));
	}

	/** Continues on another thread. */
	void signal() {
		if (this.signals.getAndIncrement() == 0) {
			this.executor.execute(this::run);
		}
	}

	/** Continues on this thread, unless another one is sending. */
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
				logger.error("A stream was closed, because its reader failed to process a part", ex);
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

	void send(T part, Supplier<byte[]> encoded) {
		this.demand.decrementAndGet();
		this.receiver.onNext(part, encoded);
	}

	void end() {
		this.ended = true;
		closed();
		this.receiver.onEnd();
	}

}
