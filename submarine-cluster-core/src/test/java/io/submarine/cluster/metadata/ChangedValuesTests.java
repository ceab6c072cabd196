package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.submarine.cluster.NotAppliedException;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.submarine.cluster.internal.support.json.UnreadableValueException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.JsonNodeFactory;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Tests values that JSON would change without an error. */
class ChangedValuesTests {

	private final JsonMetadataSerializer serializer = new JsonMetadataSerializer();

	@Test
	void fieldThatWouldChangeIsNamed() {
		assertRejected(TreeMap.class, new TreeMap<>(String.CASE_INSENSITIVE_ORDER), "comparator");
		assertRejected(Set.class, new TreeSet<>(String.CASE_INSENSITIVE_ORDER), "comparator");
		assertRejected(PriorityQueue.class, new PriorityQueue<String>(Comparator.reverseOrder()), "comparator");
		assertRejected(Pattern.class, Pattern.compile("a", Pattern.CASE_INSENSITIVE), "flags");
		assertRejected(Calendar.class, Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")), "time zone");
		assertRejected(Object.class, Pattern.compile("a", Pattern.CASE_INSENSITIVE), "flags");
		assertRejected(Exception.class, new IllegalStateException("a"), "IllegalStateException");
	}

	private void assertRejected(Class<?> declared, Object value, String reason) {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.serializer.serialize(new Box<>(value),
					ResolvableType.forClassWithGenerics(Box.class, declared).getType()))
			.withMessageContainingAll("'content'", reason);
	}

	@Test
	void setKeepsItsOrder() {
		byte[] json = this.serializer.serialize(new Tags(new LinkedHashSet<>(List.of("c", "a", "b"))));
		assertThat(((Tags) this.serializer.deserialize(json, Tags.class)).names()).containsExactly("c", "a", "b");
	}

	@Test
	void numberIsReadOnlyIfItStaysTheSame() {
		assertThat(read("9007199254740992", Double.class)).isEqualTo(0x1p53);
		assertThat(read("\"7\"", Long.class)).isEqualTo(7L);
		assertThatRuntimeException().isThrownBy(() -> read("9007199254740993", Double.class));
		assertThatRuntimeException().isThrownBy(() -> read("\"007\"", Long.class));
	}

	/** Stores a generated value of one class, and reads it as another class. */
	@Test
	void generatedValueIsReadUnchangedOrNotAtAllAtEveryDepth() {
		List<Class<?>> targets = List.of(String.class, Integer.class, Long.class, BigInteger.class, BigDecimal.class,
				Instant.class, OffsetDateTime.class, LocalDate.class, LocalTime.class, LocalDateTime.class,
				Duration.class);
		int readable = 0;
		for (int seed = 1; seed <= 2_000; seed++) {
			Random random = new Random(seed * 0x9E3779B97F4A7C15L);
			Object value = scalar(random);
			ResolvableType type = ResolvableType.forClass(targets.get(random.nextInt(targets.size())));
			for (int depth = random.nextInt(4); depth > 0; depth--) {
				int kind = random.nextInt(3);
				value = List.of(new Box<>(value), List.of(value), Map.of("key", value)).get(kind);
				type = (kind == 2)
						? ResolvableType.forClassWithGenerics(Map.class, ResolvableType.forClass(String.class), type)
						: ResolvableType.forClassWithGenerics((kind == 0) ? Box.class : List.class, type);
			}
			String json = JsonMapper.shared().writeValueAsString(value);
			Object found;
			try {
				found = read(json, type.getType());
			}
			catch (JacksonException ex) {
				continue;
			}
			readable++;
			// The string "7" and the number 7 count as the same value.
			assertThat(JsonMapper.shared().writeValueAsString(found).replace("\"", "")).as("seed %s, %s", seed, type)
				.isEqualTo(json.replace("\"", ""));
		}
		assertThat(readable).isBetween(300, 1_000);
	}

