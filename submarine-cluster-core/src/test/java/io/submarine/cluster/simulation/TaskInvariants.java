package io.submarine.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskClaim;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskRate;
import io.submarine.cluster.internal.protocol.TaskResult;
import io.submarine.cluster.internal.protocol.TaskResult.Kind;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.protocol.Work;
import io.submarine.cluster.internal.state.ClaimScan;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.state.StoredTasks;
import io.submarine.cluster.internal.task.Run;
import org.jspecify.annotations.Nullable;

/** Checks each committed command and each start of a run. */
final class TaskInvariants {

	/** A type whose tasks are enqueued without a delay, and are never replaced. */
	static final String ORDERED = "app/ordered";

	/** Whether to repeat each claim with a scan, which is too slow for long queues. */
	boolean scans = true;

	private final RandomGenerator random;

	private final Set<String> applied = new HashSet<>();

	private final Set<String> begun = new HashSet<>();

	/** The log times of the claims that count toward each rate. */
	private final Map<List<Object>, List<Long>> paced = new HashMap<>();

	private long highestToken;

	private ClusterState state = ClusterState.empty(SimulatedCluster.NAME, DefaultLimits.limits());

	private @Nullable ClusterState copy;

	TaskInvariants(RandomGenerator random) {
		this.random = random;
	}

	static List<TaskView> tasks(ClusterState state, String type) {
		TaskSelection.Builder selection = TaskSelection.newBuilder().setType(type).setWithRuns(true).setWithData(true);
		return state.query(Query.newBuilder().setTasks(TaskQuery.newBuilder().setSelection(selection)).build())
			.getTasks()
			.getTasksList();
	}

	void installed(ClusterState first) {
		this.state = first;
	}

	void committed(CommandBatch batch, Applied all) {
		followWithSnapshot(batch, all);
		for (Command command : batch.getCommandsList()) {
			CommandBatch single = batch.toBuilder().clearCommands().addCommands(command).build();
			Applied alone = (batch.getCommandsCount() == 1) ? all : ClusterStateMachine.apply(this.state, single);
			if (alone.replies().get(0).hasWork()
					&& this.applied.add(command.getSession() + " " + command.getNumber())) {
				checkWork(single, alone);
			}
			if (this.scans && !StoredTasks.of(this.state).equals(StoredTasks.of(alone.state()))) {
				checkChanges(command, alone.state());
				WorkflowInvariants.check(this.state, alone.state());
			}
			this.state = alone.state();
		}
		this.state = all.state();
	}

	private void checkWork(CommandBatch batch, Applied after) {
		Work work = batch.getCommands(0).getWork();
		long earlierToken = this.highestToken;
		if (this.scans) {
			ClaimScan.check(this.state, batch, after);
		}
		for (StoredTask task : after.replies().get(0).getWork().getClaimedList()) {
			StoredTask before = StoredTasks.of(this.state).get(task.getKey());
			long token = task.getClaim().getToken();
			if (before == null || before.getClaim().getToken() != token) {
				History.require(token > earlierToken, "a token does not grow", task);
				this.highestToken = Math.max(this.highestToken, token);
				TaskPolicy policy = StoredTasks.policy(after.state(), task.getKey().getType(), work.getWorker());
				if (policy != null) {
					checkRates(task, policy, after.state().timeMillis());
					checkLimits(task, policy, after.state());
				}
			}
		}
		work.getResultsList().forEach((result) -> checkResult(result, work.getWorker(), after.state()));
	}

	private void checkRates(StoredTask task, TaskPolicy policy, long now) {
		if (policy.hasRate()) {
			checkRate(policy.getRate(), task.getKey().getType(), "", now);
		}
		if (policy.hasGroupRate() && !task.getGroup().isEmpty()) {
			checkRate(policy.getGroupRate(), task.getKey().getType(), task.getGroup(), now);
		}
	}

	private void checkRate(TaskRate rate, String type, String group, long now) {
		List<Long> times = this.paced.computeIfAbsent(List.of(rate, type, group), (key) -> new ArrayList<>());
		History.require(
				times.size() < rate.getCount()
						|| now - times.get(times.size() - rate.getCount()) >= rate.getPeriodMillis(),
				"a period exceeds its rate", type, group, times, now);
		times.add(now);
	}

