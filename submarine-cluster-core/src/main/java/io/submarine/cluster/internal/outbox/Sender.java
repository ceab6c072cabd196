package io.submarine.cluster.internal.outbox;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Relay;
import io.submarine.cluster.internal.protocol.RelayResult;
import io.submarine.cluster.internal.protocol.RelayedRow;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * Sends selected rows to the cluster, deletes them, and reports their deletion. Only the
 * relay's thread uses it, except where a method says otherwise.
 */
final class Sender {

	/** The number of rows that share one query, one command and one deletion. */
	static final int PAGE = 200;

	private static final int MAX_COMMAND_BYTES = 512 << 10;

	private static final int MAX_DELETED = 1_000;

	/** No call stores a larger row, and the cluster might refuse the whole command. */
	private static final int MAX_ROW_BYTES = RequestLimits.TRANSACTION_BYTES + RequestLimits.VALUE_BYTES;

	/** Each deletion costs the database a commit, so it waits for further rows. */
	private static final long DELETE_NANOS = Duration.ofMillis(200).toNanos();

	private static final String WHAT = "The relay of the outbox";

	private static final Logger logger = Loggers.get(Outbox.class);

	/**
	 * The kinds whose tasks the quota has refused, and which only sweeps offer again. Any
	 * thread can read this set.
	 */
	final Set<String> fullKinds = ConcurrentHashMap.newKeySet();

	private final Outbox.Context context;

	private final String outbox;

	private final Rows table;

	private final RowKeys keys;

	/** The rows that an acknowledged reply has listed, and that may be deleted. */
	private final Set<Long> undeleted = new LinkedHashSet<>();

	/** The rows whose deletion is confirmed, but has not been reported. */
	private final List<Long> deleted = new ArrayList<>();

	private long deleteAt;

	/**
	 * Comes only from acknowledged writes, because a failover of the log's database can
	 * take back what a read has seen.
	 */
	private long generation = -1;

	private volatile boolean tasksFull;

	Sender(Outbox.Context context, String outbox, Rows table, RowKeys keys) {
		this.context = context;
		this.outbox = outbox;
		this.table = table;
		this.keys = keys;
	}

	static NotAppliedException quotaFull() {
		return new NotAppliedException(Reason.STORE_FULL,
				"A committed change of the same task or group is waiting in the table submarine_outbox, because the "
						+ "tasks have reached their limit of memory (submarine.cluster.tasks.max-size). Wait for the "
						+ "workers, or cancel failed tasks.",
				null);
	}

	/**
	 * Returns whether the last reply found the quota nearly full. Any thread can call it.
	 */
	boolean sawFullQuota() {
		return this.tasksFull;
	}

	boolean wasSent(Row row) {
		return this.undeleted.contains(row.id());
	}

	/** Returns whether a row stores a task of a type that the quota has refused. */
	boolean isRefused(Row row) {
		return this.fullKinds.contains(row.kind()) && !this.keys.isControl(row);
	}

	/**
	 * Sends rows in the given order. No command may have been sent since their query,
	 * because each command carries the generation that was known before that query.
	 * @param offer whether to send even the rows that the quota has recently refused
	 */
	Result send(List<Row> rows, boolean offer) throws SQLException {
		Result result = new Result(this.generation);
		Queue<Row> remaining = new ArrayDeque<>(rows);
		remaining.removeIf(this::wasSent);
		while (!remaining.isEmpty() && !result.stale) {
			Relay.Builder command = Relay.newBuilder().setGeneration(result.generation);
			Map<Long, Row> included = new HashMap<>();
			int bytes = 0;
			// The first command only asks for the generation.
			while (!remaining.isEmpty() && result.generation >= 0) {
				Row row = remaining.element();
				boolean waits = result.holdsUp(row) || (isRefused(row) && (!offer || result.refused));
				ByteString content = waits ? null : contentOf(row);
				if (content != null && bytes > 0 && bytes + content.size() > MAX_COMMAND_BYTES) {
					break;
				}
				remaining.remove();
				if (waits) {
					result.hold(row);
				}
				else if (content != null) {
					command.addRows(RelayedRow.newBuilder().setId(row.id()).setOperation(parse(content)));
					included.put(row.id(), row);
					bytes += content.size();
				}
			}
			if (!included.isEmpty() || result.generation < 0) {
				accept(command, write(command), included, result);
			}
		}
		return result;
	}

	private @Nullable ByteString contentOf(Row row) throws SQLException {
		return (row.content() != null) ? row.content() : this.table.content(row.id());
	}

	/** The state machine discards a row without an operation as invalid. */
	private static Operation parse(ByteString content) {
		try {
			return (content.size() <= MAX_ROW_BYTES) ? Operation.parseFrom(content) : Operation.getDefaultInstance();
		}
		catch (InvalidProtocolBufferException ex) {
			return Operation.getDefaultInstance();
		}
	}

