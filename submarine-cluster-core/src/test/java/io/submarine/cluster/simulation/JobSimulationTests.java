package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.submarine.cluster.internal.job.JobControl.Instruction;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.job.Schedule.Cron;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Jobs under random deployments, crashes and pauses, with clocks that are minutes apart.
 * The frequent job runs with a tenth of the selected {@link Seeds}, and the other
 * scenarios run with fewer seeds.
 */
@Tag("simulation")
class JobSimulationTests {

	private static final Cron OFTEN = JobSimulation.every(Duration.ofSeconds(2));

	private static final Cron DAILY = JobSimulation.every(Duration.ofDays(1));

	private static final Cron HOURLY = JobSimulation.every(Duration.ofHours(1));

	private static final int MAX_SKEW_SECONDS = 180;

	@Test
	void eachScheduledRunStartsOnceOrIsLoggedAsMissedSkippedOrInterruptedUnderFaults() {
		forSeeds(10, JobSimulationTests::frequentJob);
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		for (long seed = 1; seed <= 2; seed++) {
			assertThat(run(seed, JobSimulationTests::frequentJob)).as("seed " + seed)
				.hasSizeGreaterThan(50)
				.isEqualTo(run(seed, JobSimulationTests::frequentJob));
		}
	}

	private static void frequentJob(JobSimulation simulation) {
		Task often = new Task("often", OFTEN,
				() -> upTo(simulation, (simulation.random.nextInt(10) > 0) ? 500 : 8_000));
		Task other = new Task("other", JobSimulation.every(Duration.ofSeconds(7)), () -> upTo(simulation, 3_000));
		int skew = simulation.random.nextBoolean() ? 3 : MAX_SKEW_SECONDS;
		// Each set of jobs has a separate election, so two election leaders compete for
		// the job that is in both sets.
		Runnable start = () -> start(simulation, skew,
				simulation.random.nextBoolean() ? List.of(often) : List.of(often, other));
		Stream.of(start, start, start).forEach(Runnable::run);
		simulation.await("a record", Duration.ofSeconds(10), () -> simulation.hasRecord("often"));
		Instant from = simulation.record("often").coveredUntil();
		simulation.cluster.refusals = simulation.random.nextBoolean() ? simulation.random.nextDouble(0.2) : 0;
		disturbAttempts(simulation);
		for (int step = 0; step < 25; step++) {
			simulation.advance(upTo(simulation, 4_000));
			disturb(simulation, start);
		}
		heal(simulation);
		// Let stopping instances finish their runs. Otherwise, a run would span the clock
		// jump.
		simulation.advance(Duration.ofSeconds(20));
		// Jump past all scheduled runs that an instance whose clock is ahead may already
		// have handled.
		simulation.jumpTo(simulation.now().plusSeconds(2L * skew));
		int before = simulation.starts("often").size();
		Instant until = simulation.now().minusSeconds(skew);
		simulation.advance(Duration.ofSeconds(100));
		assertThat(simulation.starts("often").size()).as("runs after the faults").isGreaterThan(before + 5);
		checkTimes(simulation, "often", OFTEN, from, until);
	}

