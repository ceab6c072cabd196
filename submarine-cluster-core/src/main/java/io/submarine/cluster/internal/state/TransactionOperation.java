package io.submarine.cluster.internal.state;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Compare;
import io.submarine.cluster.internal.protocol.Compare.Relation;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure.Part;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.RequestLimits;
import io.submarine.cluster.internal.protocol.Transaction;
import io.submarine.cluster.internal.protocol.TransactionResult;
import org.jspecify.annotations.Nullable;

/**
 * Applies a transaction, which evaluates comparisons on entries and then atomically
 * executes either its success operations or its failure operations. Both lists of
 * operations are validated first, so an invalid operation is rejected regardless of which
 * list is chosen.
 */
final class TransactionOperation {

	/**
	 * The maximum size of a transaction, and also of the entries that it reads, because
	 * the request and the result must each fit into one message.
	 */
	static final int MAX_BYTES = RequestLimits.TRANSACTION_BYTES;

	private TransactionOperation() {
	}

	static TransactionResult apply(Draft draft, Transaction transaction, boolean reserved) {
		check(draft, transaction, reserved);
		boolean succeeded = transaction.getCompareList()
			.stream()
			.allMatch((compare) -> holds(compare, draft.get(compare.getKey())));
		TransactionResult.Builder result = TransactionResult.newBuilder().setSucceeded(succeeded);
		forEach(Part.OPERATION, succeeded ? transaction.getSuccessList() : transaction.getFailureList(),
				(operation) -> result.addResults(run(draft, operation)));
		long read = 0;
		for (OperationResult one : result.getResultsList()) {
			read += one.hasGet() ? one.getSerializedSize() : 0;
		}
		if (read > MAX_BYTES) {
			throw RejectedException.tooLarge(Rule.READ_SIZE, "transaction", read, MAX_BYTES);
		}
		return result.build();
	}

	private static void check(Draft draft, Transaction transaction, boolean reserved) {
		checkCount(draft, Part.COMPARE, transaction.getCompareCount());
		checkCount(draft, Part.OPERATION, transaction.getSuccessCount());
		checkCount(draft, Part.ELSE_OPERATION, transaction.getFailureCount());
		if (transaction.getSerializedSize() > MAX_BYTES) {
			throw RejectedException.tooLarge(Rule.TRANSACTION_SIZE, "transaction", transaction.getSerializedSize(),
					MAX_BYTES);
		}
		forEach(Part.COMPARE, transaction.getCompareList(), TransactionOperation::check);
		Consumer<Operation> check = (operation) -> check(draft, operation, reserved);
		forEach(Part.OPERATION, transaction.getSuccessList(), check);
		forEach(Part.ELSE_OPERATION, transaction.getFailureList(), check);
	}

	private static void checkCount(Draft draft, Part what, int count) {
		int limit = draft.limits.getMaxTransactionOperations();
		if (count > limit) {
			throw RejectedException.tooLarge(Rule.TRANSACTION_PARTS, "transaction", count, limit).in(what, 0);
		}
	}

	/**
	 * Runs the action for each comparison or operation of a transaction. If one of them
	 * is rejected, its position is added to the failure.
	 */
	private static <T> void forEach(Part what, List<T> parts, Consumer<T> action) {
		for (int i = 0; i < parts.size(); i++) {
			try {
				action.accept(parts.get(i));
			}
			catch (RejectedException ex) {
				throw ex.in(what, i + 1);
			}
		}
	}

	private static void check(Compare compare) {
		EntryOperations.checkKey(compare.getKey());
		Relation relation = compare.getRelation();
		if (relation == Relation.UNRECOGNIZED || compare.getOperandCase() == Compare.OperandCase.OPERAND_NOT_SET) {
			throw RejectedException.unsupported("compare");
		}
		if (compare.hasValue() && relation != Relation.EQUAL && relation != Relation.NOT_EQUAL) {
			throw RejectedException.invalid(Rule.VALUES_ARE_UNORDERED, compare.getKey());
		}
	}

	private static boolean holds(Compare compare, @Nullable Entry entry) {
		if (compare.hasValue()) {
			boolean equal = entry != null && entry.getValue().equals(compare.getValue());
			return equal == (compare.getRelation() == Relation.EQUAL);
		}
		// Represent a missing entry by the default instance, in which all numeric fields
		// are 0.
		Entry found = (entry != null) ? entry : Entry.getDefaultInstance();
		int order = switch (compare.getOperandCase()) {
			case VERSION -> Long.compare(found.getVersion(), compare.getVersion());
			case CREATE_REVISION -> Long.compare(found.getCreateRevision(), compare.getCreateRevision());
			case MOD_REVISION -> Long.compare(found.getModRevision(), compare.getModRevision());
			case LEASE_ID -> Long.compare(found.getLeaseId(), compare.getLeaseId());
			case VALUE, OPERAND_NOT_SET -> throw RejectedException.unsupported("compare");
		};
		return switch (compare.getRelation()) {
			case EQUAL -> order == 0;
			case NOT_EQUAL -> order != 0;
			case LESS -> order < 0;
			case GREATER -> order > 0;
			case UNRECOGNIZED -> throw RejectedException.unsupported("compare");
		};
	}

	private static void check(Draft draft, Operation operation, boolean reserved) {
		switch (operation.getOperationCase()) {
			case PUT -> {
				checkUnconditional(operation.getPut().getKey(), operation.getPut().hasExpectedVersion());
				EntryOperations.checkPut(draft, operation.getPut(), reserved);
			}
			case DELETE -> {
				checkUnconditional(operation.getDelete().getKey(), operation.getDelete().hasExpectedVersion());
				EntryOperations.checkKey(operation.getDelete().getKey(), reserved);
			}
			case GET -> EntryOperations.checkKey(operation.getGet().getKey());
			case TASK_EDIT -> TaskEdits.check(draft, operation.getTaskEdit());
			case PUBLISH -> PublishOperation.check(draft, operation.getPublish());
			case OPERATION_NOT_SET -> throw RejectedException.unsupported("operation");
		}
	}

	private static void checkUnconditional(String key, boolean conditional) {
		if (conditional) {
			throw RejectedException.invalid(Rule.NO_VERSION_IN_TRANSACTION, key);
		}
	}

	private static OperationResult run(Draft draft, Operation operation) {
		OperationResult.Builder result = OperationResult.newBuilder();
		switch (operation.getOperationCase()) {
			case PUT ->
				result.setPut(EntryOperations.write(draft, operation.getPut(), draft.get(operation.getPut().getKey())));
			case DELETE -> result.setDelete(EntryOperations.erase(draft, draft.get(operation.getDelete().getKey())));
			case GET -> result.setGet(get(draft, operation.getGet().getKey()));
			case TASK_EDIT -> TaskEdits.apply(draft, operation.getTaskEdit());
			case PUBLISH -> result.setPublish(PublishOperation.send(draft, operation.getPublish().getEvent()));
			case OPERATION_NOT_SET -> throw RejectedException.unsupported("operation");
		}
		return result.build();
	}

	/**
	 * Reads an entry within a transaction. Even this read can be rejected when the store
	 * is full, because the session caches the result, which contains a copy of the entry.
	 */
	private static GetResult get(Draft draft, String key) {
		GetResult result = Queries.get(draft.get(key));
		if (result.hasEntry()) {
			draft.needSpaceForCopy(result.getEntry());
		}
		return result;
	}

}
