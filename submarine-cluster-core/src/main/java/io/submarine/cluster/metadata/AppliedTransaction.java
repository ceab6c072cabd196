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
 * A {@link TransactionResult} that combines the command that was sent with the server's
 * reply. Both are needed because the keys and the written values are only in the command,
 * whereas the outcome of each step is only in the reply.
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
		throw new IllegalArgumentException(
				("The transaction result has no entry for key '%s' because none of the executed steps "
						+ "refers to that key")
					.formatted(MetadataCalls.shortened(key)));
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

	/**
	 * Returns the entry that the given put step stored. The caller supplies the value
	 * that it wrote, so the value does not have to be deserialized.
	 */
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

	/**
	 * Creates the exception for a transaction whose conditions were not met, and
	 * identifies the first unmet condition if possible. This requires the failure branch
	 * of the command to consist of reads of the keys of the first conditions, in order,
	 * as added by {@link MetadataCalls}.
	 */
	ConditionFailedException failure(String what, List<KeyCondition> conditions) {
		int reported = this.operations.size();
		for (int i = 0; i < reported; i++) {
			KeyCondition condition = conditions.get(i);
			Entry found = result(i).getGet().getEntry();
			if (!condition.expected().holds(found)) {
				return new ConditionFailedException(
						"%s was not applied because the condition on key '%s' was not met (expected %s, but found %s)"
							.formatted(what, condition.key(), condition.expected(), condition.expected().of(found)),
						condition.key(), found.getVersion(), (found.getVersion() != 0) ? (type) -> this.codec
							.read(condition.key(), found.getValue(), ParameterizedTypeReference.forType(type)) : null);
			}
		}
		return new ConditionFailedException(
				"%s was not applied because one of its %s conditions was not met".formatted(what, conditions.size()),
				conditions.get(reported).key(), -1, null);
	}

}
