package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.slf4j.Logger;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.outbox.Outboxes;
import io.submarine.cluster.internal.outbox.TransactionRows;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.TaskEdit;
import io.submarine.cluster.internal.protocol.TaskEditResult;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.protocol.TaskQuery;
import io.submarine.cluster.internal.support.caller.CallingThread;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.internal.support.caller.Frame;
import io.submarine.cluster.internal.support.caller.ReactiveTransactions;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Decides how the edit of a task reaches the cluster: directly, through the outbox, or at
 * the commit of a read-only transaction. Thread-safe.
 */
final class TaskWriter {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private static final Duration WARNING_INTERVAL = Duration.ofMinutes(5);

	private final LogLimiter warning = new LogLimiter();

	private final TaskEngine engine;

	private final TaskCalls calls;

	private final ObservedClient observed;

	private final Outboxes outboxes;

	TaskWriter(TaskEngine engine, ObservedClient observed, Outboxes outboxes) {
		this.engine = engine;
		this.calls = engine.calls;
		this.observed = observed;
		this.outboxes = outboxes;
		outboxes.writeWith(engine::write);
	}

	/**
	 * Applies an edit that stores or deletes.
	 * @param named whether the caller has chosen the ID, so that rows may exist for it
	 * @param transactional whether the edit joins the caller's transaction
	 */
	void store(TaskEdit edit, boolean named, boolean transactional) {
		try {
			if (transactional) {
				store(edit, named);
			}
			else {
				send(edit, named);
			}
		}
		catch (NotAppliedException ex) {
			if (ex.reason() == Reason.STORE_FULL && CallingThread.task() instanceof Run run) {
				run.followUps.refused(ex);
			}
			throw ex;
		}
	}

	/**
	 * Applies an edit as part of the caller's transaction, if there is one.
	 */
	private void store(TaskEdit edit, boolean named) {
		Frame transaction = CurrentTransaction.frame();
		TransactionRows rows = this.outboxes.current();
		if (rows != null) {
			addRow(rows, edit);
		}
		else if (transaction != null && transaction.isReadOnly()) {
			sendAtCommit(transaction, edit, named);
		}
		else if (transaction != null) {
			throw notStored(Reason.INVALID_REQUEST, edit, "it cannot be part of the current transaction, which has no "
					+ "outbox. The outbox needs the table submarine_outbox, and a JDBC or JPA transaction manager that "
					+ "is a bean. With a routing DataSource, only the default target has an outbox. Without one, make "
					+ "the call in a @TransactionalEventListener method.");
		}
		else if (ReactiveTransactions.mayIncludeCaller()) {
			throw notStored(Reason.INVALID_REQUEST, edit, ReactiveTransactions.REFUSAL);
		}
		else {
			send(edit, named);
		}
	}

	/**
	 * Applies an edit directly, unless the caller's transaction has changed the same
	 * task, or starts its workflow. A direct call would not find that task.
	 */
	void control(TaskEdit edit, boolean transactional) {
		Frame transaction = CurrentTransaction.frame();
		TransactionRows rows = this.outboxes.current();
		boolean changed = (rows != null) ? rows.hasChanged(edit.getKey()) : transaction != null
				&& transaction.joined(this) instanceof Postponed postponed && postponed.tasks().contains(edit.getKey());
		TaskKey workflow = (rows != null && transactional) ? rows.startedWorkflowOf(edit.getKey()) : null;
		if (rows != null && workflow != null) {
			// Only the rows of one key keep their order.
			TaskEdit.Builder batch = TaskEdit.newBuilder().setAction(TaskEdit.Action.BATCH).setKey(workflow);
			addRow(rows, batch.addEdits(edit).build());
		}
		else if (changed && transactional) {
			store(edit, true);
		}
		else {
			send(edit, true);
		}
	}

	private void addRow(TransactionRows rows, TaskEdit edit) {
		this.calls.client().startIfNew();
		// Only a quota that was last seen nearly full makes the caller wait for the
		// cluster.
		if (rows.sawFullQuota() && TaskKeys.stores(edit) && isRefused(rows, edit)) {
			throw notStored(Reason.STORE_FULL, edit, "the tasks have reached their limit of memory "
					+ "(submarine.cluster.tasks.max-size). Wait for the workers, or cancel failed tasks.");
		}
		this.observed.store(edit.toBuilder().setCommitted(true).build(), rows::addTask);
		if (edit.getAction() == TaskEdit.Action.CANCEL) {
			// Only the rows of one key keep their order.
			workflowCancellations(edit).forEach(rows::addTask);
		}
	}

	/**
	 * While rows of a type wait, further rows would only fill the database. A follow-up
	 * is exempt, because only the success of its run makes room for those rows. So is a
	 * workflow, because the waiting workflows may have other types.
	 */
	private boolean isRefused(TransactionRows rows, TaskEdit edit) {
		warnOfQuota();
		String what = "read the quota of tasks";
		return (edit.getHeadroom() == 0 && !TaskKeys.isWorkflow(edit) && rows.hasRefusedRows(edit.getKey().getType()))
				|| this.calls.await(what,
						() -> this.calls.query(what, TaskQuery.newBuilder().setAdmission(edit), Query.Consistency.LOCAL)
							.handle((reply, failure) -> failure == null && reply.getRefused()));
	}

