package io.submarine.cluster;

import java.lang.reflect.Type;
import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.NotAppliedException.Reason;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Thrown when a conditional write or a transaction is rejected because one of its
 * conditions is not met, typically because another writer has modified the entry. Nothing
 * was changed. The exception provides the version and the value that the entry had when
 * the condition was evaluated.
 */
public final class ConditionFailedException extends NotAppliedException {

	private static final long serialVersionUID = 1L;

	private final String key;

	private final long foundVersion;

	private final transient @Nullable Function<Type, Object> foundValue;

	/**
	 * Creates an exception with a generic message. This constructor is intended for
	 * testing code that handles the exception.
	 * @param key the key of the entry whose condition was not met
	 * @param foundVersion the actual version of the entry, or 0 if the entry did not
	 * exist
	 * @param foundValue the actual value of the entry, or {@code null} if the entry did
	 * not exist
	 */
	public ConditionFailedException(String key, long foundVersion, @Nullable Object foundValue) {
		this("Key '%s' was not changed because a condition was not met (found %s)".formatted(key,
				(foundVersion == 0) ? "no entry" : "version " + foundVersion), key, foundVersion,
				(foundValue != null) ? (type) -> foundValue : null);
	}

	/**
	 * Creates an exception that deserializes the entry's value lazily, when
	 * {@link #foundValue} is called.
	 * @param message the detail message, which should describe the operation, the
	 * condition and the actual state of the entry
	 * @param key the key of the entry whose condition was not met
	 * @param foundVersion the actual version of the entry, or 0 if the entry did not
	 * exist
	 * @param foundValue a function that deserializes the actual value to a given type, or
	 * {@code null} if the entry did not exist
	 */
	public ConditionFailedException(String message, String key, long foundVersion,
			@Nullable Function<Type, Object> foundValue) {
		super(Reason.CONDITION_FAILED, message, null);
		this.key = key;
		this.foundVersion = foundVersion;
		this.foundValue = foundValue;
	}

	/**
	 * Returns the key of the entry whose condition was not met.
	 * <p>
	 * If {@link #foundVersion()} returns -1, it is not known which condition of the
	 * transaction failed. This method then returns the key of the eighth condition,
	 * although a later condition may have been the cause.
	 * @return the key of the entry
	 */
	public String key() {
		return this.key;
	}

	/**
	 * Returns the version that the entry had when the change was rejected.
	 * <p>
	 * For a transaction, only the entries of the first seven conditions are reported. If
	 * all of those conditions were met and a later one failed, the version is unknown.
	 * @return the version, 0 if the entry did not exist, or -1 if the version is unknown
	 */
	public long foundVersion() {
		return this.foundVersion;
	}

	/**
	 * Returns the value that the entry had when the change was rejected.
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the value, or an empty {@code Optional} if the entry did not exist or
	 * {@link #foundVersion()} returns -1
	 * @throws ReadFailedException if the value cannot be deserialized to the given type
	 */
	public <T> Optional<T> foundValue(Class<T> type) {
		return foundValue(ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * Variant of {@link #foundValue(Class)} that accepts a generic type, such as
	 * {@code List<Note>}.
	 * @param type the type to deserialize the value to
	 * @param <T> the value type
	 * @return the value, or an empty {@code Optional} if the entry did not exist or
	 * {@link #foundVersion()} returns -1
	 * @throws ReadFailedException if the value cannot be deserialized to the given type
	 */
	@SuppressWarnings("unchecked")
	public <T> Optional<T> foundValue(ParameterizedTypeReference<T> type) {
		return Optional.ofNullable(this.foundValue).map((value) -> (T) value.apply(type.getType()));
	}

}
