package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.StoredTask;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskPolicy;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.task.Schedules;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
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

	@Test
	void everyTaskEndsWithinItsLimitsAndNoScheduledTimeStartsTwiceUnderRandomFaults() {
		Seeds.forEach(Seeds.count(300) / 10 + 1, TaskSimulationTests::run);
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		assertThat(run(1)).hasSizeGreaterThan(50).isEqualTo(run(1));
	}

	private static List<String> run(long seed) {
		TaskSimulation simulation = new TaskSimulation(seed);
		try {
			new Scenario(simulation).run();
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

		Scenario(TaskSimulation sim) {
			this.sim = sim;
			this.random = sim.random;
		}

		/** Some runs are so short that the worker asks for spare claims. */
		private long duration() {
			return upTo((upTo(8) == 0) ? 7_000 : (upTo(2) == 0) ? 400 : 2);
		}

		void run() {
			this.sim.onStart = (started) -> started.endAfter(duration(), (run) -> {
				boolean succeeds = upTo(4) > 0;
				if (succeeds) {
					this.ended.add(run.task().getData());
				}
				run.end(succeeds ? null : new IllegalStateException("failed"));
			});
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

		private void settle() {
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
			for (int i = 0; !remaining().allMatch(StoredTask::getFailed); i++) {
				History.require(i < 300, "a task never ends", remaining().toList());
				this.sim.advance(1_000);
			}
			remaining().forEach((task) -> this.ended.add(task.getData()));
			this.last.forEach((key, data) -> History
				.require(data.isCompletedExceptionally() || this.ended.contains(data.join()), "a task is lost", key));
			this.sim.advance(16_000);
			this.sim.commands.clear();
			this.sim.advance(11_000);
			History.require(this.sim.commands.isEmpty(), "an idle worker writes", this.sim.commands);
		}

		private Stream<StoredTask> remaining() {
			return Stream.of(LIMITED, TaskInvariants.ORDERED)
				.flatMap((type) -> this.sim.tasks(type).stream())
				.map(TaskView::getTask);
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
			instance.engine.add(instance.handler(TaskSimulation.type(LIMITED, policy.toBuilder().setMaxRunning(3)),
					Duration.ofSeconds(4)));
			instance.network.losses = (upTo(4) == 0) ? 0.02 : 0;
			instance.scheduler.stepWallClock(Duration.ofHours(upTo(5) - 2));
		}

		private void edit() {
			int number = ++this.edits;
			switch (upTo(10)) {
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
					var _ = this.sim.submit(cancel);
				}
				case 7, 8 -> {
					var _ = this.sim.submit(TaskSimulation.edit(Action.PUT, LIMITED, "r" + upTo(2))
						.setGroup("g".repeat(upTo(3)))
						.setSchedule(TaskSimulation.cron("*/" + (2 + upTo(2)) + " * * * * *")));
				}
				default -> {
					var _ = this.sim.submit(TaskSimulation.edit(
							List.of(Action.PAUSE, Action.RESUME, Action.RUN_NOW, Action.STOP).get(upTo(4)), LIMITED,
							"r" + upTo(2)));
				}
			}
		}

		private void store(TaskEdit.Builder edit) {
			ByteString data = ByteString.copyFromUtf8(Integer.toString(this.edits));
			this.last.put(edit.getKey(), this.sim.submit(edit.setData(data)).thenApply((reply) -> data));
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
