package io.submarine.cluster.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.lock.Ticket;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The jobs of this instance that share an election. The name of the election is derived
 * from the names of the jobs, so every candidate is able to run all of them, and each
 * change to the set of jobs moves this instance to a different election. Accessed only on
 * the {@link Jobs} loop, unless a method states otherwise.
 */
final class JobGroup {

	private static final Logger logger = Loggers.get(Jobs.class);

	private static final int HASH_DIGITS = 16;

	/**
	 * The shortest time between two resignations because of failed registered jobs. If
	 * the cause is not local, each of many jobs would otherwise move all jobs.
	 */
	private static final Duration YIELD_PAUSE = Duration.ofMinutes(5);

	/**
	 * Combines the registrations of a short period, which would each cause a new
	 * election.
	 */
	private static final Duration MOVE_DELAY = Duration.ofSeconds(1);

	/**
	 * Hides the short-lived leaders of the period in which the instances move to a new
	 * election one after another.
	 */
	private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

	private static final int MAX_REPORTED_NAMES = 10;

	final RunQueue queue;

	private final Jobs jobs;

	final Kind kind;

	private final JobFeed feed;

	/**
	 * The timers by job name. Several objects of one bean define jobs with the same name.
	 */
	private final NavigableMap<String, List<JobTimer>> timers = new TreeMap<>();

	/**
	 * Modified only on the loop, but read from any thread.
	 */
	private volatile @Nullable String electionName;

	private @Nullable LeaderElection election;

	/**
	 * Reports whether the current leadership is still valid. Null while this instance is
	 * not the leader of the election.
	 */
	private @Nullable BooleanSupplier leadership;

	private boolean moveScheduled;

	private @Nullable Long yieldedAt;

	private Loop.Task report = Loop.Task.DROPPED;

	private @Nullable String reportedLeader;

	private Set<String> reportedJobs = Set.of();

	JobGroup(Jobs jobs, Kind kind, int maxConcurrentRuns) {
		this.jobs = jobs;
		this.kind = kind;
		this.queue = new RunQueue(jobs, maxConcurrentRuns);
		this.feed = new JobFeed(jobs, this);
	}

	/**
	 * Returns the name of the election, or a name without candidates if this instance has
	 * not joined one. Can be called from any thread.
	 */
	String electionName() {
		return Objects.requireNonNullElse(this.electionName, TicketLocks.JOB_ELECTIONS + "none");
	}

	List<JobTimer> timers() {
		List<JobTimer> all = new ArrayList<>();
		for (List<JobTimer> named : this.timers.values()) {
			all.addAll(named);
		}
		return all;
	}

	List<JobTimer> timers(String job) {
		return this.timers.getOrDefault(job, List.of());
	}

	void add(List<JobTimer> added) {
		for (JobTimer timer : added) {
			this.timers.computeIfAbsent(timer.name(), (name) -> new ArrayList<>()).add(timer);
			timer.start();
		}
		changed(added);
	}

	void remove(List<JobTimer> removed) {
		for (JobTimer timer : removed) {
			timer.stop();
			this.timers.computeIfPresent(timer.name(),
					(name, named) -> (named.remove(timer) && named.isEmpty()) ? null : named);
		}
		changed(List.of());
	}

	/**
	 * Moves this instance to the election for the jobs that it can currently run.
	 */
	void availabilityChanged(JobTimer timer) {
		if (timers(timer.name()).contains(timer)) {
			changed(List.of(timer));
		}
	}

	private void changed(List<JobTimer> affected) {
		if (this.kind == Kind.ANNOTATED || this.timers.isEmpty()) {
			move();
		}
		else if (!this.moveScheduled) {
			this.jobs.loop.schedule(() -> {
				this.moveScheduled = false;
				move();
			}, MOVE_DELAY);
			this.moveScheduled = true;
		}
		for (JobTimer timer : affected) {
			timer.lead(this.leadership);
		}
	}

	private void move() {
		Set<String> available = new LinkedHashSet<>();
		for (JobTimer timer : timers()) {
			if (!timer.isWithdrawn()) {
				available.add(timer.name());
			}
		}
		String names = String.join("\n", available);
		String name = names.isEmpty() ? null : this.kind.prefix + Ticket.hash(names).substring(0, HASH_DIGITS);
		if (Objects.equals(name, this.electionName)) {
			return;
		}
		if (this.electionName != null) {
			this.jobs.locks.leaveElection(this.electionName);
		}
		lead(null);
		if (name == null) {
			this.reportedLeader = null;
			this.reportedJobs = Set.of();
		}
		this.electionName = name;
		this.election = (name != null) ? join(name) : null;
	}

	private LeaderElection join(String name) {
		ClusterClient client = this.jobs.client;
		JobWatchdog watchdog = new JobWatchdog(this.jobs,
				client.scheduler().newLoop("the job watchdog", client.ownTasks()));
		return this.jobs.locks.joinElection(name, (event) -> {
			this.jobs.loop.execute(() -> leadershipChanged(event));
			watchdog.leadershipChanged(event);
		});
	}

	/**
	 * Restarts the timers after a step has thrown, because that step may not have
	 * scheduled its successor.
	 */
	void recover() {
		timers().forEach((timer) -> timer.recover(this.leadership));
	}

