package io.submarine.cluster.benchmark.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/**
 * Repeats an operation for a period. Each caller has one call in flight and makes at
 * least one call. The slice ends when the last call has completed, so that the resources
 * that the processes have used in the meantime belong to exactly the counted calls.
 */
final class Slice {

	private final LatencyHistogram latencies = new LatencyHistogram();

	private final CompletableFuture<Void> finished = new CompletableFuture<>();

	private final long start = System.nanoTime();

	private final Operation operation;

	private final AtomicInteger running;

	private final long nanos;

	private final long interval;

	private Slice(Operation operation, int callers, long nanos, long interval) {
		this.operation = operation;
		this.running = new AtomicInteger(callers);
		this.nanos = nanos;
		this.interval = interval;
	}

	/**
	 * Runs a slice, and fails as soon as a call fails.
	 * @param interval the time between the starts of a caller's calls, or zero for no
	 * pauses
	 */
	static Message run(Operation operation, int callers, Duration length, Duration interval) throws Exception {
		Slice slice = new Slice(operation, callers, length.toNanos(), interval.toNanos());
		for (int i = 0; i < callers; i++) {
			// A blocking operation keeps this thread. An asynchronous operation continues
			// on
			// the thread that completes its future.
			Thread thread = new Thread(slice.new Caller(i)::next, "caller-" + i);
			thread.setDaemon(true);
			thread.start();
		}
		try {
			slice.finished.get(length.toSeconds() + 90, TimeUnit.SECONDS);
		}
		finally {
			slice.finished.cancel(false);
		}
		return Message.of("done")
			.with("count", slice.latencies.count())
			.with("nanos", System.nanoTime() - slice.start)
			.with("median", slice.latencies.percentile(0.5))
			.with("tail", slice.latencies.percentile(0.99))
			.with("longest", slice.latencies.percentile(1));
	}

	/** Makes one call after the other, without growing the stack. */
	private final class Caller {

		private final AtomicInteger wanted = new AtomicInteger();

		private final int index;

		private long calls;

		Caller(int index) {
			this.index = index;
		}

		void next() {
			if (this.wanted.getAndIncrement() == 0) {
				do {
					call();
				}
				while (this.wanted.decrementAndGet() > 0);
			}
		}

		private void call() {
			try {
				if (Slice.this.interval > 0) {
					TimeUnit.NANOSECONDS
						.sleep(Slice.this.start + this.calls++ * Slice.this.interval - System.nanoTime());
				}
				long begun = System.nanoTime();
				var _ = Slice.this.operation.call(this.index)
					.whenComplete((result, failure) -> completed(begun, failure));
			}
			catch (Exception ex) {
				Slice.this.finished.completeExceptionally(ex);
			}
		}

		private void completed(long begun, Throwable failure) {
			long now = System.nanoTime();
			Slice.this.latencies.record(now - begun);
			if (failure != null) {
				Slice.this.finished.completeExceptionally(failure);
			}
			else if (now - Slice.this.start < Slice.this.nanos && !Slice.this.finished.isDone()) {
				next();
			}
			else if (Slice.this.running.decrementAndGet() == 0) {
				Slice.this.finished.complete(null);
			}
		}

	}

}
