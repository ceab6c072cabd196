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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ReflectionUtils;

/**
 * Compares a value, field by field, with the copy that results from serializing and
 * deserializing it. The {@code equals} method of an application class is not suitable for
 * this, because it may not be overridden or may compare only an ID. An object of this
 * class is used for a single comparison.
 * <p>
 * Only a loss of information is a difference. Numbers and dates are compared by value,
 * and collections by their elements, so the {@code Long} 7 may become an {@code Integer},
 * and a set may become a list. A scalar such as a time or a UUID may become its text.
 * <p>
 * A position in the object graph is called <i>open</i> if its declared type is a type
 * variable. An example is an element of a list that is itself the top-level value.
 * Jackson deserializes objects at open positions as maps, but the eventual reader can
 * supply the type argument. The copy is therefore converted to the class of the original
 * before the two are compared. If the objects at a position have different classes, the
 * only possible type argument is {@code Object}, so the position does not count as open.
 * <p>
 * The messages created here contain field and class names but no values, because values
 * may be confidential.
 */
final class RoundTrip {

	private static final String LOST = "would have a different value after it is serialized and deserialized. Make sure that "
			+ "the field has a getter and either a setter or a constructor parameter, and that it has "
			+ "no read-only or write-only @JsonProperty. If the field does not need to be stored, make "
			+ "it transient or annotate it with @JsonIgnore.";

	private static final String MIXED = " The value has elements of different classes, which cannot be deserialized "
			+ "to a single type other than Object. Use a record instead of the map or the list.";

	private final JsonMapper mapper;

	private final StoredFields fields;

	/**
	 * The objects on the path from the top-level value to the object that is being
	 * compared. They are tracked so that a back reference does not cause infinite
	 * recursion.
	 */
	private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

	private boolean mixed;

	RoundTrip(JsonMapper mapper, StoredFields fields) {
		this.mapper = mapper;
		this.fields = fields;
	}

	/**
	 * Returns a message that describes the first difference between the original and the
	 * copy and how to fix it, or {@code null} if there is no difference.
	 */
	@Nullable String difference(Object original, @Nullable Object copy, boolean generic) {
		Position top = generic ? new Position() : null;
		Difference found = compare(original, copy, top);
		if (found == null && this.mixed) {
			// The first objects at a mixed position were still compared as open.
			found = compare(original, copy, top);
		}
		if (found == null) {
			return null;
		}
		String path = String.join("", found.path()).replaceFirst("^\\.", "");
		return (path.isEmpty() ? "" : "Property '" + path + "' of ") + original.getClass().getSimpleName() + " "
				+ found.text() + (this.mixed ? MIXED : "");
	}

	@SuppressWarnings("ReferenceEquality") // An application's equals is not trusted.
	private @Nullable Difference compare(@Nullable Object original, @Nullable Object copy,
			@Nullable Position position) {
		if (original instanceof Optional<?> || copy instanceof Optional<?>) {
			return compare(content(original), content(copy), position);
		}
		Position open = (position != null && original != null && !isMixed(position, original)) ? position : null;
		if (original == copy) {
			return null;
		}
		if (original == null || copy == null) {
			return new Difference(LOST);
		}
		if (isSameScalar(original, copy)) {
			return null;
		}
		if (!this.parents.add(original)) {
			return null;
		}
		try {
			Object typed = isUntypedScalar(original, copy) ? this.mapper.convertValue(copy, publicClass(original))
					: copy;
			if (typed == null) {
				return new Difference(LOST);
			}
			return isSameScalar(original, typed) ? null : compareContents(original, typed, open);
		}
		catch (JacksonException ex) {
			return new Difference(
					"could not be deserialized as %s.%s Cause: %s".formatted(
							original.getClass().getName(), (open != null)
									? " A collection keeps its element type only if it is a field of a class." : "",
							UnreadableValueException.of(ex).getMessage()));
		}
		finally {
			this.parents.remove(original);
		}
	}

	private boolean isMixed(Position position, Object original) {
		// An object that is an ancestor is a back reference, which is not serialized.
		if (!this.parents.contains(original)) {
			position.classes.add((original instanceof JsonNode) ? JsonNode.class : (original instanceof Map) ? Map.class
					: isContainer(original) ? List.class : publicClass(original));
		}
		this.mixed |= position.classes.size() > 1;
		return position.classes.size() > 1;
	}

	private static @Nullable Position inside(@Nullable Position open, Object step) {
		return (open != null) ? open.inner.computeIfAbsent(step, (absent) -> new Position()) : null;
	}

	private static @Nullable Object content(@Nullable Object value) {
		return (value instanceof Optional<?> optional) ? optional.orElse(null) : value;
	}

