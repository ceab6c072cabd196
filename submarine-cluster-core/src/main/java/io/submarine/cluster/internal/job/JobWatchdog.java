package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Withdraws this instance from one job election while the job loop does not respond. The
 * election's lease is renewed on another thread, so a stalled instance would otherwise
 * remain the election leader, and the jobs would not run anywhere.
 * <p>
 * The watchdog runs on the thread that renews the lease. If that thread stalls, the lease
 * expires, so the watchdog does not need a watchdog of its own.
 */
final class JobWatchdog {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final Duration PERIOD = Duration.ofSeconds(3);

	/**
	 * The number of consecutive checks without a response after which the job loop is
	 * treated as stalled. The watchdog counts checks instead of measuring time, so that a
	 * pause of the whole process is not mistaken for a stall.
	 */
	private static final int MAX_CHECKS = 5;

	/**
	 * How long an instance that cannot start runs remains the election leader.
	 */
	static final Duration LIMIT = PERIOD.multipliedBy(MAX_CHECKS);

	private final Jobs jobs;

	private final Loop loop;

	/**
	 * The event that started the current leadership, or null while this instance is not
	 * the election leader.
	 */
	private volatile @Nullable LeadershipEvent leadership;

	private volatile Loop.Task nextCheck = Loop.Task.DROPPED;

	JobWatchdog(Jobs jobs, Loop loop) {
		this.jobs = jobs;
		this.loop = loop;
	}

	void leadershipChanged(LeadershipEvent event) {
		// A leadership that resumes after a lapse has an equal event.
		this.nextCheck.cancel();
		this.leadership = event.leader() ? event : null;
		if (event.leader()) {
			ping(event);
		}
	}

	private void ping(LeadershipEvent event) {
		CompletableFuture<Void> response = new CompletableFuture<>();
		this.jobs.loop.execute(() -> response.complete(null));
		this.nextCheck = this.loop.schedule(() -> check(event, response, 1), PERIOD);
	}

	private void check(LeadershipEvent event, CompletableFuture<Void> response, int checks) {
		if (!event.equals(this.leadership)) {
			return;
		}
		if (response.isDone()) {
			ping(event);
		}
		else if (checks < MAX_CHECKS) {
			this.nextCheck = this.loop.schedule(() -> check(event, response, checks + 1), PERIOD);
		}
		else {
			this.jobs.locks.suspendElection(event.election(), response);
			logger.warn("This instance cannot start its scheduled jobs because the thread 'cluster-jobs' has not "
					+ "responded for {} s. The instance resigns from election '{}' so that another instance can run "
					+ "the jobs, and becomes a candidate again when the thread responds. Use a thread dump to check "
					+ "whether the thread is missing, or is blocked in your TaskScheduler or in a Trigger.",
					LIMIT.toSeconds(), event.election());
		}
	}

}
