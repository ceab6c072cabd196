package io.submarine.cluster.internal.endpoint;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.internal.node.ClusterParts;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.InputStreamResource;

/**
 * {@link WebEndpoint @WebEndpoint} that downloads a {@link ClusterServer#backup backup}.
 * A backup has all values, so the endpoint is disabled unless
 * {@code management.endpoint.clusterbackup.access=read-only}. The backup is made while it
 * is sent, and needs no temporary file.
 */
@WebEndpoint(id = "clusterbackup", defaultAccess = Access.NONE)
public class ClusterBackupEndpoint {

	private final Map<String, ClusterParts> clusters = new LinkedHashMap<>();

	public ClusterBackupEndpoint(Collection<ClusterParts> clusters) {
		clusters.forEach((parts) -> this.clusters.put(parts.cluster().name(), parts));
	}

	/**
	 * Downloads a backup.
	 * @param cluster the name of the cluster
	 * @param consistency {@code linearizable} by default; {@code local} needs no quorum,
	 * but may lack acknowledged changes
	 * @return the backup; 400, 404, 409 or 503 with the reason
	 */
	@ReadOperation(produces = "application/octet-stream")
	public WebEndpointResponse<Object> backup(@Selector String cluster, @Nullable String consistency) {
		return ClusterEndpointWebExtension.answer(() -> {
			boolean local = "local".equalsIgnoreCase(consistency);
			if (!local && consistency != null && !"linearizable".equalsIgnoreCase(consistency)) {
				throw new EndpointProblemException(400,
						"consistency is '%s', must be 'linearizable' or 'local'".formatted(consistency));
			}
			MonitoredServer server = ClusterEndpoint.server(ClusterEndpoint.cluster(this.clusters, cluster));
			return new InputStreamResource(server.openBackup(local));
		});
	}

}
