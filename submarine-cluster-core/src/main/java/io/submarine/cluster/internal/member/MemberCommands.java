package io.submarine.cluster.internal.member;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;

/**
 * Factory methods for the commands that register and deregister a member.
 */
final class MemberCommands {

	/**
	 * Returned by {@link #newer} instead of a lease ID if the attempt to start this
	 * interpreter process has been abandoned, so the process must not register.
	 */
	static final long TOO_LATE = -1;

	private MemberCommands() {
	}

	/**
	 * Creates a transaction that writes a member record, unless another instance has
	 * registered under the same key more recently. If the process was launched under a
	 * start lock, the transaction additionally requires that the lock is still held and
	 * that no record exists under the key.
	 * @param record the record to write
	 * @param lease the ID of the lease to bind the entry to
	 * @param rank the highest lease ID that an existing record may have in order to be
	 * replaced
	 */
	static Command register(MemberRecord record, long lease, long rank) {
		Transaction.Builder transaction = Transaction.newBuilder()
			.addCompare(
					Compare.newBuilder().setKey(record.key()).setRelation(Compare.Relation.LESS).setLeaseId(rank + 1))
			.addSuccess(Operation.newBuilder()
				.setPut(Put.newBuilder().setKey(record.key()).setValue(record.json()).setLeaseId(lease)))
			.addFailure(Operation.newBuilder().setGet(Get.newBuilder().setKey(record.key())));
		if (record.lockKey() != null) {
			transaction.addCompare(
					Compare.newBuilder().setKey(record.lockKey()).setRelation(Compare.Relation.NOT_EQUAL).setVersion(0))
				.addCompare(Compare.newBuilder().setKey(record.key()).setVersion(0));
		}
		return Command.newBuilder().setReservedKeys(true).setTransaction(transaction).build();
	}

	/**
	 * Determines from the result of a registration whether a more recent registration
	 * holds the key.
	 * @param result the result of the transaction created by {@link #register}
	 * @param rank the rank that was passed to {@link #register}
	 * @return 0 if the record was written, the lease ID of the more recent registration
	 * if there is one, or {@link #TOO_LATE} if the record was not written even though
	 * there is no more recent registration
	 */
	static long newer(TransactionResult result, long rank) {
		if (result.getSucceeded()) {
			return 0;
		}
		long found = result.getResults(0).getGet().getEntry().getLeaseId();
		return (found >= rank) ? found : TOO_LATE;
	}

}
