package io.submarine.cluster.internal.support.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.TypeFactory;

import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests that the proof accepts only values that the round trip also accepts. */
class PlainValuesTests {

	private static final List<Class<?>> SCALARS = List.of(String.class, Boolean.class, Character.class, Byte.class,
			Short.class, Integer.class, Long.class, Float.class, Double.class, BigInteger.class, BigDecimal.class,
			UUID.class, Instant.class, LocalDate.class, LocalTime.class, LocalDateTime.class, OffsetDateTime.class,
			Duration.class, byte[].class, int[].class, long[].class, Color.class);

	private static final List<Class<?>> PLAIN = List.of(Line.class, Order.class, Node.class, Bean.class, Child.class,
			Immutable.class, Odd.class);

	private static final List<Class<?>> DECEPTIVE = List.of(Shortened.class, Rounded.class, Swapped.class,
			Forgetful.class, Crossed.class, Hidden.class, Shadowing.class, Formatted.class, Narrowed.class);

	private final DefaultMapper mapper = new DefaultMapper();

	private final TypeFactory types = this.mapper.getTypeFactory();

	private final PlainValues plain = new PlainValues(this.mapper);

	private final CheckedJson proving = new CheckedJson(this.mapper);

	private final CheckedJson comparing = new CheckedJson(DefaultMapper.settings().build());

	private final Random random = new Random();

	@Test
	void proofAndRoundTripAgreeOnGeneratedValues() {
		int seeds = Integer.getInteger("values.seeds", 3_000);
		int proved = 0;
		int rejected = 0;
		for (int seed = 1; seed <= seeds; seed++) {
			this.random.setSeed(seed * 0x9E3779B97F4A7C15L);
			JavaType type = type(2);
			Object value = create(type, 3);
			JavaType declared = this.random.nextBoolean() ? type : null;
			byte[] expected = attempt(this.comparing, value, declared);
			assertThat(attempt(this.proving, value, declared)).as("seed %s, %s, declared %s", seed, type, declared)
				.isEqualTo(expected);
			rejected += (expected == null) ? 1 : 0;
			proved += (expected != null && this.plain.isPlain(value, declared)) ? 1 : 0;
		}
		assertThat(proved).isGreaterThan(seeds / 3);
		assertThat(rejected).isGreaterThan(seeds / 10);
	}

	private static byte[] attempt(CheckedJson json, Object value, JavaType declared) {
		try {
			return json.write(value, declared, CheckedJson.MAX_BYTES);
		}
		catch (RuntimeException ex) {
			return null;
		}
	}

	@Test
	void onlyClassesThatMerelyMoveTheirFieldsArePlain() {
		assertThat(PLAIN).allSatisfy(
				(type) -> assertThat(PlainClass.fields(this.mapper, this.types.constructType(type))).isNotNull());
		assertThat(DECEPTIVE)
			.allSatisfy((type) -> assertThat(PlainClass.fields(this.mapper, this.types.constructType(type))).isNull());
	}

	@Test
	void usualValuesNeedNoRoundTrip() {
		Line line = new Line("tea \ud83c\udf75", 1, 2.5, new BigDecimal("19.90"));
		assertThat(List.of(line, List.of(line), Set.of(line), new TreeSet<>(Set.of("a")), List.of(7L),
				Map.of(UUID.randomUUID(), List.of(line)), Map.of("name", "a", "count", 1), new Line[] { line },
				new Order(Instant.EPOCH, List.of(line), Set.of(Color.RED), Map.of("a", line), Optional.empty())))
			.allMatch((value) -> this.plain.isPlain(value, null));
	}

	@Test
	void customizedMapperAlwaysPerformsTheRoundTrip() {
		FromStringDeserializer<UUID> constant = new FromStringDeserializer<>(UUID.class) {

			@Override
			protected UUID _deserialize(String text, DeserializationContext context) {
				return new UUID(0, 0);
			}

		};
		CheckedJson json = new CheckedJson(
				this.mapper.rebuild().addModule(new SimpleModule().addDeserializer(UUID.class, constant)).build());
		assertThatIllegalArgumentException().isThrownBy(() -> json.write(new UUID(1, 1), null, 100));
	}