	private static boolean isContainer(Object value) {
		return value instanceof Collection || value instanceof Map || value instanceof Object[];
	}

	private static boolean isSameScalar(Object original, Object copy) {
		if (original instanceof Enum) {
			return original.equals(copy);
		}
		if (!StoredFields.isJdkClass(original.getClass()) || isContainer(original)) {
			return false;
		}
		if (original instanceof Date first && copy instanceof Date second) {
			return ExactTimestamps.isSameTime(first, second);
		}
		return Objects.deepEquals(original, copy)
				|| (original instanceof Number first && copy instanceof Number second && isSameNumber(first, second));
	}

	/**
	 * Returns whether the copy is the JSON form of a scalar whose type is not declared,
	 * as in a row from JDBC. A reader can convert it. In contrast, the map that results
	 * from an object of the application has lost its class.
	 */
	private static boolean isUntypedScalar(Object original, Object copy) {
		if (copy instanceof List) {
			return original.getClass().isArray() && !isContainer(original);
		}
		return copy instanceof String && !isContainer(original)
				&& (original instanceof Enum || StoredFields.isJdkClass(original.getClass()));
	}

	/**
	 * Compares two numbers by their numeric value. JSON has only one number type, so
	 * without a declared type the {@code Long} 7 is deserialized as the {@code Integer}
	 * 7.
	 */
	private static boolean isSameNumber(Number original, Number copy) {
		try {
			return new BigDecimal(original.toString()).compareTo(new BigDecimal(copy.toString())) == 0;
		}
		catch (NumberFormatException ex) {
			return false;
		}
	}

