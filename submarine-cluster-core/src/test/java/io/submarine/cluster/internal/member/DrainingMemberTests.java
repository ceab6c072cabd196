package io.submarine.cluster.internal.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.MemberChange;
import io.submarine.cluster.member.MemberEvent;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the states and events of a drained member. */
class DrainingMemberTests {

	private static final MemberRecord UP = MemberRecord.client("a").build(Map.of());

	private static final MemberRecord DRAINING = Draining.mark(UP);

	private final List<String> events = new ArrayList<>();

	private final MemberTable joined = MemberTable.empty("test").after(List.of(put(UP)), (event) -> {
	});

	@Test
	void memberIsDrainingAgainWhenItsHeartbeatsResume() {
		this.joined.after(List.of(put(DRAINING), change(MemberChange.Kind.SUSPECT), put(DRAINING),
				change(MemberChange.Kind.RECOVERED), put(UP)), this::add);
		assertThat(this.events).containsExactly("CHANGED DRAINING", "SUSPECT SUSPECT", "CHANGED SUSPECT",
				"RECOVERED DRAINING", "CHANGED UP");
	}

	@Test
	void drainDuringAGapIsNotReportedAsMissedHeartbeats() {
		MemberTable drained = this.joined.after(List.of(put(DRAINING)), (event) -> {
		});
		MemberTable.difference(this.joined, drained, this::add);
		MemberTable.difference(drained, this.joined, this::add);
		assertThat(this.events).containsExactly("CHANGED DRAINING", "CHANGED UP");
	}

	private void add(MemberEvent event) {
		this.events.add(event.kind() + " " + event.member().state());
	}

	private static FeedItem put(MemberRecord record) {
		return FeedItem.newBuilder()
			.setPut(Entry.newBuilder().setKey(record.key()).setValue(record.json()).setLeaseId(1))
			.build();
	}

	private static FeedItem change(MemberChange.Kind kind) {
		return FeedItem.newBuilder()
			.setMember(MemberChange.newBuilder().setKey(UP.key()).setKind(kind).setLeaseId(1))
			.build();
	}

}
