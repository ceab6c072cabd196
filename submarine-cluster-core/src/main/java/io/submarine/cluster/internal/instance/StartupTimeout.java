package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.StartupWait;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Lets the calls of a starting application wait for the cluster. All calls share one
 * deadline, which is measured from the first call. An application that catches the
 * failures of many calls is therefore delayed only once, and a runner that works for
 * hours does not wait that long for each later outage.
 */
final class StartupTimeout implements StartupWait {

	private static final Logger logger = Loggers.get(StartupTimeout.class);

	private final Duration limit;

	private final ClusterClient client;

	private final WaitLog log;

	private final Clock clock;

	/**
	 * Blocks briefly between two checks of the cluster status, or returns {@code false}
	 * if the thread should stop waiting.
	 */
	private final BooleanSupplier pause;

	/**
	 * Runs when the application first uses the cluster during its startup. Must not
	 * block.
	 */
	private final Runnable firstCall;

	private final AtomicBoolean over = new AtomicBoolean();

	/**
	 * The time of the first call.
	 */
	@GuardedBy("this")
	private @Nullable Long firstCallNanos;

	StartupTimeout(Duration limit, ClusterClient client, WaitLog log, Clock clock, BooleanSupplier pause,
			Runnable firstCall) {
		this.firstCall = firstCall;
		this.limit = limit;
		this.client = client;
		this.log = log;
		this.clock = clock;
		this.pause = pause;
		this.over.set(limit.isZero());
	}

	/**
	 * Releases the waiting calls and gives all later calls their normal timeout. Called
	 * when the application has started or is shutting down.
	 */
	void end() {
		this.over.set(true);
	}

	@Override
	public void await(boolean localRead) {
		if (this.over.get()) {
			return;
		}
		this.client.startIfNew();
		while (!remaining(localRead).isZero() && !this.client.isStopped()) {
			if (!this.pause.getAsBoolean()) {
				return;
			}
		}
	}

	@Override
	public Duration remaining() {
		return remaining(false);
	}

	private Duration remaining(boolean localRead) {
		if (this.over.get()) {
			return Duration.ZERO;
		}
		Duration waited = sinceFirstCall();
		ClusterView view = this.client.view();
		boolean usable = isUsable(view, localRead);
		if (waited.compareTo(this.limit) >= 0) {
			if (this.over.compareAndSet(false, true) && !usable) {
				logger.warn(
						"Calls no longer wait for cluster '{}', because it did not become available within {} s "
								+ "(submarine.cluster.startup-timeout). {}",
						this.client.displayName(), this.limit.toSeconds(), this.log.state());
			}
			return Duration.ZERO;
		}
		if (usable) {
			return Duration.ZERO;
		}
		this.log.waited(waited);
		return this.limit.minus(waited);
	}

	/**
	 * Returns whether a call can be expected to get a response. A cluster that is
	 * read-only although it has a leader is low on disk space, and waiting does not help
	 * in that case.
	 */
	static boolean isUsable(ClusterView view, boolean localRead) {
		return view.status() == ClusterStatus.AVAILABLE
				|| (view.status() == ClusterStatus.READ_ONLY && (localRead || view.leader() != null));
	}

	private synchronized Duration sinceFirstCall() {
		long now = this.clock.nanoTime();
		if (this.firstCallNanos == null) {
			this.firstCallNanos = now;
			this.firstCall.run();
		}
		return Duration.ofNanos(now - this.firstCallNanos);
	}

}
