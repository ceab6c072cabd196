package io.submarine.cluster.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.GetResult;
import io.submarine.cluster.internal.protocol.Operation;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.metadata.Transaction.KeyCondition;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Reads the result of a transaction: the keys are in the command, the rest in the reply.
 */
final class AppliedTransaction implements TransactionResult {

	private final List<Operation> operations;

	private final Reply reply;

	private final ValueCodec codec;

	AppliedTransaction(io.submarine.cluster.internal.protocol.Transaction command, Reply reply, ValueCodec codec) {
		this.operations = reply.getTransaction().getSucceeded() ? command.getSuccessList() : command.getFailureList();
		this.reply = reply;
		this.codec = codec;
	}

	@Override
	public boolean succeeded() {
		return !this.reply.hasTransaction() || this.reply.getTransaction().getSucceeded();
	}

	@Override
	public long revision() {
		return this.reply.getRevision();
	}

	@Override
	public <T> Optional<MetadataEntry<T>> entry(String key, ParameterizedTypeReference<T> type) {
		for (int step = this.operations.size() - 1; step >= 0; step--) {
			Operation operation = this.operations.get(step);
			if (Stream.of(operation.getPut().getKey(), operation.getGet().getKey(), operation.getDelete().getKey())
				.anyMatch(key::equals)) {
				return entry(step, type);
			}
		}
		throw new IllegalArgumentException("no step of the transaction that was applied is about '%s'".formatted(key));
	}

	@Override
	public <T> Optional<MetadataEntry<T>> entry(int step, ParameterizedTypeReference<T> type) {
		if (result(step).hasPut()) {
			Put put = this.operations.get(step).getPut();
			return Optional.of(stored(step, this.codec.read(put.getKey(), put.getValue(), type)));
		}
		GetResult found = result(step).getGet();
		return found.hasEntry() ? Optional.of(this.codec.entry(found.getEntry(), type)) : Optional.empty();
	}

	/** The entry that a step has stored, for a caller that knows the value. */
	<T> MetadataEntry<T> stored(int step, T value) {
		return MetadataCalls.stored(this.operations.get(step).getPut().getKey(), value, result(step).getPut());
	}

	private OperationResult result(int step) {
		return this.reply.getTransaction().getResults(step);
	}

	@Override
	public boolean deleted(String key) {
		return IntStream.range(0, this.operations.size())
			.anyMatch((step) -> this.operations.get(step).getDelete().getKey().equals(key) && deleted(step));
	}

	@Override
	public boolean deleted(int step) {
		return result(step).getDelete().getDeleted();
	}

	/** Expects the entries of the first conditions as results. */
	ConditionFailedException failure(String what, List<KeyCondition> conditions) {
		int reported = this.operations.size();
		for (int i = 0; i < reported; i++) {
			KeyCondition condition = conditions.get(i);
			Entry found = result(i).getGet().getEntry();
			if (!condition.expected().holds(found)) {
				return new ConditionFailedException(
						"%s not applied: '%s' has %s, expected %s".formatted(what, condition.key(),
								condition.expected().of(found), condition.expected()),
						condition.key(), found.getVersion(), (found.getVersion() != 0) ? (type) -> this.codec
							.read(condition.key(), found.getValue(), ParameterizedTypeReference.forType(type)) : null);
			}
		}
		return new ConditionFailedException(
				"%s not applied: one of its %s conditions does not hold".formatted(what, conditions.size()),
				conditions.get(reported).key(), -1, null);
	}

}
