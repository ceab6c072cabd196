package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.FeedRequest;
import io.submarine.cluster.internal.protocol.InvalidRow;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Relay;
import io.submarine.cluster.internal.protocol.RelayResult;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RelayOperationTests {

	private ClusterState state = ClusterState.empty("test",
			DefaultLimits.limits().toBuilder().setTasksBytes(10_000).build());

	private Reply apply(Command.Builder command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().setTimeMillis(1).addCommands(command.setReservedKeys(true)).build());
		assertThat(applied.faults()).isEmpty();
		this.state = applied.state();
		return applied.replies().getFirst();
	}

	private void raiseLevel(int level) {
		apply(Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(level)));
	}

	private RelayResult relay(String outbox, RelayedRow... rows) {
		raiseLevel(3);
		return apply(Command.newBuilder().setRelay(Relay.newBuilder().setOutbox(outbox).addAllRows(List.of(rows))))
			.getRelay();
	}

	private static RelayedRow event(long id, String target) {
		return RelayedRow.newBuilder()
			.setId(id)
			.setOperation(Operation.newBuilder()
				.setPublish(Publish.newBuilder()
					.setEvent(Event.newBuilder().setId("" + id).setType("order").setTarget(target))))
			.build();
	}

	private static RelayedRow edit(long id, Action action, String type, String task, int bytes) {
		return RelayedRow.newBuilder()
			.setId(id)
			.setOperation(Operation.newBuilder()
				.setTaskEdit(TaskEdit.newBuilder()
					.setAction(action)
					.setKey(TaskKeys.of(type, task))
					.setData(ByteString.copyFrom(new byte[bytes]))))
			.build();
	}

	@Test
	void commandIsRefusedBelowTheThirdLevel() {
		raiseLevel(2);
		assertThat(apply(Command.newBuilder().setRelay(Relay.newBuilder().addRows(event(1, "")))).hasFailure())
			.isTrue();
	}

	@Test
	void eachOutboxRemembersItsRowsAcrossSnapshotsAndRestores() throws IOException {
		assertThat(relay("a", event(1, "")).getSettled()).isOne();
		assertThat(relay("b", event(1, "")).getSettled()).isOne();
		this.state = SnapshotReader.read(SnapshotWriter.stream(this.state.forBackup()), "test", 3).restored(7, 1);
		long revision = this.state.revision();
		assertThat(relay("a", event(1, "")).getSettled()).isZero();
		assertThat(this.state.revision()).isEqualTo(revision);
	}

	@Test
	void deletedRowIsRememberedForOneFullGenerationAndMemoryStaysBounded() {
		RelayedIds ids = RelayedIds.NONE.withSent(-1).withSent(0).withDeleted(0);
		for (long id = 1; id < 2 * RelayedIds.GENERATION_SIZE; id++) {
			assertThat(ids.contains(0) && ids.remembers(0)).isTrue();
			ids = ids.withSent(id).withDeleted(id);
		}
		assertThat(List.of(ids.contains(0), ids.remembers(0), ids.remembers(3))).containsOnly(false);
		assertThat(ids.leftBehind()).containsExactly(-1L);
		assertThat(ids.size()).isEqualTo(RelayedIds.GENERATION_SIZE + 1);
		assertThat(RelayedIds.of(ids.toRecord("a").build())).isEqualTo(ids);
	}

	@Test
	void refusedTaskHoldsUpItsTypeAndItsOwnEditsButNothingElse() {
		RelayResult result = relay("a", edit(1, Action.PUT, "mail", "stored", 1),
				edit(2, Action.PUT, "mail", "large", 20_000), edit(3, Action.PUT, "mail", "small", 1),
				edit(4, Action.CANCEL, "mail", "small", 0), edit(5, Action.CANCEL, "mail", "stored", 0),
				edit(6, Action.PUT, "invoice", "other", 1), event(7, ""));
		assertThat(result.getWaitingList()).containsExactly(2L, 3L, 4L);
		assertThat(this.state.tasks().tasks()).containsOnlyKeys(TaskKeys.of("invoice", "other"));
		assertThat(relay("a", edit(3, Action.PUT, "mail", "small", 1)).getSettled()).isOne();
	}

	@Test
	void invalidRowIsRecordedAndCausesAGapOnlyIfSomebodyHasMissedAnEvent() {
		raiseLevel(3);
		RelayResult harmless = relay("a", event(1, "nobody"), edit(2, Action.PAUSE, "mail", "missing", 0));
		assertThat(harmless.getInvalidList()).extracting(InvalidRow::getId).containsExactly(1L, 2L);
		assertThat(this.state.feedSize()).isZero();
		RelayedRow put = RelayedRow.newBuilder()
			.setId(3)
			.setOperation(Operation.newBuilder().setPut(Put.newBuilder().setKey("key")))
			.build();
		assertThat(relay("a", put).getInvalidCount()).isOne();
		assertThat(relay("a", put).getInvalidCount()).isZero();
		assertThat(this.state.feed(FeedRequest.newBuilder().addPrefixes(Keys.PUBLISHERS).build(), 1, 10, 10_000)
			.getItemsList()).extracting(FeedItem::hasDeletion).containsExactly(false, true);
		assertThat(this.state.entryCount()).isZero();
	}

	@Test
	void receiptsOfTheSecondLevelAreFinalAndTheirRowsAreNotAppliedAgain() {
		raiseLevel(2);
		Command.Builder receipt = Command.newBuilder()
			.setPut(Put.newBuilder()
				.setKey(Keys.OUTBOX_RECEIPTS + UUID.nameUUIDFromBytes("a/EVENT".getBytes(StandardCharsets.UTF_8)))
				.setValue(ByteString.copyFrom(ByteBuffer.allocate(16).putLong(1).putLong(3).flip())));
		assertThat(apply(receipt).hasPut()).isTrue();
		assertThat(relay("a", event(1, ""), event(2, ""), event(3, "")).getSettled()).isOne();
		assertThat(apply(receipt).hasFailure()).isTrue();
		assertThat(this.state.entryCount()).isZero();
	}

}
