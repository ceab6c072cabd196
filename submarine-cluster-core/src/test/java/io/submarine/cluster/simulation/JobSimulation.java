package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.TestSettings;
import io.submarine.cluster.internal.job.Attempt;
import io.submarine.cluster.internal.job.Job;
import io.submarine.cluster.internal.job.JobControl;
import io.submarine.cluster.internal.job.JobControl.Instruction;
import io.submarine.cluster.internal.job.JobRecord;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.job.SimulatedRun;
import io.submarine.cluster.internal.lock.TicketLocks;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs instances with the real client, locks and jobs in simulated time. The clock of the
 * jobs can jump forward, so that a test does not need to simulate hours of idle
 * heartbeats.
 */
final class JobSimulation implements AutoCloseable {

	static final Instant BEGIN = Instant.parse("2030-01-01T00:00:00.500Z");

	private static final Duration LIMIT = Duration.ofSeconds(5);

	private static final Pattern REPORT = Pattern.compile(
			"Job '(.*)' (?:has missed|skips|was interrupted during) its (?:run scheduled for |\\d+ runs scheduled from )(\\S+Z)(?: to (\\S+Z))?");

	final SimulatedScheduler time;

	final RandomGenerator random;

	final SimulatedCluster cluster;

	/** The instances that have not been stopped or killed. */
	final List<Instance> instances = new ArrayList<>();

	/** Faults, runs and what the jobs have logged, each with its time. */
	final List<String> trace = new ArrayList<>();

	/** The number of commands that the cluster has committed. */
	int writes;

	/** Is notified of each committed command, so that a fault can follow immediately. */
	Consumer<Command> onCommit = (command) -> {
	};

	/** Is notified of each command before an instance sends it. */
	BiConsumer<Instance, Command> beforeCommand = (instance, command) -> {
	};

	/** The exception with which runs finish, or null if they succeed. */
	@Nullable Throwable failure;

	private final JobInvariants invariants = new JobInvariants();

	private int abandonedRuns;

	private final List<Start> starts = new ArrayList<>();

	/**
	 * Caches parsed job records by their bytes, because an awaited condition may read a
	 * record after every simulation step.
	 */
	private final Map<ByteString, JobRecord> records = new HashMap<>();

	private final ListAppender<ILoggingEvent> log = new ListAppender<>() {

		@Override
		protected void append(ILoggingEvent event) {
			super.append(event);
			note(event.getFormattedMessage());
		}

	};

	private final Logger library = (Logger) LoggerFactory.getLogger("io.submarine.cluster");

	private final @Nullable Level level = this.library.getLevel();

	private final Logger logger = (Logger) LoggerFactory.getLogger(Jobs.class);

	private Duration jumped = Duration.ZERO;

	private int started;

	JobSimulation(long seed) {
		this.time = new SimulatedScheduler(seed);
		this.random = this.time.newRandom();
		this.cluster = new SimulatedCluster(this.time, (batch, applied) -> {
			this.writes += batch.getCommandsCount();
			this.invariants.committed(applied.state());
			batch.getCommandsList().forEach(this.onCommit);
		});
		this.library.setLevel(Level.OFF);
		this.logger.setLevel(Level.INFO);
		this.logger.setAdditive(false);
		this.logger.addAppender(this.log);
		this.log.start();
	}

	@Override
	public void close() {
		this.logger.detachAppender(this.log);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
		this.library.setLevel(this.level);
	}

	/** Returns a cron schedule that fires at every multiple of the period. */
	static Schedule.Cron every(Duration period) {
		long seconds = period.toSeconds();
		return new Schedule.Cron("every " + period,
				(after) -> Instant.ofEpochSecond((after.getEpochSecond() / seconds + 1) * seconds));
	}

	/** Returns the current simulated time without any clock skew. */
	Instant now() {
		return BEGIN.plus(this.time.elapsed()).plus(this.jumped);
	}

	void note(String event) {
		this.trace.add(now() + ": " + event);
	}

	void jumpTo(Instant later) {
		this.jumped = this.jumped.plus(Duration.between(now(), later));
	}

	void advance(Duration duration) {
		this.time.advance(duration);
	}

	void await(String what, Duration limit, BooleanSupplier condition) {
		History.require(this.time.advance(limit, condition), "not in time", what);
	}

	Instance start(Duration skew, int threads, List<Task> tasks) {
		Instance instance = new Instance("i" + ++this.started, skew, threads, tasks);
		this.instances.add(instance);
		note(instance.name + " starts, with a clock that is off by " + skew);
		return instance;
	}

