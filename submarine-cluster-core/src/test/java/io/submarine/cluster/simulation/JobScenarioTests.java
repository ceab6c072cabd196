package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Registration;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskRun;
import io.submarine.cluster.internal.protocol.TaskRun.Outcome;
import io.submarine.cluster.internal.protocol.TaskSchedule;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.testing.LogOnlyInReplay;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The rules for jobs and recurring tasks, in simulated time. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class JobScenarioTests {

	private static final String JOB = "app/job";

	private static final TaskSchedule HOURLY = TaskSimulation.cron("0 0 * * * *");

	private final TaskSimulation sim = new TaskSimulation(1);

	JobScenarioTests() {
		this.sim.onStart = (started) -> started.endAfter(50, (run) -> run.end(null));
		at("11:59:00");
	}

	@ParameterizedTest
	@CsvSource({ "14:14:00, 14:00, 2", "14:16:00, , 3" })
	void onlyTheMostRecentRunIsCaughtUpAndOnlyWithinTheMaximumDelay(String restart, @Nullable String caughtUp,
			long missed) {
		start(HOURLY, 0).stop(1_000);
		at(restart);
		start(HOURLY, 0);
		assertThat(planned()).isEqualTo(Stream.ofNullable(caughtUp).toList());
		assertThat(job().getRecurrence().getMissed()).isEqualTo(missed);
	}

	@Test
	void instanceOnWhichAJobHasFailedLeavesItsLaterRunsToTheOthers() {
		TaskSchedule everySecond = TaskSimulation.cron("* * * * * *");
		Instance broken = start(everySecond, 0);
		List<Instance> runners = new ArrayList<>();
		this.sim.onStart = (started) -> {
			runners.add(started.instance());
			started.run().end(started.instance().equals(broken) ? new IllegalStateException("broken") : null);
		};
		this.sim.advance(2_000);
		Instance healthy = start(everySecond, 0);
		runners.clear();
		this.sim.advance(30_000);
		assertThat(runners).hasSize(30).containsOnly(healthy);
	}

	@Test
	void pausedJobRunsOnlyByHandAndSkipsThePauseWhenItResumes() {
		start(HOURLY, 0);
		control(Action.PAUSE);
		at("12:00:30");
		assertThat(planned()).isEmpty();
		control(Action.RUN_NOW);
		control(Action.RESUME);
		at("12:59:59");
		assertThat(job().getRunsList()).extracting(TaskRun::getManual).containsExactly(false, true);
		assertThat(planned()).containsExactly("12:00", "13:00");
		assertThat(job().getRecurrence().getMissed()).isZero();
	}

	@Test
	void requestsDuringARunCauseOneMoreRunAndScheduledTimesDuringARunAreSkipped() {
		holdRuns();
		start(HOURLY, 0);
		control(Action.RUN_NOW);
		control(Action.RUN_NOW);
		control(Action.RUN_NOW);
		this.sim.advance(65_000);
		this.sim.onStart = (started) -> started.run().end(null);
		this.sim.starts.get(0).end(null);
		this.sim.advance(6_000);
		assertThat(job().getRunsList()).extracting(TaskRun::getManual).containsExactly(true, true);
	}

	@Test
	void jobThatWasDisabledDoesNotRunAPastTimeOfItsNewSchedule() {
		Instance instance = start(HOURLY, 0);
		at("12:03:00");
		instance.engine.reschedule(instance.handler(TaskSimulation.job(JOB, TaskSimulation.cron("-"), 0), null), true);
		at("12:06:00");
		instance.engine
			.reschedule(instance.handler(TaskSimulation.job(JOB, TaskSimulation.cron("0 2 * * * *"), 0), null), true);
		at("13:01:59");
		assertThat(planned()).containsExactly("12:00", "13:02");
	}

	@Test
	void rescheduleAndRemoveOnOneInstanceApplyToAll() {
		Instance instance = start(HOURLY, 0);
		start(HOURLY, 0);
		Handler changed = instance.handler(TaskSimulation.job(JOB, TaskSimulation.cron("0 5 * * * *"), 0), null);
		instance.engine.reschedule(changed, true);
		at("12:04:59");
		this.sim.commands.clear();
		instance.engine.reschedule(changed, true);
		this.sim.advance(1_000);
		assertThat(this.sim.commands).isEmpty();
		instance.engine.remove(changed);
		at("13:04:59");
		assertThat(planned()).containsExactly("12:05");
		start(HOURLY, 0);
		at("13:59:59");
		assertThat(planned()).containsExactly("12:05", "14:00");
	}

	@Test
	void runWhoseEndCannotBeStoredIsNotRepeatedAfterARescheduling() {
		holdRuns();
		Instance instance = start(HOURLY, 1);
		at("11:59:59");
		this.sim.cluster.refusals = 1;
		this.sim.starts.get(0).end(null);
		instance.engine
			.reschedule(instance.handler(TaskSimulation.job(JOB, TaskSimulation.cron("0 0 */2 * * *"), 1), null), true);
		this.sim.advance(20_000);
		this.sim.cluster.refusals = 0;
		this.sim.advance(15_000);
		assertThat(job().getRecurrence().getSchedule().getCron()).isEqualTo("0 0 */2 * * *");
		assertThat(job().getRunsList()).extracting(TaskRun::getOutcome).containsExactly(Outcome.SUCCEEDED);
	}

	@Test
	void jobFollowsTheScheduleOfMostInstancesOrOfTheOldestInATie() {
		Instance oldest = start(TaskSimulation.cron("0 0 13 * * *"), 0);
		TaskSchedule berlin = Schedules.cron("0 0 13 * * *", ZoneId.of("Europe/Berlin"));
		start(berlin, 0);
		at("11:59:59");
		at("12:59:59");
		assertThat(planned()).containsExactly("13:00");
		assertThat(job().getRuns(0).getInstance()).isEqualTo(oldest.name);
		Instance decisive = start(berlin, 0);
		assertThat(job().getRecurrence().getSchedule()).isEqualTo(berlin);
		decisive.stop(1_000);
		this.sim.advance(2_000);
		assertThat(job().getRecurrence().getSchedule().getZone()).isEqualTo("UTC");
		assertThat(planned()).containsExactly("13:00");
	}

	@Test
	void instanceThatIsOutvotedDoesNotRunTheJob() {
		Instance outvoted = start(HOURLY, 0);
		TaskSchedule everySecond = TaskSimulation.cron("* * * * * *");
		start(everySecond, 0);
		start(everySecond, 0);
		this.sim.advance(20_000);
		assertThat(this.sim.starts).hasSizeGreaterThan(19)
			.noneMatch((run) -> run.task().getRuns(0).getInstance().equals(outvoted.name));
	}

	@Test
	void jobIsDisabledOnlyIfAllInstancesAgree() {
		Instance enabled = start(HOURLY, 0);
		start(TaskSimulation.cron("-"), 0);
		at("11:59:59");
		assertThat(job().getRunsList()).extracting(TaskRun::getInstance).containsExactly(enabled.name);
		enabled.stop(1_000);
		at("12:59:59");
		start(HOURLY, 0);
		assertThat(planned()).containsExactly("12:00");
	}

	@ParameterizedTest
	@CsvSource({ "0, false, 1", "1, false, 2", "0, true, 1", "1, true, 4" })
	void interruptedRunIsRepeatedAsRequestedAndTwoShutdownsAreFree(int maxCrashes, boolean graceful, int attempts) {
		holdRuns();
		Instance instance = start(HOURLY, maxCrashes);
		at("11:59:59");
		for (int i = 0; i < 5; i++) {
			if (graceful) {
				instance.stop(100);
			}
			else {
				instance.kill();
			}
			instance = start(HOURLY, maxCrashes);
			this.sim.advance(10_000);
		}
		assertThat(planned()).hasSize(attempts).containsOnly("12:00");
		assertThat(job().getRunsList()).extracting(TaskRun::getOutcome).containsOnly(Outcome.INTERRUPTED);
		assertThat(job().getRecurrence().getMissed()).isOne();
	}

	@Test
	void runThatReturnsNormallyAfterAShutdownHasInterruptedItIsRecordedAsInterrupted() {
		holdRuns();
		Instance instance = start(HOURLY, 0);
		control(Action.RUN_NOW);
		instance.stop(100);
		this.sim.advance(300);
		this.sim.starts.get(0).end(null);
		this.sim.advance(300);
		assertThat(job().getRuns(0).getOutcome()).isEqualTo(Outcome.INTERRUPTED);
	}

	@Test
	void historyKeepsTenRunsAndTheLastFailure() {
		this.sim.onStart = (started) -> started.run()
			.end((this.sim.starts.size() <= 2) ? new IllegalStateException("run " + this.sim.starts.size()) : null);
		start(Schedules.fixedRate(Duration.ofSeconds(1)), 0);
		this.sim.advance(15_000);
		assertThat(job().getRunsList()).hasSize(11).last().extracting(TaskRun::getMessage).isEqualTo("run 2");
	}

	@ParameterizedTest
	@CsvSource({ "true, 10000", "false, 13000" })
	void intervalContinuesAcrossADeployment(boolean rate, long expected) {
		this.sim.onStart = (started) -> started.endAfter(3_000, (run) -> run.end(null));
		Duration interval = Duration.ofSeconds(10);
		TaskSchedule schedule = rate ? Schedules.fixedRate(interval) : Schedules.fixedDelay(interval);
		start(schedule, 0).stop(5_000);
		start(schedule, 0);
		this.sim.advance(12_000);
		assertThat(job().getRuns(0).getStartedMillis() - job().getRuns(1).getStartedMillis()).isBetween(expected,
				expected + 200);
	}

	@Test
	void jobWithOnlyAnInitialDelayRunsOnceForEachStartupButNotAgainUnderANewLease() {
		Registration.Builder once = TaskSimulation.job(JOB, TaskSchedule.newBuilder().setOnce(true).build(), 0)
			.setNotBeforeMillis(5_000);
		Instance first = this.sim.start(once);
		this.sim.advance(4_900);
		assertThat(this.sim.starts).isEmpty();
		this.sim.start(once);
		this.sim.advance(10_000);
		assertThat(this.sim.starts).map((run) -> run.task().getRuns(0).getInstance()).containsExactly("i1", "i2");
		this.sim.commands.clear();
		first.network.stall(Duration.ofSeconds(15));
		this.sim.advance(40_000);
		assertThat(this.sim.commands).anyMatch(Command::hasRegister);
		first.stop(1_000);
		this.sim.advance(10_000);
		assertThat(this.sim.starts).hasSize(2);
	}

	@Test
	void hungRunsStopOtherJobsOnlyUntilTheThresholdAndCanBeStopped() {
		holdRuns();
		TaskSchedule daily = Schedules.fixedRate(Duration.ofDays(1));
		this.sim.start(Stream.of(JOB, "app/k", "app/l")
			.map((name) -> TaskSimulation.job(name, daily, 0))
			.toArray(Registration.Builder[]::new));
		this.sim.advance(59_000);
		assertThat(this.sim.starts).hasSize(2);
		this.sim.advance(3_000);
		assertThat(this.sim.starts).hasSize(3);
		control(Action.STOP);
		this.sim.advance(5_000);
		assertThat(job().getRuns(0).getFailure()).endsWith("CancellationException");
	}

	@ParameterizedTest
	@CsvSource({ "11:55:00, 1", "11:45:00, 2" })
	void scheduledTimeRunsAgainOnlyIfTheClockGoesBackByMoreThanTenMinutes(String earlier, int runs) {
		start(HOURLY, 0);
		at("11:59:59");
		at(earlier);
		this.sim.invariants.forgetStarts();
		at("11:59:59");
		assertThat(planned()).hasSize(runs).containsOnly("12:00");
	}

	@Test
	void pauseOfARecurringTaskSurvivesPutButNotCancel() {
		TaskEdit.Builder put = TaskSimulation.edit(Action.PUT, "app/t", "a").setSchedule(HOURLY);
		this.sim.start(TaskSimulation.type("app/t", TaskPolicy.newBuilder()));
		this.sim.apply(put);
		this.sim.apply(TaskSimulation.edit(Action.PAUSE, "app/t", "a"));
		this.sim.apply(put);
		at("11:59:59");
		this.sim.apply(TaskSimulation.edit(Action.CANCEL, "app/t", "a"));
		this.sim.apply(put);
		at("12:59:59");
		assertThat(planned()).containsExactly("13:00");
	}

	@Test
	void delayThatHasElapsedDuringTheCommitOfAResultIsNotAwaitedAgain() {
		holdRuns();
		start(Schedules.fixedDelay(Duration.ofMillis(100)), 0);
		this.sim.await("the first run", 15_000, () -> this.sim.starts.size() == 1);
		this.sim.cluster.pauseDisks(Duration.ofMillis(400));
		this.sim.starts.getFirst().end(null);
		this.sim.advance(450);
		assertThat(this.sim.starts).hasSize(2);
	}

	private void holdRuns() {
		this.sim.onStart = (started) -> {
		};
	}

	/** Moves the cluster clock, and lets the instances notice the change. */
	private void at(String time) {
		this.sim.advance(1_000);
		this.sim.setClock(Instant.parse("2030-01-01T" + time + "Z"));
		this.sim.advance(8_000);
	}

	private Instance start(TaskSchedule schedule, int maxCrashes) {
		Instance instance = this.sim.start(TaskSimulation.job(JOB, schedule, maxCrashes));
		this.sim.advance(1_500);
		return instance;
	}

	private void control(Action action) {
		this.sim.apply(TaskSimulation.edit(action, "", JOB));
		this.sim.advance(300);
	}

	private StoredTask job() {
		return this.sim.tasks("").get(0).getTask();
	}

	private List<String> planned() {
		return this.sim.starts.stream().map((run) -> run.planned().toString().substring(11, 16)).toList();
	}

}
