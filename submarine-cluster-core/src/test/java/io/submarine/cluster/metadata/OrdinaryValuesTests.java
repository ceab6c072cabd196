package io.submarine.cluster.metadata;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.util.LinkedCaseInsensitiveMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Tests values whose copy differs from the original, but has lost no information. */
class OrdinaryValuesTests {

	private static final Timestamp MICROS = Timestamp.from(Instant.parse("2027-01-08T10:11:12.123456Z"));

	private final JsonMetadataSerializer serializer = new JsonMetadataSerializer();

	static Stream<Arguments> untypedValueIsReadAsItsJsonType() {
		return Stream.of(arguments(7L, 7), arguments((short) 7, 7), arguments(0.1f, 0.1),
				arguments(new BigDecimal("19.99"), 19.99), arguments(new BigDecimal("19.90"), new BigDecimal("19.90")),
				arguments(new BigDecimal("0.12345678901234567891"), new BigDecimal("0.12345678901234567891")),
				arguments(Set.of("a"), List.of("a")), arguments(new long[] { 7 }, List.of(7)),
				arguments(DayOfWeek.MONDAY, "MONDAY"), arguments(MICROS, "2027-01-08T10:11:12.123456Z"));
	}

	@ParameterizedTest
	@MethodSource
	void untypedValueIsReadAsItsJsonType(Object value, Object expected) {
		assertThat(copy(new Model(Map.of("name", "Ann", "value", value))).values()).containsEntry("value", expected);
	}

	@Test
	void rowFromJdbcIsAccepted() {
		Map<String, Object> row = new LinkedCaseInsensitiveMap<>();
		row.putAll(Map.of("id", 7L, "total", new BigDecimal("19.99"), "created", MICROS, "day",
				java.sql.Date.valueOf("2027-01-08"), "token", new UUID(1, 2), "image", new byte[] { 1 }));
		row.put("note", null);
		assertThat(this.serializer.serialize(List.of(row))).asString().contains("19.99", "12.123456Z");
		assertThat(copy(new Model(row)).values()).containsOnlyKeys(row.keySet());
	}

	@Test
	void setInACollectionKeepsItsElements() {
		assertThat(copy(new Roles(Set.of("a", "b"))).names()).containsExactlyInAnyOrder("a", "b");
	}

	@Test
	void timestampKeepsAllOfItsDigitsAlsoInADateField() {
		assertThat(copy(MICROS).toInstant()).isEqualTo(MICROS.toInstant());
		Times precise = copy(new Times(MICROS, MICROS));
		assertThat(List.of(precise.date().toInstant(), precise.timestamp().toInstant()))
			.containsOnly(MICROS.toInstant());
		assertThat(this.serializer.serialize(new Times(new Timestamp(1), new Timestamp(0)))).asString()
			.isEqualTo("{\"date\":\"1970-01-01T00:00:00.001Z\",\"timestamp\":\"1970-01-01T00:00:00.000Z\"}");
	}

	@Test
	void formatThatWouldRoundATimestampIsRejected() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.serializer.serialize(new Millis(MICROS)))
			.withMessageContainingAll("'time'", "only milliseconds");
	}

	@Test
	void cachedHashCodeAndTransientPropertyNeedNotBeStored() {
		Entity entity = new Entity();
		entity.name = "Ann";
		entity.selected = true;
		int hash = entity.hashCode();
		assertThat(copy(entity).hashCode()).isEqualTo(hash);
	}

	@Test
	void getterMaySupplyADefaultButNotRoundANumber() {
		Problem problem = new Problem();
		assertThat(copy(problem).getTitle()).isEqualTo("Not Found");
		problem.setRatio(0.25);
		assertThatIllegalArgumentException().isThrownBy(() -> this.serializer.serialize(problem))
			.withMessageContaining("'ratio'");
	}

	@SuppressWarnings("unchecked")
	private <T> T copy(T value) {
		return (T) this.serializer.deserialize(this.serializer.serialize(value), value.getClass());
	}

	record Model(Map<String, Object> values) {
	}

	record Roles(Collection<String> names) {
	}

	record Times(Date date, Timestamp timestamp) {
	}

	record Millis(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Timestamp time) {
	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Transient {

	}

	static final class Entity {

		public String name;

		@Transient
		boolean selected;

		private int hash;

		@Override
		public boolean equals(Object other) {
			return other instanceof Entity entity && entity.name.equals(this.name);
		}

		@Override
		public int hashCode() {
			if (this.hash == 0) {
				this.hash = this.name.hashCode();
			}
			return this.hash;
		}

	}

	/** Computes a missing title, as Spring's {@code ProblemDetail} does. */
	static final class Problem {

		private String title;

		private double ratio;

		public String getTitle() {
			return (this.title != null) ? this.title : "Not Found";
		}

		public void setTitle(String title) {
			this.title = title;
		}

		public double getRatio() {
			return Math.rint(this.ratio);
		}

		public void setRatio(double ratio) {
			this.ratio = ratio;
		}

	}

}
