package io.submarine.cluster.metadata;

import io.submarine.cluster.metadata.WriteOptions.Condition;

/** The conditions that a transaction can have on one entry. */
public final class TransactionCondition {

	private final Transaction transaction;

	private final String key;

	TransactionCondition(Transaction transaction, String key) {
		this.transaction = transaction;
		this.key = key;
	}

	/**
	 * The key has no entry.
	 * @return the transaction with this condition
	 */
	public Transaction isAbsent() {
		return hasVersion(0);
	}

	/**
	 * The key has an entry.
	 * @return the transaction with this condition
	 */
	public Transaction isPresent() {
		return when(Condition.Subject.PRESENT, 0);
	}

	/**
	 * The entry was not changed since it was read.
	 * @param entry the entry as read
	 * @return the transaction with this condition
	 */
	public Transaction isUnchanged(MetadataEntry<?> entry) {
		return when(Condition.Subject.REVISION, entry.modRevision());
	}

	/**
	 * The entry has a certain version. Versions start again at 1 when a key is deleted
	 * and created again.
	 * @param version the version; 0 for no entry
	 * @return the transaction with this condition
	 */
	public Transaction hasVersion(long version) {
		if (version < 0) {
			throw new IllegalArgumentException("version %s is negative".formatted(version));
		}
		return when(Condition.Subject.VERSION, version);
	}

	private Transaction when(Condition.Subject kind, long number) {
		return this.transaction.when(this.key, new Condition(kind, number));
	}

}
