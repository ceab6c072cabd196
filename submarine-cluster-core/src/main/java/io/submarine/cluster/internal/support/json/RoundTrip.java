package io.submarine.cluster.internal.support.json;

import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ReflectionUtils;

/**
 * Compares a value, field by field, with the copy that results from serializing and
 * deserializing it. The {@code equals} method of an application class is not suitable for
 * this, because it may not be overridden or may compare only an ID. An object of this
 * class is used for a single comparison.
 * <p>
 * A position in the object graph is called <i>open</i> if its declared type is a type
 * variable. An example is an element of a list that is itself the top-level value.
 * Jackson deserializes objects at open positions as maps, but the eventual reader can
 * supply the type argument. The copy is therefore converted to the class of the original
 * before the two are compared.
 * <p>
 * The messages created here contain field and class names but no values, because values
 * may be confidential. Jackson's messages, which are passed on, may quote a value.
 */
final class RoundTrip {

	private static final String LOST = "would have a different value after it is serialized and deserialized. Make sure that "
			+ "the field has a getter and either a setter or a constructor parameter, and that it has "
			+ "no read-only or write-only @JsonProperty. If the field does not need to be stored, make "
			+ "it transient or annotate it with @JsonIgnore.";

	private final JsonMapper mapper;

	private final StoredFields fields;

	private final boolean generic;

	/**
	 * The objects on the path from the top-level value to the object that is being
	 * compared. They are tracked so that a back reference does not cause infinite
	 * recursion.
	 */
	private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

	/**
	 * The class of the first object that was found at each open position, keyed by the
	 * field path of that position. All objects at one position must have the same class,
	 * because a reader can supply only one type argument for it.
	 */
	private final Map<Object, Class<?>> siblings = new HashMap<>();

	private Object position = "";

	RoundTrip(JsonMapper mapper, StoredFields fields, boolean generic) {
		this.mapper = mapper;
		this.fields = fields;
		this.generic = generic;
	}

	/**
	 * Returns a message that describes the first difference between the original and the
	 * copy and how to fix it, or {@code null} if there is no difference.
	 */
	@Nullable String difference(Object original, @Nullable Object copy) {
		Difference found = compare(original, copy, this.generic);
		if (found == null) {
			return null;
		}
		String path = String.join("", found.path()).replaceFirst("^\\.", "");
		return (path.isEmpty() ? "" : "Property '" + path + "' of ") + original.getClass().getSimpleName() + " "
				+ found.text();
	}

	private @Nullable Difference compare(@Nullable Object original, @Nullable Object copy, boolean open) {
		if (original instanceof Optional<?> || copy instanceof Optional<?>) {
			return compare(content(original), content(copy), open);
		}
		if (original == copy) {
			return null;
		}
		if (original == null || copy == null) {
			return new Difference(LOST);
		}
		if (StoredFields.isJdkClass(original.getClass()) && !isContainer(original)
				&& Objects.deepEquals(original, copy)) {
			return null;
		}
		if (open && original instanceof Number first && copy instanceof Number second && isSameNumber(first, second)) {
			return null;
		}
		if (!this.parents.add(original)) {
			return null;
		}
		try {
			return compareContents(original, copy, open);
		}
		catch (JacksonException ex) {
			return new Difference(
					"could not be deserialized as %s.%s Cause: %s".formatted(original.getClass().getName(),
							open ? " A collection keeps its element type only if it is a field of a class." : "",
							ex.getOriginalMessage()));
		}
		finally {
			this.parents.remove(original);
		}
	}

	private static @Nullable Object content(@Nullable Object value) {
		return (value instanceof Optional<?> optional) ? optional.orElse(null) : value;
	}

	private static boolean isContainer(Object value) {
		return value instanceof Collection || value instanceof Map || value instanceof Object[];
	}

	/**
	 * Compares two numbers by their numeric value. JSON has only one number type, so at
	 * an open position the {@code Long} 7 is deserialized as the {@code Integer} 7.
	 */
	private static boolean isSameNumber(Number original, Number copy) {
		try {
			return new BigDecimal(original.toString()).compareTo(new BigDecimal(copy.toString())) == 0;
		}
		catch (NumberFormatException ex) {
			return false;
		}
	}

	private @Nullable Difference compareContents(Object original, Object copy, boolean open) {
		if (isContainer(original) && hasAdditionalFields(original.getClass())) {
			return new Difference(
					"is a collection that declares additional fields, which would not be stored. Use a class "
							+ "that holds the collection in a field instead of extending it.");
		}
		if (original.getClass().getName().equals("java.sql.Timestamp") && hasNanoseconds(original)) {
			return new Difference(
					"is a Timestamp with sub-millisecond precision, but only milliseconds would be stored. "
							+ "Use an Instant instead.");
		}
		if (original instanceof Map<?, ?> first && copy instanceof Map<?, ?> second) {
			return compareMaps(first, second, open);
		}
		if (isContainer(original) && isContainer(copy) && !(original instanceof Map || copy instanceof Map)) {
			return compareElements(elements(original), elements(copy), copy instanceof List || copy instanceof Object[],
					open);
		}
		Class<?> type = publicClass(original);
		if (open && copy instanceof Map && this.siblings.computeIfAbsent(this.position, (first) -> type) != type) {
			return new Difference(("is a %s, but another element is a %s, so the elements cannot be deserialized to a "
					+ "single type. Wrap them in a class with a field whose declared type is annotated with "
					+ "@JsonTypeInfo.")
				.formatted(type.getName(), this.siblings.getOrDefault(this.position, type).getName()));
		}
		Object typed = (open && !type.isInstance(copy)) ? this.mapper.convertValue(copy, type) : copy;
		if (typed == null) {
			return new Difference(LOST);
		}
		List<Field> stored = this.fields.of(original.getClass());
		if (stored == null) {
			// StoredFields learns a class's fields only when Jackson serializes the
			// class as a bean. Serialize the value now. If the fields are still unknown
			// afterward, compare the JSON instead.
			Object written = json(original);
			stored = this.fields.of(original.getClass());
			if (stored == null && (type.isInstance(typed) || typed.getClass().isInstance(original))) {
				return written.equals(json(typed)) ? null : new Difference(LOST);
			}
		}
		if (stored == null || typed.getClass() != original.getClass()) {
			return new Difference(("is a %s, but would be deserialized as a %s. Declare it with its concrete class, or "
					+ "annotate the declared type with @JsonTypeInfo and @JsonSubTypes.")
				.formatted(original.getClass().getName(), typed.getClass().getName()));
		}
		Object outer = this.position;
		for (Field field : stored) {
			this.position = open ? List.of(outer, field) : outer;
			Difference found = compare(ReflectionUtils.getField(field, original),
					ReflectionUtils.getField(field, typed), open && hasVariable(field.getGenericType()));
			this.position = outer;
			if (found != null) {
				return found.in("." + field.getName());
			}
		}
		return null;
	}

