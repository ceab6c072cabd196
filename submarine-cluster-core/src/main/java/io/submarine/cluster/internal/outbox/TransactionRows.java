package io.submarine.cluster.internal.outbox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Publish;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.support.caller.Frame;

/**
 * Inserts the rows of one database transaction, and queues them when it has completed.
 * Only the transaction's thread uses it. A failed insert throws the data access exception
 * of the database.
 */
public final class TransactionRows implements Frame.Participant {

	/** Beyond this number of tasks, every task counts as changed. */
	private static final int MAX_TASKS = 100_000;

	final boolean accepted;

	private final Outbox outbox;

	private final OutboxTable table;

	/** The first rows of each request. A sweep sends those of a larger one. */
	private final Map<Part, List<Row>> parts = new LinkedHashMap<>();

	private final Set<Long> tasks = new HashSet<>();

	/** The workflows that this transaction starts, by the keys of their tasks. */
	private final Map<Long, TaskKey> workflows = new HashMap<>();

	TransactionRows(Outbox outbox, OutboxTable table) {
		this.outbox = outbox;
		this.table = table;
		this.accepted = table.acceptsRows();
	}

	public void addTask(TaskEdit edit) {
		Row keys = this.outbox.keys.of(edit);
		insert(keys, Operation.newBuilder().setTaskEdit(edit));
		if (this.tasks.size() < MAX_TASKS) {
			this.tasks.add(keys.task());
		}
		if (edit.getAction() == TaskEdit.Action.START_WORKFLOW && this.workflows.size() < MAX_TASKS) {
			edit.getEditsList()
				.forEach((task) -> this.workflows.put(this.outbox.keys.keyOf(task.getKey()), edit.getKey()));
		}
	}

	public void addEvent(Publish event) {
		insert(this.outbox.keys.event(), Operation.newBuilder().setPublish(event));
	}

	public void addEviction(Publish event) {
		insert(this.outbox.keys.eviction(), Operation.newBuilder().setPublish(event));
	}

	private void insert(Row keys, Operation.Builder operation) {
		Row row = keys.withContent(0, operation.build().toByteString());
		long seq = this.table.insert(row);
		List<Row> rows = this.parts.computeIfAbsent(new Part(row.kind(), this.outbox.keys.isControl(row)),
				(part) -> new ArrayList<>());
		if (rows.size() <= Sender.PAGE) {
			rows.add(row.withoutContent(seq));
		}
	}

	/** Returns whether this transaction may have a row for a task. */
	public boolean hasChanged(TaskKey task) {
		return this.tasks.size() >= MAX_TASKS || this.tasks.contains(this.outbox.keys.keyOf(task));
	}

	/** Returns the workflow of a task, if this transaction starts it. */
	public @Nullable TaskKey startedWorkflowOf(TaskKey task) {
		return this.workflows.get(this.outbox.keys.keyOf(task));
	}

	/** Returns whether committed tasks of a type are known to wait for the quota. */
	public boolean hasRefusedRows(String type) {
		return this.outbox.hasRefusedRows(type);
	}

	/** Returns whether the relay has last found the quota of tasks nearly full. */
	public boolean sawFullQuota() {
		return this.outbox.sawFullQuota();
	}

	@Override
	public Frame.Phase phase() {
		return Frame.Phase.SEND;
	}

	@Override
	public void completed(Frame.Outcome outcome) {
		if (outcome != Frame.Outcome.ROLLED_BACK) {
			this.parts.forEach((part, rows) -> {
				var _ = (rows.size() <= Sender.PAGE) ? this.outbox.committed(rows) : this.outbox.committed(part.kind());
			});
		}
	}

	private record Part(String kind, boolean controls) {

	}

}
