package io.submarine.cluster.internal.client.feed;

import io.submarine.cluster.internal.protocol.FeedRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FeedFilterTests {

	@Test
	void emptyFilterRequestsNoEntriesEventsOrMemberChanges() {
		assertThat(FeedFilter.nothing().request(FeedCursor.from(3)))
			.isEqualTo(FeedRequest.newBuilder().setFromRevision(3).build());
	}

	@Test
	void chainedSelectionsAreCombinedInOneRequest() {
		FeedRequest request = FeedFilter.nothing()
			.withEntries("a/", "b/")
			.withEventsFor("a:1", "SERVER")
			.withMemberChanges()
			.request(FeedCursor.from(7));
		assertThat(request).isEqualTo(FeedRequest.newBuilder()
			.setFromRevision(7)
			.addPrefixes("a/")
			.addPrefixes("b/")
			.setEvents(true)
			.setMemberId("a:1")
			.setMemberKind("SERVER")
			.setMemberChanges(true)
			.build());
	}

	@Test
	void selectingAllEventsClearsAnEarlierMemberFilter() {
		FeedRequest request = FeedFilter.nothing()
			.withEventsFor("a:1", "SERVER")
			.withEvents()
			.request(FeedCursor.from(7));
		assertThat(request.getEvents()).isTrue();
		assertThat(request.getMemberId()).isEmpty();
	}

}
