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
 * Manages the commit marker: an entry in the key-value store that holds the sequence
 * number of a journal's last committed submission. The marker is updated in the same
 * transaction that commits the submissions, and only if it still has the value that this
 * process expects. This prevents a submission from being applied twice, either by a
 * second process with the same journal or by a delayed request from an earlier process.
 */
final class CommitMarker {

	private final String key;

	/**
	 * The value that the marker is expected to have, or 0 if the marker entry is not
	 * expected to exist.
	 */
	private long expected;

	CommitMarker(UUID journal) {
		this.key = Keys.COMMIT_MARKERS + journal;
	}

	/**
	 * Makes a transaction conditional on the expected marker value. On success, the
	 * transaction advances the marker to the given number. On failure, it reads the
	 * actual marker.
	 */
	void guard(Transaction.Builder transaction, long to) {
		Compare.Builder compare = Compare.newBuilder().setKey(this.key);
		transaction.addCompare((this.expected > 0) ? compare.setValue(bytes(this.expected)) : compare.setVersion(0))
			.addSuccess(Operation.newBuilder().setPut(Put.newBuilder().setKey(this.key).setValue(bytes(to))))
			.addFailure(Operation.newBuilder().setGet(Get.newBuilder().setKey(this.key)));
	}

	void advanced(long to) {
		this.expected = to;
	}

	/**
	 * Returns the actual marker entry from a transaction whose condition failed, or
	 * {@code null} if there is no marker. The actual value becomes the expected value for
	 * the next transaction.
	 */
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
