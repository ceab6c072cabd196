package io.submarine.cluster.internal.state;

import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;

import org.pcollections.TreePMap;

import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FailureCount;
import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.TaskCursor;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskType;
import io.submarine.cluster.internal.protocol.WorkflowSelection;
import io.submarine.cluster.internal.protocol.WorkflowView;

/**
 * Executes the queries about tasks.
 */
final class TaskQueries {

	private static final int MAX_FAILURE_CLASSES = 20;

	private TaskQueries() {
	}

	static TaskReply answer(ClusterState state, TaskQuery query, long now) {
		TaskStore store = state.tasks();
		TaskReply.Builder reply = TaskReply.newBuilder()
			.setWallMillis(now + state.wallOffsetMillis())
			.setBytes(store.quotaBytes(state.limits()))
			.setMaxBytes(Quotas.maxTaskBytes(state.limits()));
		switch (query.getQueryCase()) {
			case OUTLOOK -> {
				long worker = query.getOutlook().getWorker();
				boolean alive = state.leaseTtlMillis(worker) != 0 && !state.isLeaseMarked(worker);
				reply.setOutlook(TaskOutlook.of(store, state.limits(), query.getOutlook(), alive, now,
						state.wallOffsetMillis()));
			}
			case SELECTION -> {
				new TaskPage(state, query.getSelection(), now).addTo(reply);
				WorkflowIndex workflow = store.fair().workflows().get(query.getSelection().getWorkflow());
				if (workflow != null) {
					reply.addWorkflows(view(workflow, state.wallOffsetMillis()));
				}
			}
			case WORKFLOWS -> workflows(state, query.getWorkflows(), reply);
			case ADMISSION -> reply.setRefused(isRefused(state, query.getAdmission()));
			case TYPES -> types(store, now, reply);
			case QUERY_NOT_SET -> {
			}
		}
		return reply.build();
	}

	private static boolean isRefused(ClusterState state, TaskEdit edit) {
		try {
			TaskEdits.apply(new Draft(state), edit);
			return false;
		}
		catch (RejectedException ex) {
			return ex.failure().getRule() == Failure.Rule.TASK_QUOTA;
		}
	}

	private static void workflows(ClusterState state, WorkflowSelection selection, TaskReply.Builder reply) {
		TreePMap<TaskKey, WorkflowIndex> all = state.tasks().fair().workflows();
		Iterable<WorkflowIndex> candidates = (selection.getKeysCount() > 0)
				? selection.getKeysList().stream().map(all::get).filter(Objects::nonNull).toList()
				: all.tailMap(selection.getAfter(), false).values();
		int examined = 0;
		TaskKey last = selection.getAfter();
		for (WorkflowIndex workflow : candidates) {
			boolean matches = (!selection.hasState() || selection.getState() == workflow.state())
					&& workflow.stored().getKey().getId().contains(selection.getIdPart());
			if (examined++ == TaskPage.MAX_EXAMINED
					|| (matches && reply.getWorkflowsCount() == TaskPage.limit(selection.getLimit()))) {
				reply.setMore(true).setCursor(TaskCursor.newBuilder().setKey(last));
				return;
			}
			if (matches) {
				reply.addWorkflows(view(workflow, state.wallOffsetMillis()));
			}
			last = workflow.stored().getKey();
		}
	}

	private static WorkflowView.Builder view(WorkflowIndex workflow, long wallOffset) {
		StoredWorkflow stored = workflow.stored();
		return WorkflowView.newBuilder()
			.setWorkflow(stored.toBuilder()
				.clearOtherwise()
				.setStartedMillis(stored.getStartedMillis() + wallOffset)
				.setEndedMillis(workflow.hasEnded() ? stored.getEndedMillis() + wallOffset : 0))
			.setState(workflow.state())
			.setTasks(workflow.steps().size())
			.setSucceeded(workflow.succeeded())
			.setFailed(workflow.failed());
	}

	private static void types(TaskStore store, long now, TaskReply.Builder reply) {
		FairIndex fair = store.fair();
		TreeSet<String> types = fair.types()
			.values()
			.stream()
			.filter((queue) -> queue.counts().total() > 0 || queue.settings().getPaused())
			.limit(TaskPage.MAX_ITEMS + 1L)
			.map(FairQueue::type)
			.collect(Collectors.toCollection(TreeSet::new));
		store.workers()
			.registrations()
			.tailMap(TaskKeys.of("\0", ""), true)
			.keySet()
			.stream()
			.limit(TaskPage.MAX_ITEMS + 1L)
			.forEach((handler) -> types.add(handler.getType()));
		types.stream()
			.limit(TaskPage.MAX_ITEMS)
			.forEach((type) -> reply.addTypes(summary(store, fair.queue(type), now)));
		reply.setMore(types.size() > TaskPage.MAX_ITEMS)
			.setFailedWorkflows(fair.workflows().size() - fair.ended().size() - fair.running().size())
			.setRunningWorkflows(fair.running().size());
	}

	private static TaskType.Builder summary(TaskStore store, FairQueue queue, long now) {
		TypeCounts counts = queue.counts();
		TaskPolicy policy = store.policy(queue.type());
		TaskType.Builder type = TaskType.newBuilder()
			.setType(queue.type())
			.setWaiting(counts.total() - counts.running() - counts.failed())
			.setRunning(counts.running())
			.setFailed(counts.failed())
			.setRetrying(counts.retrying())
			.setUnreadable(counts.unreadable())
			.setPaused(queue.settings().getPaused())
			.setWorkers(store.workers().of(TaskKeys.of(queue.type(), "")).size())
			.setPolicy(policy);
		counts.failures()
			.entrySet()
			.stream()
			.sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
			.limit(MAX_FAILURE_CLASSES)
			.forEach((each) -> type
				.addFailures(FailureCount.newBuilder().setFailure(each.getKey()).setCount(each.getValue())));
		// Like a paused task, a paused type is not late.
		queue.heads().stream().limit(type.getPaused() ? 0 : TaskPage.MAX_EXAMINED).forEach((head) -> {
			type.setStalledMillis(Math.max(type.getStalledMillis(), now - head.atMicros() / 1_000));
			if (!head.exceeds(policy.getMaxPerGroup()) && head.atMicros() <= TaskGroup.micros(now)) {
				type.setOverdueMillis(Math.max(type.getOverdueMillis(), now - head.task().dueMillis()));
			}
		});
		return type;
	}

}
