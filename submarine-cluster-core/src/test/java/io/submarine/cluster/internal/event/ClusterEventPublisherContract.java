package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.member.Registrations;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.metadata.Watch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the guarantees of the event publisher. Each subclass supplies a different kind of
 * cluster.
 */
abstract class ClusterEventPublisherContract {

	static final Duration TIMEOUT = Duration.ofSeconds(60);

	static final ClusterEventCodec CODEC = TestListeners.codec(NoteRenamed.class, Text.class);

	private static final NoteRenamed RENAMED = new NoteRenamed("7", "Shopping");

	private ClusterEventTemplate events;

	private FeedCursor begin;

	/**
	 * Returns a client of the cluster under test, which may contain events from other
	 * tests.
	 */
	abstract ClusterClient client();

	@BeforeEach
	void create() {
		this.events = TestListeners.publisher(client(), CODEC, "me");
		this.begin = FeedCursor.after(this.events.publish(new Text("begin")).revision());
	}

	private ReadEvents read() {
		return new ReadEvents(client(), this.begin, FeedFilter.nothing().withEvents());
	}

	@Test
	void publishedEventIsInTheFeedAtItsRevision() {
		PublishedEvent published = this.events.publish(RENAMED);
		try (ReadEvents read = read()) {
			EventPublished event = read.awaitOne();
			assertThat(event.id()).isEqualTo(published.id());
			assertThat(event.revision()).isEqualTo(published.revision());
			assertThat(event.origin()).isEqualTo("me");
			assertThat(event.target()).isEmpty();
			assertThat(event.event().getTargetKind()).isEmpty();
			assertThat(CODEC.read(event).payload()).isEqualTo(RENAMED);
		}
	}

	@Test
	void eventsPublishedByOneThreadKeepTheirOrderAndHaveUniqueIds() {
		List<PublishedEvent> published = IntStream.range(0, 50)
			.mapToObj((number) -> this.events.publish(new Text("text " + number)))
			.toList();
		assertThat(published).extracting(PublishedEvent::id).doesNotHaveDuplicates();
		try (ReadEvents read = read()) {
			assertThat(read.await(50)).extracting((event) -> new PublishedEvent(event.id(), event.revision()))
				.isEqualTo(published);
			assertThat(read.await(50)).isSortedAccordingTo((a, b) -> Long.compare(a.revision(), b.revision()));
		}
	}

	@Test
	void subscriberReceivesOnlyBroadcastsAndEventsAddressedToIt() {
		new Registrations(client()).joinInterpreter("subscriber");
		new Registrations(client()).joinInterpreter("somebody");
		ClusterEventPublisher subscriber = TestListeners.publisher(client(), CODEC, "subscriber");
		List<String> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = subscriber.subscribe(Text.class, (event) -> seen.add(event.payload().text()))) {
			this.events.send("somebody", new Text("to somebody"));
			this.events.publish(RENAMED);
			this.events.send("subscriber", new Text("to the subscriber"));
			long last = this.events.publish(new Text("to all")).revision();
			await().atMost(TIMEOUT).until(() -> watch.revision() >= last);
		}
		assertThat(seen).containsExactly("to the subscriber", "to all");
	}

	@Test
	void eventSentToOneMemberIsDeliveredOnlyToThatMember() {
		Registrations members = new Registrations(client());
		members.joinInterpreter("python-1");
		members.joinServer("10.0.0.1:6060");
		this.events.send("python-1", new Text("to the interpreter"));
		this.events.send("10.0.0.1:6060", new Text("to the server"));
		this.events.publish(new Text("to all"));
		assertThat(textsFor("python-1", "CLIENT", 2)).containsExactly("to the interpreter", "to all");
		assertThat(textsFor("10.0.0.1:6060", "SERVER", 2)).containsExactly("to the server", "to all");
		assertThat(textsFor("10.0.0.2:6060", "SERVER", 1)).containsExactly("to all");
	}

	private List<String> textsFor(String member, String kind, int count) {
		try (ReadEvents read = new ReadEvents(client(), this.begin, FeedFilter.nothing().withEventsFor(member, kind))) {
			return read.await(count).stream().map((event) -> ((Text) CODEC.read(event).payload()).text()).toList();
		}
	}

	@Test
	void eventSentToAnUnknownMemberIsRejected() {
		assertThatNotApplied(Reason.MEMBER_NOT_FOUND).isThrownBy(() -> this.events.send("nobody", new Text("x")))
			.withMessageMatching(
					"publish 'text' [0-9a-f-]{36} was not applied: the target 'nobody' is not a member of the cluster[.]");
		long lease = new Registrations(client()).joinInterpreter("gone");
		new Registrations(client()).leave(lease);
		assertThatNotApplied(Reason.MEMBER_NOT_FOUND).isThrownBy(() -> this.events.send("gone", new Text("x")));
		assertOnlyEventIs(this.events.publish(new Text("after")));
	}

	@Test
	void preEncodedEventKeepsItsIdAndHeaders() {
		EventMessage message = messageWithHeaders(Map.of("a", "b"));
		assertThat(this.events.publish(message).id()).isEqualTo(message.id());
		try (ReadEvents read = read()) {
			assertThat(read.awaitOne().headers()).containsExactly(Map.entry("a", "b"));
		}
	}

	@Test
	void payloadWithoutClusterEventTypeIsRejectedAndNotPublished() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.events.publish(new Object()))
			.withMessageContainingAll("java.lang.Object", "@ClusterEventType");
		assertOnlyEventIs(this.events.publish(new Text("after")));
	}

	@Test
	void oversizedPayloadOrHeadersAreRejectedWithTheLimitInTheMessage() {
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.events.publish(new Text("x".repeat(70_000))))
			.withMessageContainingAll("payload", "70011", "65536", "submarine.cluster.metadata.max-value-size");
		assertThatNotApplied(Reason.LIMIT_EXCEEDED)
			.isThrownBy(() -> this.events.publish(messageWithHeaders(Map.of("h", "x".repeat(17_000)))))
			.withMessageContaining("headers and other metadata")
			.withMessageContaining("exceeds the limit of 16384 bytes");
		assertOnlyEventIs(this.events.publish(new Text("after")));
	}

	@Test
	void hugeEventOrTargetIsRejectedWithTheLimitThatApplies() {
		String huge = "x".repeat(12 << 20);
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.events.publish(new Text(huge)))
			.withMessageContaining("submarine.cluster.metadata.max-value-size");
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.events.send(huge, new Text("a")))
			.withMessageContaining("cannot be longer than 512 bytes");
	}

	@Test
	void sendRejectsAnEmptyMemberId() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.events.send("", new Text("x")));
	}

	private EventMessage messageWithHeaders(Map<String, String> headers) {
		Event plain = client().eventEncoder().encode(new Text("x"), "").getEvent();
		return new EventMessage(plain.getId(), plain.getType(), plain.getOrigin(), plain.getPayload(),
				plain.getTarget(), headers);
	}

	private void assertOnlyEventIs(PublishedEvent last) {
		try (ReadEvents read = read()) {
			assertThat(read.await(1)).singleElement().extracting(EventPublished::id).isEqualTo(last.id());
		}
	}

}
