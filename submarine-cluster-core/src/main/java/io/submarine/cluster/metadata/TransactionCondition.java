package io.submarine.cluster.metadata;

import io.submarine.cluster.metadata.WriteOptions.Condition;

/**
 * A builder for a condition that a {@link Transaction} places on a single key. Obtained
 * from {@link Transaction#when(String)} or {@link Transaction#and(String)}.
 */
public final class TransactionCondition {

	private final Transaction transaction;

	private final String key;

	TransactionCondition(Transaction transaction, String key) {
		this.transaction = transaction;
		this.key = key;
	}

	/**
	 * Requires that the key does not exist.
	 * @return the transaction, with the condition added
	 */
	public Transaction isAbsent() {
		return hasVersion(0);
	}

	/**
	 * Requires that the key exists.
	 * @return the transaction, with the condition added
	 */
	public Transaction isPresent() {
		return when(Condition.Subject.PRESENT, 0);
	}

	/**
	 * Requires that the entry has not been modified or deleted since it was read. The
	 * check compares the entry's {@linkplain MetadataEntry#modRevision() modification
	 * revision}.
	 * @param entry the entry that was read earlier
	 * @return the transaction, with the condition added
	 */
	public Transaction isUnchanged(MetadataEntry<?> entry) {
		return when(Condition.Subject.REVISION, entry.modRevision());
	}

	/**
	 * Requires that the entry has the given version. The version restarts at 1 if a key
	 * is deleted and created again, so use {@link #isUnchanged} if you need to detect
	 * that case.
	 * @param version the expected version, or 0 to require that the key does not exist
	 * @return the transaction, with the condition added
	 * @throws IllegalArgumentException if the version is negative
	 */
	public Transaction hasVersion(long version) {
		if (version < 0) {
			throw new IllegalArgumentException("The version must not be negative, but is %s".formatted(version));
		}
		return when(Condition.Subject.VERSION, version);
	}

	private Transaction when(Condition.Subject kind, long number) {
		return this.transaction.when(this.key, new Condition(kind, number));
	}

}
