package io.submarine.cluster.internal.event;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEvent;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.event.ClusterEventCodec.UnreadableEventException;
import io.submarine.cluster.internal.support.json.CheckedJson;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

class ClusterEventCodecTests {

	private static final List<Class<?>> TYPES = List.of(NoteRenamed.class, Holder.class);

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterEventCodec codec = TestListeners.codec(NoteRenamed.class, Holder.class);

	@AfterEach
	void stop() {
		Counted.MADE.set(0);
		this.client.stop();
	}

	private EventPublished published(EventMessage message) {
		TestListeners.publisher(this.client, this.codec, "me").publish(message);
		try (ReadEvents read = new ReadEvents(this.client)) {
			return read.awaitOne();
		}
	}

	private EventPublished published(String type, String json) {
		return published(new EventMessage("id", type, "other", json.getBytes(StandardCharsets.UTF_8)));
	}

	@Test
	void eventSurvivesAJsonRoundTrip() {
		NoteRenamed payload = new NoteRenamed("7", "Shopping");
		EventMessage message = this.codec.write("id", "me", payload);
		assertThat(message.payload()).asString(StandardCharsets.UTF_8)
			.isEqualTo("{\"noteId\":\"7\",\"name\":\"Shopping\"}");
		EventPublished item = published(message);
		ClusterEvent<?> read = this.codec.read(item);
		assertThat(read)
			.isEqualTo(new ClusterEvent<>("id", "note.renamed", "me", null, item.revision(), item.time(), payload));
		assertThat(read).hasToString("1 EVENT note.renamed id from 'me'");
		assertThat(ClusterEventCodec.readRaw(item).payload()).isEqualTo(message.payload());
	}

	@Test
	void unknownFieldsAreTolerated() {
		EventPublished newer = published("note.renamed", "{\"noteId\":\"7\",\"by\":\"me\",\"name\":\"x\"}");
		JsonMapper strict = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
		assertThat(new ClusterEventCodec(TYPES, strict).read(newer).payload()).isEqualTo(new NoteRenamed("7", "x"));
	}