	private void leadershipChanged(LeadershipEvent event) {
		LeaderElection present = this.election;
		if (present == null || !event.election().equals(this.electionName)) {
			return;
		}
		lead(event.leader() ? () -> present.token() == event.token() : null);
		if (this.kind == Kind.REGISTERED) {
			this.report.cancel();
			this.report = this.jobs.loop.schedule(this::reportLeader, REPORT_DELAY);
		}
		else if (!event.leader()) {
			present.leader()
				.ifPresent((leader) -> logger.info(
						"The jobs of this instance ({} in total) run on {}, which is the leader of election '{}'",
						this.timers.size(), leader, event.election()));
		}
	}

	/**
	 * Logs which instance runs the registered jobs, and which jobs are new or gone.
	 */
	private void reportLeader() {
		String leader = (this.election != null) ? this.election.leader().orElse(null) : null;
		Set<String> names = Set.copyOf(this.timers.keySet());
		if (leader == null && this.reportedLeader != null) {
			this.reportedLeader = null;
			logger.info("No instance is known to run the registered jobs of this instance at the moment");
		}
		else if (leader != null && !(leader.equals(this.reportedLeader) && names.equals(this.reportedJobs))) {
			logger.info("The registered jobs of this instance ({} in total) run on {}.{}{}", names.size(),
					(this.leadership != null) ? "this instance" : leader, difference("Added", names, this.reportedJobs),
					difference("Removed", this.reportedJobs, names));
			this.reportedLeader = leader;
			this.reportedJobs = names;
		}
	}

	private static String difference(String label, Set<String> names, Set<String> without) {
		List<String> found = names.stream().filter((name) -> !without.contains(name)).sorted().toList();
		int shown = Math.min(found.size(), MAX_REPORTED_NAMES);
		return found.isEmpty() ? "" : " %s: %s%s.".formatted(label, String.join(", ", found.subList(0, shown)),
				(shown < found.size()) ? " and " + (found.size() - shown) + " more" : "");
	}

	private void lead(@Nullable BooleanSupplier holds) {
		this.leadership = holds;
		// The schedule of a registered job can change at any time, and every
		// instance must notice if it disagrees.
		this.feed.follow(holds != null || (this.kind == Kind.REGISTERED && !this.timers.isEmpty()));
		for (JobTimer timer : timers()) {
			timer.lead(holds);
		}
	}

	/**
	 * Leaves the jobs to the next candidate, if there is one. The cause of a failed run
	 * may be local to this instance, such as an exhausted connection pool, and the job
	 * would then fail for as long as this instance remains the election leader.
	 * @return a future with whether this instance resigns, which never fails
	 */
	CompletableFuture<Boolean> yieldAfterFailure(String job) {
		// A job with only an initial delay would run again on each new leader.
		if (this.leadership == null
				|| timers().stream().anyMatch((timer) -> timer.job().schedule() instanceof Schedule.Once)) {
			return CompletableFuture.completedFuture(false);
		}
		String name = electionName();
		return this.jobs.locks.candidates(name).thenApply(this::hasSuccessor).handleAsync((found, failure) -> {
			if (this.leadership == null) {
				return false;
			}
			if (failure != null) {
				logger.warn(
						"Job '{}' has failed, but this instance keeps its jobs because it could not determine whether "
								+ "another instance can run them. It checks again if the next run fails too. Cause: {}",
						job, Callbacks.unwrap(failure).toString());
				return false;
			}
			long now = this.jobs.loop.clock().nanoTime();
			if (!found || (this.yieldedAt != null && now - this.yieldedAt < YIELD_PAUSE.toNanos())) {
				return false;
			}
			if (this.kind == Kind.REGISTERED) {
				this.yieldedAt = now;
			}
			logger.info(
					"Job '{}' has failed. This instance leaves its jobs to another instance, in case the cause is local to this instance.",
					job);
			this.jobs.locks.suspendElection(name, CompletableFuture.completedFuture(true));
			return true;
		}, this.jobs.loop);
	}

	/**
	 * Returns whether there is a next candidate whose initial delays have elapsed, so
	 * that it would not hold up the other jobs.
	 */
	private boolean hasSuccessor(List<Ticket> candidates) {
		if (candidates.size() < 2) {
			return false;
		}
		Duration waited = Duration.ofMillis(Math.max(0,
				this.jobs.loop.clock().wallMillis() - Instant.parse(candidates.get(1).since()).toEpochMilli()));
		return timers().stream().allMatch((timer) -> timer.job().schedule().initialDelay().compareTo(waited) <= 0);
	}

	/**
	 * How the jobs of a group were defined. The kinds have separate elections, so that
	 * many jobs that change often do not disturb the {@code @Scheduled} methods.
	 */
	enum Kind {

		/**
		 * The wait for a thread is shorter than the shortest cron period, so that a busy
		 * scheduler does not cause missed runs.
		 */
		ANNOTATED(TicketLocks.JOB_ELECTIONS, Duration.ofMillis(500)),

		/**
		 * The wait for a thread is very short, because a waiting attempt holds up the
		 * jobs in the {@link RunQueue}, and because that queue limits the number of
		 * threads.
		 */
		REGISTERED(TicketLocks.REGISTERED_JOB_ELECTIONS, Duration.ofMillis(10));

		/**
		 * How long an attempt waits for the task scheduler before it uses a spare thread.
		 */
		final Duration threadWait;

		private final String prefix;

		Kind(String prefix, Duration threadWait) {
			this.threadWait = threadWait;
			this.prefix = prefix;
		}

	}

}
