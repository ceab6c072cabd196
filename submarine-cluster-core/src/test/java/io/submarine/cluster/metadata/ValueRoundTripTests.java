package io.submarine.cluster.metadata;

import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.member.Registrations;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.ParameterizedTypeReference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Tests that every value that a write accepts can be read back without data loss. */
class ValueRoundTripTests {

	private static final ParameterizedTypeReference<List<Item>> ITEMS = new ParameterizedTypeReference<>() {
	};

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void updatePreservesAFinalListFieldThatHasNoSetter() {
		Owner owner = new Owner();
		owner.add(new Pet());
		this.metadata.put("owner", owner);
		this.metadata.update("owner", Owner.class, (present) -> {
			present.name = "Ann";
			return present;
		});
		Owner read = this.metadata.get("owner", Owner.class).orElseThrow();
		assertThat(read.name).isEqualTo("Ann");
		assertThat(read.getPets()).singleElement().satisfies((pet) -> assertThat(pet.owner).isSameAs(read));
	}

	static Stream<Arguments> damaged() {
		Hidden hidden = new Hidden();
		hidden.offset = 7;
		return Stream.of(arguments(hidden, "'offset' of Hidden would have a different value"),
				arguments(List.of(new Hidden(), hidden), "'[1].offset'"),
				arguments(Map.of("a", new Box<>(hidden)), "'[*].content.offset'"),
				arguments(new Anything(new Item("a")), "would be deserialized as a java.util.LinkedHashMap"),
				arguments(new Kennel(new Dog()), "@JsonTypeInfo"),
				arguments(List.of(new Circle(1)), "only if it is a field of a class"),
				arguments(Map.of(new Item("a"), 1), "has a map key of type"),
				arguments(List.of(new Pet(), new Dog()), "cannot be deserialized to a single type"),
				arguments(new Page(), "declares additional fields"),
				arguments(new Crowd(Set.of(new Pet(), new Dog())), "@JsonTypeInfo"),
				arguments(new NoCreator(1, 2), "could not be deserialized"));
	}