	@Test
	void dailyJobIsMissedOnlyOnDaysWhenAllInstancesAreDown() {
		forSeeds(1_000, (simulation) -> {
			List<Task> tasks = List.of(new Task("daily", DAILY, () -> upTo(simulation, 5_000)),
					new Task("hourly", HOURLY));
			Runnable start = () -> start(simulation, MAX_SKEW_SECONDS, tasks);
			simulation.jumpTo(JobSimulation.BEGIN.plus(Duration.ofMinutes(30)));
			Instant from = simulation.now();
			Stream.of(start, start).forEach(Runnable::run);
			simulation.advance(Duration.ofSeconds(10));
			Set<Instant> outages = new HashSet<>();
			Instant due = from.truncatedTo(ChronoUnit.DAYS);
			for (int day = 0; day < 365; day++) {
				due = due.plus(Duration.ofDays(1));
				if (simulation.random.nextInt(30) == 0) {
					outages.add(due);
					List.copyOf(simulation.instances).forEach(Instance::kill);
					simulation.jumpTo(due.plus(Duration.ofMinutes(30)));
					Stream.of(start, start).forEach(Runnable::run);
				}
				else {
					// Timers detect a clock jump within a minute. Use the clock of the
					// oldest instance, which is the election leader.
					simulation.jumpTo(due.minus(simulation.instances.get(0).skew).minusSeconds(62));
					simulation.advance(Duration.ofSeconds(57));
					for (int step = 0; step < 3; step++) {
						simulation.advance(upTo(simulation, 4_000));
						disturb(simulation, start);
					}
					heal(simulation);
					simulation.advance(Duration.ofSeconds(20));
					simulation.jumpTo(due.plusSeconds(2L * MAX_SKEW_SECONDS));
				}
				Instant today = due;
				simulation.await("the time " + today, Duration.ofMinutes(2),
						() -> !simulation.record("daily").coveredUntil().isBefore(today));
				simulation.advance(Duration.ofSeconds(6));
			}
			simulation.advance(Duration.ofMinutes(2));
			checkTimes(simulation, "daily", DAILY, from, due);
			checkTimes(simulation, "hourly", HOURLY, from, due);
			assertThat(simulation.warnings().stream().filter((line) -> line.startsWith("Job 'daily' has missed")))
				.hasSameSizeAs(outages);
			assertThat(simulation.starts("daily")).hasSizeGreaterThan(330)
				.noneMatch((run) -> outages.contains(run.planned()));
		});
	}

	@Test
	void fixedRateAndFixedDelayJobsNeverRunEarlyUnderFaults() {
		forSeeds(25, (simulation) -> {
			Duration interval = Duration.ofSeconds(3);
			Duration work = Duration.ofMillis(700);
			List<Task> tasks = List.of(new Task("often", new Schedule.FixedRate(interval, Duration.ZERO)),
					new Task("delay", new Schedule.FixedDelay(interval, Duration.ZERO), () -> work));
			Runnable start = () -> start(simulation, 0, tasks);
			Stream.of(start, start).forEach(Runnable::run);
			disturbAttempts(simulation);
			for (int step = 0; step < 15; step++) {
				simulation.advance(upTo(simulation, 8_000));
				disturb(simulation, start);
			}
			heal(simulation);
			simulation.advance(Duration.ofSeconds(30));
			int rateRuns = simulation.starts("often").size();
			int delayRuns = simulation.starts("delay").size();
			simulation.advance(Duration.ofSeconds(30));
			assertThat(simulation.starts("often").size() - rateRuns).as("runs at a fixed rate").isBetween(9, 11);
			assertThat(simulation.starts("delay").size() - delayRuns).as("runs with a fixed delay").isBetween(7, 9);
			for (Task task : tasks) {
				List<Instant> planned = simulation.starts(task.name()).stream().map(Start::planned).sorted().toList();
				for (int i = 1; i < planned.size(); i++) {
					assertThat(planned.get(i)).as("a run of " + task.name())
						.isAfterOrEqualTo(planned.get(i - 1).plus(interval).minusMillis(1));
				}
			}
		});
	}

	@Test
	void manualRunsAndPausesSurviveFaultsAndClockCorrections() {
		forSeeds(25, (simulation) -> {
			Task often = new Task("often", OFTEN, () -> {
				simulation.failure = (simulation.random.nextInt(15) == 0) ? new IllegalStateException("failed") : null;
				if (simulation.random.nextInt(10) == 0) {
					simulation.note("the clocks are set back during a run");
					simulation.instances.forEach((instance) -> instance.setBack = instance.setBack.plusSeconds(3));
				}
				return upTo(simulation, 3_000);
			});
			Runnable start = () -> start(simulation, 3,
					simulation.random.nextBoolean() ? List.of(often) : List.of(often, new Task("other", DAILY)));
			Stream.of(start, start, start).forEach(Runnable::run);
			simulation.await("a record", Duration.ofSeconds(30), () -> simulation.hasRecord("often"));
			Instant from = simulation.record("often").coveredUntil();
			disturbAttempts(simulation);
			for (int step = 0; step < 30; step++) {
				simulation.advance(upTo(simulation, 4_000));
				Instance operator = simulation.instances.get(simulation.random.nextInt(3));
				if (!operator.scheduler.isPaused()) {
					var unused = operator.instruct("often",
							List.of(Instruction.values()).get(simulation.random.nextInt(3)));
				}
				if (simulation.random.nextInt(3) == 0) {
					disturb(simulation, start);
				}
			}
			heal(simulation);
			simulation.advance(Duration.ofSeconds(45));
			assertThat(simulation.record("often").control().requested()).as("the waiting request").isNull();
			var unused = simulation.instances.get(2).instruct("often", Instruction.RESUME);
			int before = simulation.starts("often").size();
			simulation.await("runs after the pause", Duration.ofMinutes(1),
					() -> simulation.starts("often").size() > before + 3);
			checkTimes(simulation, "often", OFTEN, from, simulation.record("often").coveredUntil());
		});
	}

