package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Scheduler;
import org.slf4j.Logger;

/**
 * Detects a Kubernetes Deployment without a readiness probe, from the fact that nothing
 * queries the application's readiness state. The error is logged once, a few minutes
 * after startup or at the beginning of an earlier shutdown. This class is thread-safe.
 */
final class ReadinessProbeCheck {

	/**
	 * Longer than the {@code initialDelaySeconds} of any usual probe.
	 */
	static final Duration LIMIT = Duration.ofMinutes(5);

	private static final Logger log = Loggers.get(ReadinessProbeCheck.class);

	private final AtomicBoolean settled = new AtomicBoolean();

	private volatile Loop.Task timer = Loop.Task.DROPPED;

	private volatile boolean expecting;

	void probed() {
		this.settled.set(true);
	}

	/**
	 * Starts expecting a probe. Called when the application is ready.
	 */
	void expectProbe(Scheduler scheduler) {
		this.expecting = true;
		this.timer.cancel();
		this.timer = scheduler.schedule(this::check, LIMIT, Runnable::run);
	}

	/**
	 * Logs the error if a probe is expected and none has arrived.
	 */
	void check() {
		this.timer.cancel();
		if (this.expecting && this.settled.compareAndSet(false, true)) {
			log.error("No readiness probe has queried the readiness state of this pod. Without that probe, a rolling "
					+ "update stops the old pods before the new pods have joined the cluster, and all data can be "
					+ "lost. Add a readinessProbe for the path /actuator/health/readiness to the Deployment, and "
					+ "set terminationGracePeriodSeconds as described in the deployment guide.");
		}
	}

}
