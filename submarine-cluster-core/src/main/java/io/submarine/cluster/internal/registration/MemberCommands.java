package io.submarine.cluster.internal.registration;

import java.time.Duration;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;

/** The commands that register and remove a member. */
final class MemberCommands {

	/** Returned in place of a lease: the start of the process was abandoned. */
	static final long TOO_LATE = -1;

	private MemberCommands() {
	}

	static Command grant(Duration ttl) {
		return Command.newBuilder()
			.setReservedKeys(true)
			.setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(ttl.toMillis()))
			.build();
	}

	static Command revoke(long lease) {
		return Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease)).build();
	}

	/**
	 * Writes a record, unless another process has registered later. A process that was
	 * started under a lock needs that lock, and replaces no record.
	 * @param record the record
	 * @param lease the lease that the entry gets
	 * @param rank the highest lease of a record that may be replaced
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
	 * Returns the lease of the process that has registered later.
	 * @param result the result of {@link #register}
	 * @param rank the same as for {@link #register}
	 * @return the lease; 0 if the record was written; {@link #TOO_LATE} if it was not
	 * written although no other process has registered later
	 */
	static long newer(TransactionResult result, long rank) {
		if (result.getSucceeded()) {
			return 0;
		}
		long found = result.getResults(0).getGet().getEntry().getLeaseId();
		return (found >= rank) ? found : TOO_LATE;
	}

}
