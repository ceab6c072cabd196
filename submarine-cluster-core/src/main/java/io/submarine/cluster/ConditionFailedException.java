package io.submarine.cluster;

import java.lang.reflect.Type;
import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.NotAppliedException.Reason;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * A condition of the caller did not hold, because another writer had changed the entry.
 * Nothing was changed.
 */
public final class ConditionFailedException extends NotAppliedException {

	private static final long serialVersionUID = 1L;

	private final String key;

	private final long foundVersion;

	private final transient @Nullable Function<Type, Object> foundValue;

	/**
	 * Creates an exception for tests of code that handles it.
	 * @param key the key of the entry
	 * @param foundVersion the version found; 0 for no entry
	 * @param foundValue the value found; null for no entry
	 */
	public ConditionFailedException(String key, long foundVersion, @Nullable Object foundValue) {
		this("'%s' not changed: found %s".formatted(key, (foundVersion == 0) ? "no entry" : "version " + foundVersion),
				key, foundVersion, (foundValue != null) ? (type) -> foundValue : null);
	}

	/**
	 * Creates an exception that reads the value only when {@link #foundValue} is called.
	 * @param message what was not changed, the condition, and what was found
	 * @param key the key of the entry
	 * @param foundVersion the version found; 0 for no entry
	 * @param foundValue reads the value as the given type; null for no entry
	 */
	public ConditionFailedException(String message, String key, long foundVersion,
			@Nullable Function<Type, Object> foundValue) {
		super(Reason.CONDITION_FAILED, message, null);
		this.key = key;
		this.foundVersion = foundVersion;
		this.foundValue = foundValue;
	}

	/**
	 * The key of the entry whose condition did not hold.
	 * @return the key; if {@link #foundVersion()} is -1, that of the eighth condition,
	 * though a later one may have failed
	 */
	public String key() {
		return this.key;
	}

	/**
	 * The version of the entry when the change was rejected.
	 * @return the version; 0 if there was no entry; -1 if that is not known, which
	 * happens in transactions with more than seven conditions
	 */
	public long foundVersion() {
		return this.foundVersion;
	}

	/**
	 * The value of the entry when the change was rejected.
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the value; empty if there was no entry, or if {@link #foundVersion()} is -1
	 * @throws ReadFailedException if the value is not of that type
	 */
	public <T> Optional<T> foundValue(Class<T> type) {
		return foundValue(ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * As {@link #foundValue(Class)}, for a generic type such as {@code List<Note>}.
	 * @param type the type of the value
	 * @param <T> the type of the value
	 * @return the value; empty if there was no entry, or if {@link #foundVersion()} is -1
	 */
	@SuppressWarnings("unchecked")
	public <T> Optional<T> foundValue(ParameterizedTypeReference<T> type) {
		return Optional.ofNullable(this.foundValue).map((value) -> (T) value.apply(type.getType()));
	}

}
