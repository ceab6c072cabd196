package io.submarine.cluster.internal.support.json;

import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Recognizes values that are certain to survive a round trip through the
 * {@link DefaultMapper}, without parsing their JSON. Each type is examined once, which
 * results in a rule for what can still vary between its values, such as the classes of
 * the elements. A rule never rejects a value, but only leaves it to {@link RoundTrip}.
 * <p>
 * A value must have been serialized first, which shows that it has no cycle and is not
 * nested too deeply. This class is thread-safe.
 */
final class PlainValues {

	/** Stays well below the parser's limits for numbers and for property names. */
	private static final int MAX_LENGTH = 900;

	/** The classes of which every value survives. */
	private static final Set<Class<?>> EXACT = Set.of(Boolean.class, Byte.class, Short.class, Integer.class, Long.class,
			UUID.class, Instant.class, LocalDate.class, LocalTime.class, LocalDateTime.class, OffsetDateTime.class,
			Duration.class, byte[].class, int[].class, long[].class);

	/** The rules for the other scalars. */
	private static final Map<Class<?>, Rule> LIMITED = Map.of(String.class,
			(value) -> value == null || (value instanceof String text && isWellFormed(text)), Double.class,
			(value) -> value == null || (value instanceof Double number && Double.isFinite(number)), Float.class,
			(value) -> value == null || (value instanceof Float number && Float.isFinite(number)), BigDecimal.class,
			(value) -> value == null || (value.getClass() == BigDecimal.class && isShort((BigDecimal) value)));

