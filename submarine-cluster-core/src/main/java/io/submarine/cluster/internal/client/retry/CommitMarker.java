package io.submarine.cluster.internal.client.retry;

import java.nio.ByteBuffer;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Get;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;
import org.jspecify.annotations.Nullable;

/**
 * The metadata entry that holds the number of the last committed submission of a journal.
 * It changes in the transaction that commits submissions, and only from the value that
 * this process expects. So neither a second process with the same journal nor a late
 * message of an earlier one applies a submission again.
 */
final class CommitMarker {

	private final String key;

	/** 0 while there is no entry. */
	private long expected;

	CommitMarker(UUID journal) {
		this.key = Keys.COMMIT_MARKERS + journal;
	}

	/** Makes a transaction depend on the marker, and advance it. */
	void guard(Transaction.Builder transaction, long to) {
		Compare.Builder compare = Compare.newBuilder().setKey(this.key);
		transaction.addCompare((this.expected > 0) ? compare.setValue(bytes(this.expected)) : compare.setVersion(0))
			.addSuccess(Operation.newBuilder().setPut(Put.newBuilder().setKey(this.key).setValue(bytes(to))))
			.addFailure(Operation.newBuilder().setGet(Get.newBuilder().setKey(this.key)));
	}

	void advanced(long to) {
		this.expected = to;
	}

	/** Returns the entry that a transaction found instead of the expected one. */
	@Nullable Entry found(TransactionResult failed) {
		OperationResult result = failed.getResults(0);
		Entry entry = result.getGet().hasEntry() ? result.getGet().getEntry() : null;
		this.expected = (entry != null) ? number(entry) : 0;
		return entry;
	}

	static long number(Entry entry) {
		return entry.getValue().asReadOnlyByteBuffer().getLong();
	}

	private static ByteString bytes(long number) {
		return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
	}

}
