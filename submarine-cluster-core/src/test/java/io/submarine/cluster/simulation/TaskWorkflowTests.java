package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.task.EngineAccess;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.TaskViews;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.task.WorkflowInfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The rules for workflows. */
class TaskWorkflowTests extends TaskScenario {

	private static final String CLEANUP = "app/cleanup";

	private WorkflowInfo info() {
		this.sim.advance(500);
		return this.workflows.find("w").orElseThrow();
	}

	@Test
	void stagesRunInOrderAndLaterStagesReadTheResultsOfEarlierAndAddedTasks() {
		this.workflows.start(Workflow.of(task("a"), task("b")).then(task("sum")).id("w"));
		handle(TYPE, (run) -> {
			if (run.id().equals("w/a")) {
				run.add(task("added").after(Duration.ofSeconds(2)));
			}
			return run.id().equals("w/sum")
					? run.results(TYPE, Integer.class).values().stream().mapToInt(Integer::intValue).sum()
					: run.id().length();
		});
		this.sim.advance(5_000);
		assertThat(started()).containsExactly("w/a", "w/b", "w/added", "w/sum");
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.SUCCEEDED);
		assertThat(this.workflows.results("w", TYPE, Integer.class)).containsExactly(Map.entry("a", 3),
				Map.entry("b", 3), Map.entry("added", 7), Map.entry("sum", 13));
		assertThat(this.tasks.list(TYPE)).isEmpty();
	}

	@Test
	void delayStartsWithItsStage() {
		this.workflows.start(Workflow.of(task("a")).then(task("b").after(Duration.ofSeconds(5))).id("w"));
		start(2);
		this.sim.advance(10_000);
		run(0).end(null);
		this.sim.advance(4_900);
		assertThat(this.sim.starts).hasSize(1);
		this.sim.advance(300);
		assertThat(this.sim.starts).hasSize(2);
	}

	@Test
	void workflowFailsWhenItsStageHasFinishedAndRetryRevivesOnlyTheFailedTasks() {
		this.workflows.start(Workflow.of(task("a"), task("b")).then(task("c")).id("w"));
		start(2);
		run(0).end(new IllegalStateException());
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.RUNNING);
		run(1).end(null);
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.FAILED);
		this.workflows.retry("w");
		run(2).end(null);
		run(3).end(null);
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.SUCCEEDED);
		assertThat(started()).containsExactly("w/a", "w/b", "w/a", "w/c");
		this.workflows.cancel("w");
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.SUCCEEDED);
	}

	@Test
	void cancelRevokesRunsKeepsResultsAndIsFinal() {
		Workflow workflow = Workflow.of(task("a"), task("b")).then(task("c")).id("w");
		this.workflows.start(workflow);
		start(2);
		run(0).end(null);
		run(1);
		this.sim.advance(500);
		this.tasks.cancel(TYPE, "w/c");
		assertThat(info().tasks()).map(WorkflowInfo.Step::id).containsExactly("a");
		assertThat(run(1).lock().isHeld()).isFalse();
		run(1).end(null);
		this.workflows.retry("w");
		this.workflows.start(workflow);
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.CANCELED);
		assertThat(this.sim.starts).hasSize(2);
	}

	@Test
	void neitherPutNorALateResultReachesTheTasksOfAWorkflowWithAReusedId() {
		Workflow workflow = Workflow.of(task("a")).id("w");
		this.workflows.start(workflow);
		Instance stalled = start(1);
		run(0);
		stalled.network.stall(Duration.ofSeconds(5));
		WorkflowInvariants.succeed(run(0), 1);
		this.tasks.pause(TYPE);
		this.workflows.delete("w");
		assertThat(this.workflows.find("w")).isEmpty();
		this.workflows.start(workflow);
		this.tasks.put(Task.of(TYPE, "other").id("w/a"));
		this.sim.advance(10_000);
		assertThat(info().tasks()).map(WorkflowInfo.Step::state).containsExactly(WorkflowInfo.Step.State.WAITING);
		assertThat(stored(TYPE)).map((task) -> task.getData().toStringUtf8()).containsExactly("\"other\"", "\"a\"");
	}

	@Test
	void otherwiseFollowsEachFailureOnceTheStageHasFinished() {
		this.workflows.start(Workflow.of(task("a"), task("b"))
			.then(task("c"))
			.otherwise(Task.of(CLEANUP, "data").id("undo").group("g").after(Duration.ofSeconds(5)))
			.id("w"));
		start(2, TYPE, CLEANUP);
		run(0).end(new IllegalStateException());
		this.sim.advance(10_000);
		assertThat(stored(CLEANUP)).isEmpty();
		run(1).end(null);
		this.sim.advance(4_900);
		this.sim.cluster.reloadFromSnapshot();
		assertThat(this.sim.starts).hasSize(2);
		assertThat(run(2)).returns("w/undo", Run::id).returns("w", Run::workflowId);
		assertThat(run(2).task().getData().toStringUtf8()).isEqualTo("\"data\"");
		assertThat(info()).returns(WorkflowInfo.State.FAILED, WorkflowInfo::state);
		assertThat(info().tasks()).hasSize(3);
		run(2).end(null);

		this.workflows.retry("w");
		run(3).end(new IllegalStateException());
		run(4).end(null);
		this.workflows.cancel("w");
		this.workflows.delete("w");
		awaitNoTasks(1_000);
		assertThat(started()).containsExactly("w/a", "w/b", "w/undo", "w/a", "w/undo");
	}

	@Test
	void otherwiseFollowsACancellationOrDeletionOnceButNoSuccess() {
		List<String> ids = List.of("succeeds", "canceled", "deleted", "by its task");
		ids.forEach((id) -> this.workflows.start(Workflow.of(task("a")).otherwise(Task.of(CLEANUP, id)).id(id)));
		start(1);
		run(0).end(null);
		run(1);
		this.workflows.cancel("canceled");
		this.workflows.delete("deleted");
		this.tasks.cancel(TYPE, "by its task/a");
		ids.forEach(this.workflows::cancel);
		ids.forEach(this.workflows::delete);
		assertThat(this.tasks.list(CLEANUP)).map(TaskInfo::workflowId)
			.containsExactly("by its task", "canceled", "deleted");
	}

	@Test
	void runThatAddsTheSameTaskAgainAddsItOnce() {
		this.workflows.start(Workflow.of(task("a")).id("w"));
		handle(TYPE, (run) -> {
			if (run.id().equals("w/a")) {
				Collections.nCopies(2, task("added")).forEach(run::add);
			}
			return null;
		});
		this.sim.advance(5_000);
		assertThat(started()).containsExactly("w/a", "w/added");
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.SUCCEEDED);
	}

	@Test
	void tasksThatAFailedRunHasAddedAreNotStored() {
		this.policy.setMaxRetries(1);
		this.workflows.start(Workflow.of(task("a")).id("w"));
		handle(TYPE, (run) -> {
			if (run.id().equals("w/a")) {
				run.add(Task.of(TYPE, "added"));
			}
			return (this.sim.starts.size() == 1) ? fail(new IllegalStateException()) : null;
		});
		this.sim.advance(5_000);
		assertThat(info().tasks()).hasSize(2).allMatch((task) -> task.state() == WorkflowInfo.Step.State.SUCCEEDED);
	}

	@ParameterizedTest
	@CsvSource({ "b, 1, 0, already has a task", "new, 999, 0, limit of 1000 tasks", "new, 1, 70000, 65536 bytes" })
	void successThatCanNeverBeStoredFailsFinallyWithACallback(String id, int count, int size, String message) {
		this.policy.setMaxRetries(5).setCallback(true);
		this.workflows.start(Workflow.of(task("a")).then(task("b")).id("w"));
		handle(TYPE, (run) -> {
			IntStream.range(0, count).forEach((i) -> run.add(task((i == 0) ? id : id + i)));
			return new byte[size];
		});
		this.sim.advance(5_000);
		assertThat(this.sim.starts).hasSize(1);
		assertThat(info().state()).isEqualTo(WorkflowInfo.State.FAILED);
		assertThat(info().tasks()).hasSize(2);
		assertThat(stored(TaskKeys.callbackType(TYPE))).singleElement().satisfies((callback) -> {
			assertThat(callback.getCause().getMessage()).contains(message);
			assertThat(TaskViews.failed(callback).workflowId()).isEqualTo("w");
		});
	}

	@Test
	void invalidWorkflowStoresNothing() {
		Task recurring = task("r").every(JobSchedule.fixedRate(Duration.ofHours(1)));
		for (Workflow invalid : List.of(Workflow.of(task("a")).then(recurring),
				Workflow.of(task("a")).otherwise(recurring), Workflow.of().otherwise(task("a")),
				Workflow.of(task("a")).then(task("a")), Workflow.of(Collections.nCopies(1_001, Task.of(TYPE, ""))))) {
			assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.workflows.start(invalid));
		}
		assertThat(stored(TYPE)).isEmpty();
	}

	@Test
	void awaitReturnsNothingForAnUnknownIdAndTheCurrentStateAtTheTimeout() {
		assertThat(this.workflows.await("w", Duration.ofDays(1))).isEmpty();
		this.workflows.start(Workflow.of(task("a")).id("w"));
		assertThat(this.workflows.await("w", Duration.ZERO)).map(WorkflowInfo::state)
			.contains(WorkflowInfo.State.RUNNING);
		this.workflows.cancel("w");
		assertThat(this.workflows.await("w", Duration.ofDays(1))).map(WorkflowInfo::state)
			.contains(WorkflowInfo.State.CANCELED);
	}

	@Test
	void callersOnAnotherInstanceLearnOfEachKindOfEndAtOnceEvenIfItsSignalIsSuppressed() {
		List<String> ids = List.of("succeeds", "fails", "canceled", "deleted");
		ids.forEach((id) -> this.workflows.start(Workflow.of(task("a")).id(id)));
		start(4);
		List<CompletableFuture<Void>> ends = ids.stream()
			.map((id) -> EngineAccess.whenNotRunning(this.sim.operator.engine, id))
			.toList();
		List<Runnable> causes = List.of(() -> run(0).end(null), () -> run(1).end(new IllegalStateException()),
				() -> this.workflows.cancel("canceled"), () -> this.workflows.delete("deleted"));
		for (int i = 0; i < ids.size(); i++) {
			this.sim.advance(20_000);
			assertThat(ends.get(i)).isNotDone();
			this.tasks.enqueue(Task.of("app/other", "uses up the signal"));
			causes.get(i).run();
			this.sim.await("the end of " + ids.get(i), 200, ends.get(i)::isDone);
		}
	}

}
