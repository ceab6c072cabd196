package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Relay;
import io.submarine.cluster.internal.protocol.RelayResult;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/**
 * Relays without threads, between a simulated table and the real state machine. Each
 * command and each deletion is checked: no row is applied twice, before its commit or
 * before a predecessor, and no row is deleted while a failover could lose its command.
 */
final class RelayWorld {

	private static final String NAME = "shop";

	final SimulatedScheduler time;

	final SimulatedTable table = new SimulatedTable();

	final RowKeys keys = new RowKeys(NAME);

	final List<Relay> commands = new ArrayList<>();

	final Set<Long> committed = new HashSet<>();

	/** The IDs of the applied rows, in order. */
	final SequencedSet<Long> applied = new LinkedHashSet<>();

	/** Delivers a relay's command, for which it can call {@link #apply}. */
	Function<Command, CompletableFuture<Reply>> network = (command) -> CompletableFuture
		.completedFuture(confirm(apply(command)));

	ClusterState state;

	private final Outbox.Context context;

	private final Map<Long, Row> inserted = new HashMap<>();

	/**
	 * For each row, the rows with one of its keys that had committed before its insert.
	 */
	private final Map<Long, List<Long>> predecessors = new HashMap<>();

	private final Map<Long, List<Long>> committedByKey = new HashMap<>();

	private final Set<Long> unconfirmed = new HashSet<>();

	private ClusterState confirmedState;

	private long lastSeq;

	private long otherIds;

	RelayWorld(long seed, long taskBytes) {
		this.time = new SimulatedScheduler(seed);
		ClusterClient client = mock(ClusterClient.class, withSettings().stubOnly());
		given(client.scheduler()).willReturn(this.time);
		this.context = new Outbox.Context(client, Duration.ofSeconds(5),
				(what, command) -> this.network.apply(command));
		this.state = ClusterState.empty("test", DefaultLimits.limits().toBuilder().setTasksBytes(taskBytes).build());
		this.confirmedState = this.state;
		direct(Command.newBuilder().setConfigure(Configure.newBuilder().setFormatLevel(FormatLevel.NEWEST)));
		this.table.beforeDeletion = (
				row) -> assertThat(this.applied.contains(row.id()) && !this.unconfirmed.contains(row.id()))
					.as("a deleted row is confirmed")
					.isTrue();
	}

	RelaySteps newRelay() {
		return new RelaySteps(this.context, NAME, this.table, this.keys);
	}

	static TaskEdit edit(Action action, String type, String id, String group, int bytes) {
		return TaskEdit.newBuilder()
			.setAction(action)
			.setKey(TaskKeys.of(type, id))
			.setGroup(group)
			.setData(ByteString.copyFrom(new byte[bytes]))
			.setCommitted(true)
			.build();
	}

	static Operation event(int bytes) {
		return Operation.newBuilder()
			.setPublish(Publish.newBuilder()
				.setEvent(Event.newBuilder()
					.setId("1")
					.setType("order")
					.setPayload(ByteString.copyFrom(new byte[bytes]))))
			.build();
	}

	Row insert(TaskEdit edit) {
		return insert(this.keys.of(edit), Operation.newBuilder().setTaskEdit(edit).build().toByteString());
	}

	Row insertEvent() {
		return insert(this.keys.event(), event(1).toByteString());
	}

	/** Inserts a row in a transaction that stays open. */
	Row insert(Row rowKeys, ByteString content) {
		this.lastSeq++;
		Row row = new Row(-this.lastSeq, this.lastSeq, rowKeys.kind(), rowKeys.task(), rowKeys.group(), content);
		this.inserted.put(row.id(), row);
		this.predecessors.put(row.id(), committedBefore(row));
		return row;
	}

	/** Returns the last committed rows of a row's keys, which follow the earlier ones. */
	List<Long> committedBefore(Row row) {
		return keysOf(row)
			.flatMap((key) -> this.committedByKey.getOrDefault(key, List.of()).reversed().stream().limit(8))
			.toList();
	}

