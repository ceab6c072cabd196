package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Relay;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.simulation.TaskSimulation.Instance;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.Workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests the calls of an instance that can run the tasks that it stores. */
class TaskClaimingEnqueueTests extends TaskScenario {

	private final Instance worker = start(2);

	TaskClaimingEnqueueTests() {
		super(100_000);
	}

	@BeforeEach
	void register() {
		this.sim.advance(1_000);
		this.sim.commands.clear();
	}

	@Test
	void oneCommandStoresAndClaimsATask() {
		this.worker.api.enqueue(task("a"));
		assertThat(run(0).id()).isEqualTo("a");
		assertThat(this.sim.commands).singleElement().matches(Command::hasClaim);
	}

	@Test
	void oneCommandStartsAWorkflowAndClaimsItsFirstStage() {
		this.worker.api.workflows().start(Workflow.of(task("a"), task("b")).then(task("c")));
		run(1);
		assertThat(this.sim.commands).singleElement().matches(Command::hasClaim);
	}

	@Test
	void oneCommandRelaysAndClaimsATask() {
		relay(0, "a", 0);
		assertThat(run(0).id()).isEqualTo("a");
		assertThat(this.sim.commands).singleElement().matches((command) -> command.hasRelay() && command.hasClaim());
	}

	@Test
	void staleRelayStoresNothingButDeliversTheResultThatItCarries() {
		relay(0, "a", 0);
		relay(0, "b", 0);
		// The second result waits for the command with the first one.
		run(0).end(null);
		this.sim.await("the first result", 100, () -> claimed(TYPE).size() == 1);
		run(1).end(null);

		relay(7, "c", 0);

		assertThat(this.sim.commands.getLast().getClaim().getResultsCount()).isOne();
		assertThat(stored(TYPE)).isEmpty();
	}

	@Test
	void taskThatIsTooLargeToCarryAClaimStartsWithoutWaitingForTheSignal() {
		this.sim.advance(10_000);
		// The cluster suppresses a signal directly after an earlier signal.
		this.tasks.enqueue(task("a"));
		run(0);
		relay(0, "b", 66_000);
		this.sim.advance(TaskKeys.SIGNAL_MILLIS / 2);
		assertThat(started()).containsExactly("a", "b");
		assertThat(this.sim.commands).noneMatch(Command::hasClaim);
	}

	@Test
	void resultsOfASeriesTravelWithTheNextEnqueue() {
		for (int i = 0; i < 10; i++) {
			this.worker.api.enqueue(task("t" + i));
			run(i).end(null);
			this.sim.advance(1);
		}
		awaitNoTasks(100);
		assertThat(this.sim.commands).filteredOn(Command::hasWork).as("the first and the last result").hasSize(2);
	}

	@Test
	void workerWithoutAFreeThreadAddsNothing() {
		List.of("a", "b", "c").forEach((id) -> this.worker.api.enqueue(task(id)));
		this.sim.advance(1_000);
		assertThat(started()).containsExactly("a", "b");
		assertThat(this.sim.commands).hasSize(2);
	}

	@Test
	void newTaskDoesNotOvertakeATaskThatIsWaiting() {
		this.worker.api.enqueue(task("a"));
		run(0).end(null);
		this.tasks.enqueue(task("older"));
		this.worker.api.enqueue(task("newer"));
		run(2);
		assertThat(started()).containsExactly("a", "older", "newer");
	}

	@Test
	void taskOfAPausedTypeIsStoredButDoesNotStart() {
		this.tasks.pause(TYPE);
		this.worker.api.enqueue(task("a"));
		this.sim.advance(1_000);
		assertThat(stored(TYPE)).hasSize(1);
		assertThat(started()).isEmpty();
	}

	@Test
	void refusedTaskNeitherLosesNorDelaysTheResultThatItCarries() {
		this.worker.api.enqueue(task("a"));
		this.worker.api.enqueue(task("b"));
		Task large = Task.of(TYPE, "x".repeat(20_000));
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(
				() -> IntStream.range(0, 100).forEach((i) -> this.tasks.enqueue(large.after(Duration.ofDays(1)))));
		// The second result waits for the command with the first one.
		run(0).end(null);
		this.sim.await("the first result", 100, () -> claimed(TYPE).size() == 1);
		run(1).end(null);
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.worker.api.enqueue(large))
			.extracting(NotAppliedException::reason)
			.isEqualTo(NotAppliedException.Reason.STORE_FULL);
		assertThat(this.sim.commands).anyMatch((command) -> command.getClaim().getResultsCount() == 1);
		this.sim.await("the second result", 100, () -> claimed(TYPE).isEmpty());
		assertThat(started()).containsExactly("a", "b");
	}

	private void relay(long generation, String id, int bytes) {
		TaskEdit.Builder edit = TaskSimulation.edit(TaskEdit.Action.ENQUEUE, TYPE, id)
			.setData(ByteString.copyFrom(new byte[bytes]));
		Relay.Builder relay = Relay.newBuilder()
			.setOutbox("outbox")
			.setGeneration(generation)
			.addRows(RelayedRow.newBuilder()
				.setId(id.hashCode())
				.setOperation(Operation.newBuilder().setTaskEdit(edit)));
		assertThat(
				this.worker.engine.write("relay", Command.newBuilder().setReservedKeys(true).setRelay(relay).build()))
			.isCompletedWithValueMatching(Reply::hasRelay);
	}

}
