package io.submarine.cluster.metadata;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.metadata.WriteOptions.Condition;
import org.jspecify.annotations.Nullable;

/**
 * Conditions on entries, the steps to take if all conditions hold, and the steps to take
 * otherwise. A transaction is atomic: readers, watches and listeners see all of its
 * changes or none.
 *
 * <pre class="code">
 * Transaction.when("notes/7").isPresent()
 *     .and("trash/7").isAbsent()
 *     .thenPut("trash/7", note)
 *     .thenDelete("notes/7")
 *     .thenPublish(new NoteTrashed("7"))
 * </pre>
 *
 * This is a builder: each method changes it and returns it. Each step sees the changes of
 * the steps before it. Not thread-safe. A transaction can be committed more than once.
 */
public final class Transaction {

	final List<KeyCondition> conditions = new ArrayList<>();

	final List<Step> thenSteps = new ArrayList<>();

	final List<Step> otherwiseSteps = new ArrayList<>();

	private Transaction() {
	}

	/**
	 * Creates an empty transaction without conditions.
	 * @return the transaction
	 */
	public static Transaction create() {
		return new Transaction();
	}

	/**
	 * Creates a transaction with a condition.
	 * @param key the key of the entry
	 * @return the conditions to choose from
	 */
	public static TransactionCondition when(String key) {
		return new Transaction().and(key);
	}

	/**
	 * Adds a condition.
	 * @param key the key of the entry
	 * @return the conditions to choose from
	 */
	public TransactionCondition and(String key) {
		return new TransactionCondition(this, key);
	}

	/**
	 * Stores a value if all conditions hold.
	 * @param key the key
	 * @param value the value
	 * @param options how long the entry lives; conditions are not allowed here
	 * @return this transaction
	 */
	public Transaction thenPut(String key, Object value, WriteOptions... options) {
		return then(Step.put(key, value, options));
	}

	/**
	 * Deletes an entry if all conditions hold. Does nothing if there is no such entry.
	 * @param key the key
	 * @return this transaction
	 */
	public Transaction thenDelete(String key) {
		return then(Step.delete(key));
	}

	/**
	 * Reads an entry if all conditions hold. The result contains it.
	 * @param key the key
	 * @return this transaction
	 */
	public Transaction thenGet(String key) {
		return then(Step.get(key));
	}

	/**
	 * Publishes an event to all members if all conditions hold. A receiver that reads at
	 * the revision of the event sees the changes of this transaction.
	 * @param event the event, of a type with a
	 * {@link io.submarine.cluster.event.ClusterEventType}
	 * @return this transaction
	 */
	public Transaction thenPublish(Object event) {
		return then(new Step(Step.Kind.PUBLISH, "", event, null));
	}

	/**
	 * Sends an event to one member if all conditions hold. If there is no such member,
	 * the whole transaction is rejected.
	 * @param memberId the member
	 * @param event the event, of a type with a
	 * {@link io.submarine.cluster.event.ClusterEventType}
	 * @return this transaction
	 */
	public Transaction thenSend(String memberId, Object event) {
		return then(new Step(Step.Kind.PUBLISH, memberId, event, null));
	}

	/**
	 * Stores a value if a condition does not hold.
	 * @param key the key
	 * @param value the value
	 * @param options how long the entry lives; conditions are not allowed here
	 * @return this transaction
	 */
	public Transaction otherwisePut(String key, Object value, WriteOptions... options) {
		return otherwise(Step.put(key, value, options));
	}

	/**
	 * Deletes an entry if a condition does not hold. Does nothing if there is no such
	 * entry.
	 * @param key the key
	 * @return this transaction
	 */
	public Transaction otherwiseDelete(String key) {
		return otherwise(Step.delete(key));
	}

	/**
	 * Reads an entry if a condition does not hold. The result contains it.
	 * @param key the key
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

	/** The key of an event is the member that it is addressed to; empty for all. */
	record Step(Kind kind, String key, @Nullable Object value, WriteOptions.@Nullable Life life) {

		static Step put(String key, Object value, WriteOptions... options) {
			return new Step(Kind.PUT, key, value, WriteOptions.unconditional("a step of a transaction", options).life);
		}

		static Step delete(String key) {
			return new Step(Kind.DELETE, key, null, null);
		}

		static Step get(String key) {
			return new Step(Kind.GET, key, null, null);
		}

		@Override
		public String toString() {
			return (this.kind == Kind.PUBLISH) ? this.kind + " " + this.value : this.kind + " '" + this.key + "'";
		}

		enum Kind {

			PUT, DELETE, GET, PUBLISH

		}

	}

}
