package io.submarine.sample.metadata;

import java.util.List;

import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WriteOptions;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.RawJson;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /api/transactions}.
 *
 * @param compare the conditions to check; if omitted, the transaction is unconditional
 * @param success the operations to execute if all conditions are met
 * @param failure the operations to execute if any condition is not met
 */
record TransactionRequest(@Nullable List<Compare> compare, @Nullable List<Operation> success,
		@Nullable List<Operation> failure) {

	Transaction toTransaction() {
		Transaction transaction = Transaction.create();
		List<Compare> compares = orEmpty(this.compare, "compare");
		for (Compare one : compares) {
			transaction = transaction.and(required(one.key(), "compare.key"))
				.hasVersion(atLeast(0, required(one.version(), "compare.version"), "compare.version"));
		}
		for (Operation one : success()) {
			transaction = one.then(transaction);
		}
		for (Operation one : failure()) {
			transaction = one.otherwise(transaction);
		}
		if (failure().isEmpty() && !compares.isEmpty()) {
			// If a transaction has no "otherwise" operation, the library reports a
			// failed condition as an exception. Add a harmless read so that the response
			// is 200 with succeeded=false.
			transaction = transaction.otherwiseGet(required(compares.get(0).key(), "compare.key"));
		}
		return transaction;
	}

	@Override
	public List<Operation> success() {
		return orEmpty(this.success, "success");
	}

	@Override
	public List<Operation> failure() {
		return orEmpty(this.failure, "failure");
	}

	private static <E> List<E> orEmpty(@Nullable List<E> list, String name) {
		if (list == null) {
			return List.of();
		}
		list.forEach((element) -> required(element, name));
		return list;
	}

	private static <T> T required(@Nullable T value, String what) {
		if (value == null) {
			throw new BadRequestException("A required value for '%s' is missing from the transaction".formatted(what),
					null);
		}
		return value;
	}

	private static long atLeast(long least, long number, String what) {
		if (number < least) {
			throw new BadRequestException("'%s' must be at least %s, but was %s".formatted(what, least, number), null);
		}
		return number;
	}

	record Compare(@Nullable String key, @Nullable Long version) {

	}

	/**
	 * One operation of a transaction. Exactly one of the three fields must be set.
	 */
	record Operation(@Nullable Put put, @Nullable Delete delete, @Nullable Get get) {

		Operation {
			int set = ((put != null) ? 1 : 0) + ((delete != null) ? 1 : 0) + ((get != null) ? 1 : 0);
			if (set != 1) {
				throw new BadRequestException("Each operation must contain exactly one of 'put', 'delete' and 'get'",
						null);
			}
		}

		Transaction then(Transaction transaction) {
			if (this.put != null) {
				return transaction.thenPut(this.put.checkedKey(), this.put.bytes(), this.put.options());
			}
			return (this.delete != null) ? transaction.thenDelete(required(this.delete.key(), "delete.key"))
					: transaction.thenGet(getKey());
		}

		Transaction otherwise(Transaction transaction) {
			if (this.put != null) {
				return transaction.otherwisePut(this.put.checkedKey(), this.put.bytes(), this.put.options());
			}
			return (this.delete != null) ? transaction.otherwiseDelete(required(this.delete.key(), "delete.key"))
					: transaction.otherwiseGet(getKey());
		}

		private String getKey() {
			return required(required(this.get, "get").key(), "get.key");
		}

	}

	record Put(@Nullable String key, @Nullable RawJson value, @Nullable Long lease) {

		String checkedKey() {
			return required(this.key, "put.key");
		}

		byte[] bytes() {
			return required(this.value, "put.value").bytes();
		}

		WriteOptions[] options() {
			return (this.lease != null) ? new WriteOptions[] { WriteOptions.lease(atLeast(1, this.lease, "put.lease")) }
					: new WriteOptions[0];
		}

	}

	record Delete(@Nullable String key) {

	}

	record Get(@Nullable String key) {

	}

}
