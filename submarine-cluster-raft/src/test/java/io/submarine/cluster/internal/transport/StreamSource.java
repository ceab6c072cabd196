package io.submarine.cluster.internal.transport;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

import io.submarine.cluster.internal.protocol.StreamCall;
import io.submarine.cluster.internal.protocol.StreamReceiver;

/** The server's side of a stream: counts the requested parts, and delivers them. */
class StreamSource<P> implements StreamCall {

	final StreamReceiver<P> receiver;

	final AtomicLong requested = new AtomicLong();

	final AtomicLong delivered = new AtomicLong();

	final AtomicInteger cancelled = new AtomicInteger();

	private volatile LongFunction<P> parts;

	StreamSource(StreamReceiver<P> receiver) {
		this.receiver = receiver;
	}

	/**
	 * Starts delivering parts as soon as they are requested, on the requesting thread.
	 */
	synchronized void deliver(LongFunction<P> source) {
		this.parts = source;
		long due = this.requested.get();
		while (this.delivered.get() < due) {
			this.receiver.onNext(source.apply(this.delivered.getAndIncrement()));
		}
	}

	@Override
	public synchronized void request(int count) {
		this.requested.addAndGet(count);
		LongFunction<P> source = this.parts;
		if (source != null) {
			for (int i = 0; i < count; i++) {
				this.receiver.onNext(source.apply(this.delivered.getAndIncrement()));
			}
		}
	}

	@Override
	public void cancel() {
		this.cancelled.incrementAndGet();
	}

}
