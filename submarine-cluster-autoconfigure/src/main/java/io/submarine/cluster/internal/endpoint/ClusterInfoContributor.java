package io.submarine.cluster.internal.endpoint;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterRole;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;

import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/**
 * {@link InfoContributor} for the clusters of this process and its role in them.
 * {@link ClusterEndpoint} and health show their state.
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
		details.put("kind", (view.role() == ClusterRole.CLIENT) ? "CLIENT" : "SERVER");
		details.put("servers", view.peers().stream().map(ServerAddress::toString).toList());
		return details;
	}

}
