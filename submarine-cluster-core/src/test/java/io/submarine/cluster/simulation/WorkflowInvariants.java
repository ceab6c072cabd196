package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.StoredWorkflow.Outcome;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.StoredTasks;
import io.submarine.cluster.internal.task.EngineAccess;
import io.submarine.cluster.internal.task.Run;

/** Checks the workflows after a command that has changed tasks. */
final class WorkflowInvariants {

	/** Separates the ID of a task from the part that a run of it has given to a child. */
	private static final String CHILD = "~";

	private WorkflowInvariants() {
	}

	/**
	 * Ends a run with added tasks. Their IDs and the result name the run, so that the
	 * state shows which run has stored them.
	 */
	static void succeed(Run run, int added) {
		String result = run.lock().token() + CHILD + added;
		EngineAccess.succeed(run, result,
				children(run.id(), result)
					.map((id) -> TaskSimulation.edit(Action.ENQUEUE, run.task().getKey().getType(), id).build())
					.toList());
	}

	private static Stream<String> children(String id, String result) {
		int added = result.contains(CHILD) ? Integer.parseInt(result.substring(result.indexOf(CHILD) + 1)) : 0;
		return IntStream.range(0, added).mapToObj((i) -> id + CHILD + result + "." + i);
	}

	static void check(ClusterState before, ClusterState after) {
		Map<Long, List<StoredTask>> steps = StoredTasks.of(after)
			.values()
			.stream()
			.filter(TaskKeys::isStep)
			.collect(Collectors.groupingBy((task) -> task.getKey().getNumber()));
		Map<Long, Outcome> earlier = StoredTasks.workflows(before)
			.stream()
			.collect(Collectors.toMap(StoredWorkflow::getNumber, StoredWorkflow::getOutcome));
		for (StoredWorkflow workflow : StoredTasks.workflows(after)) {
			Outcome outcome = earlier.getOrDefault(workflow.getNumber(), Outcome.UNDECIDED);
			History.require(outcome == Outcome.UNDECIDED || outcome == workflow.getOutcome(),
					"a workflow that has ended is revived", workflow);
			check(workflow, Objects.requireNonNullElse(steps.remove(workflow.getNumber()), List.of()));
		}
		History.require(steps.isEmpty(), "tasks outlast their workflow", steps);
		StoredTasks.workflows(before).forEach((workflow) -> checkOtherwise(workflow, before, after));
	}

	private static void checkOtherwise(StoredWorkflow workflow, ClusterState before, ClusterState after) {
		boolean stopped = isRunning(workflow, before) && !isRunning(workflow, after) && StoredTasks.workflows(after)
			.stream()
			.noneMatch((each) -> each.getNumber() == workflow.getNumber() && each.getOutcome() == Outcome.SUCCEEDED);
		List<StoredTask> stored = StoredTasks.of(after)
			.values()
			.stream()
			.filter((task) -> task.getPart().getWorkflow().equals(workflow.getKey()) && !TaskKeys.isStep(task)
					&& !task.hasCause() && !StoredTasks.of(before).containsKey(task.getKey()))
			.toList();
		History.require(stored.size() == ((stopped && workflow.hasOtherwise()) ? 1 : 0),
				"not exactly the failures and cancellations of a workflow store its task", workflow, stored);
	}

	private static boolean isRunning(StoredWorkflow workflow, ClusterState state) {
		return StoredTasks.of(state)
			.values()
			.stream()
			.anyMatch((task) -> TaskKeys.isStep(task) && task.getKey().getNumber() == workflow.getNumber()
					&& !task.getFailed() && !task.getPart().getHeld() && !task.getPart().getSucceeded());
	}

	private static void check(StoredWorkflow workflow, List<StoredTask> tasks) {
		OptionalInt unfinished = tasks.stream()
			.filter((task) -> !task.getPart().getSucceeded())
			.mapToInt((task) -> task.getPart().getStage())
			.min();
		History.require(unfinished.isPresent() == (workflow.getOutcome() == Outcome.UNDECIDED),
				"the tasks do not end with their workflow", workflow, tasks);
		List<String> expected = new ArrayList<>();
		for (StoredTask task : tasks) {
			History.require(
					task.getPart().getHeld() == task.getPart().getStage() > unfinished.orElse(Integer.MAX_VALUE)
							&& !(task.getPart().getHeld() && task.getRunsCount() > 0),
					"a stage starts early or late", tasks);
			String result = task.getPart().getSucceeded() ? task.getData().toStringUtf8() : "";
			History.require(!result.contains(CHILD) || result.startsWith(task.getRuns(0).getToken() + CHILD),
					"a task has the result of another run", task);
			children(task.getKey().getId(), result).forEach(expected::add);
		}
		List<String> added = tasks.stream()
			.map((task) -> task.getKey().getId())
			.filter((id) -> id.contains(CHILD))
			.toList();
		History.require(
				expected.containsAll(added)
						&& (added.size() == expected.size() || workflow.getOutcome() == Outcome.CANCELED),
				"added tasks do not exist exactly once", expected, added);
	}

}