	/**
	 * Kills all instances, and restores a backup as an operator does.
	 */
	void restore(ClusterState backup) {
		List.copyOf(this.instances).forEach(Instance::kill);
		this.cluster.replaceData(backup, Duration.ofSeconds(1));
		this.invariants.restored(this.cluster.committed());
	}

	Instance start(Task... tasks) {
		return start(Duration.ZERO, 1, List.of(tasks));
	}

	List<Start> starts(String job) {
		return this.starts.stream().filter((start) -> start.job().equals(job)).toList();
	}

	JobRecord record(String job) {
		return this.records.computeIfAbsent(this.cluster.committed().get(Keys.JOBS + job).getValue(),
				(value) -> JobRecord.parse(value.toByteArray()));
	}

	boolean hasRecord(String job) {
		return this.cluster.committed().get(Keys.JOBS + job) != null;
	}

	List<String> warnings() {
		return this.log.list.stream()
			.filter((event) -> event.getLevel().isGreaterOrEqual(Level.WARN))
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
	}

	/**
	 * Returns the scheduled runs that the log reports as missed, skipped or interrupted.
	 */
	List<Instant> reported(String job, Schedule.Cron cron) {
		List<Instant> times = new ArrayList<>();
		for (ILoggingEvent event : this.log.list) {
			Matcher report = REPORT.matcher(event.getFormattedMessage());
			if (report.lookingAt() && report.group(1).equals(job)) {
				Instant last = Instant.parse(report.group((report.group(3) != null) ? 3 : 2));
				Stream.iterate(Instant.parse(report.group(2)), (each) -> !each.isAfter(last), cron.after()::apply)
					.forEach(times::add);
			}
		}
		return times;
	}

	record Task(String name, Schedule schedule, Supplier<Duration> duration, int maxAttempts) {

		Task(String name, Schedule schedule, Supplier<Duration> duration) {
			this(name, schedule, duration, 1);
		}

		Task(String name, Schedule schedule) {
			this(name, schedule, () -> Duration.ofMillis(50));
		}

	}

	record Start(String job, Instant planned, Instant at, String instance, boolean manual, int attempt) {
	}

	final class Instance {

		final String name;

		final Duration skew;

		final SimulatedScheduler scheduler = JobSimulation.this.time.newProcess();

		final SimulatedNetwork network;

		private final Loop loop = this.scheduler.newLoop("application");

		private final RoutedClusterClient client;

		private final TicketLocks locks;

		final Jobs jobs;

		/** How far the clock has been set back. */
		Duration setBack = Duration.ZERO;

		/** The runs that are waiting for a free thread. */
		private final Queue<Runnable> waiting = new ArrayDeque<>();

		private final Map<String, Job> registered = new HashMap<>();

		private final List<SimulatedRun> runs = new ArrayList<>();

		private int freeThreads;

		Instance(String name, Duration skew, int threads, List<Task> tasks) {
			this.name = name;
			this.skew = skew;
			this.freeThreads = threads;
			SimulatedCluster servers = JobSimulation.this.cluster;
			this.network = new SimulatedNetwork(servers, this.loop, JobSimulation.this.time);
			this.network.beforeRequest = (request) -> JobSimulation.this.beforeCommand.accept(this,
					request.getCommand());
			this.client = new RoutedClusterClient(TestSettings
				.of(SimulatedCluster.NAME, name, servers.servers.stream().map((server) -> server.address).toList())
				.sessionTtl(Duration.ofSeconds(this.network.random.nextBoolean() ? 9 : 30))
				.build(), this.network, null, this.scheduler);
			this.locks = new TicketLocks(this.client, () -> name, Duration.ofSeconds(9), LIMIT, (event) -> {
			});
			this.jobs = new Jobs(this.client, this.locks, () -> name, LIMIT, Duration.ofMinutes(15),
					Duration.ofMinutes(15), 8);
			this.client.start();
			this.locks.joinElections();
			this.jobs.add(tasks.stream().map(this::job).toList());
		}

		private Job job(Task task) {
			return new Job(task.name(), task.schedule(), () -> now().plus(this.skew).minus(this.setBack), (attempt) -> {
				this.waiting.add(() -> begin(task, attempt, () -> {
					this.freeThreads++;
					takeThread();
				}));
				attempt.ifSchedulerIsBusy(() -> begin(task, attempt, () -> {
				}));
				takeThread();
			}, task.maxAttempts());
		}

