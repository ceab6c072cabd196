package io.submarine.sample.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.submarine.cluster.Cluster;
import io.submarine.cluster.metadata.TransactionResult;
import io.submarine.sample.metadata.TransactionRequest.Operation;
import io.submarine.sample.web.JsonBody;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller for transactions, which check conditions and apply several operations
 * atomically.
 */
@RestController
class TransactionController {

	/**
	 * Protects the heap while the body is bound. The library's own limit is lower.
	 */
	private static final int MAX_STEPS = 1000;

	@PostMapping("/api/transactions")
	CompletableFuture<ResultJson> commit(RawJson body, Cluster cluster) {
		JsonBody.checkArrays(body, MAX_STEPS, "conditions or operations in one list");
		TransactionRequest request = JsonBody.read(body, TransactionRequest.class);
		return cluster.metadata()
			.async()
			.commit(request.toTransaction())
			.thenApply((result) -> ResultJson.of(request, result));
	}

	/**
	 * The JSON representation of a transaction's result.
	 *
	 * @param results one result for each operation in the branch that was executed. Each
	 * result is an object with a single field named after the operation: {@code put},
	 * {@code delete} or {@code get}
	 */
	record ResultJson(boolean succeeded, long revision, List<Object> results) {

		static ResultJson of(TransactionRequest request, TransactionResult result) {
			List<Operation> operations = result.succeeded() ? request.success() : request.failure();
			List<Object> results = new ArrayList<>();
			for (int i = 0; i < operations.size(); i++) {
				results.add(of(operations.get(i), result, i));
			}
			return new ResultJson(result.succeeded(), result.revision(), results);
		}

		private static Object of(Operation operation, TransactionResult result, int step) {
			if (operation.delete() != null) {
				return new DeleteJson(new DeletedJson(operation.delete().key(), result.deleted(step)));
			}
			EntryJson entry = result.entry(step, byte[].class).map(EntryJson::of).orElse(null);
			return (operation.put() != null) ? new PutJson(Objects.requireNonNull(entry)) : new GetJson(entry);
		}

	}

	record PutJson(EntryJson put) {

	}

	record DeleteJson(DeletedJson delete) {

	}

	record DeletedJson(@Nullable String key, boolean deleted) {

	}

	/**
	 * The result of a {@code get} operation. The field is {@code null} if the entry does
	 * not exist.
	 */
	record GetJson(@JsonInclude @Nullable EntryJson get) {

	}

}
