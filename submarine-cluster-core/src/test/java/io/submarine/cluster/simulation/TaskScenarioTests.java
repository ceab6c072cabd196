package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskRun.Outcome;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.task.Handler;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.testing.LogOnlyInReplay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** The rules for tasks without a schedule, in simulated time. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class TaskScenarioTests {

	private static final String TYPE = "app/t";

	private final TaskSimulation sim = new TaskSimulation(1);

	private final TaskPolicy.Builder policy = TaskPolicy.newBuilder()
		.setMaxRetries(2)
		.setMaxCrashes(1)
		.setBackOffMillis(1_000);

	@Test
	void failedTaskIsRetriedWithADoublingBackOffAndThenKeptUntilItIsRetriedByHand() {
		start();
		enqueue("a", "");
		for (int i = 0; i < 2; i++) {
			run(i).end(new IllegalStateException("boom"));
			this.sim.advance((1_000L << i) - 10);
			assertThat(this.sim.starts).hasSize(i + 1);
			this.sim.advance(200);
			assertThat(this.sim.starts).hasSize(i + 2);
		}
		run(2).end(new IllegalStateException("last"));
		this.sim.advance(10_000);
		assertThat(task().getFailed()).isTrue();
		assertThat(task().getRuns(0).getMessage()).isEqualTo("last");
		this.sim.apply(edit(Action.RETRY, "a"));
		assertThat(run(3).attempt()).isEqualTo(4);
		run(3).end(null);
		awaitNoTasks();
	}

	@Test
	void shortTasksAreClaimedAheadSoThatOneCommandServesMoreTasksThanThereAreThreads() {
		this.sim.onStart = (started) -> started.run().end(null);
		enqueueMany(100);
		start();
		awaitNoTasks();
		assertThat(this.sim.starts).hasSize(100);
		assertThat(this.sim.commands).hasSizeLessThan(20);
	}

	@Test
	void claimsThatWaitBehindLongRunsAreLeftToOtherWorkers() {
		blockAWorkerWithSpareClaims();
		this.sim.advance(200);
		assertThat(claims()).isEqualTo(Instance.CONCURRENCY);
		this.sim.onStart = (started) -> started.run().end(null);
		start();
		this.sim.await("the other tasks", 2_000, () -> this.sim.starts.size() == 20);
		assertThat(this.sim.starts).allMatch((run) -> run.attempt() == 1);
	}

	@Test
	void taskThatSurvivesNoCrashIsClaimedOnlyForAFreeThread() {
		this.policy.setMaxCrashes(0);
		blockAWorkerWithSpareClaims();
		assertThat(claims()).isEqualTo(Instance.CONCURRENCY);
	}

	@Test
	void taskLosesAtMostOneAttemptWithoutHavingStarted() {
		Instance first = blockAWorkerWithSpareClaims();
		assertThat(claims()).isGreaterThan(Instance.CONCURRENCY);
		first.kill();
		this.sim.advance(15_000);
		this.sim.starts.clear();
		Instance second = start();
		assertThat(run(0).attempt()).isEqualTo(2);
		second.kill();
		this.sim.advance(15_000);
		assertThat(this.sim.tasks(TYPE)).map(TaskView::getTask)
			.filteredOn((task) -> task.getCrashes() > 1)
			.map(StoredTask::getKey)
			.containsExactly(run(0).task().getKey());
	}

	/** Starts a worker whose first runs are short, and whose next runs never end. */
	private Instance blockAWorkerWithSpareClaims() {
		this.sim.onStart = (started) -> {
			if (this.sim.starts.size() <= Instance.CONCURRENCY) {
				started.run().end(null);
			}
		};
		enqueueMany(20);
		Instance instance = start();
		run(2 * Instance.CONCURRENCY - 1);
		return instance;
	}

	private void enqueueMany(int count) {
		for (int i = 0; i < count; i++) {
			enqueue("t" + i, "");
		}
	}

	private long claims() {
		return this.sim.tasks(TYPE).stream().filter((each) -> each.getTask().hasClaim()).count();
	}

	@Test
	void enqueueIsIgnoredWhileTheTaskExistsAndPutWaitsForItsPredecessor() {
		start();
		enqueue("a", "");
		run(0);
		enqueue("a", "ignored");
		assertThat(task().getGroup()).isEmpty();
		this.sim.apply(edit(Action.PUT, "a").setGroup("new"));
		this.sim.advance(2_000);
		assertThat(this.sim.starts).hasSize(1);
		run(0).end(null);
		assertThat(run(1).task().getGroup()).isEqualTo("new");
	}

	@Test
	void crashedRunRepeatsWithinElevenSecondsUntilItsCrashesAreUsedUp() {
		Instance first = start();
		enqueue("a", "");
		run(0);
		Instance second = start();
		first.kill();
		this.sim.await("the repetition", 11_000, () -> this.sim.starts.size() == 2);
		assertThat(run(1).lock().token()).isGreaterThan(run(0).lock().token());
		start();
		second.kill();
		this.sim.advance(15_000);
		assertThat(this.sim.starts).hasSize(2);
		assertThat(task().getFailed()).isTrue();
	}

	@Test
	void lateSuccessIsAcceptedWhileNoOtherRunHasStarted() {
		Instance instance = start();
		enqueue("a", "");
		run(0);
		instance.network.stall(Duration.ofSeconds(15));
		this.sim.advance(14_000);
		assertThat(task().getCrashes()).isOne();
		run(0).end(null);
		this.sim.advance(10_000);
		assertThat(this.sim.tasks(TYPE)).isEmpty();
		assertThat(this.sim.starts).hasSize(1);
	}

	@Test
	void runThatHasLostItsClaimIsInterruptedOnlyOnceAnotherWorkerHasTakenOver() {
		Instance instance = start();
		enqueue("a", "");
		run(0);
		instance.network.stall(Duration.ofSeconds(15));
		this.sim.advance(30_000);
		CompletableFuture<Void> ended = instance.engine.runsEnded();
		this.sim.advance(1_000);
		assertThat(ended).isNotDone();
		start();
		assertThat(run(1).attempt()).isEqualTo(2);
		this.sim.await("the end of the stale run", 11_000, ended::isDone);
		assertThat(run(1).lock().isHeld()).isTrue();
	}

	@Test
	void shutdownsAreNoCrashesEvenIfTheProcessIsKilled() {
		enqueue("a", "");
		for (int i = 0; i < 4; i++) {
			Instance instance = start();
			run(i);
			instance.stop((i % 2 == 0) ? 100 : 60_000);
			this.sim.advance(2_000);
			instance.kill();
			this.sim.await("the end of the claim", 11_000, () -> !task().hasClaim());
		}
		assertThat(task().getCrashes()).isZero();
		assertThat(task().getRuns(0).getOutcome()).isEqualTo(Outcome.INTERRUPTED);
	}

	@Test
	void shutdownDeliversTheResultOfARunThatEndsWhileAnotherResultIsOnItsWay() {
		Instance instance = start();
		enqueue("a", "");
		enqueue("b", "");
		run(1);
		this.sim.advance(100);
		instance.stop(60_000);
		this.sim.advance(1_000);
		instance.network.requests.stall(Duration.ofMillis(200));
		run(0).end(null);
		this.sim.advance(100);
		instance.network.responses.stall(Duration.ofMillis(300));
		run(1).end(null);
		CompletableFuture<List<TaskView>> left = instance.engine.runsEnded().thenApply((ended) -> this.sim.tasks(TYPE));
		this.sim.await("the shutdown", 2_000, left::isDone);
		assertThat(left.join()).isEmpty();
	}

	@Test
	void timeoutRevokesTheLockAndAStuckRunKeepsItsClaimForFiveSeconds() {
		Instance instance = this.sim.start();
		instance.engine.add(instance.handler(TaskSimulation.type(TYPE, this.policy), Duration.ofSeconds(2)));
		enqueue("a", "");
		assertThat(run(0).lock().isHeld()).isTrue();
		this.sim.advance(6_900);
		assertThat(run(0).lock().isHeld()).isFalse();
		assertThat(task().hasClaim()).isTrue();
		this.sim.advance(300);
		assertThat(task().getRuns(0).getFailure()).endsWith("TimeoutException");
		assertThat(run(1).attempt()).isEqualTo(2);
	}

	@Test
	void cancelRevokesTheLockAndTheTaskKeepsItsGroupUntilItReturns() {
		this.policy.setMaxPerGroup(1);
		start();
		enqueue("a", "g");
		enqueue("b", "g");
		String lock = run(0).lock().key();
		assertThat(this.sim.cluster.committed().get(lock)).isNotNull();
		this.sim.apply(edit(Action.CANCEL, "a"));
		assertThat(this.sim.cluster.committed().get(lock)).isNull();
		this.sim.advance(300);
		assertThat(run(0).lock().isHeld()).isFalse();
		assertThat(this.sim.starts).hasSize(1);
		run(0).end(null);
		assertThat(run(1).id()).isEqualTo("b");
	}

	@Test
	void retryOfATaskThatHasChangedItsGroupWaitsForTheLimitOfTheNewGroup() {
		this.policy.setMaxPerGroup(1);
		start();
		TaskEdit.Builder put = edit(Action.PUT, "a").setSchedule(Schedules.fixedRate(Duration.ofHours(1)));
		this.sim.apply(put.setGroup("old"));
		enqueue("b", "new");
		run(1);
		this.sim.apply(put.setGroup("new"));
		run(0).end(new IllegalStateException());
		this.sim.advance(3_000);
		assertThat(this.sim.starts).hasSize(2);
		run(1).end(null);
		assertThat(run(2).id()).isEqualTo("a");
	}

	@Test
	void laterTasksDoNotOvertakeACronTaskThatIsWaitingForAThread() {
		this.policy.setMaxRunning(1);
		start();
		enqueue("first", "");
		run(0);
		this.sim.apply(edit(Action.PUT, "cron").setSchedule(TaskSimulation.cron("* * * * * *")));
		this.sim.advance(2_000);
		enqueue("later", "");
		run(0).end(null);
		assertThat(run(1).id()).isEqualTo("cron");
	}

	@Test
	void scheduleThatAWorkerCannotEvaluateStopsNoOtherTaskAndCausesNoFloodOfWrites() {
		start();
		this.sim.apply(edit(Action.PUT, "bad")
			.setSchedule(TaskSimulation.cron("* * * * * *").toBuilder().setZone("Mars/Olympus")));
		this.sim.advance(1_000);
		this.sim.commands.clear();
		this.sim.advance(10_000);
		assertThat(this.sim.commands.size()).isZero();
		enqueue("a", "");
		assertThat(run(0).id()).isEqualTo("a");
	}

	@Test
	void workerThatCannotStartARunReturnsItWithoutUsingAnAttemptAndRests() {
		Instance broken = this.sim.start();
		broken.engine.add(new Handler(TaskSimulation.type(TYPE, this.policy).build(), 1, null, (run) -> {
			throw new IllegalStateException("no thread");
		}));
		enqueue("a", "");
		this.sim.advance(2_000);
		this.sim.commands.clear();
		this.sim.advance(10_000);
		assertThat(this.sim.commands).isEmpty();
		start();
		assertThat(run(0).attempt()).isOne();
	}

	@Test
	void taskOnTenIdleWorkersStartsQuicklyWithAtMostThreeCommandsOnAverage() {
		IntStream.range(0, 10).forEach((i) -> start());
		this.sim.advance(2_000);
		this.sim.commands.clear();
		for (int i = 1; i <= 40; i++) {
			enqueue("t" + i, "");
			int count = i;
			this.sim.await("the start", 200, () -> this.sim.starts.size() == count);
			run(i - 1).end(null);
			this.sim.advance(400);
		}
		assertThat(this.sim.commands.size()).isBetween(80, 120);
	}

	@Test
	void shortRunsThatStartedTogetherAreReportedInOneCommand() {
		enqueue("a", "");
		enqueue("b", "");
		this.sim.onStart = (started) -> {
			if (started.run().id().equals("a")) {
				started.run().end(null);
			}
			else {
				this.sim.time.newLoop("handler").schedule(() -> started.run().end(null), Duration.ofMillis(1));
			}
		};
		start();
		awaitNoTasks();
		assertThat(this.sim.commands).map((command) -> command.getWork().getResultsCount())
			.filteredOn((count) -> count > 0)
			.containsExactly(2);
	}

	private Instance start() {
		return this.sim.start(TaskSimulation.type(TYPE, this.policy));
	}

	private static TaskEdit.Builder edit(Action action, String id) {
		return TaskSimulation.edit(action, TYPE, id);
	}

	private void enqueue(String id, String group) {
		this.sim.apply(edit(Action.ENQUEUE, id).setGroup(group));
	}

	private Run run(int index) {
		this.sim.await("run " + index, 3_000, () -> this.sim.starts.size() > index);
		return this.sim.starts.get(index);
	}

	private StoredTask task() {
		return this.sim.tasks(TYPE).get(0).getTask();
	}

	private void awaitNoTasks() {
		this.sim.await("the deletion", 1_000, () -> this.sim.tasks(TYPE).isEmpty());
	}

}
