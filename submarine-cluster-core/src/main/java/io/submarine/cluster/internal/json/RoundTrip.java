package io.submarine.cluster.internal.json;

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
 * Compares one value with what was read from its JSON, field by field. The {@code equals}
 * of an application's class would not do: it may be missing, or compare only an id.
 * <p>
 * A place is <i>open</i> if its type is a type variable, such as the element of a list
 * that is the whole value. The copy has maps there, but a later reader can name the type.
 * So the copy is first converted to the class of the original.
 * <p>
 * Our own messages name fields and classes but no values, which may be confidential.
 * Jackson's, which are passed on, may quote a value.
 */
final class RoundTrip {

	private static final String LOST = "would not be read back as it is. Give it a getter, and a setter or a parameter"
			+ " of the constructor, and no read-only or write-only @JsonProperty. If it need not be stored, make it transient or mark it with @JsonIgnore";

	private final JsonMapper mapper;

	private final StoredFields fields;

	private final boolean generic;

	/** The objects that contain the present one, for references back to them. */
	private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

	/**
	 * The first class that was found in the open places of each field, or of the value
	 * itself.
	 */
	private final Map<Object, Class<?>> siblings = new HashMap<>();

	private Object place = "";

	RoundTrip(JsonMapper mapper, StoredFields fields, boolean generic) {
		this.mapper = mapper;
		this.fields = fields;
		this.generic = generic;
	}

	/** Says what differs and how to correct it; null if nothing does. */
	@Nullable String difference(Object original, @Nullable Object copy) {
		Difference found = compare(original, copy, this.generic);
		if (found == null) {
			return null;
		}
		String path = String.join("", found.path()).replaceFirst("^\\.", "");
		return (path.isEmpty() ? "" : "'" + path + "' of ") + original.getClass().getSimpleName() + " " + found.text();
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
		if (StoredFields.isOfTheJdk(original.getClass()) && !isContainer(original)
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
			return new Difference("could not be read back as a %s: %s".formatted(original.getClass().getName(),
					ex.getOriginalMessage())
					+ (open ? ". A collection keeps the types of its elements only as a field of a class" : ""));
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

	/** JSON has one type of number: the copy of 7L has 7 in an open place. */
	private static boolean isSameNumber(Number original, Number copy) {
		try {
			return new BigDecimal(original.toString()).compareTo(new BigDecimal(copy.toString())) == 0;
		}
		catch (NumberFormatException ex) {
			return false;
		}
	}

	private @Nullable Difference compareContents(Object original, Object copy, boolean open) {
		if (isContainer(original) && hasFieldsBesideElements(original.getClass())) {
			return new Difference(
					"is a collection with fields of its own, which are not stored. Make the collection a field of the class instead");
		}
		if (original.getClass().getName().equals("java.sql.Timestamp") && hasNanoseconds(original)) {
			return new Difference("is a Timestamp, of which only the milliseconds are stored. Use an Instant");
		}
		if (original instanceof Map<?, ?> first && copy instanceof Map<?, ?> second) {
			return compareMaps(first, second, open);
		}
		if (isContainer(original) && isContainer(copy) && !(original instanceof Map || copy instanceof Map)) {
			return compareElements(elements(original), elements(copy), copy instanceof List || copy instanceof Object[],
					open);
		}
		Class<?> type = publicClass(original);
		if (open && copy instanceof Map && this.siblings.computeIfAbsent(this.place, (first) -> type) != type) {
			return new Difference(
					"is a %s, but another beside it is a %s, and no type could read both. Use a class with a field of a type that has @JsonTypeInfo"
						.formatted(type.getName(), this.siblings.getOrDefault(this.place, type).getName()));
		}
		Object typed = (open && !type.isInstance(copy)) ? this.mapper.convertValue(copy, type) : copy;
		if (typed == null) {
			return new Difference(LOST);
		}
		List<Field> stored = this.fields.of(original.getClass());
		if (stored == null) {
			// Writing it shows whether Jackson takes the class apart.
			Object written = json(original);
			stored = this.fields.of(original.getClass());
			if (stored == null && (type.isInstance(typed) || typed.getClass().isInstance(original))) {
				return written.equals(json(typed)) ? null : new Difference(LOST);
			}
		}
		if (stored == null || typed.getClass() != original.getClass()) {
			return new Difference(("is a %s, but would be read back as a %s. Declare it with its own class, or put"
					+ " @JsonTypeInfo and @JsonSubTypes on the declared type")
				.formatted(original.getClass().getName(), typed.getClass().getName()));
		}
		Object outer = this.place;
		for (Field field : stored) {
			this.place = open ? List.of(outer, field) : outer;
			Difference found = compare(ReflectionUtils.getField(field, original),
					ReflectionUtils.getField(field, typed), open && hasVariable(field.getGenericType()));
			this.place = outer;
			if (found != null) {
				return found.in("." + field.getName());
			}
		}
		return null;
	}

	private static boolean hasFieldsBesideElements(Class<?> container) {
		boolean found = false;
		Class<?> type = container;
		for (; !type.isArray() && !StoredFields.isOfTheJdk(type); type = type.getSuperclass()) {
			found |= Stream.of(type.getDeclaredFields()).anyMatch(StoredFields::isState);
		}
		// Otherwise its fields hold the elements.
		return found && !Modifier.isAbstract(type.getModifiers()) && type != Object.class;
	}

	@SuppressWarnings("JavaUtilDate") // The module java.sql may be absent.
	private static boolean hasNanoseconds(Object timestamp) {
		Instant instant = ((Date) timestamp).toInstant();
		return !instant.truncatedTo(ChronoUnit.MILLIS).equals(instant);
	}

	private Object json(Object value) {
		return this.mapper.readTree(this.mapper.writeValueAsBytes(value));
	}

	/** What a reader would name: not the JDK's own class of a path or a time zone. */
	static Class<?> publicClass(Object value) {
		if (value instanceof Path) {
			return Path.class;
		}
		if (value instanceof Enum<?> constant) {
			return constant.getDeclaringClass();
		}
		Class<?> type = value.getClass();
		while (StoredFields.isOfTheJdk(type) && type.getSuperclass() != null && type.getSuperclass() != Object.class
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
			// From the end, where removing is cheap. The next one usually matches.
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
						"has a key of %s that would not be read back. Use texts, numbers, enums or UUIDs as keys, and declare their type"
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