	private Stream<Long> keysOf(Row row) {
		return Stream.of(row.task(), this.keys.groupOf(row)).filter((key) -> key != 0);
	}

	Row commit(Row row) {
		this.table.rows.put(row.seq(), row);
		this.committed.add(row.id());
		keysOf(row)
			.forEach((key) -> this.committedByKey.computeIfAbsent(key, (none) -> new ArrayList<>()).add(row.id()));
		return row;
	}

	/** Applies a relay's command, which a failover loses until it is confirmed. */
	Reply apply(Command command) {
		this.commands.add(command.getRelay());
		Reply reply = run(command);
		RelayResult result = reply.getRelay();
		assertThat(reply.hasRelay()).isTrue();
		int settled = 0;
		for (RelayedRow row : result.getStale() ? List.<RelayedRow>of() : command.getRelay().getRowsList()) {
			long id = row.getId();
			if (!result.getWaitingList().contains(id) && this.applied.add(id)) {
				settled++;
				this.unconfirmed.add(id);
				assertThat(this.committed.contains(id)).as("an applied row is committed").isTrue();
				assertThat(this.applied.containsAll(Objects.requireNonNull(this.predecessors.get(id))))
					.as("the predecessors of %s are applied", this.inserted.get(id))
					.isTrue();
			}
		}
		assertThat(result.getSettled()).as("the rows that a command applies for the first time").isEqualTo(settled);
		return reply;
	}

	private Reply run(Command command) {
		ClusterStateMachine.Applied result = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().setTimeMillis(1).addCommands(command).build());
		assertThat(result.faults()).isEmpty();
		this.state = result.state();
		return result.replies().getFirst();
	}

	Reply confirm(Reply reply) {
		this.confirmedState = this.state;
		this.unconfirmed.clear();
		return reply;
	}

	Reply direct(Command.Builder command) {
		return confirm(run(command.build()));
	}

	/** Loses the commands and the deletions that were not confirmed. */
	void failOver() {
		this.state = this.confirmedState;
		this.applied.removeAll(this.unconfirmed);
		this.unconfirmed.clear();
		this.table.failOver();
	}

	/** Relays and deletes a generation of other rows. */
	void nextGeneration() {
		long generation = direct(relay(Relay.newBuilder().setGeneration(-1))).getRelay().getGeneration();
		Operation cancel = Operation.newBuilder().setTaskEdit(edit(Action.CANCEL, "other", "1", "", 0)).build();
		Relay.Builder sent = Relay.newBuilder().setGeneration(generation);
		Relay.Builder deleted = Relay.newBuilder();
		for (int i = 0; i < 10_000; i++) {
			sent.addRows(RelayedRow.newBuilder().setId(++this.otherIds).setOperation(cancel));
			deleted.addDeleted(this.otherIds);
		}
		direct(relay(sent));
		assertThat(direct(relay(deleted)).getRelay().getGeneration()).isEqualTo(generation + 1);
	}

	private static Command.Builder relay(Relay.Builder relay) {
		return Command.newBuilder().setReservedKeys(true).setRelay(relay.setOutbox(NAME));
	}

	/** Removes all tasks, as workers would. */
	void finishTasks(String type) {
		Query query = Query.newBuilder()
			.setTasks(TaskQuery.newBuilder().setSelection(TaskSelection.newBuilder().setType(type)))
			.build();
		for (TaskView task : this.state.query(query).getTasks().getTasksList()) {
			direct(Command.newBuilder().setTaskEdit(edit(Action.CANCEL, type, task.getTask().getKey().getId(), "", 0)));
		}
	}

	/** Lets a relay work for a time, as its thread would. */
	void run(RelaySteps relay, boolean periodic, Duration duration) throws SQLException {
		long left = duration.toNanos();
		for (int steps = 0; steps < 10_000; steps++) {
			long pause = Math.max(0, relay.nanosUntilStep(periodic));
			this.time.advance(Duration.ofNanos(Math.min(pause, left)));
			if (pause > left) {
				return;
			}
			left -= pause;
			relay.step(periodic);
		}
		throw new AssertionError("The relay does not come to rest");
	}

}
