package io.submarine.cluster.internal.event;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.event.OutboxRelay.Page;
import io.submarine.cluster.internal.event.OutboxRelay.Row;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.ListQuery;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

@ExtendWith(OutputCaptureExtension.class)
class OutboxRelayTests {

	/** Two batches have ten steps, which lie before and after each statement. */
	private static final int STEPS = 10;

	private static final int NEVER = -1;

	@AutoClose("stop")
	private StateMachineClient client = new StateMachineClient();

	private final List<Row> table = new ArrayList<>();

	private final List<String> committed = new ArrayList<>();

	/** IDs decrease, so that sorting by ID would break the order. */
	private long nextId;

	@ParameterizedTest
	@MethodSource("steps")
	void rowsAreSentOnceAndInOrderIfRelaysCrashTwice(int first, int second) {
		commit(OutboxRelay.MAX_ROWS + 2);
		crashAt(first);
		commit(1);
		crashAt(second);
		commit(1);
		crashAt(NEVER);
		assertThat(this.table).isEmpty();
		assertAllPublished();
	}

	@ParameterizedTest
	@MethodSource("steps")
	void rowsAreSentOnceAndInOrderIfOtherRelaysInterfere(int pause, int crash) throws Exception {
		commit(OutboxRelay.MAX_ROWS + 2);
		assertThat(relay().relay(new Rows(pause, () -> {
			crashAt(crash);
			commit(1);
			crashAt(crash);
		}))).isTrue();
		crashAt(NEVER);
		assertThat(this.table).isEmpty();
		assertAllPublished();
	}

	static Stream<Arguments> steps() {
		return IntStream.range(0, STEPS * 5)
			.mapToObj((i) -> arguments(i % STEPS, new int[] { 1, 2, 4, 8, NEVER }[i / STEPS]));
	}

	@Test
	void rowsOfAReceiptAreDeletedOnlyAfterAConfirmedWrite() {
		commit(2);
		crashAt(2);
		this.client.beforeApply((command) -> {
			throw new NotAppliedException(Reason.NO_QUORUM, "The cluster is down", null);
		});
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> crashAt(NEVER));
		assertThat(this.table).hasSize(2);
		this.client.beforeApply(null);
		crashAt(NEVER);
		assertThat(this.table).isEmpty();
		assertAllPublished();
	}

	@Test
	void invalidRowsAreLoggedAndDeletedWithoutAffectingOthers(CapturedOutput output) {
		commit(2);
		insert(event("departed").setTarget("gone"));
		commit(3);
		insert(event("large").setPayload(ByteString.copyFrom(new byte[100_000])));
		this.table.add(new Row(1, ByteString.copyFromUtf8("corrupt")));
		this.table.add(new Row(2, ByteString.EMPTY));
		commit(1);
		crashAt(NEVER);
		assertThat(this.table).isEmpty();
		assertAllPublished();
		assertThat(output).containsOnlyOnce("(departed)").containsOnlyOnce("(large)").contains("row 1 ", "row 2 ");
		WatchListener<ClusterEvent<byte[]>> subscriber = mock();
		Watch watch = TestListeners.publisher(this.client, TestListeners.codec(), "me")
			.subscribe(byte[].class, subscriber, WatchOptions.after(0));
		verify(subscriber, timeout(30_000).atLeastOnce())
			.onGap(argThat((gap) -> gap.cause() == FeedGap.Cause.EVENTS_LOST));
		watch.close();
	}

	@Test
	void rowsAreKeptIfTheClusterRejectsTheReceipt() {
		this.client.stop();
		this.client = new StateMachineClient(DefaultLimits.limits().toBuilder().setMaxValueBytes(4).build());
		commit(2);
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> crashAt(NEVER));
		assertThat(this.table).hasSize(2);
	}

	@Test
	void fullStoreAcceptsTheReceiptAndJobsIgnoreIt() {
		this.client.stop();
		this.client = new StateMachineClient(DefaultLimits.limits().toBuilder().setMaxStoreBytes(1).build());
		commit(2);
		crashAt(NEVER);
		assertAllPublished();
		Query jobs = Query.newBuilder().setList(ListQuery.newBuilder().setPrefix(Keys.JOBS)).build();
		assertThat(this.client.state().query(jobs).getList().getEntriesList()).singleElement()
			.matches((receipt) -> !TaskKeys.isOldJob(receipt.getKey()));
	}

	private OutboxRelay relay() {
		return new OutboxRelay(this.client, "shop", Duration.ofSeconds(30));
	}

	/** Runs the relay of a new process, which crashes if it reaches the given step. */
	private void crashAt(int step) {
		try {
			assertThat(relay().relay(new Rows(step, () -> {
				throw new Crash();
			}))).isTrue();
		}
		catch (Crash ex) {
			assertThat(step).isNotEqualTo(NEVER);
		}
		catch (SQLException | InterruptedException ex) {
			throw new AssertionError(ex);
		}
	}

	private void commit(int rows) {
		for (int i = 0; i < rows; i++) {
			String id = "event-" + this.committed.size();
			this.committed.add(id);
			insert(event(id));
		}
	}

	private static Event.Builder event(String id) {
		return Event.newBuilder().setId(id).setType("text");
	}

	private void insert(Event.Builder event) {
		this.table.add(new Row(--this.nextId,
				Operation.newBuilder().setPublish(Publish.newBuilder().setEvent(event)).build().toByteString()));
	}

	private void assertAllPublished() {
		this.committed.add("marker");
		this.client.apply(Command.newBuilder().setPublish(Publish.newBuilder().setEvent(event("marker"))).build());
		try (ReadEvents read = new ReadEvents(this.client)) {
			TestListeners.await().until(() -> read.received().size() >= this.committed.size());
			assertThat(read.received()).extracting(EventPublished::id).isEqualTo(this.committed);
		}
	}

	@SuppressWarnings("serial")
	private static final class Crash extends RuntimeException {

	}

	private final class Rows implements OutboxRelay.Rows {

		private final Runnable action;

		private int remainingSteps;

		Rows(int step, Runnable action) {
			this.remainingSteps = step;
			this.action = action;
		}

		private void step() {
			if (this.remainingSteps-- == 0) {
				this.action.run();
			}
		}

		@Override
		public List<Long> existing(List<Long> ids) {
			step();
			List<Long> existing = OutboxRelayTests.this.table.stream().map(Row::id).filter(ids::contains).toList();
			step();
			return existing;
		}

		@Override
		public Page oldest(int limit) {
			step();
			List<Row> rows = OutboxRelayTests.this.table.stream().limit(limit).toList();
			step();
			return new Page(rows, rows.size() < limit);
		}

		@Override
		public void delete(List<Long> ids) {
			step();
			OutboxRelayTests.this.table.removeIf((row) -> ids.contains(row.id()));
			step();
		}

	}

}
