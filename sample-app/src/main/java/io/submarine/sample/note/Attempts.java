package io.submarine.sample.note;

import java.util.Optional;
import java.util.function.Supplier;

import io.submarine.sample.web.ConflictException;

/**
 * The retry loop for optimistic concurrency control. It retries an operation a limited
 * number of times if another writer changes the data concurrently.
 */
final class Attempts {

	private static final int MAX = 32;

	private Attempts() {
	}

	/**
	 * Calls the given operation until it returns a result.
	 * @param what a description of the operation for the error message, such as "creating
	 * a note"
	 * @param attempt the operation. If it conflicts with another writer, it must change
	 * nothing and return an empty {@code Optional}
	 * @param <T> the result type
	 * @return the result of the first successful attempt
	 * @throws ConflictException if every attempt conflicts with another writer
	 */
	static <T> T retry(String what, Supplier<Optional<T>> attempt) {
		for (int i = 0; i < MAX; i++) {
			Optional<T> result = attempt.get();
			if (result.isPresent()) {
				return result.get();
			}
		}
		throw new ConflictException(
				("Gave up %s after %s attempts because each attempt conflicted with a concurrent change. "
						+ "Try again.")
					.formatted(what, MAX));
	}

}