	@Test
	void customJsonMapperIsUsedWithoutBeingModified() {
		JsonMapper own = JsonMapper.builder()
			.propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
			.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
			.build();
		assertThat(new ClusterEventCodec(TYPES, own).write("id", "me", new NoteRenamed("7", "x")).payload())
			.asString(StandardCharsets.UTF_8)
			.contains("note_id");
		assertThat(own.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)).isTrue();
	}

	@Test
	void classInheritsTheEventTypeOfItsAnnotatedInterface() {
		EventMessage message = this.codec.write("id", "me", new Circle(2));
		assertThat(message.type()).isEqualTo("shape");
		assertThat(this.codec.read(published(message)).payload()).isEqualTo(new Circle(2));
	}

	@Test
	void registerAddsAnnotatedClassesAndIgnoresOtherClasses() {
		assertThat(this.codec.types()).containsExactly("note.renamed", "polymorphic");
		assertThat(this.codec.register(Shape.class)).isEqualTo("shape");
		assertThat(this.codec.register(String.class)).isNull();
		assertThat(this.codec.types()).containsExactly("note.renamed", "polymorphic", "shape");
		assertThat(this.codec.payloadOf("shape")).isEqualTo(Shape.class);
		assertThat(this.codec.payloadOf("java.lang.String")).isNull();
	}

	@Test
	void duplicateEventTypeNameIsRejectedWithBothClassesInTheMessage() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.register(AlsoRenamed.class))
			.withMessage(
					"The event type name 'note.renamed' is used by both %s and %s. Change the name in one of the @ClusterEventType annotations."
						.formatted(NoteRenamed.class.getName(), AlsoRenamed.class.getName()));
	}

	@Test
	void malformedEventTypeNameIsRejected() {
		for (Class<?> malformed : List.of(UpperCase.class, Blank.class, TwoPoints.class, TooLong.class)) {
			assertThatIllegalArgumentException().isThrownBy(() -> TestListeners.codec(malformed))
				.withMessageContaining(
						"of " + malformed.getName() + " is invalid. A name must consist of words of lowercase letters")
				.withMessageEndingWith("at most 128 characters.");
		}
		assertThat(TestListeners.codec(WellFormed.class).types()).containsExactly("note-renamed.v2");
	}

	@Test
	void unserializableOrUnannotatedPayloadIsRejected() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.codec.write("id", "me", new Cyclic()))
			.withMessageStartingWith("The event was not published. Cause: ");
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.codec.write("id", "me", "text"))
			.withMessage(
					"The event was not published. Cause: java.lang.String is not annotated with @ClusterEventType");
	}

	@Test
	void deserializationErrorIncludesTheEventIdTypeAndOrigin() {
		EventPublished text = published("note.renamed", "no json");
		assertThatExceptionOfType(UnreadableEventException.class).isThrownBy(() -> this.codec.read(text))
			.withMessageStartingWith("Cannot read the payload of event id of type 'note.renamed' from 'other': "
					+ NoteRenamed.class.getName() + ": ");
	}

	@Test
	void jsonNullPayloadIsRejectedAsUnreadable() {
		EventPublished nothing = published("note.renamed", "null");
		assertThatExceptionOfType(UnreadableEventException.class).isThrownBy(() -> this.codec.read(nothing))
			.withMessageEndingWith("the payload is null");
	}

	@Test
	void unregisteredEventTypeIsRejectedWithoutInstantiatingAClass() {
		EventPublished foreign = published(Counted.class.getName(), "{}");
		assertThatExceptionOfType(UnreadableEventException.class).isThrownBy(() -> this.codec.read(foreign))
			.withMessageContaining(Counted.class.getName())
			.withMessageEndingWith("not registered on this instance");
		assertThat(Counted.MADE).hasValue(0);
	}

	@Test
	void classNamesInJsonAreNotInstantiatedEvenIfTheMapperEnablesDefaultTyping() {
		JsonMapper trusting = JsonMapper.builder()
			.activateDefaultTyping(BasicPolymorphicTypeValidator.builder().allowIfBaseType(Object.class).build(),
					DefaultTyping.NON_FINAL)
			.build();
		ClusterEventCodec careful = new ClusterEventCodec(TYPES, trusting);
		String name = Counted.class.getName();
		EventPublished attack = published("polymorphic", "{\"any\":[\"%s\",{}]}".formatted(name));
		assertThat(careful.read(attack).payload()).isEqualTo(new Holder(List.of(name, Map.of())));
		assertThat(Counted.MADE).hasValue(0);
		assertThat(trusting.readValue(attack.payload(), Holder.class).any()).isInstanceOf(Counted.class);
		assertThat(Counted.MADE).hasValue(1);
	}

	@Test
	void deducedSubtypeIsAcceptedButAnUndeclaredClassNameIsNot() {
		Drawn drawn = new Drawn(new Box(2), null);
		assertThat(this.codec.read(published(this.codec.write("id", "me", drawn))).payload()).isEqualTo(drawn);
		byte[] json = "{\"any\":{\"@class\":\"%s\"}}".formatted(Counted.class.getName())
			.getBytes(StandardCharsets.UTF_8);
		CheckedJson reader = new CheckedJson(JsonMapper.shared(),
				(builder) -> builder.polymorphicTypeValidator(new DeclaredSubtypes()));
		assertThatRuntimeException().isThrownBy(() -> reader.read(json, Drawn.class))
			.withMessageContaining("not allowed");
		assertThat(Counted.MADE).hasValue(0);
	}

	@ClusterEventType("drawn")
	record Drawn(Figure figure, @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) {

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
	sealed interface Figure {

	}

	record Box(int width) implements Figure {

	}

	record Line(int length) implements Figure {

	}

	@ClusterEventType("polymorphic")
	record Holder(Object any) {

	}

	@ClusterEventType("shape")
	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	@JsonSubTypes(@JsonSubTypes.Type(Circle.class))
	sealed interface Shape permits Circle {

	}

	@JsonTypeName("circle")
	record Circle(int radius) implements Shape {

	}

	@ClusterEventType("note.renamed")
	record AlsoRenamed() {

	}

	@ClusterEventType("Note")
	record UpperCase() {

	}

	@ClusterEventType("")
	record Blank() {

	}

	@ClusterEventType("note..x")
	record TwoPoints() {

	}

	@ClusterEventType("a1234567890123456789012345678901234567890123456789012345678901234567890123456789"
			+ "0123456789012345678901234567890123456789012345678")
	record TooLong() {

	}

	@ClusterEventType("note-renamed.v2")
	record WellFormed() {

	}

	static class Counted {

		static final AtomicInteger MADE = new AtomicInteger();

		Counted() {
			MADE.incrementAndGet();
		}

	}

	@ClusterEventType("cyclic")
	static final class Cyclic {

		public Cyclic getSelf() {
			return this;
		}

	}

}
