package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.event.Outbox;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEdit.Action;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.protocol.TaskReply;
import io.submarine.cluster.internal.protocol.TaskSelection;
import io.submarine.cluster.internal.protocol.TaskView;
import io.submarine.cluster.internal.support.caller.AfterCommit;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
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

	/** Is null in the variant that ignores transactions. */
	private final @Nullable Supplier<@Nullable Outbox> outbox;

	private final TaskTemplate immediate;

	private volatile boolean supported;

	private volatile boolean quotaFull;

	/**
	 * Creates the template.
	 * @param outbox supplies the outbox of the calling thread's transaction, if it has
	 * one
	 */
	public TaskTemplate(TaskEngine engine, MetadataSerializer serializer, ObservationRegistry observations,
			Supplier<@Nullable Outbox> outbox) {
		this(engine, new TaskData(serializer), new ObservedClient(engine.calls.client(), observations), outbox);
	}

	private TaskTemplate(TaskEngine engine, TaskData data, ObservedClient observed,
			@Nullable Supplier<@Nullable Outbox> outbox) {
		this.engine = engine;
		this.calls = engine.calls;
		this.data = data;
		this.observed = observed;
		this.outbox = outbox;
		this.immediate = (outbox != null) ? new TaskTemplate(engine, data, observed, null) : this;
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
		return store(encode(task));
	}

	@Override
	public String put(Task task) {
		return store(encode(task).toBuilder().setAction(Action.PUT).build());
	}

	@Override
	public void cancel(String type, String id) {
		store(edit(Action.CANCEL, type, id).build());
	}

	@Override
	public void retry(String type, String id) {
		send(edit(Action.RETRY, type, id).build());
	}

	@Override
	public void pause(String type, String id) {
		send(edit(Action.PAUSE, type, id).build());
	}

	@Override
	public void resume(String type, String id) {
		send(edit(Action.RESUME, type, id).build());
	}

	@Override
	public void runNow(String type, String id) {
		send(edit(Action.RUN_NOW, type, id).build());
	}

	/**
	 * Applies an operator's action.
	 * @param token the token of the last run that the operator has seen, or 0 for any
	 */
	public void control(Action action, String type, String id, long token) {
		send(edit(action, type, id).setToken(token).build());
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

	private String store(TaskEdit edit) {
		Outbox present = (this.outbox != null) ? this.outbox.get() : null;
		if (present != null) {
			awaitSupport();
			checkQuota(edit);
			this.observed.store(edit.toBuilder().setCommitted(true).build(),
					(traced) -> present.add(Outbox.Kind.TASK, Operation.newBuilder().setTaskEdit(traced).build()));
			AfterCommit.addOnce(new Relayed(this.engine, TaskKeys.handlerOf(edit.getKey())));
		}
		else if (this.outbox != null && CallingThread.isInWritableTransaction()) {
			throw invalid("The change of " + TaskKeys.describe(edit.getKey()) + " cannot be part of the current "
					+ "transaction, which has no outbox. The outbox needs the table submarine_outbox, and a JDBC or JPA "
					+ "transaction manager that is a bean. With a routing DataSource, only the default target has an "
					+ "outbox. Without one, make the call in a @TransactionalEventListener method.");
		}
		else if (this.outbox != null && !CallingThread.isInTransaction() && ReactiveTransactions.mayIncludeCaller()) {
			throw invalid("The change of " + TaskKeys.describe(edit.getKey()) + " was not stored because "
					+ ReactiveTransactions.REFUSAL);
		}
		else {
			send(edit);
		}
		return edit.getKey().getId();
	}

	/**
	 * Refuses a task for the outbox while the quota is full. Only a quota that was last
	 * seen full makes the caller wait, because the outbox must work without the cluster.
	 */
	private void checkQuota(TaskEdit edit) {
		CompletableFuture<Boolean> full = this.calls
			.query("read the quota of tasks", TaskQuery.newBuilder(), Query.Consistency.LOCAL)
			.handle((reply, failure) -> {
				if (failure == null) {
					this.quotaFull = reply.getBytes() > reply.getMaxBytes();
				}
				return this.quotaFull;
			});
		if (this.quotaFull && edit.getAction() != Action.CANCEL
				&& this.calls.await("read the quota of tasks", () -> full)) {
			throw new NotAppliedException(Reason.STORE_FULL,
					("The change of %s was not stored, because the tasks have reached their limit of memory "
							+ "(submarine.cluster.tasks.max-size). Wait for the workers, or cancel failed tasks.")
						.formatted(TaskKeys.describe(edit.getKey())),
					null);
		}
	}

	private void send(TaskEdit edit) {
		awaitSupport();
		String what = "The change of " + TaskKeys.describe(edit.getKey());
		Command command = Command.newBuilder().setTaskEdit(edit).build();
		ReplyReader.ofWrite(what, this.observed.write(what, command, this.calls.timeout()), (reply) -> reply).await();
		if (edit.getDelayMillis() == 0) {
			this.engine.stored(edit.getKey());
		}
	}

	/**
	 * Waits briefly for the format level, which a cluster raises shortly after its last
	 * server was upgraded. An outbox would have to discard a task that is not supported.
	 */
	private void awaitSupport() {
		this.calls.client().startIfNew();
		this.calls.client().startupWait().await(false);
		long deadline = this.calls.nanoTime() + this.calls.timeout().toNanos();
		try {
			while (!this.supported) {
				if (this.calls.await("read the format level", this.calls::isSupported)) {
					this.supported = true;
				}
				else if (this.calls.nanoTime() - deadline > 0) {
					throw invalid("The task was not changed because " + TaskCalls.NOT_UPGRADED + ".");
				}
				else {
					this.calls.client().scheduler().park(Duration.ofMillis(100));
				}
			}
		}
		catch (ReadFailedException ex) {
			throw new NotAppliedException(Reason.NO_QUORUM, "The task was not changed. Cause: " + ex.getMessage(), ex);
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
		TaskKey key = TaskKeys.of(qualify(type), check("ID", id));
		return select(TaskSelection.newBuilder().addKeys(key).setWithData(withData), Query.Consistency.LINEARIZABLE)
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

	/** Tells this instance's worker about tasks that the outbox has just relayed. */
	private record Relayed(TaskEngine engine, TaskKey handler) implements AfterCommit.Action {

		@Override
		public boolean committed(boolean mayBlock) {
			this.engine.stored(this.handler);
			return true;
		}

		@Override
		public void outcomeUnknown() {
			// If the tasks exist, the cluster signals them.
		}

	}

}
