package io.submarine.cluster.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.task.UnreadableDataException;
import io.submarine.cluster.task.Priority;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskFilter;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskInfo;
import io.submarine.cluster.task.TaskPostponedException;
import io.submarine.cluster.task.WaitReason;
import io.submarine.cluster.task.WaitReason.Cause;
import io.submarine.cluster.task.Workflow;
import io.submarine.cluster.task.WorkflowInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What operators see and change. */
class TaskOperationTests extends TaskScenario {

	@Test
	void pausedTypeFinishesItsRunsAcceptsTasksAndStaysPausedWithoutAny() {
		start(2);
		this.tasks.enqueue(task("a"));
		run(0);
		this.tasks.pause(TYPE);
		run(0).end(null);
		awaitNoTasks(1_000);
		this.sim.cluster.reloadFromSnapshot();
		this.tasks.enqueue(task("b"));
		this.sim.advance(20_000);
		assertThat(this.sim.starts).hasSize(1);
		assertThat(why("b")).isEqualTo(new WaitReason(Cause.TYPE_PAUSED, 0, null));
		this.tasks.resume(TYPE);
		this.sim.await("the start", 200, () -> this.sim.starts.size() == 2);
	}

	@Test
	void taskWaitsForItsTimeItsStageItsPauseOrAWorker() {
		this.tasks.enqueue(task("later").after(Duration.ofHours(1)));
		this.tasks.enqueue(task("paused"));
		this.tasks.pause(TYPE, "paused");
		this.workflows.start(Workflow.of(task("a")).then(task("b")).id("w"));
		assertWaits("later", Cause.TIME, 0, Duration.ofHours(1));
		assertWaits("paused", Cause.PAUSED, 0, null);
		assertWaits("w/a", Cause.NO_WORKER, 0, null);
		assertWaits("w/b", Cause.STAGE, 0, null);
		assertThat(this.tasks.whyWaiting(TYPE, "unknown")).isEmpty();
	}

	@Test
	void taskWaitsForARetryAPostponementOrAThread() {
		this.policy.setMaxRetries(1).setBackOffMillis(60_000);
		enqueue(TYPE, "t", 4);
		start(1);
		run(0).end(new IllegalStateException());
		run(1).end(new TaskPostponedException(Duration.ofHours(2)));
		run(2);
		this.sim.advance(300);
		assertWaits("t0", Cause.RETRY, 0, Duration.ofMinutes(1));
		assertWaits("t1", Cause.POSTPONED, 0, Duration.ofHours(2));
		assertThat(this.tasks.whyWaiting(TYPE, "t2")).isEmpty();
		assertWaits("t3", Cause.QUEUE, 0, null);
	}

	@Test
	void taskWaitsForTheLimitOfItsGroupOrType() {
		this.policy.setMaxPerGroup(2).setMaxRunning(3);
		enqueue(TYPE, "a", 3);
		enqueue(TYPE, "b", 2);
		start(8);
		run(2);
		assertWaits("a2", Cause.GROUP_LIMIT, 2, null);
		assertWaits("b1", Cause.LIMIT, 3, null);
	}

	@Test
	void taskWaitsForTheRateOfItsGroupOrType() {
		this.policy.setRate(TaskSimulation.rate(6, 60_000)).setGroupRate(TaskSimulation.rate(2, 3_600_000));
		enqueue(TYPE, "a", 2);
		enqueue(TYPE, "b", 1);
		start(8);
		run(0);
		assertWaits("a1", Cause.GROUP_RATE, 2, Duration.ofMinutes(30));
		assertWaits("b0", Cause.RATE, 6, Duration.ofSeconds(10));
	}

	private void assertWaits(String id, Cause cause, int limit, @Nullable Duration left) {
		WaitReason reason = why(id);
		assertThat(reason.cause()).isEqualTo(cause);
		assertThat(reason.limit()).isEqualTo(limit);
		if (left == null) {
			assertThat(reason.until()).isNull();
		}
		else {
			Instant expected = Instant.ofEpochMilli(this.sim.time.wallMillis()).plus(left);
			assertThat(reason.until()).isBetween(expected.minusSeconds(1), expected.plusSeconds(1));
		}
	}

	@Test
	void bulkOperationsReachAllPagesAndOnlyTheSelectedTasks() {
		this.sim.invariants.scans = false;
		enqueue(TYPE, "a", 1_100);
		enqueue(TYPE, "b", 20);
		enqueue("elsewhere/t", "b", 1);
		this.sim.onStart = (started) -> started.run()
			.end(started.run().id().endsWith("7") ? new IllegalArgumentException() : new IllegalStateException());
		start(16);
		run(1_119);
		this.sim.advance(500);
		this.tasks.pause(TYPE);
		assertThat(this.tasks.list(TYPE)).map(TaskInfo::id).hasSize(1_120).doesNotHaveDuplicates().isSorted();
		assertThat(this.tasks.list(TYPE, TaskInfo.State.FAILED, "a0", 1_050)).hasSize(1_050);
		assertThat(this.tasks.retryAll(TaskFilter.of(TYPE).failure(IllegalStateException.class))).isEqualTo(1_008);
		assertThat(this.tasks.cancelAll(TaskFilter.all().group("b"))).isEqualTo(20);
		assertThat(this.tasks.cancelAll(TaskFilter.all().state(TaskInfo.State.FAILED))).isEqualTo(110);
		assertThat(stored(TYPE).size()).isEqualTo(990);
		assertThat(stored("elsewhere/t")).hasSize(1);
	}