	@Test
	void jobThatInstancesRegisterAndRemoveAtRandomNeitherRepeatsARunNorLosesItsPause() {
		forSeeds(25, (simulation) -> {
			Task often = new Task("often", OFTEN, () -> upTo(simulation, 3_000));
			List<Task> tasks = List.of(often, new Task("paused", OFTEN), new Task("other", DAILY));
			Runnable start = () -> start(simulation, 3, List.of());
			Stream.of(start, start, start).forEach(Runnable::run);
			Instance first = simulation.instances.get(0);
			tasks.forEach(first::register);
			simulation.await("the records", Duration.ofMinutes(1),
					() -> simulation.hasRecord("often") && simulation.hasRecord("paused"));
			Instant from = simulation.record("often").coveredUntil();
			for (int i = 0; i < 10 && !simulation.record("paused").control().paused(); i++) {
				var unused = first.instruct("paused", Instruction.PAUSE);
				simulation.advance(Duration.ofSeconds(5));
			}
			simulation.advance(Duration.ofSeconds(20));
			int beforePause = simulation.starts("paused").size();
			disturbAttempts(simulation);
			for (int step = 0; step < 40; step++) {
				simulation.advance(upTo(simulation, 3_000));
				Instance instance = simulation.instances.get(simulation.random.nextInt(3));
				Task task = tasks.get(simulation.random.nextInt(tasks.size()));
				switch (simulation.random.nextInt(5)) {
					case 0 -> disturb(simulation, start);
					case 1, 2 -> instance.remove(task.name());
					default -> {
						instance.remove(task.name());
						instance.register(task);
					}
				}
			}
			heal(simulation);
			simulation.instances.get(0).register(often);
			simulation.advance(Duration.ofSeconds(30));
			simulation.instances.forEach((instance) -> instance.remove("often"));
			simulation.advance(Duration.ofSeconds(45));
			assertThat(simulation.record("often").control().removed()).as("the mark of the removal").isTrue();
			int before = simulation.starts("often").size();
			simulation.advance(Duration.ofSeconds(10));
			assertThat(simulation.starts("often")).as("runs after the removal").hasSize(before);
			simulation.instances.get(simulation.random.nextInt(3)).register(often);
			simulation.await("runs after the registration", Duration.ofMinutes(1),
					() -> simulation.starts("often").size() > before + 3);
			checkTimes(simulation, "often", OFTEN, from, simulation.record("often").coveredUntil());
			assertThat(simulation.starts("paused")).as("runs of the paused job").hasSize(beforePause);
		});
	}

	@Test
	void interruptedRunsAreRepeatedALimitedNumberOfTimesUnderFaults() {
		AtomicInteger repetitions = new AtomicInteger();
		forSeeds(25, (simulation) -> {
			Cron cron = JobSimulation.every(Duration.ofMinutes(1));
			Task task = new Task("often", cron, () -> upTo(simulation, 25_000), 3);
			Runnable start = () -> start(simulation, 3,
					simulation.random.nextBoolean() ? List.of(task) : List.of(task, new Task("other", DAILY)));
			Stream.of(start, start, start).forEach(Runnable::run);
			simulation.await("a record", Duration.ofSeconds(30), () -> simulation.hasRecord("often"));
			Instant from = simulation.record("often").coveredUntil();
			disturbAttempts(simulation);
			for (int step = 0; step < 40; step++) {
				simulation.advance(upTo(simulation, 10_000));
				disturb(simulation, start);
			}
			heal(simulation);
			simulation.advance(Duration.ofSeconds(90));
			checkTimes(simulation, "often", cron, from, simulation.record("often").coveredUntil());
			assertThat(simulation.starts("often")).extracting(Start::planned, Start::attempt).doesNotHaveDuplicates();
			repetitions.addAndGet((int) simulation.starts("often").stream().filter((run) -> run.attempt() > 1).count());
		});
		if (!Seeds.isReplay()) {
			assertThat(repetitions).as("repetitions in all seeds").hasPositiveValue();
		}
	}