	private RelayResult write(Relay.Builder relay) throws SQLException {
		Command command = Command.newBuilder()
			.setReservedKeys(true)
			.setRelay(relay.setOutbox(this.outbox).addAllDeleted(this.deleted))
			.build();
		CompletableFuture<Reply> reply = this.context.writer().apply(WHAT, command);
		deleteIfDue();
		RelayResult result = ReplyReader.ofWrite(WHAT, reply, Reply::getRelay).await();
		this.deleted.subList(0, relay.getDeletedCount()).clear();
		this.generation = result.getGeneration();
		this.tasksFull = result.getTasksFull();
		return result;
	}

	private void accept(Relay.Builder command, RelayResult reply, Map<Long, Row> included, Result result) {
		result.stale = reply.getStale();
		if (reply.getStale()) {
			return;
		}
		result.settled += reply.getSettled();
		Set<Long> waiting = Set.copyOf(reply.getWaitingList());
		Map<Long, Failure> invalid = new HashMap<>();
		reply.getInvalidList().forEach((row) -> invalid.put(row.getId(), row.getFailure()));
		for (RelayedRow sent : command.getRowsList()) {
			Row row = Objects.requireNonNull(included.get(sent.getId()));
			if (waiting.contains(row.id())) {
				this.fullKinds.add(row.kind());
				result.refused = true;
				result.hold(row);
				continue;
			}
			// Until its deletion, the passes of other instances send a row of a group
			// too.
			scheduleDeletion(row.id(), (this.keys.groupOf(row) != 0) ? 0 : DELETE_NANOS);
			Failure failure = invalid.get(row.id());
			if (failure != null) {
				logInvalid(sent.getOperation(), failure);
			}
		}
		reply.getLeftBehindList().forEach((id) -> scheduleDeletion(id, DELETE_NANOS));
	}

	private static void logInvalid(Operation operation, Failure failure) {
		Event event = operation.getPublish().getEvent();
		String what = operation.hasTaskEdit() ? "change " + TaskKeys.describe(operation.getTaskEdit())
				: operation.hasPublish() ? "publish event '%s' (%s)".formatted(event.getType(), event.getId())
						: "read a row of submarine_outbox";
		logger.error("Failed to {}. Its database transaction remains committed, but the call is discarded so that it "
				+ "does not block later calls. Cause: {}", what, FailureText.of(failure));
	}

	private void scheduleDeletion(long id, long delayNanos) {
		long due = this.context.nanoTime() + ((this.undeleted.size() + 1 < PAGE) ? delayNanos : 0);
		if (this.undeleted.isEmpty() || due - this.deleteAt < 0) {
			this.deleteAt = due;
		}
		this.undeleted.add(id);
	}

	/** Returns the time until {@link #deleteIfDue} has work, if ever. */
	long nanosUntilDeletion() {
		return this.undeleted.isEmpty() ? Long.MAX_VALUE : this.deleteAt - this.context.nanoTime();
	}

	void deleteIfDue() throws SQLException {
		if (nanosUntilDeletion() <= 0) {
			delete();
		}
	}

	private void delete() throws SQLException {
		while (!this.undeleted.isEmpty()) {
			List<Long> ids = this.undeleted.stream().limit(MAX_DELETED).toList();
			if (this.table.delete(ids)) {
				this.deleted.addAll(ids);
			}
			ids.forEach(this.undeleted::remove);
		}
	}

	/**
	 * Must follow each failure of the database, which may have been restored or have
	 * failed over to a copy that has the rows, but not the commands that sent them.
	 */
	void forgetAcknowledgments() {
		this.undeleted.clear();
	}

	/** Deletes and reports all rows that have been sent. */
	void finish() throws SQLException {
		delete();
		if (!this.deleted.isEmpty()) {
			write(Relay.newBuilder().setGeneration(this.generation));
		}
	}

	/** What became of the rows of one query. */
	static final class Result {

		/**
		 * Whether the cluster has refused the generation, so the query must be repeated.
		 */
		boolean stale;

		/** The number of rows that the cluster did not know, and no longer waits for. */
		int settled;

		/** The rows that wait for the quota. */
		final List<Row> waiting = new ArrayList<>();

		private final long generation;

		private final Set<Long> waitingTasks = new HashSet<>();

		private boolean refused;

		private Result(long generation) {
			this.generation = generation;
		}

		private void hold(Row row) {
			this.waiting.add(row);
			this.waitingTasks.add(row.task());
		}

		private boolean holdsUp(Row row) {
			return row.task() != 0 && this.waitingTasks.contains(row.task());
		}

	}

}