	@Test
	void retryAllLeavesTheDelayThatAHandlerHasChosen() {
		this.policy.setMaxRetries(1).setBackOffMillis(60_000);
		enqueue(TYPE, "t", 2);
		start(2);
		run(0).end(new IllegalStateException());
		run(1).end(new TaskPostponedException(Duration.ofHours(2)));
		this.sim.advance(300);
		assertThat(this.tasks.retryAll(TaskFilter.of(TYPE))).isOne();
		assertWaits("t1", Cause.POSTPONED, 0, Duration.ofHours(2));
	}

	@Test
	void cancelingTheQueueOfAGroupLeavesTheLaterStagesThatItDoesNotShow() {
		this.workflows.start(Workflow.of(task("a")).then(task("b").group("g")).id("w"));
		enqueue(TYPE, "g", 2);
		assertThat(this.sim.operator.api
			.operateAll(TaskSelection.newBuilder().setType(TYPE).setGroup("g").setClaimOrder(true), Action.CANCEL))
			.isEqualTo(2);
		assertThat(this.workflows.find("w")).map(WorkflowInfo::state).contains(WorkflowInfo.State.RUNNING);
	}

	@Test
	void cancelAllCancelsAWorkflowOnce() {
		this.workflows.start(Workflow.of(task("a"), task("b")).then(Task.of("app/other", "")).id("w"));
		assertThat(this.tasks.cancelAll(TaskFilter.of(TYPE))).isOne();
		assertThat(this.workflows.find("w")).map(WorkflowInfo::state).contains(WorkflowInfo.State.CANCELED);
		assertThat(stored("app/other")).isEmpty();
	}

	@Test
	void batchReportsTheOutcomeOfEachEdit() {
		enqueue(TYPE, "t", 4);
		long shown = stored(TYPE).get(1).getSequence();
		this.tasks.put(task("t1"));
		List<TaskEdit> edits = Stream
			.of(TaskSimulation.edit(Action.CANCEL, TYPE, "t0"), TaskSimulation.edit(Action.CANCEL, TYPE, "t0"),
					TaskSimulation.edit(Action.CANCEL, TYPE, "t1").setSequence(shown),
					TaskSimulation.edit(Action.CANCEL, TYPE, "t2").setState(TaskView.State.FAILED_VALUE),
					TaskSimulation.edit(Action.RETRY, TYPE, "t3"))
			.map(TaskEdit.Builder::build)
			.toList();
		assertThat(this.sim.operator.api.operate(edits)).map(Enum::name)
			.containsExactly("APPLIED", "MISSING", "CHANGED", "CHANGED", "NO_EFFECT");
		assertThat(stored(TYPE)).hasSize(3);
	}

	@Test
	void groupIsListedInTheOrderOfItsClaimsAcrossPages() {
		this.tasks.enqueue(task("later").group("g").priority(Priority.HIGH).after(Duration.ofHours(1)));
		this.tasks.enqueue(task("low").group("g").priority(Priority.LOW));
		enqueue(TYPE, "g", 2);
		enqueue(TYPE, "other", 1);
		this.tasks.enqueue(task("high").group("g").priority(Priority.HIGH));
		TaskSelection.Builder selection = TaskSelection.newBuilder().setType(TYPE).setGroup("g").setClaimOrder(true);
		List<String> ids = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			TaskReply page = this.sim.operator.api.query(TaskQuery.newBuilder().setSelection(selection.setLimit(2)),
					Query.Consistency.LINEARIZABLE);
			page.getTasksList().forEach((view) -> ids.add(view.getTask().getKey().getId()));
			assertThat(page.getMore()).isEqualTo(i < 2);
			selection.setCursor(page.getCursor());
		}
		assertThat(ids).containsExactly("high", "g0", "g1", "low", "later");
	}

	@Test
	void workersWriteNothingWhileAllTasksAreBlocked() {
		this.policy.setMaxPerGroup(1).setGroupRate(TaskSimulation.rate(1, 3_600_000));
		this.tasks.pause("app/paused");
		enqueue("app/paused", "", 2);
		List.of("running", "paced", "unreadable").forEach((group) -> enqueue(TYPE, group, 2));
		this.tasks.enqueue(task("later").after(Duration.ofHours(1)));
		this.workflows.start(Workflow.of(task("a").group("running")).then(task("b")));
		this.sim.onStart = (started) -> {
			if (!started.run().id().startsWith("running")) {
				started.run()
					.end(started.run().id().startsWith("paced") ? null : new UnreadableDataException("", null, false));
			}
		};
		IntStream.range(0, 2).forEach((i) -> start(TaskHandler.SHARED, TYPE, "app/paused"));
		this.sim.advance(5_000);
		assertThat(started()).containsExactlyInAnyOrder("running0", "paced0", "unreadable0");
		this.sim.commands.clear();
		this.sim.advance(130_000);
		assertThat(this.sim.commands).isEmpty();
	}

}