	private void warnOfQuota() {
		if (this.warning.atMostEvery(WARNING_INTERVAL, this.calls.nanoTime())) {
			logger
				.warn("The tasks use more than 80% of their memory (submarine.cluster.tasks.max-size). When it is full, "
						+ "the types that use most of it accept no new tasks. Check the workers, and retry or cancel failed tasks.");
		}
	}

	/**
	 * A read-only transaction cannot store a row, but has nothing to lose either. The
	 * edit is therefore the last step before its commit, and a failure reaches the
	 * caller.
	 */
	private void sendAtCommit(Frame transaction, TaskEdit edit, boolean named) {
		if (!transaction.add(new AtCommit(this, edit, named), edit.getData().size())) {
			throw notStored(Reason.LIMIT_EXCEEDED, edit, Frame.FULL);
		}
		Set<TaskKey> postponed = transaction.join(this, () -> new Postponed(new HashSet<>())).tasks();
		postponed.add(edit.getKey());
		edit.getEditsList().forEach((task) -> postponed.add(task.getKey()));
	}

	private static NotAppliedException notStored(Reason reason, TaskEdit edit, String cause) {
		return new NotAppliedException(reason,
				"The change of %s was not stored, because %s".formatted(TaskKeys.describe(edit), cause), null);
	}

	/** Applies an edit regardless of any transaction. */
	TaskEditResult send(TaskEdit edit, boolean named) {
		this.calls.client().startIfNew();
		this.calls.client().startupWait().await(false);
		if (named || !edit.getGroup().isEmpty()) {
			awaitRows(edit);
		}
		String what = "The change of " + TaskKeys.describe(edit);
		Command command = Command.newBuilder().setTaskEdit(edit).build();
		TaskEditResult result = ReplyReader
			.ofWrite(what, this.observed.writeWith(command, (complete) -> this.engine.write(what, complete)),
					Reply::getTaskEdit)
			.await();
		if (result.getNearlyFull() && TaskKeys.stores(edit)) {
			warnOfQuota();
		}
		return result;
	}

	/** Waits until the cluster has applied the committed rows of a task and its group. */
	void awaitRows(TaskEdit edit) {
		this.calls.client().startIfNew();
		try {
			this.calls.client()
				.precedence()
				.afterTasks(Stream.concat(Stream.of(edit), workflowCancellations(edit)).toList())
				.get();
		}
		catch (ExecutionException ex) {
			Throwable cause = Objects.requireNonNull(ex.getCause());
			throw noEffect((cause instanceof NotAppliedException refused) ? refused.reason() : Reason.NO_QUORUM, edit,
					String.valueOf(cause.getMessage()), cause);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw noEffect(Reason.NO_QUORUM, edit, "The thread was interrupted.", ex);
		}
	}

	/**
	 * Returns an edit for each workflow whose task an edit may name, because its ID is a
	 * prefix. It cancels that workflow if the task is unfinished.
	 */
	private Stream<TaskEdit> workflowCancellations(TaskEdit edit) {
		String id = (TaskKeys.stores(edit) || TaskKeys.isWorkflow(edit)) ? "" : edit.getKey().getId();
		return IntStream.range(1, id.length())
			.filter((end) -> id.charAt(end) == '/')
			.mapToObj((end) -> TaskEdit.newBuilder()
				.setAction(TaskEdit.Action.CANCEL_WORKFLOW)
				.setKey(TaskKeys.of(this.engine.settings().application(), id.substring(0, end)))
				.addEdits(edit)
				.build());
	}

	private static NotAppliedException noEffect(Reason reason, TaskEdit edit, String why, Throwable cause) {
		return new NotAppliedException(reason,
				"The call for %s had no effect. %s".formatted(TaskKeys.describe(edit), why), cause);
	}

	/** Like {@link #awaitRows(TaskEdit)}, before a read. */
	void awaitRowsToRead(TaskEdit edit) {
		try {
			awaitRows(edit);
		}
		catch (NotAppliedException ex) {
			throw new ReadFailedException(String.valueOf(ex.getMessage()), ex.getCause());
		}
	}

	/** Waits briefly until the cluster has applied the committed rows of a type. */
	void awaitRows(String type) {
		this.calls.client().startIfNew();
		// The rows of workflows, which can contain any type, have the application's name.
		this.outboxes.awaitSweep(type, this.engine.settings().application());
	}

	/** Waits briefly until the cluster has applied all committed rows. */
	void awaitAllRows() {
		this.calls.client().startIfNew();
		this.outboxes.awaitSweep();
	}

	private record AtCommit(TaskWriter writer, TaskEdit edit, boolean named) implements Frame.Action {

		@Override
		public void beforeCommit() {
			this.writer.send(this.edit, this.named);
		}

		@Override
		public void committed() {
		}

		@Override
		public void outcomeUnknown() {
		}

	}

	/** The tasks whose edits wait for the commit of a read-only transaction. */
	private record Postponed(Set<TaskKey> tasks) implements Frame.Participant {

		@Override
		public Frame.Phase phase() {
			return Frame.Phase.SEND;
		}

		@Override
		public void completed(Frame.Outcome outcome) {
		}

	}

}