	private JavaType type(int depth) {
		return switch (this.random.nextInt((depth > 0) ? 11 : 5)) {
			case 0, 1 -> this.types.constructType(pick(SCALARS));
			case 2, 3 -> this.types.constructType(pick(PLAIN));
			case 4 -> this.types.constructType(this.random.nextBoolean() ? Object.class : pick(DECEPTIVE));
			case 5, 6 -> this.types.constructParametricType(
					pick(List.<Class<?>>of(List.class, Set.class, Collection.class, HashSet.class)), type(depth - 1));
			case 7 -> this.types.constructParametricType(
					pick(List.<Class<?>>of(Map.class, Map.class, HashMap.class, SortedMap.class)),
					this.types.constructType(pick(List.of(String.class, Long.class, UUID.class, Color.class))),
					type(depth - 1));
			case 8 -> this.types.constructArrayType(type(depth - 1));
			case 9 -> this.types.constructCollectionType(TreeSet.class, pick(SCALARS.subList(0, 18)));
			default ->
				this.types.constructParametricType(pick(List.<Class<?>>of(Box.class, Optional.class)), type(depth - 1));
		};
	}

	private Object createOrNull(JavaType type, int depth) {
		return (!type.isPrimitive() && (depth <= 0 || this.random.nextInt(12) == 0)) ? null : create(type, depth);
	}

	private Object create(JavaType type, int depth) {
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
		if (SCALARS.contains(raw)) {
			return scalar(raw);
		}
		if (raw == Object.class) {
			return create(type(Math.min(depth - 1, 1)), depth - 1);
		}
		if (raw == Optional.class) {
			return Optional.ofNullable(createOrNull(type.getContentType(), depth - 1));
		}
		return type.isContainerType() ? container(type, depth) : instance(type, depth);
	}

	private Object container(JavaType type, int depth) {
		List<Object> elements = new ArrayList<>();
		for (int left = this.random.nextInt(4); left > 0; left--) {
			elements.add(createOrNull(type.getContentType(), depth - 1));
		}
		if (type.isArrayType()) {
			return elements.toArray((Object[]) Array.newInstance(type.getContentType().getRawClass(), 0));
		}
		Comparator<Object> byText = Comparator.comparing(String::valueOf);
		if (type.isMapLikeType()) {
			Map<Object, Object> map = implementation(type, List.of(new HashMap<>(), new LinkedHashMap<>(),
					new TreeMap<>(), new TreeMap<>(byText), new IdentityHashMap<>()));
			elements.forEach((element) -> map.put(create(type.getKeyType(), 1), element));
			return map;
		}
		boolean sorted = type.hasRawClass(TreeSet.class);
		Collection<Object> collection = implementation(type,
				sorted ? List.of(new TreeSet<>(), new TreeSet<>(byText)) : List.of(new ArrayList<>(), new HashSet<>(),
						new LinkedHashSet<>(), Collections.newSetFromMap(new IdentityHashMap<>())));
		elements.stream().filter((element) -> element != null || !sorted).forEach(collection::add);
		return collection;
	}

	private <T> T implementation(JavaType type, List<T> candidates) {
		return pick(candidates.stream().filter(type.getRawClass()::isInstance).toList());
	}

	private Object instance(JavaType type, int depth) {
		Class<?> raw = (type.hasRawClass(Bean.class) && this.random.nextInt(4) == 0) ? Child.class : type.getRawClass();
		if (raw.isRecord()) {
			return BeanUtils.instantiateClass(raw.getDeclaredConstructors()[0],
					Stream.of(raw.getRecordComponents())
						.map((one) -> createOrNull(
								this.types.resolveMemberType(one.getGenericType(), type.getBindings()), depth - 1))
						.toArray());
		}
		Object bean = (raw == Immutable.class) ? new Immutable(0, "") : BeanUtils.instantiateClass(raw);
		ReflectionUtils.doWithFields(raw, (Field field) -> {
			field.setAccessible(true);
			field.set(bean, createOrNull(this.types.constructType(field.getGenericType()), depth - 1));
		}, StoredFields::isState);
		return bean;
	}

