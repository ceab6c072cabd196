package io.submarine.cluster.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskClaim;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskType;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.SnapshotReader;
import io.submarine.cluster.internal.state.SnapshotWriter;
import io.submarine.cluster.internal.task.Run;
import org.jspecify.annotations.Nullable;

/** Checks each committed state and each start of a run. */
final class TaskInvariants {

	/** A type whose tasks are enqueued without a delay, and are never replaced. */
	static final String ORDERED = "app/ordered";

	private final RandomGenerator random;

	private final Set<Long> claimed = new HashSet<>();

	private final Set<String> begun = new HashSet<>();

	/** The data with which the run of each token has started. */
	private final Map<Long, ByteString> startedData = new HashMap<>();

	private long highestToken;

	private @Nullable ClusterState previous;

	private @Nullable ClusterState copy;

	TaskInvariants(RandomGenerator random) {
		this.random = random;
	}

	static List<TaskView> tasks(ClusterState state, String type) {
		return query(state,
				TaskQuery.newBuilder()
					.setSelection(TaskSelection.newBuilder().setType(type).setWithRuns(true).setWithData(true)))
			.getTasksList();
	}

	private static TaskReply query(ClusterState state, TaskQuery.Builder query) {
		return state.query(Query.newBuilder().setTasks(query).build()).getTasks();
	}

	void committed(CommandBatch batch, Applied applied) {
		followWithSnapshot(batch, applied);
		ClusterState earlier = this.previous;
		this.previous = applied.state();
		if (batch.getCommandsList().stream().noneMatch(Command::hasWork)) {
			return;
		}
		long before = this.highestToken;
		checkClaims(tasks(applied.state(), ""), 0, before);
		boolean edited = batch.getCommandsList().stream().anyMatch(Command::hasTaskEdit);
		for (TaskType type : query(applied.state(), TaskQuery.newBuilder().setTypes(true)).getTypesList()) {
			List<TaskView> tasks = tasks(applied.state(), type.getType());
			checkClaims(tasks, type.getRunning(), before);
			if (earlier != null && !edited) {
				checkReplacements(tasks(earlier, type.getType()), tasks);
			}
		}
	}

	/** A task that has replaced a running task must outlast that run. */
	private void checkReplacements(List<TaskView> before, List<TaskView> after) {
		List<TaskKey> remaining = after.stream().map((view) -> view.getTask().getKey()).toList();
		for (TaskView view : before) {
			StoredTask task = view.getTask();
			ByteString running = this.startedData.getOrDefault(task.getClaim().getToken(), task.getData());
			History.require(running.equals(task.getData()) || task.getCanceled() || remaining.contains(task.getKey()),
					"the result of a replaced task deletes its successor", task);
		}
	}

	private void checkClaims(List<TaskView> views, int running, long earlierToken) {
		List<StoredTask> tasks = views.stream().map(TaskView::getTask).toList();
		for (StoredTask task : tasks) {
			TaskClaim claim = task.getClaim();
			if (!task.hasClaim() || !this.claimed.add(claim.getToken())) {
				continue;
			}
			History.require(claim.getToken() > earlierToken, "a token does not grow", task);
			this.highestToken = Math.max(this.highestToken, claim.getToken());
			TaskPolicy policy = claim.getPolicy();
			History.require(policy.getMaxRunning() == 0 || running <= policy.getMaxRunning(), "maxRunning is exceeded",
					tasks);
			long inGroup = tasks.stream()
				.filter((each) -> each.hasClaim() && each.getClaim().getGroup().equals(claim.getGroup()))
				.count();
			History.require(
					policy.getMaxPerGroup() == 0 || claim.getGroup().isEmpty() || inGroup <= policy.getMaxPerGroup(),
					"maxPerGroup is exceeded", tasks);
			History.require(
					!task.getKey().getType().equals(ORDERED) || tasks.stream()
						.noneMatch((each) -> each.getGroup().equals(task.getGroup()) && !each.getFailed()
								&& each.getSequence() < task.getSequence()),
					"a task overtakes another task of its group", tasks);
		}
	}

	/** Applies the log to a state that is reloaded from a snapshot now and then. */
	private void followWithSnapshot(CommandBatch batch, Applied applied) {
		if (this.copy != null) {
			Applied same = ClusterStateMachine.apply(this.copy, batch);
			History.require(same.replies().equals(applied.replies()), "a loaded state behaves differently",
					same.replies(), applied.replies());
			this.copy = same.state();
		}
		if (this.random.nextInt(40) == 0) {
			try {
				this.copy = SnapshotReader.read(SnapshotWriter.stream(applied.state()), SimulatedCluster.NAME,
						FormatLevel.NEWEST);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	void forgetStarts() {
		this.begun.clear();
		this.startedData.clear();
	}

	void started(Run run) {
		StoredTask task = run.task();
		History.require(this.begun.add("token " + run.lock().token()), "a claim starts twice", task);
		this.startedData.put(task.getClaim().getToken(), task.getData());
		if (task.getRecurrence().getSchedule().hasCron() && !task.getRuns(0).getManual()) {
			History.require(this.begun.add(task.getSequence() + " " + run.planned() + " " + run.attempt()),
					"a scheduled time starts twice", task);
		}
	}

}