		/** Registers a job in code, or changes its schedule. */
		void register(Task task) {
			note(this.name + " registers '" + task.name() + "' with " + task.schedule());
			Job job = job(task);
			Job previous = this.registered.put(task.name(), job);
			if (previous != null) {
				this.jobs.replace(previous, job);
			}
			else {
				this.jobs.register(job);
			}
		}

		void remove(String job) {
			Job removed = this.registered.remove(job);
			if (removed != null) {
				note(this.name + " removes '" + job + "'");
				this.jobs.remove(List.of(removed));
				this.jobs.markRemoved(job, removed.clock());
			}
		}

		private void begin(Task task, Attempt attempt, Runnable releaseThread) {
			var unused = SimulatedRun.begin(attempt)
				.whenComplete((run, failure) -> begun(task, run.orElse(null), releaseThread));
		}

		CompletableFuture<JobRecord> instruct(String job, Instruction instruction) {
			note(this.name + " submits " + instruction + " for '" + job + "'");
			JobSimulation.this.invariants.submitted();
			return new JobControl(this.jobs, "application").submit(job, instruction);
		}

		private void takeThread() {
			if (this.freeThreads > 0 && !this.waiting.isEmpty()) {
				this.freeThreads--;
				this.loop.execute(this.waiting.remove());
			}
		}

		private void begun(Task task, @Nullable SimulatedRun run, Runnable releaseThread) {
			try {
				if (run != null) {
					JobSimulation.this.invariants.started(task.name(), run);
					this.runs.add(run);
					History.require(run.number() <= task.maxAttempts() + JobSimulation.this.abandonedRuns,
							"a run has too many attempts", run);
					History.require(!run.planned().isAfter(now().plus(this.skew)), "a run starts early", run);
				}
				this.loop.execute(() -> work(task, run, releaseThread));
			}
			catch (AssertionError ex) {
				// The future that has called this method would swallow the error.
				this.loop.execute(() -> {
					throw ex;
				});
			}
		}

		/**
		 * Rewrites the record of a job with the same content but different bytes, as
		 * another version of the library might. Pending conditional writes then fail.
		 */
		void rewriteRecord(String job) {
			Entry entry = JobSimulation.this.cluster.committed().get(Keys.JOBS + job);
			if (entry != null) {
				Put.Builder put = Put.newBuilder()
					.setKey(entry.getKey())
					.setValue(entry.getValue().concat(ByteString.copyFromUtf8(" ")))
					.setExpectedVersion(entry.getVersion());
				var unused = this.client.write("rewrite",
						Command.newBuilder().setReservedKeys(true).setPut(put).build(), LIMIT);
			}
		}

		private void work(Task task, @Nullable SimulatedRun run, Runnable releaseThread) {
			if (run != null) {
				JobSimulation.this.starts
					.add(new Start(task.name(), run.planned(), now(), this.name, run.manual(), run.number()));
				note(this.name + " runs '" + task.name() + "' for " + run.planned());
			}
			this.loop.schedule(() -> {
				if (run != null) {
					note(this.name + " has run '" + task.name() + "'");
					JobSimulation.this.invariants.ended(run);
					this.runs.remove(run);
					run.end(JobSimulation.this.failure);
				}
				releaseThread.run();
			}, (run != null) ? task.duration().get() : Duration.ZERO);
		}

		/** Returns this instance's metric of missed runs, by cause. */
		Map<Jobs.Cause, Long> missed() {
			Map<Jobs.Cause, Long> counts = new HashMap<>();
			this.jobs.observe((job, cause, count) -> counts.merge(cause, count.getAsLong(), Long::sum));
			return counts;
		}

		/** Shuts down this instance gracefully, after its current runs have finished. */
		CompletableFuture<?> stop() {
			note(this.name + " stops");
			JobSimulation.this.instances.remove(this);
			return CompletableFuture.allOf(this.locks.resign(), this.jobs.runsEnded()).thenRun(this::kill);
		}

		/** Stops like an application whose shutdown timeout has elapsed. */
		void stopWithoutWaiting() {
			note(this.name + " stops without waiting");
			JobSimulation.this.instances.remove(this);
			JobSimulation.this.abandonedRuns += this.runs.size();
			this.runs.forEach(JobSimulation.this.invariants::ended);
			var unused = this.locks.resign().thenCompose((resigned) -> this.jobs.abandonRuns()).thenRun(this::kill);
		}

		void kill() {
			note(this.name + " ends");
			JobSimulation.this.instances.remove(this);
			this.scheduler.pause(Duration.ofDays(3_650));
			this.network.breakConnections();
		}

	}

}
