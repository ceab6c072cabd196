package io.submarine.cluster.internal.state;

import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

import org.pcollections.TreePMap;

import io.submarine.cluster.internal.protocol.Quotas;
import io.submarine.cluster.internal.protocol.Recurrence;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskType;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.protocol.TaskView.State;
import io.submarine.cluster.internal.state.TaskQueue.Due;

/**
 * Executes the queries about tasks.
 */
final class TaskQueries {

	private static final int MAX_PAGE_ITEMS = 1_000;

	private static final int MAX_PAGE_BYTES = 1 << 20;

	private TaskQueries() {
	}

	static TaskReply answer(ClusterState state, TaskQuery query, long now) {
		TaskStore store = state.tasks();
		TaskReply.Builder reply = TaskReply.newBuilder()
			.setFormatLevel(state.formatLevel())
			.setWallMillis(now + state.wallOffsetMillis())
			.setBytes(store.taskBytes())
			.setMaxBytes(Quotas.maxTaskBytes(state.limits()));
		switch (query.getQueryCase()) {
			case OUTLOOK -> {
				long worker = query.getOutlook().getWorker();
				boolean alive = state.leaseTtlMillis(worker) != 0 && !state.isLeaseMarked(worker);
				reply.setOutlook(TaskOutlook.of(store, query.getOutlook(), alive, now, state.wallOffsetMillis()));
			}
			case SELECTION -> select(state, query.getSelection(), reply);
			case TYPES -> types(store, now, reply);
			case QUERY_NOT_SET -> {
			}
		}
		return reply.build();
	}

	private static void select(ClusterState state, TaskSelection selection, TaskReply.Builder reply) {
		boolean paged = selection.getKeysCount() == 0;
		String prefix = selection.getIdPrefix();
		String first = selection.getAfter().isEmpty() ? "" : selection.getAfter() + '\0';
		Iterable<StoredTask> tasks = paged
				? state.tasks().from(selection.getType(), (first.compareTo(prefix) > 0) ? first : prefix)
				: selection.getKeysList().stream().map(state.tasks().tasks()::get).filter(Objects::nonNull).toList();
		int limit = (selection.getLimit() > 0) ? Math.min(selection.getLimit(), MAX_PAGE_ITEMS) : MAX_PAGE_ITEMS;
		long bytes = 0;
		for (StoredTask task : tasks) {
			if (!task.getKey().getId().startsWith(prefix)) {
				return;
			}
			if (task.getCanceled() || (selection.hasState() && selection.getState() != stateOf(task))) {
				continue;
			}
			if (reply.getTasksCount() == limit || bytes > MAX_PAGE_BYTES) {
				reply.setMore(true);
				return;
			}
			TaskView view = view(state, task, selection);
			bytes += view.getSerializedSize();
			reply.addTasks(view);
		}
	}

	private static State stateOf(StoredTask task) {
		if (task.hasClaim() && !task.getClaim().getObsolete()) {
			return State.RUNNING;
		}
		return task.getFailed() ? State.FAILED : task.getPaused() ? State.PAUSED : State.WAITING;
	}

	private static TaskView view(ClusterState state, StoredTask task, TaskSelection selection) {
		StoredTask.Builder shown = task.toBuilder().clearHeaders();
		if (!selection.getWithData()) {
			shown.clearData();
		}
		if (!selection.getWithRuns()) {
			shown.clearRuns();
		}
		long offset = state.wallOffsetMillis();
		long next = nextAt(task, offset);
		long requested = task.getRecurrence().getRequestedMillis();
		TaskKey handler = TaskKeys.handlerOf(task.getKey());
		return TaskView.newBuilder()
			.setTask(shown)
			.setState(stateOf(task))
			.setNextMillis((next != TaskKeys.NEVER) ? next + offset : 0)
			.setRequestedMillis((requested != 0) ? requested + offset : 0)
			.setWorkers(state.tasks().workers().able(handler).size())
			.setPolicy(state.tasks().workers().effective(handler).getPolicy())
			.build();
	}

	private static long nextAt(StoredTask task, long offset) {
		Recurrence recurrence = task.getRecurrence();
		if (!task.hasRecurrence()) {
			return (stateOf(task) == State.WAITING) ? task.getDueMillis() : TaskKeys.NEVER;
		}
		long scheduled = TaskTimes.scheduledAt(task, offset);
		// The record of a migrated job contains a system time, whatever its schedule is.
		return (recurrence.hasSchedule() || scheduled == TaskKeys.NEVER)
				? Math.min(scheduled, task.hasRetry() ? task.getDueMillis() : TaskKeys.NEVER) : scheduled - offset;
	}

	private static void types(TaskStore store, long now, TaskReply.Builder reply) {
		TreeSet<String> types = new TreeSet<>();
		for (TreePMap<TaskKey, ?> keyed : List.of(store.tasks(), store.workers().registrations())) {
			TaskKey key = keyed.ceilingKey(TaskKeys.of("\0", ""));
			for (int i = 0; key != null && i <= MAX_PAGE_ITEMS; i++) {
				types.add(key.getType());
				key = keyed.ceilingKey(TaskKeys.of(key.getType() + '\0', ""));
			}
		}
		reply.setMore(types.size() > MAX_PAGE_ITEMS);
		types.stream().limit(MAX_PAGE_ITEMS).forEach((type) -> {
			TaskQueue queue = store.queue(type);
			Due first = queue.after(new Due(TaskQueue.ATTENTION, Long.MAX_VALUE, TaskKey.getDefaultInstance()));
			reply.addTypes(TaskType.newBuilder()
				.setType(type)
				.setWaiting(queue.total() - queue.running() - queue.failed())
				.setRunning(queue.running())
				.setFailed(queue.failed())
				.setWorkers(store.workers().of(TaskKeys.of(type, "")).size())
				.setOverdueMillis((first != null) ? Math.max(0, now - first.atMillis()) : 0));
		});
	}

}
