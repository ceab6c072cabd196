package io.submarine.cluster.internal.lock;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.lock.ClusterLocks;

/**
 * Counts the locks of this instance, and passes measurements to the {@link LockObserver}.
 * Thread-safe.
 */
final class LockStatistics {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	final AtomicInteger held = new AtomicInteger();

	final AtomicLong lost = new AtomicLong();

	volatile @Nullable LockObserver observer;

	void waited(LockObserver.Outcome outcome, long nanos) {
		notifyObserver((observing) -> observing.waited(outcome, nanos));
	}

	/**
	 * Calls the observer, which runs the application's meter registry. A failure must not
	 * reach the caller, because a lock that was just granted would never be released.
	 */
	void notifyObserver(Consumer<LockObserver> call) {
		LockObserver observing = this.observer;
		if (observing != null) {
			Callbacks.guard(() -> call.accept(observing), (ex) -> logger
				.warn("Failed to update the metrics for locks and elections. The locks are not affected.", ex));
		}
	}

}
