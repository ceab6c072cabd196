package io.submarine.cluster.internal.member;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.submarine.cluster.member.MemberEvent;
import org.awaitility.Awaitility;

import static org.assertj.core.api.Assertions.assertThat;

/** Records the events that it receives, as {@code JOINED a}. */
final class RecordingListener implements Consumer<MemberEvent> {

	private final List<MemberEvent> events = new CopyOnWriteArrayList<>();

	@Override
	public void accept(MemberEvent event) {
		this.events.add(event);
	}

	List<MemberEvent> events() {
		return this.events;
	}

	List<String> received() {
		return this.events.stream().map((event) -> event.kind() + " " + event.member().id()).toList();
	}

	void awaitReceived(String... expected) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(received()).containsExactly(expected));
	}

	/**
	 * Skips the given number of events, and waits for the expected events in any order.
	 */
	void awaitReceivedLast(int first, String... expected) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(received().stream().skip(first)).containsExactlyInAnyOrder(expected));
	}

}
