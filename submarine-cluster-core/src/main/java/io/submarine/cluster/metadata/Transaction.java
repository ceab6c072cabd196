package io.submarine.cluster.metadata;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.support.caller.CallSiteWarning;
import io.submarine.cluster.internal.support.caller.CurrentTransaction;
import io.submarine.cluster.metadata.WriteOptions.Condition;
import io.submarine.cluster.task.Task;
import org.jspecify.annotations.Nullable;

/**
 * A builder for an atomic operation on several entries. A transaction consists of
 * conditions, {@code then} steps that are executed if all conditions are met, and
 * {@code otherwise} steps that are executed if any condition is not met. Readers, watches
 * and event listeners see either all changes of a transaction or none of them. Each step
 * sees the changes made by the preceding steps.
 * <p>
 * To execute a transaction, pass it to {@link ClusterMetadataOperations#commit}:
 * <pre class="code">
 * metadata.commit(Transaction.when("notes/7").isPresent()
 *     .and("trash/7").isAbsent()
 *     .thenPut("trash/7", note)
 *     .thenDelete("notes/7")
 *     .thenPublish(new NoteTrashed("7")));
 * </pre>
 * <p>
 * A key-value transaction is independent of the caller's database transaction. Its
 * changes and events take effect immediately, and a database rollback does not undo them.
 * Committing events inside a database transaction therefore logs a warning.
 * <p>
 * The builder methods modify and return the same object, so this class is not
 * thread-safe. A step stores the content that its value had when the step was added. The
 * commit fails with a {@link io.submarine.cluster.NotAppliedException} if you have since
 * changed an event or the data of a task, or a value that needs a custom serializer or
 * mapper. You can commit the same transaction more than once.
 */
public final class Transaction {

	private static final CallSiteWarning EARLY_EVENT = new CallSiteWarning(Transaction.class);

	final List<KeyCondition> conditions = new ArrayList<>();

	final List<Step> thenSteps = new ArrayList<>();

	final List<Step> otherwiseSteps = new ArrayList<>();

	private Transaction() {
	}

	/**
	 * Warns about events that cannot wait for the caller's database transaction, because
	 * they are atomic with writes whose result the caller needs immediately.
	 */
	void warnIfPublishingBeforeCommit() {
		if (CurrentTransaction.frame() != null
				&& this.thenSteps.stream().anyMatch((step) -> step.kind() == Step.Kind.PUBLISH)) {
			EARLY_EVENT.log("A key-value transaction with an event was committed inside a database transaction. "
					+ "Listeners receive the event before the database commit, and even after a rollback. Commit the "
					+ "key-value transaction in a @TransactionalEventListener method, or use ClusterEventPublisher, "
					+ "which waits for the database commit.");
		}
	}

	/**
	 * Creates an empty transaction that has no conditions.
	 * @return the new transaction
	 */
	public static Transaction create() {
		return new Transaction();
	}

	/**
	 * Creates a transaction and starts its first condition.
	 * @param key the key that the condition applies to
	 * @return a builder for specifying the condition
	 */
	public static TransactionCondition when(String key) {
		return new Transaction().and(key);
	}

	/**
	 * Starts an additional condition. All conditions must be met for the {@code then}
	 * steps to be executed.
	 * @param key the key that the condition applies to
	 * @return a builder for specifying the condition
	 */
	public TransactionCondition and(String key) {
		return new TransactionCondition(this, key);
	}

	/**
	 * Adds a step that stores a value if all conditions are met.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional time to live or lease for the entry
	 * @return this transaction
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	public Transaction thenPut(String key, Object value, WriteOptions... options) {
		return then(Step.putLater(key, value, options));
	}

	/**
	 * Adds a step that deletes an entry if all conditions are met. The step has no effect
	 * if the entry does not exist.
	 * @param key the key of the entry
	 * @return this transaction
	 */
	public Transaction thenDelete(String key) {
		return then(Step.delete(key));
	}

	/**
	 * Adds a step that reads an entry if all conditions are met. You can obtain the entry
	 * from the {@link TransactionResult}.
	 * @param key the key of the entry
	 * @return this transaction
	 */
	public Transaction thenGet(String key) {
		return then(Step.get(key));
	}