	@Test
	void hungJobsDoNotStopAnotherJob() {
		forSeeds(100, (simulation) -> {
			List<Task> tasks = List.of(new Task("often", OFTEN), new Task("hung", OFTEN, () -> Duration.ofDays(1)),
					new Task("stuck", new Schedule.FixedDelay(Duration.ofSeconds(1), Duration.ZERO),
							() -> Duration.ofDays(1)));
			Runnable start = () -> start(simulation, 0, tasks);
			Stream.of(start, start).forEach(Runnable::run);
			for (int step = 0; step < 8; step++) {
				simulation.advance(upTo(simulation, 6_000));
				disturb(simulation, start);
			}
			heal(simulation);
			simulation.advance(Duration.ofSeconds(30));
			int before = simulation.starts("often").size();
			simulation.advance(Duration.ofSeconds(20));
			assertThat(simulation.starts("often").size() - before).as("runs of the healthy job").isBetween(9, 11);
		});
	}

	@Test
	void jobThatWaitsForRunsFromAClockThatWasAheadLogsOneWarning() {
		run(1, (simulation) -> {
			Task task = new Task("often", OFTEN);
			Instance ahead = simulation.start(Duration.ofMinutes(5), 1, List.of(task));
			simulation.advance(Duration.ofSeconds(10));
			var unused = ahead.stop();
			simulation.start(task);
			simulation.advance(Duration.ofMinutes(6));
			assertThat(simulation.warnings()).singleElement().asString().contains("on a clock that was ahead");
		});
	}

	@Test
	void runOfANewScheduleIsCaughtUpIfItWasDueWhileTheOldReleaseStillRanTheJobs() {
		run(1, (simulation) -> {
			Instance old = simulation.start(new Task("job", DAILY));
			simulation.advance(Duration.ofSeconds(130));
			simulation.start(new Task("job", JobSimulation.every(Duration.ofMinutes(1))));
			simulation.advance(Duration.ofMinutes(2));
			var unused = old.stop();
			simulation.advance(Duration.ofSeconds(10));
			assertThat(simulation.starts("job")).extracting(Start::planned)
				.containsExactly(Instant.parse("2030-01-01T00:04:00Z"));
			assertThat(simulation.warnings()).isEmpty();
		});
	}

	private static void forSeeds(int share, Consumer<JobSimulation> scenario) {
		Seeds.forEach(Seeds.count(1_000) / share, (seed) -> run(seed, scenario));
	}

	private static List<String> run(long seed, Consumer<JobSimulation> scenario) {
		JobSimulation simulation = new JobSimulation(seed);
		try (simulation) {
			scenario.accept(simulation);
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s".formatted(seed, ex), ex);
		}
		finally {
			if (Seeds.isReplay()) {
				simulation.trace.forEach(System.out::println);
			}
		}
		return simulation.trace;
	}

	private static void start(JobSimulation simulation, int maxSkew, List<Task> tasks) {
		Instance instance = simulation.start(Duration.ofSeconds(simulation.random.nextInt(-maxSkew, maxSkew + 1)),
				simulation.random.nextInt(1, 3), tasks);
		instance.network.losses = (simulation.random.nextInt(4) == 0) ? simulation.random.nextDouble(0.05) : 0;
	}

	private static void disturb(JobSimulation simulation, Runnable start) {
		// Prefer the oldest instance, which is most likely to be the election leader.
		Instance instance = simulation.instances
			.get(simulation.random.nextBoolean() ? 0 : simulation.random.nextInt(simulation.instances.size()));
		Duration duration = upTo(simulation, simulation.random.nextBoolean() ? 1_500 : 12_000);
		switch (simulation.random.nextInt(11)) {
			case 0, 1 -> {
				var unused = instance.stop();
				start.run();
			}
			case 2 -> {
				instance.kill();
				start.run();
			}
			case 3 -> {
				simulation.note(instance.name + " pauses for " + duration);
				instance.scheduler.pause(duration);
			}
			case 4 -> {
				simulation.note(instance.name + " sleeps for " + duration);
				instance.scheduler.sleep(duration);
			}
			case 5 -> {
				simulation.note(instance.name + " is cut off for " + duration);
				instance.network.stall(duration);
			}
			case 6 -> {
				simulation.note("no server leads for " + duration);
				simulation.cluster.elect(duration);
			}
			case 7 -> {
				simulation.note("the responses to " + instance.name + " are late for " + duration);
				instance.network.responses.delay(upTo(simulation, 6_000), duration);
			}
			case 8 -> {
				simulation.note("the disks pause for " + duration);
				simulation.cluster.pauseDisks(duration);
			}
			case 9 -> {
				simulation.note("a server is partitioned for " + duration);
				simulation.cluster.isolate(simulation.cluster.servers.get(simulation.random.nextInt(3)), duration,
						upTo(simulation, 1_000));
			}
			default -> {
				simulation.note("a server is down for " + duration);
				simulation.cluster.crash(simulation.cluster.servers.get(simulation.random.nextInt(3)), duration,
						upTo(simulation, 2_000));
			}
		}
	}

