package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.job.Jobs.Cause;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests when jobs run, using a simulated clock. */
class JobTimesTests {

	private static final Instant ONE = Instant.parse("2030-01-01T01:00:00Z");

	private static final Task HOURLY = new Task("job", JobSimulation.every(ofHours(1)));

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	/** Starts an instance and gives it enough time to take over the jobs. */
	private Instance start(Task... tasks) {
		Instance instance = this.simulation.start(tasks);
		this.simulation.advance(ofSeconds(15));
		return instance;
	}

	private void stop(Instance instance) {
		CompletableFuture<?> stopped = instance.stop();
		this.simulation.await("a stop", ofMinutes(5), stopped::isDone);
	}

	private List<Instant> planned() {
		return this.simulation.starts("job").stream().map(Start::planned).toList();
	}

	private Duration betweenRuns(int first) {
		List<Start> starts = this.simulation.starts("job");
		return Duration.between(starts.get(first).at(), starts.get(first + 1).at());
	}

	@Test
	void missedRunIsCaughtUpWithinMaxDelayEvenIfTheJobHasNeverRun() {
		stop(start(HOURLY));
		this.simulation.jumpTo(ONE.plus(ofMinutes(14)));
		start(HOURLY);
		assertThat(planned()).containsExactly(ONE);
		assertThat(this.simulation.warnings()).isEmpty();
		assertThat(this.simulation.record("job").run().outcome()).isEqualTo(Outcome.SUCCEEDED);
		assertThat(this.simulation.record("job").next()).isEqualTo(ONE.plus(ofHours(1)));
	}

	@Test
	void runOverdueByMoreThanMaxDelayIsSkippedAndReportedOnce() {
		stop(start(HOURLY));
		this.simulation.jumpTo(ONE.plus(ofMinutes(16)));
		stop(start(HOURLY));
		start(HOURLY);
		assertThat(planned()).isEmpty();
		assertThat(this.simulation.warnings()).singleElement()
			.asString()
			.contains("has missed its run scheduled for " + ONE, "submarine.cluster.jobs.max-delay");
		assertThat(this.simulation.record("job").missed()).isOne();
	}

	@Test
	void onlyTheLatestOfMillionsOfMissedRunsIsCaughtUp() {
		Task task = new Task("job", JobSimulation.every(ofSeconds(1)));
		stop(start(task));
		int before = planned().size();
		Instant back = ONE.plus(Duration.ofDays(25));
		this.simulation.jumpTo(back);
		start(task);
		assertThat(planned().get(before)).isEqualTo(back);
		assertThat(this.simulation.warnings()).singleElement()
			.asString()
			.contains("10000 or more runs", "to " + back.minusSeconds(1));
	}

	@Test
	void runInterruptedByACrashIsReportedAndNotRetried() {
		Task slow = new Task("job", HOURLY.schedule(), () -> ofMinutes(10));
		Instance leader = start(slow);
		start(slow);
		this.simulation.jumpTo(ONE);
		this.simulation.advance(ofMinutes(1));
		leader.kill();
		this.simulation.advance(ofSeconds(15));
		assertThat(planned()).containsExactly(ONE);
		assertThat(this.simulation.record("job").run().outcome()).isEqualTo(Outcome.INTERRUPTED);
		assertThat(this.simulation.warnings()).singleElement().asString().contains("interrupted", leader.name);
	}

	@Test
	void interruptedRunIsCountedOnceByTheInstanceThatTakesOver() {
		Task slow = new Task("job", new Schedule.FixedRate(ofHours(1), Duration.ZERO), () -> ofMinutes(10));
		start(slow).kill();
		Instance next = start(slow);
		stop(next);
		assertThat(next.missed()).containsEntry(Cause.INTERRUPTED, 1L).containsEntry(Cause.LATE, 0L);
		assertThat(start(slow).missed()).containsEntry(Cause.INTERRUPTED, 0L);
	}