	/**
	 * Adds a step that publishes an event to all members if all conditions are met. A
	 * receiver that reads the key-value store at the event's revision sees the changes
	 * made by this transaction.
	 * @param event the event, whose class must be annotated with
	 * {@link io.submarine.cluster.event.ClusterEventType}
	 * @return this transaction
	 */
	public Transaction thenPublish(Object event) {
		return then(new Step(Step.Kind.PUBLISH, "", event, null, AddedValue.of(event)));
	}

	/**
	 * Adds a step that sends an event to a single member if all conditions are met. If
	 * the member does not exist, the entire transaction is rejected.
	 * @param memberId the ID of the member that receives the event
	 * @param event the event, whose class must be annotated with
	 * {@link io.submarine.cluster.event.ClusterEventType}
	 * @return this transaction
	 */
	public Transaction thenSend(String memberId, Object event) {
		return then(new Step(Step.Kind.PUBLISH, memberId, event, null, AddedValue.of(event)));
	}

	/**
	 * Adds a step that {@linkplain io.submarine.cluster.task.ClusterTasks#enqueue
	 * enqueues} a task if all conditions are met. If the quota of tasks is full, the
	 * entire transaction is rejected.
	 * @param task the task
	 * @return this transaction
	 */
	public Transaction thenEnqueue(Task task) {
		return then(new Step(Step.Kind.ENQUEUE, "", task, null, AddedValue.of(task.data())));
	}

	/**
	 * Adds a step that stores a value if any condition is not met.
	 * @param key the key of the entry
	 * @param value the value to store
	 * @param options an optional time to live or lease for the entry
	 * @return this transaction
	 * @throws IllegalArgumentException if the options contain a condition
	 */
	public Transaction otherwisePut(String key, Object value, WriteOptions... options) {
		return otherwise(Step.putLater(key, value, options));
	}

	/**
	 * Adds a step that deletes an entry if any condition is not met. The step has no
	 * effect if the entry does not exist.
	 * @param key the key of the entry
	 * @return this transaction
	 */
	public Transaction otherwiseDelete(String key) {
		return otherwise(Step.delete(key));
	}

	/**
	 * Adds a step that reads an entry if any condition is not met. You can obtain the
	 * entry from the {@link TransactionResult}.
	 * @param key the key of the entry
	 * @return this transaction
	 */
	public Transaction otherwiseGet(String key) {
		return otherwise(Step.get(key));
	}

	Transaction when(String key, Condition condition) {
		this.conditions.add(new KeyCondition(key, condition));
		return this;
	}

	Transaction then(Step step) {
		this.thenSteps.add(step);
		return this;
	}

	private Transaction otherwise(Step step) {
		this.otherwiseSteps.add(step);
		return this;
	}

	@Override
	public String toString() {
		return "when %s then %s otherwise %s".formatted(this.conditions, this.thenSteps, this.otherwiseSteps);
	}

	record KeyCondition(String key, Condition expected) {

	}

	/**
	 * A single step of a transaction. For a {@code PUBLISH} step, {@code key} holds the
	 * ID of the receiving member, or an empty string if the event is sent to all members.
	 */
	record Step(Kind kind, String key, @Nullable Object value, WriteOptions.@Nullable Life life,
			@Nullable AddedValue added) {

		/** Creates a step whose value is serialized before the call returns. */
		static Step put(String key, Object value, WriteOptions.@Nullable Life life) {
			return new Step(Kind.PUT, key, value, life, null);
		}

		/** Creates a step whose value the caller can change before the commit. */
		static Step putLater(String key, Object value, WriteOptions... options) {
			WriteOptions.Life life = lifeOf(options);
			// The commit rejects null.
			return (value instanceof byte[] bytes) ? put(key, bytes.clone(), life)
					: new Step(Kind.PUT, key, value, life, (value != null) ? AddedValue.ofValue(value) : null);
		}

		static WriteOptions.@Nullable Life lifeOf(WriteOptions... options) {
			return WriteOptions.unconditional("a transaction step or putIfAbsent", options).life;
		}

		static Step delete(String key) {
			return new Step(Kind.DELETE, key, null, null, null);
		}

		static Step get(String key) {
			return new Step(Kind.GET, key, null, null, null);
		}

		@Override
		public String toString() {
			return (this.kind == Kind.PUBLISH || this.kind == Kind.ENQUEUE) ? this.kind + " " + this.value
					: this.kind + " '" + this.key + "'";
		}

		enum Kind {

			PUT, DELETE, GET, PUBLISH, ENQUEUE

		}

	}

}
