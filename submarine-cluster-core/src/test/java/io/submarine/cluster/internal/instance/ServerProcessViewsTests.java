package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ServerProcessViewsTests {

	private ClusterView present = view(RaftRole.FOLLOWER, ClusterStatus.AVAILABLE);

	private static ClusterView view(RaftRole role, ClusterStatus status) {
		return new ClusterView("flock", "a:1", role, status, null, 1, 0, 0, List.of(), Duration.ZERO, null);
	}

	@Test
	void listenersReceiveTheClientsStatusChangesWhileTheLocalServerIsNotAVoter() {
		List<String> changes = new ArrayList<>();
		ServerProcessViews views = new ServerProcessViews(() -> this.present,
				(before, now) -> changes.add(before.status() + " > " + now.status()));
		ClusterView voting = this.present;
		ClusterView removed = view(RaftRole.CLIENT, ClusterStatus.UNAVAILABLE);
		views.clientChanged();
		this.present = view(RaftRole.CLIENT, ClusterStatus.AVAILABLE);
		views.serverChanged(voting, removed);
		this.present = view(RaftRole.CLIENT, ClusterStatus.READ_ONLY);
		views.clientChanged();
		this.present = voting;
		views.clientChanged();
		views.serverChanged(removed, voting);
		assertThat(changes).containsExactly("AVAILABLE > AVAILABLE", "AVAILABLE > READ_ONLY", "READ_ONLY > AVAILABLE");
	}

}
