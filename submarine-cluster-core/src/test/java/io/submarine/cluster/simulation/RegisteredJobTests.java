package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.job.JobControl.Instruction;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests jobs that instances register, reschedule and remove at different moments. */
class RegisteredJobTests {

	private static final Task OFTEN = new Task("job", JobSimulation.every(ofSeconds(10)));

	private static final Task DAILY = new Task("job", JobSimulation.every(Duration.ofDays(1)));

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	private final Instance first = this.simulation.start();

	private final Instance second = this.simulation.start();

	@Test
	void jobRunsOnTheOnlyInstanceThatHasRegisteredIt() {
		registerInTurn(new Task("other", DAILY.schedule()));
		this.second.register(OFTEN);
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.starts("job")).extracting(Start::instance).hasSize(6).containsOnly(this.second.name);
	}

	@Test
	void jobThatOneInstanceRemovesContinuesWithoutAGapAndCausesAWarning() {
		registerInTurn(OFTEN);
		this.first.remove("job");
		this.simulation.advance(ofMinutes(6));
		assertThat(this.simulation.starts("job")).extracting(Start::planned).hasSize(36).doesNotHaveDuplicates();
		assertThat(this.simulation.warnings()).singleElement().asString().contains("still registered on another");
	}

	@Test
	void runsDueWhileNoInstanceHasTheJobAreNeitherCaughtUpNorMissed() {
		registerInTurn(OFTEN);
		removeInTurn();
		this.simulation.advance(ofMinutes(10));
		Instant registered = this.simulation.now();
		registerInTurn(OFTEN);
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.starts("job")).isNotEmpty().allMatch((run) -> run.planned().isAfter(registered));
		assertThat(this.simulation.record("job").missed()).isZero();
		assertThat(this.simulation.warnings()).isEmpty();
	}

	@Test
	void registeringAJobAgainDoesNotRepeatItsRun() {
		Task hourly = new Task("job", new Schedule.FixedRate(Duration.ofHours(1), Duration.ZERO));
		registerInTurn(hourly);
		removeInTurn();
		registerInTurn(hourly);
		assertThat(this.simulation.starts("job")).hasSize(1);
	}

	@Test
	void pauseSurvivesARemovalButTheRecordOfARemovedJobExpires() {
		registerInTurn(OFTEN);
		var unused = this.first.instruct("job", Instruction.PAUSE);
		removeInTurn();
		assertThat(retention()).isLessThan(Duration.ofDays(31));
		registerInTurn(OFTEN);
		this.simulation.advance(ofMinutes(1));
		assertThat(this.simulation.starts("job")).isEmpty();
		assertThat(retention()).isGreaterThan(Duration.ofDays(3_000));
	}

	@Test
	void metersOfARemovedJobDisappear() {
		registerInTurn(OFTEN);
		removeInTurn();
		assertThat(this.first.missed()).isNotEmpty();
		this.simulation.advance(ofMinutes(6));
		assertThat(this.first.missed()).isEmpty();
	}

	@Test
	void newScheduleAppliesImmediatelyAndCatchesUpNothing() {
		registerInTurn(DAILY);
		this.simulation.advance(ofMinutes(10));
		Instant changed = this.simulation.now();
		registerInTurn(OFTEN);
		this.simulation.advance(ofMinutes(10));
		assertThat(this.simulation.starts("job")).hasSize(60).allMatch((run) -> run.planned().isAfter(changed));
		assertThat(this.simulation.warnings()).isEmpty();
	}

	@Test
	void runContinuesWhileItsScheduleChanges() {
		registerInTurn(new Task("job", new Schedule.FixedRate(Duration.ofHours(1), Duration.ZERO), () -> ofMinutes(1)));
		registerInTurn(OFTEN);
		assertThat(this.first.jobs.running("job")).isPositive();
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.record("job").runs()).hasSizeGreaterThan(3)
			.allMatch((run) -> run.outcome() == Outcome.SUCCEEDED);
		assertThat(this.simulation.warnings()).isEmpty();
	}

	@Test
	void scheduleThatChangesOnlyOnAnInstanceThatDoesNotRunTheJobCausesAWarning() {
		registerInTurn(DAILY);
		this.second.register(OFTEN);
		this.simulation.advance(ofMinutes(6));
		assertThat(this.simulation.warnings()).singleElement()
			.asString()
			.contains("another instance runs the job with the schedule 'cron every PT24H'");
	}

	@Test
	void scheduleThatChangesOnlyOnTheInstanceThatRunsTheJobCausesOneWarning() {
		registerInTurn(DAILY);
		this.simulation.advance(ofMinutes(6));
		this.first.register(OFTEN);
		this.simulation.advance(ofMinutes(12));
		assertThat(this.simulation.warnings()).singleElement()
			.asString()
			.contains("another instance runs the job with the schedule 'cron every PT10S'");
	}

	@Test
	void hungRunsDelayOtherJobsOnlyUntilTheLongRunThreshold() {
		for (int i = 0; i < 8; i++) {
			this.first.register(new Task("hung-" + i, OFTEN.schedule(), () -> Duration.ofDays(1)));
		}
		this.simulation.advance(ofSeconds(15));
		this.first.register(OFTEN);
		this.simulation.advance(ofMinutes(14));
		assertThat(this.simulation.starts("job")).isEmpty();
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.starts("job")).hasSizeGreaterThan(3);
		assertThat(this.simulation.warnings()).filteredOn((line) -> line.contains("max-concurrent-runs"))
			.satisfiesExactly((late) -> assertThat(late).contains("s late"),
					(missed) -> assertThat(missed).contains("has missed"));
	}

	@Test
	void everyJobGetsItsTurnUnderOverloadAlthoughTheSetOfJobsKeepsChanging() {
		List<Task> tasks = IntStream.range(10, 70)
			.mapToObj((i) -> new Task("job-" + i, OFTEN.schedule(), () -> ofSeconds(9)))
			.toList();
		tasks.forEach(this.first::register);
		for (int i = 0; i < 12; i++) {
			this.simulation.advance(ofSeconds(20));
			this.first.register(new Task("new-" + i, DAILY.schedule()));
		}
		assertThat(tasks).allMatch((task) -> this.simulation.starts(task.name()).size() >= 2);
	}

	@Test
	void manyFailingJobsMoveOnlyOnceFromEachInstance() {
		this.simulation.failure = new IllegalStateException("the database is down");
		for (Instance instance : List.of(this.first, this.second)) {
			IntStream.range(0, 50)
				.forEach((i) -> instance.register(new Task("job-" + i, JobSimulation.every(ofMinutes(1)))));
		}
		this.simulation.advance(ofSeconds(90));
		assertThat(this.simulation.trace).filteredOn((line) -> line.contains("leaves its jobs")).hasSize(2);
	}

	@Test
	void scheduleThatIsRevertedByAFailoverCausesAWarning() {
		registerInTurn(DAILY);
		this.simulation.advance(ofMinutes(6));
		this.first.register(OFTEN);
		this.simulation.advance(ofSeconds(5));
		var unused = this.first.stop();
		this.simulation.advance(ofSeconds(5));
		assertThat(this.simulation.warnings()).singleElement().asString().contains("returns to the schedule");
	}

	@Test
	void registrationsDoNotMoveTheAnnotatedJobs() {
		Instance instance = this.simulation.start(new Task("once", new Schedule.Once(Duration.ZERO)));
		for (int i = 0; i < 3; i++) {
			this.simulation.advance(ofSeconds(3));
			instance.register(new Task("job-" + i, DAILY.schedule()));
		}
		this.simulation.advance(ofSeconds(3));
		assertThat(this.simulation.starts("once")).hasSize(1);
	}

	@Test
	void runThatHasWaitedOnTheElectionLeaderIsNotLateWhenTheJobMoves() {
		Task hourly = new Task("job", JobSimulation.every(Duration.ofHours(1)));
		registerInTurn(hourly);
		this.first.setBack = Duration.ofHours(1);
		this.simulation.jumpTo(JobSimulation.BEGIN.plus(ofMinutes(59)));
		this.simulation.advance(ofMinutes(20));
		assertThat(this.simulation.starts("job")).isEmpty();
		var unused = this.first.stop();
		this.simulation.advance(ofSeconds(5));
		assertThat(this.simulation.starts("job")).hasSize(1);
	}

	@Test
	void thousandJobsCauseNoWritesWhileNoneIsDueAndThenAllRunOnce() {
		List<Task> tasks = IntStream.range(0, 1_000).mapToObj((i) -> new Task("job-" + i, DAILY.schedule())).toList();
		tasks.forEach(this.first::register);
		tasks.forEach(this.second::register);
		this.simulation.advance(ofSeconds(30));
		List<Command> commands = new ArrayList<>();
		this.simulation.onCommit = commands::add;
		this.simulation.advance(ofMinutes(3));
		assertThat(commands).noneMatch((command) -> command.hasTransaction() || command.hasPut());
		this.simulation.jumpTo(JobSimulation.BEGIN.plus(Duration.ofDays(1)));
		this.simulation.advance(ofMinutes(3));
		assertThat(tasks).allMatch((task) -> this.simulation.starts(task.name()).size() == 1);
	}

	private void registerInTurn(Task task) {
		for (Instance instance : List.of(this.first, this.second)) {
			instance.register(task);
			this.simulation.advance(ofSeconds(2));
		}
	}

	private void removeInTurn() {
		for (Instance instance : List.of(this.first, this.second)) {
			this.simulation.advance(ofSeconds(2));
			instance.remove("job");
		}
		this.simulation.advance(ofSeconds(2));
	}

	private Duration retention() {
		ClusterState state = this.simulation.cluster.committed();
		return Duration.ofMillis(state.get(Keys.JOBS + "job").getExpiresAtMillis() - state.timeMillis());
	}

}
