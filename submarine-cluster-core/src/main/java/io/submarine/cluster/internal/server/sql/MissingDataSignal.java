package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.sqllog.CreationGuard;
import io.submarine.cluster.internal.sqllog.LogStoreException;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Tells starting instances that this instance is waiting for the cluster's data, so that
 * they do not create an empty cluster during a restore. This class is thread-safe.
 */
final class MissingDataSignal {

	/** The signal pauses, because a reload needs the same connection. */
	private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

	private static final Logger logger = Loggers.get(MissingDataSignal.class);

	private final LogLifecycle lifecycle;

	private final CreationGuard guard;

	private final AtomicReference<@Nullable LogThreads> scheduledOn = new AtomicReference<>();

	MissingDataSignal(LogLifecycle lifecycle, CreationGuard guard) {
		this.lifecycle = lifecycle;
		this.guard = guard;
	}

	/** Watches the lifecycle until it stops. Further calls until then do nothing. */
	void start() {
		LogThreads threads = this.lifecycle.phase().threads();
		if (threads != null && !threads.equals(this.scheduledOn.getAndSet(threads))) {
			threads.maintenance().repeat(this::signalIfMissing, PAUSE_NANOS);
		}
	}

	private void signalIfMissing() {
		LogLifecycle.Phase phase = this.lifecycle.phase();
		LogRuntime runtime = phase.runtime();
		boolean reloading = runtime == null && phase.threads() != null && !phase.failed();
		if (reloading || (runtime != null && runtime.follower.missesTables())) {
			try {
				this.guard.signalMissingData();
			}
			catch (LogStoreException ex) {
				logger.debug("Cannot tell starting instances that the cluster's data is missing", ex);
			}
		}
	}

}