	private void checkLimits(StoredTask task, TaskPolicy policy, ClusterState after) {
		if (!this.scans) {
			return;
		}
		String type = task.getKey().getType();
		List<StoredTask> tasks = ofType(after, type).toList();
		List<TaskClaim> claims = tasks.stream().filter(StoredTask::hasClaim).map(StoredTask::getClaim).toList();
		History.require(policy.getMaxRunning() == 0 || claims.size() <= policy.getMaxRunning(),
				"maxRunning is exceeded", claims);
		History.require(policy.getMaxPerGroup() == 0 || task.getGroup().isEmpty()
				|| claims.stream().filter((each) -> each.getGroup().equals(task.getGroup())).count() <= policy
					.getMaxPerGroup(),
				"maxPerGroup is exceeded", claims);
		History.require(
				!type.equals(ORDERED) || tasks.stream()
					.noneMatch((each) -> each.getGroup().equals(task.getGroup()) && each.getRank() == task.getRank()
							&& !each.getFailed() && each.getSequence() < task.getSequence()),
				"a task overtakes another task of its group", task, tasks);
	}

	private static Stream<StoredTask> ofType(ClusterState state, String type) {
		return StoredTasks.of(state).values().stream().filter((each) -> each.getKey().getType().equals(type));
	}

	private void checkResult(TaskResult result, long worker, ClusterState after) {
		StoredTask before = StoredTasks.of(this.state).get(result.getKey());
		StoredTask task = StoredTasks.of(after).get(result.getKey());
		if (before == null || task == null || before.hasRecurrence() || before.getClaim().getObsolete()
				|| before.getClaim().getToken() != result.getToken()) {
			return;
		}
		if (result.getKind() == Kind.POSTPONED || result.getKind() == Kind.UNREADABLE) {
			History.require(
					(task.hasClaim() ? task.getRuns(0) : task.getRetry()).getAttempt() == before.getRuns(0).getAttempt()
							&& task.getRetries() == before.getRetries() && !task.getFailed(),
					"a task that is handed back or postponed uses an attempt", before, task);
		}
		String type = task.getKey().getType();
		TaskPolicy policy = StoredTasks.policy(after, type, worker);
		if (this.scans && policy != null) {
			List<StoredTask> callbacks = ofType(after, TaskKeys.callbackType(type))
				.filter((each) -> each.getCause().getToken() == result.getToken())
				.toList();
			History.require(
					callbacks.size() == ((task.getFailed() && policy.getCallback()) ? 1 : 0)
							&& callbacks.stream().allMatch((each) -> each.getData().equals(task.getData())),
					"not exactly the final failures have a callback", task, callbacks);
		}
	}

	/** Checks that each task that has disappeared or failed had a reason to. */
	private void checkChanges(Command command, ClusterState after) {
		Set<Long> succeeded = tokens(command, Kind.SUCCEEDED);
		Set<Long> failed = tokens(command, Kind.FAILED);
		Map<TaskKey, StoredTask> remaining = StoredTasks.of(after);
		for (StoredTask before : StoredTasks.of(this.state).values()) {
			StoredTask task = remaining.get(before.getKey());
			long token = (before.getRunsCount() > 0) ? before.getRuns(0).getToken() : 0;
			History.require(
					task != null || command.hasTaskEdit() || before.getCanceled() || before.getPart().getSucceeded()
							|| (succeeded.contains(token) && !before.hasRecurrence() && !TaskKeys.isStep(before)),
					"a task is lost", before);
			History.require(task == null || !task.getFailed() || before.getFailed() || failed.contains(token),
					"a task fails without the verdict of a worker", before);
		}
	}

	private static Set<Long> tokens(Command command, Kind kind) {
		return (command.hasClaim() ? command.getClaim() : command.getWork()).getResultsList()
			.stream()
			.filter((result) -> result.getKind() == kind)
			.map(TaskResult::getToken)
			.collect(Collectors.toSet());
	}

	/** Applies the log to a state that is reloaded from a snapshot now and then. */
	private void followWithSnapshot(CommandBatch batch, Applied original) {
		if (this.copy != null) {
			Applied same = ClusterStateMachine.apply(this.copy, batch);
			History.require(same.replies().equals(original.replies()), "a loaded state behaves differently",
					same.replies(), original.replies());
			this.copy = same.state();
		}
		if (this.random.nextInt(this.scans ? 40 : 400) == 0) {
			this.copy = StoredTasks.reloaded(original.state());
		}
	}

	void forgetStarts() {
		this.begun.clear();
	}

	void started(Run run) {
		StoredTask task = run.task();
		History.require(this.begun.add("token " + run.lock().token()), "a claim starts twice", task);
		if (task.getRecurrence().getSchedule().hasCron() && !task.getRuns(0).getManual()) {
			History.require(this.begun.add(task.getSequence() + " " + run.planned() + " " + run.attempt()),
					"a scheduled time starts twice", task);
		}
	}

}
