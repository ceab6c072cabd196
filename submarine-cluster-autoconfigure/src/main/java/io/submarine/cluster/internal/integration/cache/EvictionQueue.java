package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.internal.support.concurrent.BackOff;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Pool;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Passes evictions to a consumer in order, on a dedicated thread, and retries each batch
 * until it succeeds. If too many evictions are pending, they are replaced by evictions
 * that clear the affected caches entirely. Thread-safe.
 */
final class EvictionQueue {

	private static final Logger logger = Loggers.get(EvictionQueue.class);

	private static final int MAX_WAITING = 10_000;

	/**
	 * The approximate maximum size of a batch, in characters. It is well below the
	 * default size limit for events.
	 */
	private static final int BATCH_LENGTH = 8_000;

	private static final Duration MAX_BACK_OFF = Duration.ofMillis(200);

	private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

	@GuardedBy("this")
	private Set<Eviction> waiting = new LinkedHashSet<>();

	@GuardedBy("this")
	private @Nullable Pool pool;

	@GuardedBy("this")
	private boolean stopping;

	synchronized void add(Eviction eviction) {
		this.waiting.add(eviction);
		if (this.waiting.size() > MAX_WAITING) {
			this.waiting = new LinkedHashSet<>(wholeCaches(this.waiting));
		}
		notifyAll();
	}

	private static List<Eviction> wholeCaches(Collection<Eviction> evictions) {
		return evictions.stream().map((eviction) -> Eviction.ofAll(eviction.cache())).distinct().toList();
	}

	synchronized void start(String name, Consumer<List<Eviction>> publisher) {
		this.pool = Scheduler.SYSTEM.newPool(name, 1);
		this.pool.execute(() -> run(name, publisher));
	}

	private void run(String name, Consumer<List<Eviction>> publisher) {
		try {
			for (List<Eviction> batch = take(); !batch.isEmpty(); batch = take()) {
				publish(batch, publisher);
			}
		}
		catch (InterruptedException ex) {
			logger.warn("This instance is shutting down before {} has processed all pending cache evictions. If "
					+ "any evictions were not published, other instances serve stale values until those "
					+ "entries expire or are evicted again.", name);
		}
	}

	/**
	 * Waits for pending evictions and returns the next batch. Returns an empty list only
	 * when the queue has been stopped and drained.
	 */
	private synchronized List<Eviction> take() throws InterruptedException {
		while (this.waiting.isEmpty() && !this.stopping) {
			wait();
		}
		List<Eviction> batch = new ArrayList<>();
		int length = 0;
		for (Iterator<Eviction> all = this.waiting.iterator(); all.hasNext() && length < BATCH_LENGTH; all.remove()) {
			Eviction next = all.next();
			batch.add(next);
			length += next.length();
		}
		return batch;
	}

	private static void publish(List<Eviction> batch, Consumer<List<Eviction>> publisher) throws InterruptedException {
		List<Eviction> next = batch;
		BackOff backOff = new BackOff(MAX_BACK_OFF, Scheduler.SYSTEM.newRandom());
		for (Level level = Level.WARN;; level = Level.DEBUG) {
			try {
				publisher.accept(next);
				return;
			}
			catch (RuntimeException | Error ex) {
				logger.atLevel(level)
					.log("Failed to publish cache evictions. Other instances may serve stale values until a retry "
							+ "succeeds. Cause: {}", ex.getMessage());
				if (ex instanceof NotAppliedException rejected && (rejected.reason() == Reason.LIMIT_EXCEEDED
						|| rejected.reason() == Reason.INVALID_REQUEST)) {
					next = wholeCaches(batch);
				}
				// Back off, because an attempt fails immediately while the cluster has
				// no quorum. Blocking this thread does no harm, since later evictions
				// could not be published either.
				TimeUnit.NANOSECONDS.sleep(backOff.pause(Clock.SYSTEM.nanoTime()));
			}
		}
	}

	/**
	 * Stops the queue, waiting up to {@code STOP_LIMIT} for the pending evictions to be
	 * processed.
	 */
	void stop() {
		Pool publishing;
		synchronized (this) {
			this.stopping = true;
			publishing = this.pool;
			notifyAll();
		}
		if (publishing != null) {
			publishing.stop(STOP_LIMIT);
		}
	}

}