	private static Object scalar(Random random) {
		int number = random.nextInt(100_000);
		LocalDateTime time = LocalDateTime.ofEpochSecond(random.nextInt(), 0, ZoneOffset.UTC);
		List<Object> choices = List.of(number, String.valueOf(number), "00" + number, "+" + number, " " + number, time,
				time.toLocalDate(), time.toLocalTime(), time.toInstant(ZoneOffset.UTC), Duration.ofSeconds(number));
		return choices.get(random.nextInt(choices.size()));
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'count':'007'}", "{'count':''}", "{'counts':[1,'007']}", "{'byCount':{'007':'a'}}",
			"{'date':1767225600000}", "{'names':['a','a']}", "{'inner':{'names':['a','b','a']}}",
			"{'inner':{'names':['a','a'],'type':'fields'}}" })
	void fieldIsNotReadIfItWouldChange(String json) {
		assertThatExceptionOfType(UnreadableValueException.class)
			.isThrownBy(() -> read(json.replace('\'', '"'), Fields.class));
	}

	@Test
	void formatsThatTheClassDeclaresAreRead() {
		Formats formats = new Formats(Instant.ofEpochSecond(5, 1), LocalDate.EPOCH, 7, List.of(Duration.ofSeconds(5)));
		assertThat(this.serializer.deserialize(this.serializer.serialize(formats), Formats.class)).isEqualTo(formats);
		assertThat((double[]) read("[1.5,\"NaN\"]", double[].class)).containsExactly(1.5, Double.NaN);
		JsonMetadataSerializer timestamps = new JsonMetadataSerializer(
				JsonMetadataSerializer.mapperBuilder().enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS).build());
		assertThat(timestamps.deserialize(timestamps.serialize(Instant.EPOCH), Instant.class)).isEqualTo(Instant.EPOCH);
	}

	@Test
	void timesAreReadInTheFormatInWhichTheMapperWritesThem() {
		JsonMetadataSerializer digits = new JsonMetadataSerializer(JsonMetadataSerializer.mapperBuilder()
			.addModule(new SimpleModule().addSerializer(new LocalDateSerializer(DateTimeFormatter.BASIC_ISO_DATE))
				.addDeserializer(LocalDate.class, new LocalDateDeserializer(DateTimeFormatter.BASIC_ISO_DATE)))
			.build());
		assertThat(List.of(LocalDate.EPOCH, Year.of(2026), YearMonth.of(2026, 1), new Timestamp(1000),
				new java.sql.Date(0)))
			.allSatisfy(
					(time) -> assertThat(digits.deserialize(digits.serialize(time), time.getClass())).isEqualTo(time));
	}

	@Test
	void setCanReferToAnObjectThatFollowsIt() {
		Team team = (Team) read("{\"members\":[1],\"leader\":{\"id\":1}}", Team.class);
		assertThat(team.members).containsExactly(team.leader);
	}

	@Test
	void untypedListsAndMapsOfMapsAreReadWithRawTypes() {
		assertThat(read("[{\"a\":1}]", List.class)).isEqualTo(List.of(Map.of("a", 1)));
		assertThat(read("{\"key\":{\"a\":1}}", Map.class)).isEqualTo(Map.of("key", Map.of("a", 1)));
	}

	@Test
	void hugeNumberIsRefusedBeforeItIsConvertedToDigits() {
		BigInteger huge = BigInteger.ONE.shiftLeft(4_000_000);
		assertThat(List.of(huge, new Box<>(new BigDecimal(huge)), Map.of(huge, 1),
				JsonNodeFactory.instance.arrayNode().add(huge)))
			.allSatisfy((value) -> assertThatRuntimeException().isThrownBy(() -> this.serializer.serialize(value))
				.withMessageContaining("A number exceeds the limit of 1000 digits"));
		BigInteger longest = BigInteger.TEN.pow(999);
		assertThat(this.serializer.deserialize(this.serializer.serialize(longest), BigInteger.class))
			.isEqualTo(longest);
	}

	private Object read(String json, Type type) {
		return this.serializer.deserialize(json.getBytes(StandardCharsets.UTF_8), type);
	}

	@Test
	void valueThatIsTooLargeIsRejectedBeforeItIsVerified() {
		// The verification would report the record.
		Object value = Collections.nCopies(100_000, new Untyped(new Box<>("0123456789")));
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> new ValueCodec(this.serializer).write("put", value))
			.withMessageContaining("too large");
	}

	record Box<T>(T content) {
	}

	record Untyped(Object content) {
	}

	static class Team {

		public Set<Person> members;

		public Person leader;

	}

	@JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
	static class Person {

		public int id;

	}

	record Tags(Set<String> names) {
	}

	@SuppressWarnings("ArrayRecordComponent") // This record is never compared.
	record Fields(int count, int[] counts, Map<Integer, String> byCount, Date date, Set<String> names,
			@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", defaultImpl = Tags.class) Tags inner) {
	}

	record Formats(@JsonFormat(shape = Shape.NUMBER) Instant time, @JsonFormat(pattern = "yyyyMMdd") LocalDate date,
			@JsonFormat(shape = Shape.STRING) long id, @JsonFormat(shape = Shape.NUMBER) List<Duration> pauses) {
	}

}