	@ParameterizedTest
	@MethodSource("damaged")
	void valueThatWouldNotSurviveAJsonRoundTripIsRejected(Object value, String reason) {
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> this.metadata.put("a", value))
			.withMessageContaining(reason);
		assertThat(this.metadata.get("a", byte[].class)).isEmpty();
	}

	static Stream<Object> whole() {
		Ignoring ignoring = new Ignoring();
		ignoring.cached = ignoring.password = "x";
		return Stream.of(1.5, 0.1f, Double.NaN, 'c', true, (byte) -3, new BigDecimal("1.234567890123456789010"),
				DayOfWeek.MONDAY, UUID.randomUUID(), URI.create("a:b"), Locale.GERMANY, ZoneId.of("Europe/Paris"),
				Path.of("/a").toAbsolutePath(), ZonedDateTime.of(2026, 1, 2, 3, 4, 5, 6, ZoneId.of("Europe/Paris")),
				Date.from(Instant.EPOCH), new int[] { 1 }, Set.of(7L, 1L << 40),
				Map.of(UUID.randomUUID(), List.of(new Item("a"))), EnumSet.of(DayOfWeek.FRIDAY),
				new TreeMap<>(Map.of(2, Instant.EPOCH, 10, Instant.MAX)), Arrays.asList("a", null),
				new Box<>(new BigDecimal("0.1234567890123456789")), new Box<>(List.of(new Item("a"))),
				new Anything(Map.of("count", 7, "ratio", 0.1, "tags", List.of("a"))), new Circle(1),
				new Drawing(Set.of(new Circle(1), new Circle(2), new Circle(3)), Optional.empty(), new byte[] { 1 }),
				new Drawing(null, Optional.of("a"), null), ignoring, new Code("a"),
				JsonMapper.shared().readTree("{\"a\":[1,2.5,null]}"));
	}

	@ParameterizedTest
	@MethodSource("whole")
	void valueThatSurvivesAJsonRoundTripIsAccepted(Object value) {
		this.metadata.put("a", value);
		assertThat(this.metadata.get("a", byte[].class))
			.hasValue(JsonMetadataSerializer.mapperBuilder().build().writeValueAsBytes(value));
	}

	@ParameterizedTest
	@CsvSource({ "1.9, java.lang.Long", "4294967296, java.lang.Integer", "200, java.lang.Byte",
			"40000, java.lang.Short", "1e300, java.lang.Float", "1e999, java.lang.Double", "2, java.lang.Boolean",
			"2, java.time.DayOfWeek", "1767225600000, java.time.Instant", "5000, java.time.Duration",
			"\"2026-01-02T03:04:05\", java.time.LocalDate" })
	void readFailsWhenTheStoredValueDoesNotFitTheRequestedType(String json, Class<?> type) {
		this.metadata.put("a", json.getBytes(StandardCharsets.UTF_8));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.get("a", type));
	}

	@Test
	void readsUpdatesAndWatchesAcceptAParameterizedTypeReference() {
		List<Item> items = List.of(new Item("a"));
		List<List<Item>> watched = new CopyOnWriteArrayList<>();
		this.metadata.watch("k", ITEMS, (change) -> watched.add(change.value().orElseThrow()));
		assertThat(this.metadata.update("k", ITEMS, (none) -> items).value()).isEqualTo(items);
		assertThat(this.metadata.get("k", ITEMS)).contains(items);
		assertThat(this.metadata.async().list("", ITEMS).join().values()).containsExactly(items);
		assertThat(this.metadata.commit(Transaction.create().thenGet("k")).entry("k", ITEMS).map(MetadataEntry::value))
			.contains(items);
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> this.metadata.commit(Transaction.when("k").isAbsent().thenDelete("k")))
			.satisfies((ex) -> assertThat(ex.foundValue(ITEMS)).contains(items));
		await().until(() -> watched.equals(List.of(items)));
	}

	@Test
	void updateSerializesAndValidatesTheValueAsTheDeclaredType() {
		assertThatExceptionOfType(NotAppliedException.class)
			.isThrownBy(() -> this.metadata.update("a", Pet.class, (none) -> new Dog()));
		ParameterizedTypeReference<List<Shape>> shapes = new ParameterizedTypeReference<>() {
		};
		this.metadata.update("a", shapes, (none) -> List.of(new Circle(1)));
		assertThat(this.metadata.get("a", shapes)).contains(List.of(new Circle(1)));
	}

	@Test
	void updateWithAnUnchangedValueSkipsTheWriteUnlessAWriteOptionIsGiven() {
		MetadataEntry<String> stored = this.metadata.put("a", "same");
		assertThat(this.metadata.update("a", String.class, (value) -> value)).isEqualTo(stored);
		assertThat(this.metadata.async().update("a", String.class, (value) -> value).join()).isEqualTo(stored);
		assertThat(
				this.metadata.update("a", String.class, (value) -> value, WriteOptions.expireAfter(Duration.ofHours(1)))
					.version())
			.isEqualTo(2);
	}

	@Test
	void listAndWatchWithAnEmptyPrefixExcludeInternalKeys() {
		new Registrations(this.client).joinServer("server");
		this.metadata.put("A", 1);
		this.metadata.put("z", 2);
		assertThat(this.metadata.list("_cluster/", byte[].class).entries()).isNotEmpty();
		assertThat(this.metadata.list("", byte[].class).entries()).extracting(MetadataEntry::key)
			.containsExactly("A", "z");
		assertThat(this.metadata.list("", byte[].class, ReadOptions.after("A"), ReadOptions.limit(1)).lastKey())
			.contains("z");
		List<String> watched = new CopyOnWriteArrayList<>();
		this.metadata.watch("", byte[].class, (change) -> watched.add(change.key()), WatchOptions.after(0));
		await().until(() -> watched.contains("z"));
		assertThat(watched).containsExactly("A", "z");
	}

	record Item(String name) {
	}

	record Box<T>(T content) {
	}

	record Anything(Object content) {
	}

	record Crowd(Set<Pet> pets) {
	}

	record Kennel(Pet pet) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	@JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
	interface Shape {

	}

	record Circle(int radius) implements Shape {
	}

	@SuppressWarnings("ArrayRecordComponent") // This record is never compared.
	record Drawing(Set<Shape> shapes, Optional<String> title, byte[] image) {
	}

	record Code(@JsonValue String text) {
	}

	static class Owner {

		public String name;

		@JsonManagedReference
		private final List<Pet> pets = new ArrayList<>();

		public List<Pet> getPets() {
			return this.pets;
		}

		public List<Integer> getAges() {
			return this.pets.stream().map((pet) -> pet.age).toList();
		}

		void add(Pet pet) {
			pet.owner = this;
			this.pets.add(pet);
		}

	}

	static class Pet {

		@JsonBackReference
		public Owner owner;

		public int age;

	}

	static class Dog extends Pet {

		public String breed = "collie";

	}

	/**
	 * A value that loses a field during serialization, which its {@code equals} method
	 * does not detect.
	 */
	static final class Hidden {

		long offset;

		@Override
		public boolean equals(Object other) {
			return other instanceof Hidden;
		}

		@Override
		public int hashCode() {
			return 0;
		}

	}

	static class Ignoring {

		final Object lock = new Object();

		transient String cached;

		String password;

		@JsonIgnore
		public String getPassword() {
			return this.password;
		}

	}

	static class Page extends ArrayList<Item> {

		public long total = 1;

	}

	static class NoCreator {

		public int sum;

		NoCreator(int first, int second) {
			this.sum = first + second;
		}

	}

}
