package io.submarine.cluster.internal.actuator.metrics;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Calls the observers that update meters in order on a dedicated thread. The registry,
 * its filters and its meters belong to the application, and would otherwise run on the
 * threads that write the Raft log, or while the library holds a lock. This class is
 * thread-safe.
 */
final class MeterUpdates {

	static final int CAPACITY = 65_536;

	/** Updates are batched, so that a write does not have to wake up another thread. */
	static final Duration DELAY = Duration.ofMillis(50);

	private static final Logger logger = Loggers.get(MeterUpdates.class);

	private final Scheduler scheduler;

	private final Executor thread;

	private final LogLimiter failureWarning = new LogLimiter();

	private final LogLimiter overflowWarning = new LogLimiter();

	@GuardedBy("this")
	private List<Update> waiting = new ArrayList<>();

	/** Whether a call of {@link #apply} is pending or running. */
	@GuardedBy("this")
	private boolean scheduled = true;

	MeterUpdates(Scheduler scheduler) {
		this.scheduler = scheduler;
		this.thread = scheduler.newPool("submarine-cluster-meters", 1);
	}

	/**
	 * Returns an observer that only queues its calls. A proxy also covers methods that
	 * are added to the interface later. All methods must return {@code void}.
	 * @param essential the names of the methods that add or remove meters, whose calls
	 * are never dropped
	 */
	<T> T defer(Class<T> type, T observer, String... essential) {
		List<String> kept = List.of(essential);
		InvocationHandler handler = (proxy, method, arguments) -> {
			if (method.getDeclaringClass() == Object.class) {
				return method.invoke(observer, arguments);
			}
			add(() -> method.invoke(observer, arguments), kept.contains(method.getName()));
			return null;
		};
		return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, handler));
	}

	/**
	 * Applies the queued updates on the calling thread, so that the initial meters exist
	 * when the binder returns, and applies later updates in the background.
	 */
	void start() {
		apply();
	}

	private synchronized void add(Update update, boolean essential) {
		if (essential || this.waiting.size() < CAPACITY) {
			this.waiting.add(update);
		}
		else if (this.overflowWarning.once()) {
			logger.warn("The cluster's measurements are being dropped because {} updates are waiting for the meter "
					+ "registry. Timers and counters will be too low. Use a thread dump to find out what blocks the "
					+ "thread 'submarine-cluster-meters'.", CAPACITY);
		}
		schedule();
	}

	private synchronized void schedule() {
		if (!this.scheduled && !this.waiting.isEmpty()) {
			this.scheduler.schedule(this::apply, DELAY, this.thread);
			this.scheduled = true;
		}
	}

	private void apply() {
		try {
			take().forEach(this::run);
		}
		finally {
			synchronized (this) {
				this.scheduled = false;
				schedule();
			}
		}
	}

	private synchronized List<Update> take() {
		List<Update> batch = this.waiting;
		this.waiting = new ArrayList<>();
		if (batch.size() < CAPACITY) {
			this.overflowWarning.reset();
		}
		return batch;
	}

	private void run(Update update) {
		try {
			update.run();
		}
		catch (ReflectiveOperationException ex) {
			if (this.failureWarning.once()) {
				logger.warn("Failed to update a meter, so the cluster's metrics are incomplete. Further failures "
						+ "will not be logged.", ex);
			}
		}
	}

	private interface Update {

		void run() throws ReflectiveOperationException;

	}

}
