package io.submarine.cluster.internal.integration.cache;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.ClusterMember;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.member.MemberEvent;
import io.submarine.cluster.member.MemberEvent.Kind;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LostMembersTests {

	private final SimulatedScheduler scheduler = new SimulatedScheduler();

	private final List<String> cleared = new ArrayList<>();

	private final LostMembers members = new LostMembers(this.scheduler, () -> cleared("here"),
			() -> cleared("everywhere"));

	@Test
	void cachesAreClearedAtDoublingIntervalsUntilTheMemberReturns() {
		report(Kind.JOINED);
		report(Kind.LOST);
		this.scheduler.advance(Duration.ofSeconds(40));
		report(Kind.JOINED);
		this.scheduler.advance(Duration.ofDays(1));
		assertThat(this.cleared).containsExactly("here 0", "everywhere 5", "everywhere 15", "everywhere 35", "here 40");
	}

	@Test
	void memberThatNeverReturnsIsForgotten() {
		report(Kind.JOINED);
		report(Kind.LOST);
		this.scheduler.advance(Duration.ofDays(100));
		report(Kind.JOINED);
		assertThat(this.cleared).hasSize(19);
	}

	@Test
	void stopEndsTheClearing() {
		report(Kind.LOST);
		this.members.stop();
		this.scheduler.advance(Duration.ofMinutes(1));
		assertThat(this.cleared).containsExactly("here 0");
	}

	private void cleared(String where) {
		this.cleared.add(where + " " + this.scheduler.elapsed().toSeconds());
	}

	private void report(Kind kind) {
		this.members.onMember(new MemberEvent(kind, new ClusterMember("a", ClusterMember.Kind.CLIENT, "test",
				"localhost", 0, null, ClusterMember.State.UP, 1, Instant.EPOCH, Map.of()), 1));
	}

}
