package io.submarine.cluster.simulation;

import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.job.JobControl.Instruction;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests manual runs, pauses, disabled jobs and the history in simulated time. */
class JobControlTests {

	private static final Instant ONE = Instant.parse("2030-01-01T01:00:00Z");

	private static final Task HOURLY = new Task("job", JobSimulation.every(ofHours(1)));

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	@Test
	void manualRunStartsPromptlyAndDoesNotShiftTheSchedule() {
		start(new Task("job", new Schedule.FixedRate(ofHours(1), Duration.ZERO)));
		Instant next = job().nextRun();
		Instance operator = start();
		for (int i = 0; i < 12; i++) {
			instruct(operator, Instruction.RUN);
		}
		assertThat(runs()).hasSize(13).filteredOn(Start::manual).hasSize(12);
		assertThat(job().nextRun()).isEqualTo(next);
	}

	@Test
	void pauseAndManualRunRequestsWaitForTheCurrentRunAndPreserveItsOutcome() {
		Instance instance = start(
				new Task("job", new Schedule.FixedDelay(ofSeconds(1), Duration.ZERO), () -> ofSeconds(30)));
		List.of(Instruction.PAUSE, Instruction.RUN, Instruction.RUN).forEach((each) -> instruct(instance, each));
		assertThat(runs()).hasSize(1);
		assertThat(instance.jobs.overdue("job")).isZero();
		this.simulation.advance(ofMinutes(2));
		assertThat(runs()).extracting(Start::manual).containsExactly(false, true);
		assertThat(job().history()).extracting(JobRun::outcome).containsOnly(Outcome.SUCCEEDED);
		assertNothingMissed();
	}

	@Test
	void manualRunRequestWaitsUntilAnInstanceWithTheJobStarts() {
		stop(start(HOURLY));
		instruct(start(), Instruction.RUN);
		start(HOURLY);
		assertThat(runs()).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 140 })
	void jobStaysPausedAcrossADeploymentAndSkippedRunsAreNotCountedAsMissed(int minutes) {
		Instance old = start(HOURLY);
		instruct(old, Instruction.PAUSE);
		stop(old);
		this.simulation.jumpTo(ONE.plus(ofMinutes(minutes)));
		start(HOURLY);
		instruct(this.simulation.start(ofMinutes(-5), 1, List.of(HOURLY)), Instruction.RESUME);
		assertThat(runs()).isEmpty();
		assertNothingMissed();
		this.simulation.jumpTo(job().nextRun());
		this.simulation.advance(ofMinutes(1));
		assertThat(runs()).hasSize(1);
	}

	@Test
	void recordOfAPausedJobIsKeptBeyondTheNormalRetentionPeriod() {
		instruct(start(HOURLY), Instruction.PAUSE);
		assertThat(this.simulation.cluster.committed().get(Keys.JOBS + "job").getExpiresAtMillis()
				- this.simulation.time.clock().wallMillis())
			.isGreaterThan(Duration.ofDays(3_000).toMillis());
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 140 })
	void runsOfADisabledJobAreNeitherCaughtUpNorCountedAsMissed(int minutes) {
		Instance old = start(HOURLY);
		Instance disabled = startDisabled();
		assertThat(job().disabled()).isFalse();
		stop(old);
		assertThat(job().disabled()).isTrue();
		CompletableFuture<?> request = disabled.instruct("job", Instruction.RUN);
		this.simulation.advance(ofSeconds(1));
		assertThat(request).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("is disabled");
		this.simulation.jumpTo(ONE.plus(ofMinutes(minutes)));
		start(HOURLY);
		assertThat(runs()).isEmpty();
		assertThat(job().disabled()).isFalse();
		assertNothingMissed();
	}

	@Test
	void missedRunIsCaughtUpAfterAFailoverEvenIfOneInstanceHasTheJobDisabled() {
		startDisabled();
		this.simulation.jumpTo(ONE.minusSeconds(23));
		Instance leader = start(HOURLY);
		start(HOURLY);
		leader.kill();
		this.simulation.advance(ofSeconds(20));
		assertThat(runs()).extracting(Start::planned).containsExactly(ONE);
	}

	@Test
	void everyCaughtUpRunIsLogged() {
		Task rate = new Task("rate", new Schedule.FixedRate(ofHours(1), Duration.ZERO));
		stop(start(HOURLY, rate));
		assertThat(this.simulation.trace).noneMatch((line) -> line.contains("catching up"));
		this.simulation.jumpTo(ONE.plus(ofMinutes(5)));
		start(HOURLY, rate);
		assertThat(this.simulation.trace)
			.filteredOn((line) -> line.contains("is catching up its run scheduled for 2030-01-01T01:00"))
			.hasSize(2);
	}

	@Test
	void historyIsBoundedAndKeepsTheLastFailure() {
		this.simulation.failure = new UndeclaredThrowableException(
				new IOException("x" + "\uD83D\uDE00".repeat(100_000)));
		start(new Task("job", JobSimulation.every(ofSeconds(1))));
		this.simulation.failure = null;
		this.simulation.advance(ofSeconds(20));
		assertThat(job().history()).hasSize(10).extracting(JobRun::outcome).containsOnly(Outcome.SUCCEEDED);
		assertThat(job().lastFailure().failure()).isEqualTo("java.io.IOException");
		assertThat(job().lastFailure().message()).hasSize(500);
		assertThat(job().lastFailure().duration()).isBetween(Duration.ofMillis(50), ofSeconds(1));
		assertNothingMissed();
	}

	private Instance start(Task... tasks) {
		Instance instance = this.simulation.start(tasks);
		this.simulation.advance(ofSeconds(10));
		return instance;
	}

	private Instance startDisabled() {
		Instance instance = start();
		instance.jobs.addDisabled("job", this.simulation::now);
		this.simulation.advance(ofSeconds(10));
		return instance;
	}

	private void stop(Instance instance) {
		CompletableFuture<?> stopped = instance.stop();
		this.simulation.advance(ofSeconds(10));
		assertThat(stopped).isCompleted();
	}

	private void instruct(Instance instance, Instruction instruction) {
		CompletableFuture<?> stored = instance.instruct("job", instruction);
		this.simulation.advance(ofSeconds(1));
		assertThat(stored).isCompleted();
	}

	private JobInfo job() {
		return this.simulation.record("job").toInfo();
	}

	private List<Start> runs() {
		return this.simulation.starts("job");
	}

	private void assertNothingMissed() {
		assertThat(job().missed()).isZero();
		assertThat(this.simulation.warnings()).isEmpty();
	}

}