	private Object scalar(Class<?> type) {
		long number = this.random.nextLong() >> this.random.nextInt(64);
		int nanos = this.random.nextInt(1_000_000_000) >> this.random.nextInt(32);
		LocalDateTime time = pick(List.of(LocalDateTime.MIN, LocalDateTime.MAX,
				LocalDateTime.ofEpochSecond(number >> 10, nanos, ZoneOffset.UTC),
				LocalDateTime.ofEpochSecond(number >> 26, nanos, ZoneOffset.UTC)));
		return switch (type.getSimpleName()) {
			case "String" -> text();
			case "Boolean" -> number > 0;
			case "Character" -> (char) number;
			case "Byte" -> (byte) number;
			case "Short" -> (short) number;
			case "Integer" -> (int) number;
			case "Long" -> number;
			case "Float" -> pick(List.of(Float.intBitsToFloat(this.random.nextInt()), (float) number, -0f, Float.NaN));
			case "Double" -> pick(List.of(Double.longBitsToDouble(this.random.nextLong()), (double) number, -0d, 2e-3,
					Math.pow(10, 23), Double.MIN_VALUE, Double.NEGATIVE_INFINITY));
			case "BigInteger" -> BigInteger.valueOf(number).shiftLeft(pick(List.of(0, 64, 800, 3_300)));
			case "BigDecimal" -> new BigDecimal((BigInteger) scalar(BigInteger.class),
					pick(List.of(0, 2, 2, 30, -3, 899, -899, Integer.MIN_VALUE)));
			case "UUID" -> new UUID(number, this.random.nextLong());
			case "Instant" -> time.toInstant(ZoneOffset.UTC);
			case "LocalDate" -> time.toLocalDate();
			case "LocalTime" -> time.toLocalTime();
			case "LocalDateTime" -> time;
			case "OffsetDateTime" -> time.atOffset(ZoneOffset.ofTotalSeconds((int) (number % 64_800)));
			case "Duration" -> Duration.ofSeconds(number, nanos);
			case "byte[]" -> BigInteger.valueOf(number).toByteArray();
			case "int[]" -> new int[] { (int) number };
			case "long[]" -> new long[] { number };
			default -> pick(List.of(Color.values()));
		};
	}

	private String text() {
		List<String> parts = List.of("", "a", "a", " ", "007", "null", "\0", "\"\\\n", "\u00e9", "\uffff",
				"\ud83c\udf75", "\ud83c\udf75".repeat(400), (this.random.nextInt(4) == 0) ? "\ud83c" : "b",
				(this.random.nextInt(4) == 0) ? "\udf75" : "c", "x".repeat(pick(List.of(1, 1, 1, 999, 51_000))));
		return Stream.generate(() -> pick(parts)).limit(this.random.nextInt(4)).collect(Collectors.joining());
	}

	private <T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	enum Color {

		RED, GREEN {

			@Override
			public String toString() {
				return "RED";
			}

		}

	}

	record Line(String name, long count, double weight, BigDecimal price) {

		public boolean isEmpty() {
			return this.count == 0;
		}

	}

	record Order(Instant placed, List<Line> lines, Set<Color> colors, Map<String, Line> byName, Optional<String> note) {
	}

	record Node(Node next, Object content) {
	}

	record Box<T>(T content) {
	}

	record Odd(boolean isOpen, String xValue, byte getLevel) {
	}

	static class Bean {

		public int number;

		private List<String> names = new ArrayList<>(List.of("initial"));

		public List<String> getNames() {
			return this.names;
		}

		public Bean setNames(List<String> names) {
			this.names = names;
			return this;
		}

	}

	static class Child extends Bean {

		private String label;

		public String getLabel() {
			return this.label;
		}

	}

	static final class Immutable {

		private final long id;

		private final String name;

		// Jackson detects only a public constructor.
		public Immutable(long id, String name) {
			this.name = name;
			this.id = id;
		}

		public long getId() {
			return this.id;
		}

		public String getName() {
			return this.name;
		}

	}

	record Shortened(String name) {

		Shortened {
			name = (name != null && name.length() > 1) ? name.substring(1) : name;
		}

	}

	record Rounded(long cents) {

		@Override
		public long cents() {
			return this.cents & -2;
		}

	}

	record Swapped(String first, String second) {

		Swapped(String first, String second) {
			this.first = second;
			this.second = first;
		}

	}

	record Formatted(@JsonFormat(pattern = "HH:mm") LocalTime time) {
	}

	static class Forgetful {

		public String name;

		public void setName(String name) {
			this.name = (name != null) ? name.trim() : null;
		}

	}

	static class Crossed {

		public String first;

		public String second;

		public String getFirst() {
			return this.second;
		}

	}

	static class Hidden {

		public String name;

		long offset;

	}

	static class Shadowing extends Bean {

		@SuppressWarnings("HidingField")
		public int number;

	}

	static class Narrowed {

		public int number;

		public void setNumber(short number) {
			this.number = number;
		}

	}

}
