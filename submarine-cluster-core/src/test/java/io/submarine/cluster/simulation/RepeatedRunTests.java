package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.submarine.cluster.internal.job.JobControl.Instruction;
import io.submarine.cluster.internal.job.JobRecord;
import io.submarine.cluster.internal.job.Schedule;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.job.JobRun.Outcome;
import io.submarine.cluster.simulation.JobSimulation.Instance;
import io.submarine.cluster.simulation.JobSimulation.Start;
import io.submarine.cluster.simulation.JobSimulation.Task;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** Tests the repetition of runs that were interrupted. */
class RepeatedRunTests {

	private static final Schedule DAILY = new Schedule.FixedRate(Duration.ofDays(1), Duration.ZERO);

	private static final Task TASK = new Task("job", DAILY, () -> ofSeconds(30), 2);

	@AutoClose
	private final JobSimulation simulation = new JobSimulation(1);

	@Test
	void anotherInstanceRepeatsTheRunWithoutShiftingTheScheduleOrCountingAMissedRun() {
		Instance crashed = startRun(TASK);
		Instant next = this.simulation.record("job").next();
		this.simulation.start(TASK);
		crashed.kill();
		this.simulation.advance(ofMinutes(1));
		JobRecord record = this.simulation.record("job");
		assertThat(record.runs()).extracting(JobRun::attempt, JobRun::instance, JobRun::outcome)
			.containsExactly(tuple(2, "i2", Outcome.SUCCEEDED), tuple(1, "i1", Outcome.INTERRUPTED));
		assertThat(record.next()).isEqualTo(next);
		assertThat(record.missed()).isZero();
		assertThat(this.simulation.warnings()).singleElement().asString().contains("attempt 2 of 2");
	}

	@Test
	void jobThatCrashesEveryInstanceStopsAfterItsLastAttempt() {
		for (int i = 0; i < 4; i++) {
			Instance instance = this.simulation.start(TASK);
			this.simulation.advance(ofSeconds(20));
			instance.kill();
		}
		assertThat(attempts()).containsExactly(1, 2);
		assertThat(this.simulation.record("job").missed()).isOne();
		assertThat(this.simulation.warnings()).last().asString().contains("the last of 2 attempts");
	}

	@Test
	void twoShutdownsDoNotCountTowardTheLimit() {
		for (int i = 0; i < 6; i++) {
			Instance instance = this.simulation.start(TASK);
			this.simulation.advance(ofSeconds(3));
			instance.stopWithoutWaiting();
		}
		assertThat(attempts()).containsExactly(1, 2, 3, 4);
		assertThat(this.simulation.record("job").missed()).isOne();
	}

	@Test
	void nextRunDoesNotInheritTheAllowanceForShutdowns() {
		startRun(TASK).stopWithoutWaiting();
		assertThat(attemptsAfterRestart(TASK)).containsExactly(1, 2);
		assertThat(this.simulation.record("job").shutdowns()).isOne();
		var unused = this.simulation.instances.get(0).instruct("job", Instruction.RUN);
		this.simulation.advance(ofSeconds(3));
		assertThat(this.simulation.record("job").shutdowns()).isZero();
	}

	@Test
	void runIsNotRepeatedByDefault() {
		Task task = new Task("job", DAILY, () -> ofSeconds(30));
		startRun(task).kill();
		assertThat(attemptsAfterRestart(task)).containsExactly(1);
	}

	@Test
	void disagreementAboutTheRepetitionIsReportedAndTheRunIsNotRepeated() {
		startRun(TASK).kill();
		assertThat(attemptsAfterRestart(new Task("job", DAILY))).containsExactly(1);
		assertThat(this.simulation.warnings()).singleElement().asString().contains("disagree about whether to repeat");
	}

	@Test
	void runThatThrowsWhileItHoldsItsLockIsNotRepeated() {
		this.simulation.failure = new IllegalStateException("no mail server");
		assertThat(attemptsAfterRestart(TASK)).containsExactly(1);
	}

	@Test
	void runThatIsRolledBackBecauseItHasLostItsLockIsRepeated() {
		this.simulation.failure = new IllegalStateException("rolled back");
		startRun(TASK).network.stall(ofSeconds(15));
		this.simulation.advance(ofMinutes(2));
		assertThat(attempts()).containsExactly(1, 2);
	}

	@ParameterizedTest
	@CsvSource({ "20, false", "28, false", "20, true", "28, true" })
	void runThatEndsDuringAnOutageOfAMinuteRecordsItsOutcomeAndIsNotRepeated(int secondsUntilOutage, boolean fails) {
		this.simulation.failure = fails ? new IllegalStateException("no mail server") : null;
		this.simulation.start(TASK);
		this.simulation.await("a run", ofSeconds(10), () -> !attempts().isEmpty());
		this.simulation.advance(ofSeconds(secondsUntilOutage));
		this.simulation.cluster.crashAll(ofMinutes(1));
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.record("job").runs()).extracting(JobRun::attempt, JobRun::outcome)
			.containsExactly(tuple(1, fails ? Outcome.FAILED : Outcome.SUCCEEDED));
		assertThat(this.simulation.warnings()).isEmpty();
	}

	@Test
	void runOfAPausedJobIsNotRepeated() {
		Instance instance = startRun(TASK);
		var unused = instance.instruct("job", Instruction.PAUSE);
		this.simulation.advance(ofSeconds(1));
		instance.kill();
		assertThat(attemptsAfterRestart(TASK)).containsExactly(1);
	}

	@Test
	void runThatIsDueStartsInsteadOfARepetition() {
		Task task = new Task("job", JobSimulation.every(ofSeconds(5)), () -> ofSeconds(3), 2);
		startRun(task).kill();
		assertThat(attemptsAfterRestart(task)).hasSizeGreaterThan(2).containsOnly(1);
	}

	@Test
	void runIsNotRepeatedFromARestoredBackup() {
		this.simulation.restore(backupDuringARun());
		assertThat(attemptsAfterRestart(TASK)).containsExactly(1);
	}

	private ClusterState backupDuringARun() {
		startRun(TASK);
		ClusterState backup = this.simulation.cluster.committed();
		this.simulation.advance(ofMinutes(1));
		return backup;
	}

	private Instance startRun(Task task) {
		Instance instance = this.simulation.start(task);
		this.simulation.await("a run", ofSeconds(10), () -> !attempts().isEmpty());
		return instance;
	}

	private List<Integer> attemptsAfterRestart(Task task) {
		this.simulation.start(task);
		this.simulation.advance(ofMinutes(2));
		assertThat(this.simulation.record("job").runs()).as("the history, once the first run was settled")
			.last()
			.matches((run) -> run.outcome() != Outcome.RUNNING);
		return attempts();
	}

	private List<Integer> attempts() {
		return this.simulation.starts("job").stream().map(Start::attempt).toList();
	}

}