	private static final Set<Class<?>> KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);

	/** The declared types for which Jackson's choice of implementation loses nothing. */
	private static final Set<Class<?>> CONTAINERS = Set.of(List.class, ArrayList.class, Set.class, HashSet.class,
			LinkedHashSet.class, SortedSet.class, TreeSet.class, Map.class, HashMap.class, LinkedHashMap.class,
			SortedMap.class, TreeMap.class);

	/**
	 * The classes that cannot hold a scalar twice, unlike a view of another container.
	 */
	private static final Set<Class<?>> UNIQUE = Set.copyOf(List.of(HashSet.class, LinkedHashSet.class, TreeSet.class,
			Set.of().getClass(), Set.of(1).getClass(), HashMap.class, LinkedHashMap.class, TreeMap.class,
			ConcurrentHashMap.class, Map.of().getClass(), Map.of(1, 1).getClass()));

	private static final Rule ONLY_NULL = (value) -> value == null;

	private final Map<Type, Rule> rules = new ConcurrentHashMap<>();

	private final JsonMapper mapper;

	private final Rule untypedMap;

	PlainValues(JsonMapper mapper) {
		this.mapper = mapper;
		this.untypedMap = mapRule(Map.class, String.class, this::isUntyped);
	}

	/**
	 * Returns whether a value is certain to survive.
	 * @param declared the type that readers will request, or {@code null} if they will
	 * request the value's own class with the correct type arguments
	 */
	boolean isPlain(Object value, @Nullable Type declared) {
		return (declared != null) ? ruleFor(declared).holds(value) : isUntyped(value) || ruleLike(value).holds(value);
	}

	/** Takes the type arguments of a collection or a map from its first element. */
	private Rule ruleLike(@Nullable Object sample) {
		if (sample instanceof Collection<?> collection) {
			Rule element = ruleLike(first(collection));
			return (value) -> value == null
					|| (value instanceof Collection<?> elements && isOrdinary(value) && all(elements, element));
		}
		if (sample instanceof Map<?, ?> map) {
			Object key = first(map.keySet());
			return mapRule(Map.class, (key != null) ? RoundTrip.publicClass(key) : String.class,
					ruleLike(first(map.values())));
		}
		return (sample != null) ? ruleFor(RoundTrip.publicClass(sample)) : ONLY_NULL;
	}

	private static @Nullable Object first(Collection<?> elements) {
		for (Object element : elements) {
			if (element != null) {
				return element;
			}
		}
		return null;
	}

	private Rule ruleFor(Type type) {
		Rule rule = this.rules.get(type);
		if (rule == null) {
			// Not computeIfAbsent, because the examination adds the rules of other types.
			rule = examine(this.mapper.constructType(type));
			this.rules.put(type, rule);
		}
		return rule;
	}

	private Rule examine(JavaType type) {
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
		if (isScalar(raw)) {
			return LIMITED.getOrDefault(raw, (value) -> value == null || value.getClass() == raw);
		}
		if (raw.isEnum()) {
			return PlainClass.hasDefaultBinding(raw) ? (value) -> value == null || raw.isInstance(value) : ONLY_NULL;
		}
		if (raw == Object.class) {
			return this::isUntyped;
		}
		if (raw == Optional.class && !type.getContentType().isReferenceType()) {
			Rule content = ruleFor(type.getContentType());
			return (value) -> value instanceof Optional<?> optional && content.holds(optional.orElse(null));
		}
		if (raw.isArray()) {
			Rule element = ruleFor(type.getContentType());
			return (value) -> value == null || (value.getClass() == raw && value instanceof Object[] array
					&& all(Arrays.asList(array), element));
		}
		if (CONTAINERS.contains(raw)) {
			return type.isMapLikeType() ? mapRule(raw, type.getKeyType().getRawClass(), ruleFor(type.getContentType()))
					: collectionRule(raw, type.getContentType());
		}
		Map<Field, JavaType> fields = PlainClass.fields(this.mapper, type);
		return (fields != null) ? classRule(raw, fields) : ONLY_NULL;
	}

	private Rule classRule(Class<?> type, Map<Field, JavaType> fields) {
		// A class can contain itself, so the rules of its fields are determined later.
		List<Part> parts = new ArrayList<>();
		fields.forEach((field, read) -> parts.add(new Part(field, SingletonSupplier.of(() -> ruleFor(read)))));
		return (value) -> {
			if (value == null || value.getClass() != type) {
				return value == null;
			}
			for (Part part : parts) {
				if (!part.rule().get().holds(ReflectionUtils.getField(part.field(), value))) {
					return false;
				}
			}
			return true;
		};
	}

	private Rule collectionRule(Class<?> declared, JavaType elementType) {
		Rule element = ruleFor(elementType);
		boolean scalar = isScalar(elementType.getRawClass()) || elementType.isEnumType();
		if (!scalar && SortedSet.class.isAssignableFrom(declared)) {
			return ONLY_NULL;
		}
		boolean list = List.class.isAssignableFrom(declared);
		return (value) -> value == null || (fits(declared, value) && all((Collection<?>) value, element)
				&& (list || (scalar && UNIQUE.contains(value.getClass())) || isDistinct((Collection<?>) value)));
	}

	private Rule mapRule(Class<?> declared, Class<?> keyType, Rule content) {
		if (!KEYS.contains(keyType) && !keyType.isEnum()) {
			return ONLY_NULL;
		}
		Rule key = ruleFor(keyType);
		return (value) -> {
			if (value == null || !fits(declared, value)) {
				return value == null;
			}
			Map<?, ?> map = (Map<?, ?>) value;
			for (Map.Entry<?, ?> entry : map.entrySet()) {
				if (!key.holds(entry.getKey()) || (entry.getKey() instanceof String name && name.length() > MAX_LENGTH)
						|| !content.holds(entry.getValue())) {
					return false;
				}
			}
			return UNIQUE.contains(map.getClass()) || isDistinct(map.keySet());
		};
	}

	/** Returns whether a reader that requests {@code Object} gets the same value. */
	private boolean isUntyped(@Nullable Object value) {
		if (value instanceof String text) {
			return isWellFormed(text);
		}
		if (value instanceof Number) {
			return value instanceof Integer || (value instanceof Long whole && whole.longValue() != whole.intValue())
					|| (value instanceof Double number && Double.isFinite(number));
		}
		return value instanceof Boolean || ((value instanceof List<?> list)
				? isOrdinary(list) && all(list, this::isUntyped) : this.untypedMap.holds(value));
	}

	private static boolean fits(Class<?> declared, Object container) {
		return (container.getClass() == declared || (declared.isInterface() && declared.isInstance(container)))
				&& isOrdinary(container);
	}

	private static boolean isOrdinary(Object container) {
		return StoredFields.isJdkClass(container.getClass()) && !RoundTrip.hasComparator(container);
	}

	private static boolean isDistinct(Collection<?> elements) {
		return new HashSet<>(elements).size() == elements.size();
	}

	private static boolean all(Collection<?> elements, Rule rule) {
		// An iterator would cost two calls for each element that cannot be inlined.
		for (Object element : elements.toArray()) {
			if (!rule.holds(element)) {
				return false;
			}
		}
		return true;
	}

	private static boolean isScalar(Class<?> type) {
		return EXACT.contains(type) || LIMITED.containsKey(type);
	}

	private static boolean isShort(BigDecimal number) {
		return number.precision() < MAX_LENGTH && Math.abs((long) number.scale()) < MAX_LENGTH;
	}

	/** UTF-8 cannot represent half of a surrogate pair. */
	private static boolean isWellFormed(String text) {
		for (int i = 0; i < text.length(); i++) {
			if (Character.isSurrogate(text.charAt(i))) {
				if (Character.isBmpCodePoint(text.codePointAt(i))) {
					return false;
				}
				i++;
			}
		}
		return true;
	}

	/** The condition under which a value of one type is certain to survive. */
	private interface Rule {

		boolean holds(@Nullable Object value);

	}

	private record Part(Field field, Supplier<Rule> rule) {
	}

}
