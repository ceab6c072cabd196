package io.submarine.cluster.internal.client.feed;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Event;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Header;
import io.submarine.cluster.internal.protocol.MemberChange;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EventPublishedTests {

	private static final Instant TIME = Instant.ofEpochMilli(1_000);

	@Test
	void decodedEventContainsAllPublishedFields() {
		EventPublished event = EventPublished.of(FeedItem.newBuilder()
			.setRevision(9)
			.setTimeMillis(TIME.toEpochMilli())
			.setEvent(Event.newBuilder()
				.setId("e-1")
				.setType("NEW_NOTE")
				.setOrigin("a:1")
				.setTarget("b:1")
				.setTargetKind("SERVER")
				.setPayload(ByteString.copyFromUtf8("{}"))
				.addHeaders(Header.newBuilder().setName("trace").setValue("1")))
			.build());
		assertThat(event.revision()).isEqualTo(9);
		assertThat(event.time()).isEqualTo(TIME);
		assertThat(event.id()).isEqualTo("e-1");
		assertThat(event.type()).isEqualTo("NEW_NOTE");
		assertThat(event.origin()).isEqualTo("a:1");
		assertThat(event.target()).isEqualTo("b:1");
		assertThat(event.event().getTargetKind()).isEqualTo("SERVER");
		assertThat(event.payload()).asString().isEqualTo("{}");
		assertThat(event.headers()).isEqualTo(Map.of("trace", "1"));
		assertThat(event).hasToString("9 EVENT NEW_NOTE e-1 from 'a:1'");
	}

}