	@Test
	void runsDueDuringAnotherRunAreSkippedAndLoggedButNotCountedAsMissed() {
		start(new Task("job", JobSimulation.every(ofMinutes(1)), () -> ofSeconds(150)));
		this.simulation.advance(ofMinutes(4));
		assertThat(planned()).map(Instant::toString).containsExactly("2030-01-01T00:01:00Z", "2030-01-01T00:04:00Z");
		assertThat(this.simulation.trace).filteredOn((event) -> event.contains("skips"))
			.singleElement()
			.asString()
			.endsWith(
					"2 runs scheduled from 2030-01-01T00:02:00Z to 2030-01-01T00:03:00Z because the previous run was still in progress");
		assertThat(this.simulation.warnings()).isEmpty();
		assertThat(this.simulation.record("job").missed()).isZero();
	}

	@Test
	void jobRecordExpiresThirtyDaysAfterTheNextScheduledRun() {
		start(new Task("job", new Schedule.FixedRate(Duration.ofDays(100), Duration.ZERO)));
		long expiry = this.simulation.cluster.committed().get(Keys.JOBS + "job").getExpiresAtMillis();
		// Convert the expiry time, because the simulated servers and the jobs use
		// different clocks.
		Instant end = this.simulation.now().plusMillis(expiry - this.simulation.time.clock().wallMillis());
		assertThat(Duration.between(this.simulation.record("job").next(), end)).isCloseTo(Duration.ofDays(30),
				ofSeconds(1));
	}

	@Test
	void eachRunNeedsFourWritesRegardlessOfTheNumberOfInstances() {
		Task task = new Task("job", new Schedule.FixedRate(ofMinutes(1), Duration.ZERO));
		for (int instances = 1; instances <= 3; instances++) {
			start(task);
			int runs = planned().size();
			int writes = this.simulation.writes;
			this.simulation.advance(ofMinutes(5));
			assertThat(planned()).hasSize(runs + 5);
			assertThat(this.simulation.writes - writes).as("writes with %s instances", instances).isEqualTo(5 * 4);
		}
	}

	@Test
	void longRunDuringShutdownDoesNotDelayTheHandoverOfOtherJobs() {
		Task slow = new Task("slow", new Schedule.FixedDelay(ofSeconds(1), Duration.ZERO), () -> ofMinutes(1));
		Task quick = new Task("job", JobSimulation.every(ofSeconds(1)));
		Instance leader = this.simulation.start(Duration.ZERO, 2, List.of(slow, quick));
		this.simulation.advance(ofSeconds(5));
		Instance next = start(slow, quick);
		CompletableFuture<?> stopped = leader.stop();
		this.simulation.advance(ofSeconds(30));
		assertThat(stopped).isNotDone();
		assertThat(planned()).hasSize(50).doesNotHaveDuplicates();
		assertThat(this.simulation.starts("slow")).hasSize(1);
		this.simulation.advance(ofSeconds(15));
		assertThat(stopped).isDone();
		assertThat(this.simulation.starts("slow")).extracting(Start::instance).containsExactly(leader.name, next.name);
		assertThat(this.simulation.warnings()).isEmpty();
	}

	@Test
	void hungJobIsReportedAndDoesNotBlockAnotherJob() {
		Instance instance = start(
				new Task("hangs", new Schedule.FixedRate(ofMinutes(1), Duration.ZERO), () -> ofHours(9)),
				new Task("job", new Schedule.FixedRate(ofMinutes(1), ofSeconds(5))));
		this.simulation.advance(ofMinutes(14));
		assertThat(planned()).hasSize(15);
		assertThat(instance.jobs.running("hangs")).isBetween(ofMinutes(14), ofMinutes(15));
		assertThat(instance.jobs.overdue("hangs")).isBetween(ofMinutes(13), ofMinutes(14));
		assertThat(instance.jobs.running("job")).isZero();
		assertThat(instance.jobs.overdue("job")).isZero();
		assertThat(this.simulation.warnings()).isEmpty();
		this.simulation.advance(ofMinutes(3));
		assertThat(this.simulation.warnings()).singleElement()
			.asString()
			.contains("'hangs' has been running for more than 900 s");
	}