	private @Nullable Difference compareContents(Object original, Object copy, @Nullable Position open) {
		if (isContainer(original) && hasAdditionalFields(original.getClass())) {
			return new Difference(
					"is a collection that declares additional fields, which would not be stored. Use a class "
							+ "that holds the collection in a field instead of extending it.");
		}
		if (original instanceof Date date && ExactTimestamps.extraNanos(date) != 0) {
			return new Difference(
					"is a Timestamp with sub-millisecond precision, but its format keeps only milliseconds. "
							+ "Remove the format, or use an Instant instead.");
		}
		String lost = lostTrait(original, copy);
		if (lost != null) {
			return new Difference("would lose its %s.".formatted(lost));
		}
		if (original instanceof Map<?, ?> first && copy instanceof Map<?, ?> second) {
			return compareMaps(first, second, inside(open, Map.class));
		}
		if (isContainer(original) && isContainer(copy) && !(original instanceof Map || copy instanceof Map)) {
			return compareElements(elements(original), elements(copy), copy instanceof List || copy instanceof Object[],
					inside(open, List.class));
		}
		Class<?> type = publicClass(original);
		Object typed = (open != null && !type.isInstance(copy)) ? this.mapper.convertValue(copy, type) : copy;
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
			if (stored == null && type.isInstance(typed)) {
				return written.equals(json(typed)) ? null : new Difference(LOST);
			}
		}
		if (stored == null || typed.getClass() != original.getClass()) {
			return new Difference(("is a %s, but would be deserialized as a %s. Declare it with its concrete class, or "
					+ "annotate the declared type with @JsonTypeInfo and @JsonSubTypes.")
				.formatted(original.getClass().getName(), typed.getClass().getName()));
		}
		for (Field field : stored) {
			Difference found = compareField(field, original, typed,
					(open != null && hasVariable(field.getGenericType())) ? inside(open, field) : null);
			if (found != null) {
				return found.in("." + field.getName());
			}
		}
		return null;
	}

	private @Nullable Difference compareField(Field field, Object original, Object copy, @Nullable Position open) {
		Object value = ReflectionUtils.getField(field, original);
		Object copied = ReflectionUtils.getField(field, copy);
		if (value == null && copied != null) {
			// The getter may have supplied a default, which the copy then holds.
			value = this.fields.readGetter(field, original);
		}
		Difference found = compare(value, copied, open);
		return (found != null && isCachedHashCode(field, original, copy)) ? null : found;
	}

	/** Returns whether a field is the same once both objects have computed their hash. */
	private static boolean isCachedHashCode(Field field, Object original, Object copy) {
		if (field.getType() != int.class && field.getType() != Integer.class) {
			return false;
		}
		try {
			return original.hashCode() == copy.hashCode()
					&& Objects.equals(ReflectionUtils.getField(field, original), ReflectionUtils.getField(field, copy));
		}
		catch (RuntimeException | StackOverflowError ex) {
			// The method does not support an incomplete copy, or a back reference.
			return false;
		}
	}

	/** Describes state that a JDK class has in addition to what its JSON shows. */
	private static @Nullable String lostTrait(Object original, Object copy) {
		if (hasComparator(original) && !hasComparator(copy)) {
			return "comparator. Copy the elements to a List or a LinkedHashMap";
		}
		if (original instanceof Pattern pattern && pattern.flags() != Pattern.compile(pattern.pattern()).flags()
				&& !(copy instanceof Pattern other && other.flags() == pattern.flags())) {
			return "flags. Write them into the expression, as in (?i)";
		}
		if (original instanceof Calendar first && copy instanceof Calendar second
				&& !first.getTimeZone().hasSameRules(second.getTimeZone())) {
			return "time zone. Use a ZonedDateTime instead";
		}
		boolean linked = original instanceof LinkedHashSet || original instanceof LinkedHashMap;
		return (linked && (copy.getClass() == HashSet.class || copy.getClass() == HashMap.class))
				? "order. Declare it as a LinkedHashSet or a LinkedHashMap" : null;
	}

	static boolean hasComparator(Object value) {
		Comparator<?> order = switch (value) {
			case SortedMap<?, ?> map -> map.comparator();
			case SortedSet<?> set -> set.comparator();
			case PriorityQueue<?> queue -> queue.comparator();
			case PriorityBlockingQueue<?> blocking -> blocking.comparator();
			default -> null;
		};
		return order != null && !order.equals(Comparator.naturalOrder());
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

	private @Nullable Difference compareElements(List<?> originals, List<?> copies, boolean ordered,
			@Nullable Position open) {
		if (originals.size() != copies.size()) {
			return new Difference(LOST);
		}
		for (int i = 0; i < originals.size(); i++) {
			Difference found = compare(originals.get(i), copies.get(i), open);
			if (found != null) {
				return ordered ? found.in("[" + i + "]") : compareInAnyOrder(originals, copies, i, open);
			}
		}
		return null;
	}

	/**
	 * Compares the elements of a set from the given index on. Each element is looked up
	 * by a hash of its JSON, because trying every copy would take quadratic time.
	 */
	private @Nullable Difference compareInAnyOrder(List<?> originals, List<?> copies, int from,
			@Nullable Position open) {
		Map<Long, List<Object>> unmatched = new HashMap<>();
		for (Object copy : copies.subList(from, copies.size())) {
			unmatched.computeIfAbsent(hash(copy), (absent) -> new ArrayList<>(1)).add(copy);
		}
		for (int i = from; i < originals.size(); i++) {
			Object original = originals.get(i);
			List<Object> likely = unmatched.getOrDefault(hash(original), List.of());
			// The JSON of equal elements can differ, for example in a computed property.
			if (!removeMatch(original, likely, open)
					&& unmatched.values().stream().noneMatch((others) -> removeMatch(original, others, open))) {
				Difference found = compare(original, likely.isEmpty() ? copies.get(i) : likely.get(0), open);
				return Objects.requireNonNullElseGet(found, () -> new Difference(LOST)).in("[" + i + "]");
			}
		}
		return null;
	}

	private boolean removeMatch(@Nullable Object original, List<?> copies, @Nullable Position open) {
		for (int i = copies.size() - 1; i >= 0; i--) {
			if (compare(original, copies.get(i), open) == null) {
				copies.remove(i);
				return true;
			}
		}
		return false;
	}

	/** Returns a hash that ignores the order of elements and properties. */
	private long hash(@Nullable Object value) {
		if (value == null || value instanceof String || value instanceof Number) {
			return String.valueOf(value).hashCode();
		}
		JsonNode json = (value instanceof JsonNode node) ? node : this.mapper.valueToTree(value);
		long sum = json.isContainer() ? 0 : json.asString("").hashCode();
		if (json.isArray()) {
			sum = json.valueStream().mapToLong((element) -> scramble(hash(element))).sum();
		}
		for (Map.Entry<String, JsonNode> property : json.properties()) {
			sum += scramble(scramble(property.getKey().hashCode()) + hash(property.getValue()));
		}
		return sum;
	}

	/** Keeps the sums of similar hashes, such as those of coordinates, from colliding. */
	private static long scramble(long hash) {
		return new SplittableRandom(hash).nextLong();
	}

	private @Nullable Difference compareMaps(Map<?, ?> originals, Map<?, ?> copies, @Nullable Position open) {
		if (originals.size() != copies.size()) {
			return new Difference(LOST);
		}
		Map<?, ?> typed = copies;
		for (Map.Entry<?, ?> entry : originals.entrySet()) {
			Object key = entry.getKey();
			if (open != null && !typed.containsKey(key)) {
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

	/** An open position, with the classes that were found there. */
	private static final class Position {

		private final Set<Class<?>> classes = new HashSet<>(2);

		private final Map<Object, Position> inner = new HashMap<>(2);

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