	/**
	 * Injects faults between the steps of an attempt, which are only milliseconds apart.
	 * Without such faults, the job's lock hides mistakes in the handling of its record.
	 */
	private static void disturbAttempts(JobSimulation simulation) {
		simulation.beforeCommand = (instance, command) -> {
			if (command.hasTransaction()) {
				disturbRecordWrite(simulation, instance);
			}
		};
		simulation.onCommit = (command) -> {
			// Delayed writes arrive just after their sender has lost its lock.
			if (command.hasLeaseExpire() && simulation.random.nextBoolean()) {
				simulation.instances.forEach((instance) -> instance.network.stall(Duration.ZERO));
			}
			disturbAfterLocking(simulation, command);
		};
	}

	private static void disturbRecordWrite(JobSimulation simulation, Instance writer) {
		int choice = simulation.random.nextInt(24);
		if (choice == 0) {
			writer.network.requests.stall(Duration.ofSeconds(14));
		}
		else if (choice == 1) {
			writer.network.requests.stall(Duration.ofMillis(50));
			simulation.instances.stream()
				.filter((other) -> other != writer && !other.scheduler.isPaused())
				.forEach((other) -> other.rewriteRecord("often"));
		}
	}

	private static void disturbAfterLocking(JobSimulation simulation, Command command) {
		boolean locked = command.getPut().getKey().startsWith(Keys.TICKETS + "jobs/");
		if (!locked || simulation.random.nextInt(6) > 0) {
			return;
		}
		String ticket = command.getPut().getValue().toStringUtf8();
		Duration duration = upTo(simulation, 8_000).plusSeconds(5);
		for (Instance instance : simulation.instances) {
			boolean holder = ticket.contains('"' + instance.name + '"');
			Runnable fault = switch (simulation.random.nextInt(6) + (holder ? 0 : 6)) {
				case 0 -> () -> instance.scheduler.pause(duration);
				case 1, 2 -> () -> instance.network.requests.stall(duration);
				case 3 -> () -> instance.network.responses.stall(duration);
				// The delayed writes of an earlier holder arrive during the attempt.
				default -> () -> instance.network.stall(Duration.ZERO);
			};
			simulation.time.newLoop("fault").schedule(fault, upTo(simulation, 25));
		}
	}

	private static void heal(JobSimulation simulation) {
		simulation.cluster.refusals = 0;
		simulation.onCommit = (command) -> {
		};
		simulation.beforeCommand = (instance, command) -> {
		};
		simulation.instances.forEach((instance) -> instance.network.losses = 0);
	}

	private static void checkTimes(JobSimulation simulation, String job, Cron cron, Instant from, Instant until) {
		List<Instant> known = new ArrayList<>(simulation.starts(job)
			.stream()
			.filter((run) -> !run.manual() && run.attempt() == 1)
			.map(Start::planned)
			.toList());
		assertThat(known).as("started times of " + job).doesNotHaveDuplicates();
		known.addAll(simulation.reported(job, cron));
		Set<Instant> all = Set.copyOf(known);
		assertThat(Stream.iterate(cron.after().apply(from), (time) -> !time.isAfter(until), cron.after()::apply)
			.filter((time) -> !all.contains(time))).as("times of %s that neither started nor were reported", job)
			.isEmpty();
	}

	private static Duration upTo(JobSimulation simulation, int millis) {
		return Duration.ofMillis(simulation.random.nextInt(millis));
	}

}
