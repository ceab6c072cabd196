package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocks;
import org.slf4j.Logger;

/**
 * Logs a warning if a thread waits for a lock for a long time. The cluster does not know
 * which thread holds a lock, so it cannot detect a deadlock. Instead, the warnings of the
 * threads that are involved show the cycle. Thread-safe.
 */
public final class LongWaits {

	private static final Logger logger = Loggers.get(ClusterLocks.class);

	static final Duration THRESHOLD = Duration.ofSeconds(30);

	private final Loop loop;

	/**
	 * Limits the warnings about threads without locks. Any number of those threads can
	 * queue up behind a deadlock, and would bury the warnings that explain it.
	 */
	private final LogLimiter bystanderWarning = new LogLimiter();

	public LongWaits(Loop loop) {
		this.loop = loop;
	}

	/**
	 * Schedules the warning for a wait that the current thread is about to start.
	 * @param name the name of the lock
	 * @param holder describes the holder of the lock, without blocking
	 * @return the task that the caller must cancel after the wait
	 */
	public Loop.Task watch(String name, Supplier<String> holder) {
		String thread = Thread.currentThread().getName();
		Set<ClusterLock> locks = ThreadLocks.all();
		return this.loop.schedule(
				() -> warn(thread, name, holder.get(), locks.stream().filter(ClusterLock::isHeld).toList()), THRESHOLD);
	}

	private void warn(String thread, String name, String holder, List<ClusterLock> held) {
		String wait = "Thread '%s' has been waiting for %s s for lock '%.400s', which is held by %s.".formatted(thread,
				THRESHOLD.toSeconds(), name, holder);
		if (!held.isEmpty()) {
			logger.warn("{} The waiting thread holds {}. If the holder is waiting for one of those locks, the two are "
					+ "deadlocked. Acquire locks in the same order everywhere, or use a timeout.", wait, held);
		}
		else if (this.bystanderWarning.atMostEvery(THRESHOLD, this.loop.clock().nanoTime())) {
			logger.warn("{} The thread continues to wait, and other threads may be waiting too. If this is "
					+ "unexpected, check whether the holder is stuck or has not closed the lock.", wait);
		}
	}

}
