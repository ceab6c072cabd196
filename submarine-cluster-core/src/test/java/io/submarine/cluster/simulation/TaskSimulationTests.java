package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.StoredWorkflow;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.protocol.TaskWait;
import io.submarine.cluster.internal.state.StoredTasks;
import io.submarine.cluster.internal.task.Run;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.internal.task.UnreadableDataException;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.task.FinalTaskException;
import io.submarine.cluster.task.TaskCrashedException;
import io.submarine.cluster.task.TaskHandler;
import io.submarine.cluster.task.TaskPostponedException;
import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs tasks and jobs under random faults, with the selected {@link Seeds}. */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class TaskSimulationTests {

	private static final String LIMITED = "app/limited";

	private static final String PACED = "app/paced";

	private static final String STEP = "app/step";

	private static final List<String> TYPES = List.of(TaskInvariants.ORDERED, LIMITED, PACED, STEP,
			TaskKeys.callbackType(LIMITED), TaskKeys.callbackType(STEP));

	@Test
	void everyTaskEndsWithinItsLimitsAndNoScheduledTimeStartsTwiceUnderRandomFaults() {
		Seeds.forEach(Seeds.count(300) / 15 + 1, TaskSimulationTests::run);
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		assertThat(run(1)).hasSizeGreaterThan(50).isEqualTo(run(1));
	}

	@Test
	void crashingTasksMakeNoHealthyTaskFailIfRunsAreShort() {
		Seeds.forEach(Seeds.count(300) / 15 + 1, (seed) -> run(seed, 0, TaskSimulationTests::crash));
	}

	private static void crash(TaskSimulation sim) {
		TaskPolicy.Builder policy = TaskPolicy.newBuilder().setMaxCrashes(1 + sim.random.nextInt(2));
		Runnable start = () -> {
			Instance instance = sim.start();
			Stream.of(LIMITED, STEP)
				.forEach((type) -> instance.engine.add(instance.handler(TaskSimulation.type(type, policy),
						sim.random.nextBoolean() ? TaskHandler.SHARED : 3, null)));
		};
		sim.onStart = (started) -> started.endAfter(sim.random.nextInt(sim.random.nextBoolean() ? 2 : 2_000), (run) -> {
			if (run.id().startsWith("crash")) {
				started.instance().kill();
				start.run();
			}
			else {
				run.end(null);
			}
		});
		IntStream.rangeClosed(0, sim.random.nextInt(3)).forEach((i) -> start.run());
		List<String> crashing = new ArrayList<>();
		for (int i = 0; i < 40; i++) {
			String id = ((i == 5 || sim.random.nextInt(12) == 0) ? "crash" : "healthy") + i;
			sim.apply(TaskSimulation.edit(Action.ENQUEUE, sim.random.nextBoolean() ? LIMITED : STEP, id));
			sim.advance(sim.random.nextInt(10) == 0 ? 9_000 : 0);
			if (id.startsWith("crash")) {
				crashing.add(id);
			}
		}
		Supplier<Collection<StoredTask>> tasks = () -> StoredTasks.of(sim.cluster.committed()).values();
		sim.await("the end of all tasks", 600_000, () -> tasks.get().stream().allMatch(StoredTask::getFailed));
		assertThat(tasks.get()).map((task) -> task.getKey().getId()).containsExactlyInAnyOrderElementsOf(crashing);
		assertThat(tasks.get()).map((task) -> task.getRuns(0).getFailure())
			.containsOnly(TaskCrashedException.class.getName());
	}

	private static List<String> run(long seed) {
		return run(seed, (seed % 3 == 0) ? 12_000 : 0, (simulation) -> new Scenario(simulation).run());
	}

	private static List<String> run(long seed, long quota, Consumer<TaskSimulation> scenario) {
		TaskSimulation simulation = new TaskSimulation(seed, quota);
		try {
			scenario.accept(simulation);
			return simulation.trace;
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s".formatted(seed, ex), ex);
		}
		finally {
			if (Seeds.isReplay()) {
				simulation.trace.forEach(System.out::println);
			}
		}
	}

	private static final class Scenario {

		private final TaskSimulation sim;

		private final RandomGenerator random;

		/** The last edit that has stored or canceled each task. */
		private final Map<TaskKey, CompletableFuture<ByteString>> last = new TreeMap<>(TaskKeys.ORDER);

		/** The data of the tasks that have succeeded or are kept as failed. */
		private final Set<ByteString> ended = new HashSet<>();

		private int edits;

		private boolean settling;

		Scenario(TaskSimulation sim) {
			this.sim = sim;
			this.random = sim.random;
		}

		/** Some runs are so short that the worker asks for spare claims. */
		private long duration() {
			return upTo((upTo(8) == 0) ? 7_000 : (upTo(2) == 0) ? 400 : 2);
		}

		void run() {
			this.sim.onStart = (started) -> started.endAfter(duration(), (run) -> end(started.instance(), run));
			IntStream.range(0, 3).forEach((i) -> start());
			this.sim.cluster.refusals = this.random.nextBoolean() ? this.random.nextDouble(0.1) : 0;
			for (int step = 0; step < 25; step++) {
				for (int i = upTo(6); i > 0; i--) {
					edit();
					this.sim.advance(upTo(300));
				}
				this.sim.advance(upTo(2_500));
				disturb();
			}
			this.sim.cluster.refusals = 0;
			this.sim.instances.forEach((instance) -> instance.network.losses = 0);
			this.sim.advance(35_000);
			settle();
		}

		private void end(Instance instance, Run run) {
			// A postponed run of a schedule would start its scheduled time twice.
			int outcome = upTo(run.task().hasRecurrence() ? 16 : 20);
			switch (outcome) {
				case 0, 1, 2 -> run.end(new IllegalStateException("failed"));
				case 3 -> run.end(new FinalTaskException("failed finally"));
				case 16, 17 -> run.end(new TaskPostponedException(Duration.ofMillis(upTo(2) * 700L)));
				case 18 -> run.end(new UnreadableDataException("unreadable", null, upTo(3) > 0));
				default -> {
					if (outcome == 19 && upTo(8) == 0 && this.sim.instances.contains(instance) && !this.settling) {
						instance.kill();
						start();
					}
					else if (TaskKeys.isStep(run.task())) {
						WorkflowInvariants.succeed(run, (upTo(4) == 0) ? 1 + upTo(2) : 0);
					}
					else {
						if (!run.task().hasCause()) {
							this.ended.add(run.task().getData());
						}
						run.end(null);
					}
				}
			}
		}

		private void settle() {
			this.settling = true;
			this.sim.apply(TaskSimulation.edit(Action.RESUME_TYPE, PACED, ""));
			int from = this.sim.starts.size();
			for (int i = 0; !List.of("app/cron", "app/rate")
				.stream()
				.allMatch((job) -> this.sim.starts.stream().skip(from).anyMatch((run) -> run.id().equals(job))); i++) {
				History.require(i < 120, "a job no longer runs", this.sim.tasks(""));
				this.sim.advance(1_000);
			}
			this.sim.tasks("")
				.forEach(
						(job) -> this.sim.apply(TaskSimulation.edit(Action.PAUSE, "", job.getTask().getKey().getId())));
			List.of("r0", "r1").forEach((id) -> this.sim.apply(TaskSimulation.edit(Action.CANCEL, LIMITED, id)));
			for (int i = 0; !StoredTasks.workflows(this.sim.cluster.committed()).isEmpty()
					|| !remaining().isEmpty(); i++) {
				History.require(i < 400, "a task never ends", remaining());
				clearUp();
				this.sim.advance(1_000);
			}
			this.last.forEach((key, data) -> History
				.require(data.isCompletedExceptionally() || this.ended.contains(data.join()), "a task is lost", key));
			// A last command may remove the turns of the groups after a minute.
			this.sim.advance(70_000);
			this.sim.commands.clear();
			this.sim.advance(11_000);
			History.require(this.sim.commands.isEmpty(), "an idle worker writes", this.sim.commands);
		}

		/** Does what only an operator can do, and makes room in the quota. */
		private void clearUp() {
			for (TaskView view : remaining()) {
				StoredTask task = view.getTask();
				if (view.getWait().getCause() == TaskWait.Cause.UNREADABLE) {
					this.sim.apply(TaskEdit.newBuilder()
						.setAction(Action.BATCH)
						.addEdits(TaskEdit.newBuilder().setAction(Action.RETRY).setKey(task.getKey())));
				}
				else if (task.getFailed()) {
					if (!task.hasCause()) {
						this.ended.add(task.getData());
					}
					this.sim.apply(TaskEdit.newBuilder().setAction(Action.CANCEL).setKey(task.getKey()));
				}
			}
			StoredTasks.workflows(this.sim.cluster.committed())
				.stream()
				.filter((workflow) -> workflow.getOutcome() != StoredWorkflow.Outcome.UNDECIDED)
				.forEach((workflow) -> this.sim
					.apply(TaskEdit.newBuilder().setAction(Action.DELETE_WORKFLOW).setKey(workflow.getKey())));
		}

		private List<TaskView> remaining() {
			return TYPES.stream().flatMap((type) -> this.sim.tasks(type).stream()).toList();
		}

		private int upTo(int bound) {
			return this.random.nextInt(bound);
		}

		private void start() {
			TaskPolicy policy = TaskPolicy.newBuilder()
				.setMaxRetries(2)
				.setMaxCrashes(2)
				.setBackOffMillis(300)
				.setMaxPerGroup(1)
				.build();
			Instance instance = this.sim.start(TaskSimulation.type(TaskInvariants.ORDERED, policy.toBuilder()),
					TaskSimulation.job("app/cron",
							TaskSimulation.cron((upTo(4) > 0) ? "*/2 * * * * *" : "*/3 * * * * *"), upTo(2)),
					TaskSimulation.job("app/rate", Schedules.fixedRate(Duration.ofSeconds(5)), 1));
			// The workers disagree about all limits but that of the ordered type.
			TaskPolicy.Builder own = policy.toBuilder().setMaxPerGroup(upTo(3)).setCallback(upTo(4) > 0);
			instance.engine.add(instance.handler(TaskSimulation.type(LIMITED, own.clone().setMaxRunning(2 + upTo(2))),
					Duration.ofSeconds(4)));
			instance.engine.add(instance.handler(TaskSimulation.type(STEP, own), TaskHandler.SHARED, null));
			TaskPolicy.Builder paced = own.clone().clearCallback();
			if (upTo(3) > 0) {
				paced.setRate(TaskSimulation.rate(3 + upTo(2), (upTo(2) == 0) ? 200 : 1_000));
			}
			if (upTo(3) > 0) {
				paced.setGroupRate(TaskSimulation.rate(2, (upTo(2) == 0) ? 100 : 1_000));
			}
			instance.engine.add(instance.handler(TaskSimulation.type(PACED, paced), TaskHandler.SHARED, null));
			Stream.of(LIMITED, STEP)
				.map((type) -> TaskSimulation.type(TaskKeys.callbackType(type), policy.toBuilder()))
				.forEach((callback) -> instance.engine.add(instance.handler(callback, TaskHandler.SHARED, null)));
			instance.engine.shareRuns(upTo(3));
			instance.network.losses = (upTo(4) == 0) ? 0.02 : 0;
			instance.scheduler.stepWallClock(Duration.ofHours(upTo(5) - 2));
		}

		private void edit() {
			int number = ++this.edits;
			switch (upTo(16)) {
				case 10 -> IntStream.range(0, 1 + upTo(8))
					.forEach((i) -> store(TaskSimulation.edit(Action.ENQUEUE, PACED, number + "." + i)
						.setGroup("g".repeat(upTo(4)))));
				case 11 ->
					send(TaskSimulation.edit((upTo(3) == 0) ? Action.PAUSE_TYPE : Action.RESUME_TYPE, PACED, ""));
				case 12, 13 -> send(workflow("w" + upTo(5)));
				case 14, 15 -> send(TaskSimulation.edit(
						List.of(Action.RETRY_WORKFLOW, Action.CANCEL_WORKFLOW, Action.DELETE_WORKFLOW).get(upTo(3)),
						"app", "w" + upTo(5)));
				case 0, 1, 2 -> store(TaskSimulation.edit(Action.ENQUEUE, TaskInvariants.ORDERED, "o" + number)
					.setGroup("g" + upTo(2)));
				case 3, 4 -> store(TaskSimulation.edit(Action.ENQUEUE, LIMITED, "l" + number)
					.setGroup("g".repeat(upTo(4)))
					.setDelayMillis(upTo(2) * 2_000L));
				case 5 -> store(TaskSimulation.edit(Action.PUT, LIMITED, "p" + upTo(2)).setGroup("g".repeat(upTo(3))));
				case 6 -> {
					TaskEdit.Builder cancel = TaskSimulation.edit(Action.CANCEL, LIMITED,
							List.of("p0", "p1", "r0", "l" + (number - 1)).get(upTo(4)));
					this.last.remove(cancel.getKey());
					send(cancel);
				}
				case 7, 8 -> send(TaskSimulation.edit(Action.PUT, LIMITED, "r" + upTo(2))
					.setGroup("g".repeat(upTo(3)))
					.setSchedule(TaskSimulation.cron("*/" + (2 + upTo(2)) + " * * * * *")));
				default -> send(TaskSimulation.edit(
						List.of(Action.PAUSE, Action.RESUME, Action.RUN_NOW, Action.STOP).get(upTo(4)), LIMITED,
						"r" + upTo(2)));
			}
		}

		private TaskEdit.Builder workflow(String id) {
			TaskEdit.Builder start = TaskSimulation.edit(Action.START_WORKFLOW, "app", id);
			for (int i = 0, stage = 1, count = 1 + upTo(6); i < count; i++, stage += upTo(2)) {
				start.addEdits(TaskSimulation.edit(Action.ENQUEUE, STEP, id + "/" + i)
					.setStage(stage)
					.setGroup("g".repeat(upTo(3)))
					.setDelayMillis((upTo(5) == 0) ? 500 : 0));
			}
			return (upTo(2) == 0) ? start
					: start.addEdits(TaskSimulation.edit(Action.ENQUEUE, STEP, id + "/otherwise"));
		}

		private void send(TaskEdit.Builder edit) {
			var _ = this.sim.submit(edit);
		}

		private void store(TaskEdit.Builder edit) {
			ByteString data = ByteString.copyFromUtf8(edit.getKey().getId() + " " + this.edits);
			edit.setData(data).setRank((upTo(3) == 0) ? upTo(3) - 1 : 0);
			this.last.put(edit.getKey(), this.sim.submit(edit).thenApply((reply) -> data));
		}

		private void disturb() {
			Instance instance = this.sim.instances.get(upTo(this.sim.instances.size()));
			SimulatedServer server = this.sim.cluster.servers.get(upTo(3));
			Duration duration = Duration.ofMillis(upTo(16_000));
			int fault = upTo(12);
			this.sim.note("fault " + fault + " for " + duration + " with " + instance.name);
			switch (fault) {
				case 0 -> instance.kill();
				case 1 -> instance.stop(upTo(3_000));
				case 2 -> instance.scheduler.pause(duration);
				case 3 -> instance.network.stall(duration);
				case 4 -> instance.network.responses.stall(duration);
				case 5 -> instance.network.breakConnections();
				case 6 -> this.sim.cluster.elect(duration.dividedBy(8));
				case 7 -> this.sim.cluster.crash(server, duration.dividedBy(2), Duration.ofSeconds(1));
				case 8 -> this.sim.cluster.reloadFromSnapshot();
				case 9 -> this.sim.cluster.pauseDisks(duration.dividedBy(2));
				case 10 -> server.scheduler.stepWallClock(duration.minusSeconds(8));
				default ->
					this.sim.cluster.servers.forEach((each) -> each.scheduler.stepWallClock(duration.minusSeconds(8)));
			}
			if (this.sim.instances.size() < 3) {
				start();
			}
		}

	}

}
