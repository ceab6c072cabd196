package io.submarine.cluster.bridge.scheduling;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.env.Environment;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;

/**
 * Schedules the tasks with the qualifier {@code clusterScheduler} while this process
 * leads an election, and passes all others on. Each leadership begins the tasks anew, as
 * a restart would.
 */
final class ClusterScheduler implements TaskScheduler {

	private static final Logger logger = LoggerFactory.getLogger(ClusterScheduler.class);

	private static final String QUALIFIER = "clusterScheduler";

	private static final String ELECTION = "scheduled-tasks";

	private final TaskScheduler target;

	/** Empty for a mock of the cluster: it has no elections, so the tasks do not run. */
	private final Supplier<Optional<TicketLocks>> locks;

	private final Environment environment;

	// The fields below are guarded by "this".

	private final Set<ClusterTask> tasks = new LinkedHashSet<>();

	/** Null before the first task: a process without tasks must not lead. */
	private @Nullable LeaderElection election;

	/** The event that began the present leadership. */
	private @Nullable LeadershipEvent leadership;

	private int runs;

	ClusterScheduler(TaskScheduler target, Supplier<Optional<TicketLocks>> locks, Environment environment) {
		this.environment = environment;
		this.target = target;
		this.locks = locks;
	}

	@Override
	public Clock getClock() {
		return this.target.getClock();
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		return isClusterTask(task) ? add(task, (run) -> this.target.schedule(run, trigger))
				: this.target.schedule(task, trigger);
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant start) {
		return route(task, start, this.target::schedule);
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
		return route(task, start, (run, first) -> this.target.scheduleAtFixedRate(run, first, period));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return route(task, getClock().instant(), (run, first) -> this.target.scheduleAtFixedRate(run, period));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
		return route(task, start, (run, first) -> this.target.scheduleWithFixedDelay(run, first, delay));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return route(task, getClock().instant(), (run, first) -> this.target.scheduleWithFixedDelay(run, delay));
	}

	private ScheduledFuture<?> route(Runnable task, Instant start,
			BiFunction<Runnable, Instant, ScheduledFuture<?>> schedule) {
		if (!isClusterTask(task)) {
			return schedule.apply(task, start);
		}
		Duration initialDelay = Duration.between(getClock().instant(), start);
		return add(task, (run) -> schedule.apply(run, getClock().instant().plus(initialDelay)));
	}

	private boolean isClusterTask(Runnable task) {
		String qualifier = (task instanceof SchedulingAwareRunnable qualified) ? qualified.getQualifier() : null;
		return qualifier != null && QUALIFIER.equals(this.environment.resolvePlaceholders(qualifier));
	}

	private synchronized ScheduledFuture<?> add(Runnable task, Schedule schedule) {
		ClusterTask added = new ClusterTask(task, schedule);
		this.tasks.add(added);
		if (this.leadership != null) {
			added.begin(this.leadership);
		}
		if (this.election == null) {
			this.election = this.locks.get().map((locks) -> locks.election(ELECTION, this::changed)).orElse(null);
		}
		return added;
	}

	private synchronized void changed(LeadershipEvent event) {
		if (!event.leader()) {
			this.leadership = null;
			this.tasks.forEach((task) -> task.end(false));
			awaitRuns();
			Objects.requireNonNull(this.election)
				.leader()
				.ifPresent((leader) -> logger.info("The tasks of '{}' do not run here, because {} leads election '{}'",
						QUALIFIER, leader, ELECTION));
		}
		else if (this.leadership == null) {
			this.leadership = event;
			this.tasks.forEach((task) -> task.begin(event));
		}
	}

	/** Until this returns, the election neither releases its lock nor queues again. */
	private synchronized void awaitRuns() {
		if (this.runs > 0) {
			logger.info("Waiting for the scheduled tasks of the cluster that still run here: {}", this.runs);
		}
		try {
			while (this.runs > 0) {
				wait();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Asks the clock, because the event of a loss comes too late after a pause. */
	private synchronized boolean beginRun(LeadershipEvent scheduledBy) {
		boolean leading = scheduledBy.equals(this.leadership) && this.election != null && this.election.isLeader();
		if (leading) {
			this.runs++;
		}
		return leading;
	}

	private synchronized void endRun() {
		this.runs--;
		notifyAll();
	}

	@FunctionalInterface
	private interface Schedule {

		@Nullable ScheduledFuture<?> apply(Runnable run);

	}

	/** A task through all leaderships. It is done only when it is cancelled. */
	private final class ClusterTask extends CompletableFuture<Void> implements ScheduledFuture<Void> {

		private final Runnable task;

		private final Schedule schedule;

		private volatile @Nullable ScheduledFuture<?> scheduled;

		ClusterTask(Runnable task, Schedule schedule) {
			this.task = task;
			this.schedule = schedule;
		}

		/** Without the qualifier, which Spring would take for the name of a bean. */
		void begin(LeadershipEvent elected) {
			this.scheduled = this.schedule.apply(() -> {
				if (beginRun(elected)) {
					try {
						this.task.run();
					}
					finally {
						endRun();
					}
				}
			});
		}

		void end(boolean interrupt) {
			ScheduledFuture<?> ending = this.scheduled;
			this.scheduled = null;
			if (ending != null) {
				ending.cancel(interrupt);
			}
		}

		@Override
		public boolean cancel(boolean interrupt) {
			synchronized (ClusterScheduler.this) {
				ClusterScheduler.this.tasks.remove(this);
				end(interrupt);
			}
			return super.cancel(interrupt);
		}

		@Override
		public long getDelay(TimeUnit unit) {
			ScheduledFuture<?> next = this.scheduled;
			return (next != null) ? next.getDelay(unit) : 0;
		}

		@Override
		public int compareTo(Delayed other) {
			return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
		}

	}

}
