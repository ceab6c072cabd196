package io.submarine.cluster.internal.protocol;

/** The rule by which clients and servers decide whether a transaction needs the log. */
public final class Transactions {

	private Transactions() {
	}

	/** Returns whether both branches of the transaction contain only reads. */
	public static boolean onlyReads(Transaction transaction) {
		return transaction.getSuccessList().stream().allMatch(Operation::hasGet)
				&& transaction.getFailureList().stream().allMatch(Operation::hasGet);
	}

}
