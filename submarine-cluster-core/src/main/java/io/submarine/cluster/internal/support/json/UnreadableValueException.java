package io.submarine.cluster.internal.support.json;

import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;

import org.springframework.util.ReflectionUtils;

/**
 * Explains why a value cannot be deserialized, without quoting its content, which may be
 * confidential. The message of any other exception may contain a part of the value, even
 * if it comes from a constructor of the application. This exception therefore takes only
 * the names of classes and fields from the original exception, and has no cause.
 * <p>
 * It extends {@link JacksonException}, so that Jackson adds the path instead of wrapping
 * it.
 */
public final class UnreadableValueException extends JacksonException {

	private static final long serialVersionUID = 1L;

	/** Protects against circular causes. */
	private static final int MAX_CAUSES = 32;

	/**
	 * Creates an exception.
	 * @param message a text that contains no part of the value
	 */
	public UnreadableValueException(String message) {
		super(message);
	}

	/**
	 * Calls any deserializer.
	 * @throws UnreadableValueException if the deserializer fails or returns {@code null}
	 */
	public static Object guard(Supplier<@Nullable Object> deserializer) {
		Object value;
		try {
			value = deserializer.get();
		}
		catch (RuntimeException ex) {
			throw of(ex);
		}
		if (value == null) {
			throw new UnreadableValueException("The deserialized value is null.");
		}
		return value;
	}

	/** Replaces the exception of any deserializer, and keeps its stack trace. */
	public static UnreadableValueException of(Throwable failure) {
		Throwable root = causes(failure).toList().getLast();
		JacksonException json = (JacksonException) causes(failure).filter(JacksonException.class::isInstance)
			.findFirst()
			.orElse(null);
		String path = (json != null) ? pathOf(json) : "";
		UnreadableValueException replacement = new UnreadableValueException(
				(path.isEmpty() ? "" : "Property '%s' is unreadable. ".formatted(path)) + describe(json, root));
		replacement.setStackTrace(root.getStackTrace());
		return replacement;
	}

	private static Stream<Throwable> causes(Throwable failure) {
		return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
	}

	private static String describe(@Nullable JacksonException json, Throwable root) {
		return switch (json) {
			case UnreadableValueException ex -> ex.getOriginalMessage();
			// This message contains only a size and its limit.
			case StreamConstraintsException ex -> ex.getOriginalMessage();
			case InvalidTypeIdException ex ->
				"The type ID for %s is missing, unknown or not allowed.".formatted(nameOf(ex.getBaseType()));
			case InvalidDefinitionException ex ->
				("Jackson cannot create %s from this JSON. Check that the class has a suitable constructor or "
						+ "@JsonCreator, or that it has @JsonTypeInfo with type names if it is abstract.")
					.formatted(nameOf(ex.getType()));
			case MismatchedInputException ex -> doesNotFit(ex.getTargetType());
			case InputCoercionException ex -> doesNotFit(ex.getTargetType());
			case StreamReadException _ -> "The value is not valid JSON.";
			case null, default ->
				"The deserialization threw a %s, whose message is omitted because it may quote the value."
					.formatted(root.getClass().getName());
		};
	}

	private static String nameOf(@Nullable JavaType type) {
		return (type != null) ? type.getRawClass().getName() : "the class";
	}

	private static String doesNotFit(@Nullable Class<?> type) {
		return (type != null && type.isEnum()) ? "The JSON is not a constant of %s.".formatted(type.getName())
				: "The JSON does not fit %s.".formatted((type != null) ? type.getTypeName() : "the type");
	}

	private static String pathOf(JacksonException json) {
		return json.getPath()
			.stream()
			.map(UnreadableValueException::step)
			.collect(Collectors.joining())
			.replaceFirst("^\\.", "");
	}

	/** A name that is not a field, such as the key of a map, is content. */
	private static String step(Reference reference) {
		String name = reference.getPropertyName();
		if (name == null) {
			return "[" + reference.getIndex() + "]";
		}
		Object from = reference.from();
		boolean field = from != null
				&& ReflectionUtils.findField((from instanceof Class<?> type) ? type : from.getClass(), name) != null;
		return field ? "." + name : "[*]";
	}

}
