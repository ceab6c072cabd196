package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.protocol.CommitNotice;

import static org.assertj.core.api.Assertions.assertThat;

class CommitNotifierTests {

	private final List<CommitNotice> sent = new ArrayList<>();

	private final CommitNotifier notifier = new CommitNotifier(ModelLog.id('a'), this.sent::add);

	@Test
	void onlyTheLastCommitOfASeriesIsAnnounced() {
		this.notifier.committed(3, 10);
		this.notifier.committed(3, 11);
		assertThat(this.sent).isEmpty();
		this.notifier.idle();
		assertThat(this.sent)
			.containsExactly(CommitNotice.newBuilder().setLeader("127.0.0.1:7000:1").setTerm(3).setIndex(11).build());
	}

	@Test
	void failedWriteAnnouncesNothing() {
		this.notifier.idle();
		this.notifier.committed(3, 10);
		this.notifier.idle();
		this.notifier.idle();
		assertThat(this.sent).hasSize(1);
	}

}
