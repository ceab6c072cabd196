package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Relay;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** The rules of the relay, one at a time. {@link RelayWorld} checks each command. */
@ExtendWith(OutputCaptureExtension.class)
class RelayStepsTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	private RelayWorld world = new RelayWorld(0, 64 << 20);

	private RelaySteps relay = this.world.newRelay();

	private Row commit(Action action, String id, String group) {
		return this.world.commit(this.world.insert(RelayWorld.edit(action, "mail", id, group, 100)));
	}

	private CompletableFuture<Boolean> queue(Row... rows) {
		return this.relay.requests.add(new Request(List.of(rows), false));
	}

	private CompletableFuture<Boolean> barrier(String id, String group) {
		Row keys = this.world.keys.of(RelayWorld.edit(Action.PUT, "mail", id, group, 0));
		return this.relay.requests.add(new Request(List.of(keys), true));
	}

	private void work() throws SQLException {
		this.world.run(this.relay, false, SECOND);
	}

	/** Lets the relay learn the generation, and resets the counters. */
	private void warmUp() throws SQLException {
		var _ = queue(commit(Action.CANCEL, "first", ""));
		work();
		resetCounters();
	}

	private void resetCounters() {
		this.world.commands.clear();
		this.world.table.queries = 0;
		this.world.table.scans = 0;
		this.world.table.rowsRead = 0;
		this.world.table.deletions = 0;
	}

	private List<Long> sentRows() {
		return this.world.commands.stream()
			.flatMap((each) -> each.getRowsList().stream())
			.map(RelayedRow::getId)
			.toList();
	}

	private static List<Long> ids(Row... rows) {
		return Stream.of(rows).map(Row::id).toList();
	}

	/** Runs an action once, directly before the next command arrives. */
	private void beforeNextCommand(SimulatedTable.Step action) {
		var network = this.world.network;
		this.world.network = (command) -> {
			this.world.network = network;
			assertThatNoException().isThrownBy(action::run);
			return network.apply(command);
		};
	}

	private void letCommandsTake(Duration time) {
		var network = this.world.network;
		this.world.network = (command) -> {
			this.world.time.advance(time);
			return network.apply(command);
		};
	}

	@Test
	void pageOfCommitsCostsOneQueryOneCommandAndOneDeletion() throws SQLException {
		warmUp();
		for (int i = 0; i < Sender.PAGE; i++) {
			var _ = queue(commit(Action.ENQUEUE, "" + i, ""));
		}
		work();
		assertThat(this.world.table.rows).isEmpty();
		assertThat(List.of(this.world.table.queries, this.world.commands.size(), this.world.table.deletions))
			.containsOnly(1);
	}

	@Test
	void steadyStreamOfTasksSharesCommandsButDelaysNeitherBarriersNorEvents() throws SQLException {
		warmUp();
		letCommandsTake(Duration.ofMillis(2));
		for (int i = 0; i < 1_000; i++) {
			CompletableFuture<Boolean> done = queue(commit(Action.ENQUEUE, "" + i, ""));
			this.world.run(this.relay, false, Duration.ofMillis(1));
			assertThat(done.isDone() || i > 15).as("the first tasks do not wait").isTrue();
		}
		assertThat(this.world.commands).hasSizeBetween(25, 35);
		assertThat(this.world.applied).hasSizeGreaterThan(900);
		Row task = commit(Action.ENQUEUE, "last", "");
		var _ = queue(task);
		var _ = barrier("last", "");
		this.world.run(this.relay, false, Duration.ZERO);
		assertThat(this.world.applied).contains(task.id());
		CompletableFuture<Boolean> event = queue(this.world.commit(this.world.insertEvent()));
		this.world.run(this.relay, false, Duration.ZERO);
		assertThat(event).isCompleted();
	}

	@Test
	void applicationThatLeavesTheRelayMostlyIdleIsNeverDelayed() throws SQLException {
		letCommandsTake(Duration.ofMillis(2));
		for (int i = 0; i < 200; i++) {
			CompletableFuture<Boolean> done = queue(commit(Action.ENQUEUE, "" + i, ""));
			this.world.run(this.relay, false, Duration.ofMillis((i % 3 == 0) ? 0 : 3));
			assertThat(done).isCompleted();
		}
		assertThat(this.world.applied).hasSize(200);
	}

	@Test
	void idleRelayWritesNothing() throws SQLException {
		CompletableFuture<Boolean> barrier = barrier("1", "");
		this.world.run(this.relay, true, Duration.ofMinutes(1));
		assertThat(barrier).isCompleted();
		assertThat(this.world.commands).isEmpty();
	}

	@Test
	void queuedRowThatDidNotCommitIsNotSent() throws SQLException {
		CompletableFuture<Boolean> done = queue(this.world.insertEvent());
		work();
		assertThat(done).isCompleted();
		assertThat(this.world.applied).isEmpty();
	}

	@Test
	void passFollowsTheKeysOfOtherInstancesRowsAndLeavesTheRest() throws SQLException {
		Row cancel = commit(Action.CANCEL, "a", "");
		Row first = commit(Action.PUT, "a", "group");
		commit(Action.PUT, "unrelated", "");
		Row second = commit(Action.PUT, "b", "group");
		commit(Action.PUT, "later", "group");
		var _ = queue(second);
		work();
		assertThat(this.world.applied).containsExactlyElementsOf(ids(cancel, first, second));
	}

	@Test
	void barrierSendsTheRowsOfItsTaskAndItsGroup() throws SQLException {
		Row task = commit(Action.PUT, "a", "");
		Row group = commit(Action.PUT, "b", "group");
		commit(Action.PUT, "unrelated", "");
		CompletableFuture<Boolean> barrier = barrier("a", "group");
		work();
		assertThat(barrier).isCompleted();
		assertThat(this.world.applied).containsExactlyElementsOf(ids(task, group));
	}

	@Test
	void backlogOfOneGroupIsSweptInOrderAndDelaysNoOtherRow() throws SQLException {
		warmUp();
		Row last = IntStream.range(0, 5_000).mapToObj((i) -> commit(Action.PUT, "" + i, "group")).toList().getLast();
		CompletableFuture<Boolean> behind = queue(last);
		CompletableFuture<Boolean> blocked = barrier("x", "group");
		Row task = commit(Action.PUT, "single", "");
		CompletableFuture<Boolean> found = barrier("single", "");
		CompletableFuture<Boolean> event = queue(this.world.commit(this.world.insertEvent()));
		this.relay.step(false);
		assertThat(List.of(found, event)).allMatch(CompletableFuture::isDone);
		assertThat(this.world.applied).contains(task.id());
		assertThat(List.of(behind, blocked)).noneMatch(CompletableFuture::isDone);
		work();
		assertThat(List.of(behind, blocked)).allMatch(CompletableFuture::join);
		assertThat(this.world.table.rows).isEmpty();
		assertThat(this.world.table.rowsRead).isLessThan(7_000);
	}

	@Test
	void sweepEndsAtTheLastRowOfItsStart() throws SQLException {
		warmUp();
		Row slow = this.world.insert(RelayWorld.edit(Action.PUT, "mail", "a", "", 1));
		IntStream.rangeClosed(0, Sender.PAGE).forEach((i) -> commit(Action.PUT, "" + i, ""));
		this.relay.step(true);
		this.world.commit(slow);
		Row successor = commit(Action.CANCEL, "a", "");
		this.world.run(this.relay, true, Duration.ofSeconds(6));
		assertThat(this.world.applied).endsWith(slow.id(), successor.id());
	}

	@Test
	void relayThatWasPausedForTwoGenerationsQueriesAgain() throws SQLException {
		warmUp();
		CompletableFuture<Boolean> done = queue(this.world.commit(this.world.insertEvent()));
		beforeNextCommand(() -> {
			RelaySteps other = this.world.newRelay();
			this.world.run(other, true, SECOND);
			other.sender.finish();
			this.world.nextGeneration();
			this.world.nextGeneration();
		});
		work();
		assertThat(done).isCompleted();
		assertThat(this.world.applied).hasSize(2);
	}

	@Test
	void rowWhoseDeletionIsUnconfirmedIsRememberedUntilAnotherDeletionConfirmsIt() throws SQLException {
		Row row = this.world.commit(this.world.insertEvent());
		this.world.table.confirmsDeletion = () -> false;
		this.world.run(this.relay, true, SECOND);
		this.relay.sender.finish();
		this.world.table.confirmsDeletion = () -> true;
		IntStream.range(0, 3).forEach((i) -> this.world.nextGeneration());
		this.world.failOver();
		assertThat(this.world.table.rows).containsValue(row);
		this.world.run(this.relay, true, Duration.ofSeconds(6));
		this.relay.sender.finish();
		assertThat(this.world.table.rows).isEmpty();
		assertThat(this.world.commands.getLast().getDeletedList()).containsExactly(row.id());
	}

	@Test
	void rowOfACrashedRelayIsReportedTogetherWithALaterRow() throws SQLException {
		Row orphan = this.world.commit(this.world.insertEvent());
		this.world.run(this.world.newRelay(), true, SECOND);
		this.world.nextGeneration();
		Row later = this.world.commit(this.world.insertEvent());
		this.world.run(this.relay, true, SECOND);
		this.relay.sender.finish();
		assertThat(this.world.commands.getLast().getDeletedList()).containsExactlyInAnyOrder(orphan.id(), later.id());
	}

	@Test
	void rowIsNotDeletedAfterAnUnacknowledgedCommand() throws SQLException {
		warmUp();
		Row row = this.world.commit(this.world.insertEvent());
		CompletableFuture<Boolean> done = queue(row);
		var network = this.world.network;
		this.world.network = (command) -> {
			this.world.apply(command);
			return CompletableFuture.failedFuture(new OutcomeUnknownException("timeout", null, null));
		};
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(this::work);
		this.world.failOver();
		this.world.network = network;
		work();
		assertThat(done).isCompleted();
		assertThat(this.world.applied).endsWith(row.id());
	}

	@Test
	void failureOfTheDatabaseVoidsEarlierAcknowledgments() throws SQLException {
		warmUp();
		var _ = queue(commit(Action.PUT, "a", ""));
		this.relay.step(false);
		var _ = barrier("b", "");
		this.world.table.aroundStatement = () -> {
			throw new SQLException("The connection was lost");
		};
		assertThatExceptionOfType(SQLException.class).isThrownBy(this::work);
		this.world.table.aroundStatement = () -> {
		};
		work();
		assertThat(this.world.table.deletions).isZero();
	}

	@Test
	void largeRowsAreFetchedSinglyAndShareCommandsOfLimitedSize() throws SQLException {
		warmUp();
		var _ = queue(Stream.of(200_000, 200_000, 200_000, 1 << 20, 1)
			.map((size) -> this.world.commit(this.world.insert(RelayWorld.edit(Action.PUT, "mail", "a", "", size))))
			.toArray(Row[]::new));
		work();
		assertThat(this.world.commands).extracting(Relay::getRowsCount).containsExactly(2, 1, 1, 1);
	}

	@Test
	void invalidRowsAreLoggedAndBlockNothing(CapturedOutput output) throws SQLException {
		this.world.commit(this.world.insert(this.world.keys.event(), ByteString.copyFromUtf8("garbage")));
		this.world.commit(this.world.insert(this.world.keys.event(), RelayWorld.event(100_000).toByteString()));
		this.world.commit(this.world.insertEvent());
		commit(Action.PAUSE, "missing", "");
		this.world.run(this.relay, true, SECOND);
		assertThat(this.world.table.rows).isEmpty();
		assertThat(output).contains("Failed to read a row of submarine_outbox", "Failed to publish event 'order'",
				"Failed to change task 'missing' of type 'mail'");
	}

	private void fillQuota() throws SQLException {
		this.world = new RelayWorld(0, 100_000);
		this.relay = this.world.newRelay();
		IntStream.range(0, 5_000).forEach((i) -> commit(Action.PUT, "" + i, "group"));
		this.world.run(this.relay, true, Duration.ofSeconds(2));
		assertThat(this.relay.sender.sawFullQuota()).isTrue();
		resetCounters();
	}

	@Test
	void sweepOffersOneRowOfAFullTypeAndDoesNotReadItsBacklog() throws SQLException {
		fillQuota();
		var _ = queue(commit(Action.PUT, "new", "group"));
		this.world.run(this.relay, true, Duration.ofSeconds(5));
		assertThat(sentRows()).containsExactly(this.world.table.rows.firstEntry().getValue().id());
		assertThat(this.world.table.rowsRead).isOne();
	}

	@Test
	void cancellationOfACrashedInstancePassesRefusedTasksUnlessItsOwnTaskWaits() throws SQLException {
		fillQuota();
		Row ofWaitingTask = commit(Action.CANCEL, "4000", "");
		Row ofStoredTask = commit(Action.CANCEL, "0", "");
		this.world.run(this.relay, true, Duration.ofSeconds(5));
		assertThat(this.world.applied).contains(ofStoredTask.id()).doesNotContain(ofWaitingTask.id());
		assertThat(this.world.table.rowsRead).isLessThan(10);
	}

	@Test
	void barrierFailsOnlyWhileARowOfItsTaskWaitsForTheQuota() throws SQLException {
		fillQuota();
		commit(Action.PUT, "single", "");
		List<CompletableFuture<Boolean>> refused = List.of(barrier("single", ""), barrier("4000", ""));
		CompletableFuture<Boolean> stored = barrier("0", "");
		work();
		assertThat(stored).isCompleted();
		assertThat(refused)
			.allSatisfy((barrier) -> assertThat(barrier.exceptionNow()).hasMessageContaining("max-size"));
		this.world.finishTasks("mail");
		CompletableFuture<Boolean> again = barrier("single", "");
		work();
		assertThat(again).isCompleted();
	}

	@Test
	void backlogFollowsTheWorkersEverySecondWithoutReadingDeletedRows() throws SQLException {
		fillQuota();
		while (!this.world.table.rows.isEmpty() && this.world.time.elapsed().toSeconds() < 60) {
			this.world.finishTasks("mail");
			this.world.run(this.relay, true, SECOND);
		}
		assertThat(this.world.table.rows).isEmpty();
		assertThat(this.world.table.scans).isLessThanOrEqualTo(1);
	}

	@Test
	void rowsWithoutKeysPrecedeAllNewRowsAndBarriers() throws SQLException {
		ByteString put = Operation.newBuilder()
			.setTaskEdit(RelayWorld.edit(Action.PUT, "mail", "a", "", 1))
			.build()
			.toByteString();
		List<Row> old = new ArrayList<>();
		for (int i = 0; i <= Sender.PAGE; i++) {
			old.add(this.world.commit(this.world.insert(new Row(0, 0, "TASK", 0, 0, null), put)));
			old.add(this.world
				.commit(this.world.insert(new Row(0, 0, "EVENT", 0, 0, null), RelayWorld.event(1).toByteString())));
		}
		Row cancel = commit(Action.CANCEL, "a", "");
		Row event = this.world.commit(this.world.insertEvent());
		var _ = queue(cancel);
		var _ = queue(event);
		CompletableFuture<Boolean> barrier = barrier("b", "")
			.thenApply((done) -> this.world.applied.contains(old.get(old.size() - 2).id()));
		this.world.run(this.relay, true, SECOND);
		assertThat(barrier).isCompletedWithValue(true);
		assertThat(List.copyOf(this.world.applied)).containsSubsequence(old.get(old.size() - 2).id(), cancel.id())
			.containsSubsequence(old.getLast().id(), event.id());
	}

}
