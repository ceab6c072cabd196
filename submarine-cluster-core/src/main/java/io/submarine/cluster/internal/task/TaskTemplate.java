package io.submarine.cluster.internal.task;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.metadata.MetadataSerializer;
import io.submarine.cluster.task.ClusterTasks;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.TaskInfo;

/**
 * Implements {@link ClusterTasks}. Thread-safe.
 */
public final class TaskTemplate implements ClusterTasks {

	private static final Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1," + TaskKeys.MAX_NAME_LENGTH + "}");

	private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

	private final TaskEngine engine;

	private final TaskCalls calls;

	private final TaskData data;

	private final ObservedClient observed;

	private final TaskWriter writer;

	/** Is false in the variant that ignores transactions. */
	private final boolean transactional;

	private final TaskTemplate immediate;

	public TaskTemplate(TaskEngine engine, MetadataSerializer serializer, ObservationRegistry observations,
			Outboxes outboxes) {
		this.engine = engine;
		this.calls = engine.calls;
		this.data = new TaskData(serializer);
		this.observed = new ObservedClient(engine.calls.client(), observations);
		this.writer = new TaskWriter(engine, this.observed, outboxes);
		this.transactional = true;
		this.immediate = new TaskTemplate(this);
	}

	private TaskTemplate(TaskTemplate original) {
		this.engine = original.engine;
		this.calls = original.calls;
		this.data = original.data;
		this.observed = original.observed;
		this.writer = original.writer;
		this.transactional = false;
		this.immediate = this;
	}

	@Override
	public ClusterTasks immediately() {
		return this.immediate;
	}

	public TaskData data() {
		return this.data;
	}

	@Override
	public String enqueue(Task task) {
		return store(encode(task), task.id() != null);
	}

	@Override
	public String put(Task task) {
		return store(encode(task).toBuilder().setAction(Action.PUT).build(), task.id() != null);
	}

	@Override
	public void cancel(String type, String id) {
		store(edit(Action.CANCEL, type, id).build(), true);
	}

	@Override
	public void retry(String type, String id) {
		control(edit(Action.RETRY, type, id).build());
	}

	@Override
	public void pause(String type, String id) {
		control(edit(Action.PAUSE, type, id).build());
	}

	@Override
	public void resume(String type, String id) {
		control(edit(Action.RESUME, type, id).build());
	}

	@Override
	public void runNow(String type, String id) {
		control(edit(Action.RUN_NOW, type, id).build());
	}

	/**
	 * Applies an operator's action.
	 * @param token the token of the last run that the operator has seen, or 0 for any
	 */
	public void control(Action action, String type, String id, long token) {
		this.writer.send(edit(action, type, id).setToken(token).build(), true);
	}

	/** Converts a task to the edit that enqueues it. */
	public TaskEdit encode(Task task) {
		JobSchedule schedule = task.schedule();
		String id = task.id();
		String group = task.group();
		Instant time = task.time();
		if (schedule != null && id == null) {
			throw invalid("A recurring task needs an ID, because it would otherwise be stored again at each call.");
		}
		if (Schedules.millis(task.delay()) == TaskKeys.MAX_MILLIS || (time != null && time.isAfter(LATEST))) {
			throw invalid("The delay of a task must be shorter than 36,500 days.");
		}
		TaskEdit.Builder edit = edit(Action.ENQUEUE, task.type(), (id != null) ? id : UUID.randomUUID().toString())
			.setGroup((group != null) ? check("group", group) : "")
			.setDelayMillis(Schedules.millis(task.delay()))
			.setAtMillis((time != null && time.isAfter(Instant.EPOCH)) ? time.toEpochMilli() : 0);
		if (schedule != null) {
			edit.setSchedule(Schedules.of(schedule, ZoneId.systemDefault()));
		}
		return edit.setData(this.data.write(edit.getKey().getType(), task)).build();
	}

	/** Calls the handler of a run in an observation. */
	public void observe(Run run, Runnable handler) {
		this.observed.run(run.task(), handler);
	}

	private TaskEdit.Builder edit(Action action, String type, String id) {
		return TaskEdit.newBuilder().setAction(action).setKey(TaskKeys.of(qualify(type), check("ID", id)));
	}

	/** Validates a type, and adds the application's prefix if it has none. */
	public String qualify(String type) {
		return check("type", this.engine.settings().qualify(type));
	}

	private static String check(String what, String name) {
		if (name.length() > TaskKeys.MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
			throw invalid(
					"The %s '%.100s' of a task is invalid. It must have 1 to %s characters other than control characters."
						.formatted(what, name, TaskKeys.MAX_NAME_LENGTH));
		}
		return name;
	}

	private static NotAppliedException invalid(String message) {
		return new NotAppliedException(Reason.INVALID_REQUEST, message, null);
	}

	private String store(TaskEdit edit, boolean named) {
		if (this.transactional) {
			this.writer.store(edit, named);
		}
		else {
			this.writer.send(edit, named);
		}
		return edit.getKey().getId();
	}

	private void control(TaskEdit edit) {
		if (this.transactional) {
			this.writer.control(edit);
		}
		else {
			this.writer.send(edit, true);
		}
	}

	@Override
	public Optional<TaskInfo> find(String type, String id) {
		return read(type, id, false).map(TaskViews::task);
	}

	@Override
	public <T> Optional<T> findData(String type, String id, Class<T> dataType) {
		return read(type, id, true).map((view) -> dataType.cast(this.data.read(view.getTask(), dataType)));
	}

	private Optional<TaskView> read(String type, String id, boolean withData) {
		TaskEdit named = edit(Action.CANCEL, type, id).build();
		try {
			this.writer.awaitRows(named);
		}
		catch (NotAppliedException ex) {
			throw new ReadFailedException(String.valueOf(ex.getMessage()), ex.getCause());
		}
		return select(TaskSelection.newBuilder().addKeys(named.getKey()).setWithData(withData),
				Query.Consistency.LINEARIZABLE)
			.stream()
			.findFirst();
	}

	@Override
	public List<TaskInfo> list(String type) {
		return list(TaskSelection.newBuilder().setType(qualify(type)));
	}

	@Override
	public List<TaskInfo> list(String type, TaskInfo.State state, String afterId, int limit) {
		if (limit < 1) {
			throw new IllegalArgumentException("The limit must be positive, but is " + limit);
		}
		return list(TaskSelection.newBuilder()
			.setType(qualify(type))
			.setState(TaskView.State.valueOf(state.name()))
			.setAfter(afterId)
			.setLimit(limit));
	}

	private List<TaskInfo> list(TaskSelection.Builder selection) {
		this.writer.awaitRows(selection.getType());
		return select(selection, Query.Consistency.LINEARIZABLE).stream().map(TaskViews::task).toList();
	}

	public List<TaskView> select(TaskSelection.Builder selection, Query.Consistency consistency) {
		return this.calls.await("list tasks",
				() -> this.calls.select(selection.setWithRuns(true).build(), consistency));
	}

	/** Reads the counts of all types and the usage of the quota, without blocking. */
	public CompletableFuture<TaskReply> types() {
		return this.calls.query("count tasks", TaskQuery.newBuilder().setTypes(true), Query.Consistency.LOCAL);
	}

}
