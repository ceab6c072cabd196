package io.submarine.cluster.internal.member;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ClusterMember.State;
import io.submarine.cluster.internal.protocol.MemberKeys;
import io.submarine.cluster.member.MemberEvent;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MemberEventQueueTests {

	private final List<Runnable> tasks = new ArrayList<>();

	private final RecordingListener listener = new RecordingListener();

	private MemberTable table = MemberTable.empty("c");

	private final MemberEventQueue queue = new MemberEventQueue(this.listener, this.tasks::add, this.table);

	/** Registers a member with a record, and adds the event. */
	private void put(String id, int number, MemberEvent.Kind kind) {
		String key = MemberKeys.CLIENTS + id;
		long revision = this.table.revision() + 1;
		MemberTable.Known member = MemberTable.Known.of("c", key, ByteString.copyFromUtf8("{\"n\":" + number + "}"),
				id.hashCode(), Instant.EPOCH, State.UP);
		this.table = new MemberTable("c", this.table.members().plus(key, member), revision);
		this.queue.add(this.table, List.of(new MemberEvent(kind, member.member(), revision)));
		this.queue.deliver();
	}

	private void run() {
		while (!this.tasks.isEmpty()) {
			this.tasks.remove(0).run();
		}
	}

	@Test
	void eventsAreReportedOneByOneInOrder() {
		this.queue.deliver();
		run();
		put("a", 1, MemberEvent.Kind.JOINED);
		put("a", 2, MemberEvent.Kind.CHANGED);
		put("b", 1, MemberEvent.Kind.JOINED);
		run();
		assertThat(this.listener.received()).containsExactly("JOINED a", "CHANGED a", "JOINED b");
	}

	@Test
	void listenerReceivesOnlyTheNetChangesWhenItsQueueOverflows() {
		this.queue.deliver();
		run();
		put("a", 1, MemberEvent.Kind.JOINED);
		run();
		put("b", 0, MemberEvent.Kind.JOINED);
		for (int i = 1; i <= MemberEventQueue.LIMIT; i++) {
			put("b", i, MemberEvent.Kind.CHANGED);
		}
		put("a", 2, MemberEvent.Kind.CHANGED);
		run();
		assertThat(this.listener.received()).containsExactly("JOINED a", "CHANGED a", "JOINED b");
		put("a", 3, MemberEvent.Kind.CHANGED);
		run();
		assertThat(this.listener.received()).hasSize(4).endsWith("CHANGED a");
	}

	@Test
	void pendingEventsAreDiscardedWhenTheQueueIsClosed() {
		put("a", 1, MemberEvent.Kind.JOINED);
		this.queue.close();
		run();
		assertThat(this.listener.events()).isEmpty();
	}

}
