package io.submarine.cluster.internal.task;

import java.time.DateTimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.Outlook;
import io.submarine.cluster.internal.protocol.Plan;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Evaluates the schedules that the cluster cannot evaluate itself, as of the time of the
 * worker's latest {@link Outlook}. Accessed only on the worker's loop.
 */
final class Plans {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private final Loop loop;

	private final Registrar registrar;

	private final Duration maxDelay;

	private final LogLimiter warning = new LogLimiter();

	private final Set<TaskKey> unplannable = new TreeSet<>(TaskKeys.ORDER);

	private Outlook latest = Outlook.getDefaultInstance();

	private long latestNanos;

	Plans(Loop loop, Registrar registrar, Duration maxDelay) {
		this.loop = loop;
		this.registrar = registrar;
		this.maxDelay = maxDelay;
	}

	void received(Outlook outlook) {
		this.latest = outlook;
		this.latestNanos = this.loop.clock().nanoTime();
	}

	/** Returns the tasks that are left to other workers, who may know their schedule. */
	Set<TaskKey> unplannable() {
		return this.unplannable;
	}

	/** Plans the given offers, and the jobs that will be due soon. */
	List<Plan> plan(List<Plan> offers) {
		List<Plan> plans = new ArrayList<>();
		long now = this.latest.getWallMillis() + millisSince(this.latestNanos);
		for (Plan offer : Stream.concat(offers.stream(), this.latest.getUpcomingList().stream()).toList()) {
			long able = millisSince(this.registrar.ableSinceNanos(offer.getKey()));
			try {
				plans.add(new Planner(offer.getSchedule()).plan(offer, now, now - able, this.maxDelay.toMillis()));
			}
			catch (DateTimeException | IllegalArgumentException ex) {
				this.unplannable.add(offer.getKey());
				this.loop.schedule(() -> this.unplannable.remove(offer.getKey()), Duration.ofMinutes(1));
				if (this.warning.onceFor(offer.getSchedule())) {
					logger.error("This instance cannot evaluate the schedule of {}. Cause: {}",
							TaskKeys.describe(offer.getKey()), ex.getMessage());
				}
			}
		}
		return plans;
	}

	private long millisSince(long nanos) {
		return TimeUnit.NANOSECONDS.toMillis(this.loop.clock().nanoTime() - nanos);
	}

}
