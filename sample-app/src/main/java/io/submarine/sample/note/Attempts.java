package io.submarine.sample.note;

import java.util.Optional;
import java.util.function.Supplier;

import io.submarine.sample.web.ConflictException;

/** Repeats a change for a while if other writers were faster. */
final class Attempts {

	private static final int MAX = 32;

	private Attempts() {
	}

	/**
	 * Repeats an attempt until it has a result.
	 * @param what what is tried, for the message
	 * @param attempt returns nothing, and changes nothing, if another writer was faster
	 * @param <T> the type of the result
	 * @return the result of the first successful attempt
	 */
	static <T> T make(String what, Supplier<Optional<T>> attempt) {
		for (int i = 0; i < MAX; i++) {
			Optional<T> result = attempt.get();
			if (result.isPresent()) {
				return result.get();
			}
		}
		throw new ConflictException("Other writers were faster in all %s attempts: stopped %s".formatted(MAX, what));
	}

}
