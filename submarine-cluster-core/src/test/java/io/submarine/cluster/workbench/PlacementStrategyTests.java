package io.submarine.cluster.workbench;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.ClusterMember;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PlacementStrategyTests {

	@Test
	void leastProcessesRanksServersByRunningPlusStartingProcesses() {
		assertThat(rank(PlacementStrategy.leastProcesses(), load("a", 1, 2), load("b", 2, 0), load("c", 0, 2),
				load("d", 5, 0)))
			.containsExactly("b", "c", "a", "d");
	}

	private static List<String> rank(PlacementStrategy strategy, ServerLoad... loads) {
		return strategy.rank(List.of(loads)).stream().map((load) -> load.server().id()).toList();
	}

	private static ServerLoad load(String id, int running, int starting) {
		return new ServerLoad(server(id), running, starting, null);
	}

	private static ClusterMember server(String id) {
		return new ClusterMember(id, ClusterMember.Kind.SERVER, "c", id, 6060, null, ClusterMember.State.UP, 1,
				Instant.EPOCH, Map.of());
	}

}
