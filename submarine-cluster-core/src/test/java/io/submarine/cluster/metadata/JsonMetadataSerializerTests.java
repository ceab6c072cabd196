package io.submarine.cluster.metadata;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.OperationTimeout;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class JsonMetadataSerializerTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void storesPlainJson() {
		this.metadata.put("a", new Note("x", 2));
		assertThat(this.metadata.get("a", byte[].class))
			.hasValueSatisfying((bytes) -> assertThat(bytes).asString().isEqualTo("{\"name\":\"x\",\"paragraphs\":2}"));
	}

	@Test
	void jacksonModulesOnTheClasspathAreNotRegisteredAutomatically() {
		Note note = new Note("x", 2);
		assertThat(JsonMapper.builder().findAndAddModules().build().writeValueAsString(note)).contains("title");
		assertThat(JsonMetadataSerializer.mapperBuilder().build().writeValueAsString(note)).doesNotContain("title");
	}

	/** Registered in {@code META-INF/services}. */
	public static class RenamingModule extends SimpleModule {

		public RenamingModule() {
			setMixInAnnotation(Note.class, Renamed.class);
		}

		interface Renamed {

			@JsonProperty("title")
			String name();

		}

	}

	@Test
	void customJsonMapperIsUsedForWritingAndReading() {
		JsonMapper mapper = JsonMapper.builder()
			.propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
			.build();
		ClusterMetadataTemplate other = MetadataTemplates.of(this.client, new JsonMetadataSerializer(mapper),
				OperationTimeout.DEFAULT);
		other.put("a", new Note("x", 2));
		assertThat(this.metadata.get("a", Map.class)).contains(Map.of("Name", "x", "Paragraphs", 2));
		assertThat(other.get("a", Note.class)).contains(new Note("x", 2));
	}

	@Test
	void unknownJsonFieldsAreIgnoredOnRead() {
		this.metadata.put("a", Map.of("name", "x", "paragraphs", 2, "color", "red"));
		assertThat(this.metadata.get("a", Note.class)).contains(new Note("x", 2));
	}

	@Test
	void missingPrimitiveFieldIsReadAsItsDefaultValue() {
		this.metadata.put("a", Map.of("name", "x"));
		assertThat(this.metadata.get("a", Note.class)).contains(new Note("x", 0));
	}

	@Test
	void enumConstantIsStoredByNameInsteadOfToString() {
		Levels levels = new Levels(Level.HIGH, Map.of(Level.LOW, 1));
		this.metadata.put("a", levels);
		assertThat(this.metadata.get("a", Levels.class)).contains(levels);
		assertThat(this.metadata.get("a", Map.class)).contains(Map.of("highest", "HIGH", "counts", Map.of("LOW", 1)));
	}

	@Test
	void javaTimeValuesAreStoredAsIsoTextAndReadBackUnchanged() {
		Times times = new Times(Instant.parse("2026-01-02T03:04:05.123456789Z"),
				ZonedDateTime.parse("2026-07-02T09:00:00+02:00[Europe/Berlin]"),
				OffsetDateTime.parse("2026-07-02T09:00:00+02:00"), LocalDate.EPOCH, Duration.ofMillis(1500));
		this.metadata.put("a", times);
		assertThat(this.metadata.get("a", Times.class)).contains(times);
		assertThat(this.metadata.get("a", Map.class)).contains(
				Map.of("instant", "2026-01-02T03:04:05.123456789Z", "zoned", "2026-07-02T09:00:00+02:00[Europe/Berlin]",
						"offset", "2026-07-02T09:00:00+02:00", "date", "1970-01-01", "duration", "PT1.5S"));
	}

	@Test
	void storedJsonNullCanBeReadAsJsonNodeButNotAsAnApplicationType() {
		this.metadata.put("a", "null".getBytes(StandardCharsets.UTF_8));
		assertThat(this.metadata.get("a", JsonNode.class))
			.hasValueSatisfying((node) -> assertThat(node.isNull()).isTrue());
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.get("a", Note.class))
			.withMessageContaining("null");
	}

	@Test
	void unserializableValueIsRejectedWithoutSendingARequest() {
		List<Object> endless = new ArrayList<>();
		endless.add(endless);
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.put("a", endless))
			.withMessageStartingWith(
					"put 'a' was not applied because a value of type java.util.ArrayList cannot be serialized. Cause: ");
		assertThat(this.client.timeouts()).isEmpty();
	}

	@Test
	void nullValueIsRejected() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.put("a", null))
			.withMessageContaining("because the value is null");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.commit(Transaction.create().thenPut("a", null)));
	}

	@Test
	void byteArraysAreCopiedOnWriteAndOnRead() {
		byte[] bytes = { 1, 2 };
		this.metadata.put("a", bytes);
		bytes[0] = 9;
		byte[] read = this.metadata.get("a", byte[].class).orElseThrow();
		read[1] = 9;
		assertThat(this.metadata.get("a", byte[].class))
			.hasValueSatisfying((found) -> assertThat(found).containsExactly(1, 2));
	}

	enum Level {

		HIGH, LOW;

		@Override
		public String toString() {
			return name().charAt(0) + " level";
		}

	}

	record Levels(Level highest, Map<Level, Integer> counts) {

	}

	record Times(Instant instant, ZonedDateTime zoned, OffsetDateTime offset, LocalDate date, Duration duration) {

	}

}
