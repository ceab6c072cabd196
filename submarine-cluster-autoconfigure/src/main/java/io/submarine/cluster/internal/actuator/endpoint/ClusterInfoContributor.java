package io.submarine.cluster.internal.actuator.endpoint;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;

import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/**
 * {@link InfoContributor} that lists the clusters of this instance and whether the
 * instance is a server or a client in each. The current state of a cluster is reported by
 * {@link ClusterEndpoint} and the health indicator instead.
 */
public class ClusterInfoContributor implements InfoContributor {

	private final List<Cluster> clusters;

	public ClusterInfoContributor(Collection<? extends Cluster> clusters) {
		this.clusters = List.copyOf(clusters);
	}

	@Override
	public void contribute(Info.Builder builder) {
		Map<String, Object> details = new LinkedHashMap<>();
		this.clusters.forEach((cluster) -> details.put(cluster.name(), describe(cluster.view())));
		builder.withDetail("submarineCluster", details);
	}

	private static Map<String, Object> describe(ClusterView view) {
		Map<String, Object> details = new LinkedHashMap<>();
		details.put("self", view.self());
		details.put("kind", (view.role() == RaftRole.CLIENT) ? "CLIENT" : "SERVER");
		details.put("servers", view.servers().stream().map(ServerAddress::toString).toList());
		return details;
	}

}