	private static boolean hasAdditionalFields(Class<?> container) {
		boolean found = false;
		Class<?> type = container;
		for (; !type.isArray() && !StoredFields.isJdkClass(type); type = type.getSuperclass()) {
			found |= Stream.of(type.getDeclaredFields()).anyMatch(StoredFields::isState);
		}
		// If the closest JDK superclass is abstract or Object, the class implements the
		// collection itself. Its fields then hold the elements and are not additional
		// state.
		return found && !Modifier.isAbstract(type.getModifiers()) && type != Object.class;
	}

	@SuppressWarnings("JavaUtilDate") // The java.sql module may be absent.
	private static boolean hasNanoseconds(Object timestamp) {
		Instant instant = ((Date) timestamp).toInstant();
		return !instant.truncatedTo(ChronoUnit.MILLIS).equals(instant);
	}

	private Object json(Object value) {
		return this.mapper.readTree(this.mapper.writeValueAsBytes(value));
	}

	/**
	 * Returns the public class that a reader would request for the given value. For JDK
	 * types such as paths and time zones, this is the public supertype rather than the
	 * internal implementation class.
	 */
	static Class<?> publicClass(Object value) {
		if (value instanceof Path) {
			return Path.class;
		}
		if (value instanceof Enum<?> constant) {
			return constant.getDeclaringClass();
		}
		Class<?> type = value.getClass();
		while (StoredFields.isJdkClass(type) && type.getSuperclass() != null && type.getSuperclass() != Object.class
				&& !(Modifier.isPublic(type.getModifiers()) && type.getModule().isExported(type.getPackageName()))) {
			type = type.getSuperclass();
		}
		return type;
	}

	private static boolean hasVariable(Type type) {
		if (type instanceof ParameterizedType parameterized) {
			return Stream.of(parameterized.getActualTypeArguments()).anyMatch(RoundTrip::hasVariable);
		}
		if (type instanceof WildcardType wildcard) {
			return hasVariable(wildcard.getUpperBounds()[0]);
		}
		return type instanceof TypeVariable || type instanceof GenericArrayType;
	}

	private static List<@Nullable Object> elements(Object container) {
		return (container instanceof Collection<?> collection) ? new ArrayList<>(collection)
				: Arrays.asList((Object[]) container);
	}

	private @Nullable Difference compareElements(List<?> originals, List<?> copies, boolean ordered, boolean open) {
		if (originals.size() != copies.size()) {
			return new Difference(LOST);
		}
		List<Object> unmatched = new ArrayList<>(copies);
		Collections.reverse(unmatched);
		for (int i = 0; i < originals.size(); i++) {
			Object original = originals.get(i);
			// The copies are reversed, so the one that usually matches is at the end of
			// the list, where removal is cheap.
			int at = unmatched.size() - 1;
			Difference first = compare(original, unmatched.get(at), open);
			if (first != null) {
				do {
					at--;
				}
				while (!ordered && at >= 0 && compare(original, unmatched.get(at), open) != null);
				if (ordered || at < 0) {
					return first.in("[" + i + "]");
				}
			}
			unmatched.remove(at);
		}
		return null;
	}

	private @Nullable Difference compareMaps(Map<?, ?> originals, Map<?, ?> copies, boolean open) {
		if (originals.size() != copies.size()) {
			return new Difference(LOST);
		}
		Map<?, ?> typed = copies;
		for (Map.Entry<?, ?> entry : originals.entrySet()) {
			Object key = entry.getKey();
			if (open && !typed.containsKey(key)) {
				typed = this.mapper.convertValue(copies,
						this.mapper.getTypeFactory().constructMapType(Map.class, publicClass(key), Object.class));
			}
			if (!typed.containsKey(key)) {
				return new Difference(
						("has a map key of type %s that would not be deserialized correctly. Use strings, "
								+ "numbers, enums or UUIDs as keys, and declare the key type.")
							.formatted(key.getClass().getName()));
			}
			Difference found = compare(entry.getValue(), typed.get(key), open);
			if (found != null) {
				return found.in("[*]");
			}
		}
		return null;
	}

	private record Difference(String text, Deque<String> path) {

		Difference(String text) {
			this(text, new ArrayDeque<>());
		}

		Difference in(String step) {
			this.path.addFirst(step);
			return this;
		}

	}

}
