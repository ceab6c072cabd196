package io.submarine.cluster.internal.protocol;

import java.util.Comparator;

/**
 * The keys and limits of tasks, which the clients and the state machine share.
 */
public final class TaskKeys {

	/**
	 * The key of the entry that changes when workers should look for work.
	 */
	public static final String SIGNAL = Keys.RESERVED + "/tasks";

	/**
	 * The prefix of the keys that stand for claims. Such a key appears to have an entry
	 * while its claim is valid.
	 */
	public static final String CLAIMS = Keys.RESERVED + "/claims/";

	/** The minimum time between two changes of the {@link #SIGNAL} entry. */
	public static final long SIGNAL_MILLIS = 50;

	/** The maximum length of a type, an ID or a group. */
	public static final int MAX_NAME_LENGTH = 512;

	/** The longest delay or interval, which is about 100 years. */
	public static final long MAX_MILLIS = 36_500L * 24 * 3_600 * 1_000;

	/** The due time of a task that is never due. */
	public static final long NEVER = Long.MAX_VALUE;

	public static final Comparator<TaskKey> ORDER = (first, second) -> {
		int byType = first.getType().compareTo(second.getType());
		return (byType != 0) ? byType : first.getId().compareTo(second.getId());
	};

	private TaskKeys() {
	}

	public static TaskKey of(String type, String id) {
		return TaskKey.newBuilder().setType(type).setId(id).build();
	}

	public static TaskKey job(String name) {
		return of("", name);
	}

	public static boolean isJob(TaskKey key) {
		return key.getType().isEmpty();
	}

	/** Returns the key under which workers register the handler of a task. */
	public static TaskKey handlerOf(TaskKey task) {
		return isJob(task) ? task : of(task.getType(), "");
	}

	public static String claim(long worker, long token) {
		return CLAIMS + worker + "-" + token;
	}

	/**
	 * Returns whether a key belongs to a job record of the first format level.
	 */
	public static boolean isOldJob(String key) {
		return key.startsWith(Keys.JOBS) && !key.startsWith(Keys.OUTBOX_RECEIPTS) && !key.startsWith(Keys.PUBLISHERS);
	}

	/** Returns whether an edit can add a task, and therefore needs room in the quota. */
	public static boolean stores(TaskEdit edit) {
		return edit.getAction() == TaskEdit.Action.ENQUEUE || edit.getAction() == TaskEdit.Action.PUT;
	}

	public static boolean isOff(TaskSchedule schedule) {
		return schedule.hasDisabled() || schedule.hasRemoved();
	}

	/** Names a task in a message. */
	public static String describe(TaskKey key) {
		return isJob(key) ? "job '" + key.getId() + "'" : "task '" + key.getId() + "' of type '" + key.getType() + "'";
	}

}