	@Test
	void fixedRateScheduleContinuesAcrossDeploymentsWithoutExtraRuns() {
		Task task = new Task("job", new Schedule.FixedRate(ofMinutes(1), ofSeconds(10)));
		stop(start(task));
		stop(start(task));
		Instance third = start(task);
		this.simulation.advance(ofSeconds(30));
		assertThat(planned()).hasSize(2);
		assertThat(betweenRuns(0)).isCloseTo(ofMinutes(1), Duration.ofMillis(200));
		stop(third);
		this.simulation.jumpTo(ONE);
		start(task);
		assertThat(planned()).hasSize(3);
		assertThat(planned().get(2)).as("after the initial delay").isAfterOrEqualTo(ONE.plusSeconds(10));
	}

	@Test
	void fixedDelayIsMeasuredFromTheEndOfThePreviousRunOnAnotherInstance() {
		Task task = new Task("job", new Schedule.FixedDelay(ofSeconds(40), Duration.ZERO), () -> ofSeconds(20));
		stop(start(task));
		start(task);
		this.simulation.advance(ofSeconds(30));
		assertThat(betweenRuns(0)).isCloseTo(ofMinutes(1), Duration.ofMillis(200));
	}

	@Test
	void fixedDelayJobIsNotPostponedWhenTheClockOfTheNewInstanceIsBehind() {
		Task task = new Task("job", new Schedule.FixedDelay(ofSeconds(10), Duration.ZERO));
		stop(start(task));
		this.simulation.start(ofMinutes(-5), 1, List.of(task));
		this.simulation.advance(ofSeconds(25));
		assertThat(planned()).hasSize(4);
	}

	@Test
	void cronJobStillRunsWhenTheClockOfThePreviousInstanceWasFarAhead() {
		Instance wrong = this.simulation.start(Duration.ofDays(400), 1, List.of(HOURLY));
		this.simulation.advance(ofSeconds(5));
		stop(wrong);
		start(HOURLY);
		this.simulation.jumpTo(ONE);
		this.simulation.advance(ofMinutes(1));
		assertThat(planned()).containsExactly(ONE);
		assertThat(this.simulation.warnings()).singleElement().asString().contains("Check the clocks");
	}

	@Test
	void cronJobKeepsRunningWhenTheClockOfTheElectionLeaderIsSetBackByMoreThanMaxDelay() {
		Instance instance = start(new Task("job", JobSimulation.every(ofMinutes(1))));
		instance.setBack = ofHours(1);
		this.simulation.advance(ofMinutes(5));
		assertThat(planned()).hasSizeGreaterThanOrEqualTo(3);
		assertThat(this.simulation.record("job").missed()).isZero();
		assertThat(this.simulation.warnings()).singleElement().asString().contains("Check the clocks");
	}

	@Test
	void changedScheduleDoesNotCatchUpOrReportRunsFromBeforeTheChange() {
		stop(start(HOURLY));
		this.simulation.jumpTo(ONE.minus(ofMinutes(29)));
		start(new Task("job", JobSimulation.every(ofMinutes(10))));
		assertThat(planned()).isEmpty();
		assertThat(this.simulation.warnings()).isEmpty();
		assertThat(this.simulation.record("job").next()).isEqualTo(ONE.minus(ofMinutes(20)));
	}

	@Test
	void warningIsLoggedWhenInstancesRunTheSameJobOnDifferentSchedules() {
		start(HOURLY);
		start(new Task("job", JobSimulation.every(ofMinutes(7))), new Task("added", JobSimulation.every(ofHours(1))));
		this.simulation.jumpTo(ONE);
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.warnings()).anyMatch((warning) -> warning.contains("returns to the schedule"));
	}

	@Test
	void jobDefinedOnOnlyOneInstanceRunsOnThatInstance() {
		Task own = new Task("own", new Schedule.FixedRate(ofHours(1), Duration.ZERO));
		start(HOURLY);
		Instance worker = start(HOURLY, own);
		this.simulation.jumpTo(ONE);
		this.simulation.advance(ofMinutes(1));
		assertThat(planned()).containsExactly(ONE);
		assertThat(this.simulation.starts("own")).isNotEmpty().allMatch((run) -> run.instance().equals(worker.name));
	}

	@Test
	void oneTimeTaskRunsOnceOnEachInstanceThatTakesOverTheJobs() {
		Task once = new Task("job", new Schedule.Once(ofSeconds(1)));
		Instance first = start(once);
		Instance second = start(once);
		stop(first);
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.starts("job")).extracting(Start::instance).containsExactly(first.name, second.name);
	}

}
