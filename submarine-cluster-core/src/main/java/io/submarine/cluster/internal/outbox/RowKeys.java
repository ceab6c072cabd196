package io.submarine.cluster.internal.outbox;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;

import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;

/**
 * Computes the kinds and keys of one outbox's rows. They are stored in the database, so
 * they must not change.
 * <p>
 * Each type of tasks has its own kind, so that a sweep can leave out a type that has to
 * wait for the quota. The rows of one key always have the same kind.
 */
final class RowKeys {

	static final String EVENT = "EVENT";

	static final String EVICTION = "EVICTION";

	/** The kind of all tasks that format level 2 has stored, which have no keys. */
	static final String OLD_TASKS = "TASK";

	private static final String TYPE = "TYPE";

	/**
	 * Stands in the column {@code task_group} of a <i>control</i>, a row that changes a
	 * task without storing one. It orders nothing, but its index finds the controls among
	 * any number of waiting tasks.
	 */
	final long controls;

	private final long events;

	private final String outbox;

	RowKeys(String outbox) {
		this.outbox = outbox;
		this.controls = hash("controls");
		this.events = hash("events");
	}

	static boolean isType(String kind) {
		return kind.startsWith(TYPE);
	}

	String kindOf(String type) {
		return TYPE + HexFormat.of().withUpperCase().toHexDigits(hash("type\0" + type));
	}

	long keyOf(TaskKey task) {
		return hash("task\0" + task.getType() + "\0" + task.getId());
	}

	/** Returns the row of an edit, without an ID and a content. */
	Row of(TaskEdit edit) {
		String type = edit.getKey().getType();
		long group = !TaskKeys.stores(edit) ? this.controls
				: edit.getGroup().isEmpty() ? 0 : hash("group\0" + type + "\0" + edit.getGroup());
		return new Row(0, 0, kindOf(type), keyOf(edit.getKey()), group, null);
	}

	/** All events share a key, so that they keep the order of their commits. */
	Row event() {
		return new Row(0, 0, EVENT, 0, this.events, null);
	}

	/** Evictions have no order, so each has a separate key. */
	Row eviction() {
		return new Row(0, 0, EVICTION, newId(), 0, null);
	}

	boolean isControl(Row row) {
		return row.group() == this.controls;
	}

	/** Returns the key that orders a row within its group, or 0. */
	long groupOf(Row row) {
		return isControl(row) ? 0 : row.group();
	}

	static long newId() {
		return fold(UUID.randomUUID());
	}

	/** Names contain no control characters, so the separator is unambiguous. */
	private long hash(String text) {
		return fold(UUID.nameUUIDFromBytes((this.outbox + "\0" + text).getBytes(StandardCharsets.UTF_8)));
	}

	private static long fold(UUID bits) {
		long folded = bits.getMostSignificantBits() ^ bits.getLeastSignificantBits();
		return (folded != 0) ? folded : 1;
	}

}
