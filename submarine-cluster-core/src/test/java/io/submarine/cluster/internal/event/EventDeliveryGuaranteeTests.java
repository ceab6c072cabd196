package io.submarine.cluster.internal.event;

import java.util.List;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.event.PublishedEvent;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventPublished;
import io.submarine.cluster.internal.client.feed.FeedCursor;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Verifies that a failure to publish is not reported as success, and that a client that
 * was offline receives the missed events in order.
 */
class EventDeliveryGuaranteeTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterEventTemplate events = TestListeners.publisher(this.client,
			ClusterEventPublisherContract.CODEC, "me");

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void failedPublishThrowsNotAppliedOrOutcomeUnknownToTheCaller() {
		RequestId request = new RequestId(3, 7);
		this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "no leader", null));
		this.client.failNext(() -> new OutcomeUnknownException("perhaps", request, null));
		assertThatNotApplied(Reason.NO_QUORUM).isThrownBy(() -> this.events.publish(new Text("1")));
		assertThatExceptionOfType(OutcomeUnknownException.class).isThrownBy(() -> this.events.publish(new Text("2")))
			.satisfies((unknown) -> assertThat(unknown.request()).isEqualTo(request));
		PublishedEvent third = this.events.publish(new Text("3"));
		try (ReadEvents read = new ReadEvents(this.client)) {
			assertThat(read.awaitOne().id()).isEqualTo(third.id());
		}
	}

	@Test
	void subscriberResumingFromACursorReceivesMissedEventsInOrder() {
		for (int i = 0; i < 10; i++) {
			this.events.publish(new Text("seen " + i));
		}
		FeedCursor away = FeedCursor.after(10);
		for (int i = 0; i < 500; i++) {
			this.events.publish(new Text("missed " + i));
		}
		try (ReadEvents read = new ReadEvents(this.client, away,
				FeedFilter.nothing().withEventsFor("python-1", "CLIENT"))) {
			List<EventPublished> missed = read.await(500);
			assertThat(missed).extracting(EventPublished::revision).isSorted().doesNotHaveDuplicates();
			assertThat(missed).first()
				.extracting((event) -> (Object) ClusterEventPublisherContract.CODEC.read(event).payload())
				.isEqualTo(new Text("missed 0"));
		}
	}

}
