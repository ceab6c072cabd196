package io.submarine.sample.cluster;

import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * REST controller that returns this instance's local view of the cluster. It responds
 * even if the cluster has no quorum.
 */
@RestController
class ClusterController {

	@GetMapping("/api/cluster")
	ViewJson cluster(Cluster cluster) {
		return ViewJson.of(cluster.view());
	}

	/**
	 * The JSON representation of a {@link ClusterView}.
	 */
	record ViewJson(String cluster, String self, RaftRole role, ClusterStatus status, @Nullable String leader,
			long term, long revision, long appliedIndex, List<String> peers, long stalenessMillis,
			@Nullable String detail) {

		static ViewJson of(ClusterView view) {
			return new ViewJson(view.cluster(), view.self(), view.role(), view.status(),
					(view.leader() != null) ? view.leader().toString() : null, view.term(), view.revision(),
					view.appliedIndex(), view.servers().stream().map(ServerAddress::toString).toList(),
					view.staleness().toMillis(), view.detail());
		}

	}

}
