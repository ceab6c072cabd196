package io.submarine.cluster.internal.actuator.endpoint;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.internal.instance.ClusterParts;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.InputStreamResource;

/**
 * {@link WebEndpoint @WebEndpoint} for downloading a {@link ClusterServer#backup backup}.
 * A backup contains all stored values, so the endpoint is disabled unless you set
 * {@code management.endpoint.clusterbackup.access=read-only}. The backup is streamed as
 * it is created, without a temporary file.
 */
@WebEndpoint(id = "clusterbackup", defaultAccess = Access.NONE)
public class ClusterBackupEndpoint {

	private final Map<String, ClusterParts> clusters = new LinkedHashMap<>();

	private final EndpointAccess access;

	public ClusterBackupEndpoint(Collection<ClusterParts> clusters, EndpointAccess access) {
		this.access = access;
		clusters.forEach((parts) -> this.clusters.put(parts.cluster().name(), parts));
	}

	/**
	 * Downloads a backup.
	 * @param user the caller
	 * @param cluster the name of the cluster
	 * @param consistency {@code linearizable} (the default) or {@code local}. A local
	 * backup does not need a quorum, but may be missing acknowledged writes.
	 * @return the backup, or problem details with status 400, 403, 404, 409 or 503
	 */
	@ReadOperation(produces = "application/octet-stream")
	public WebEndpointResponse<Object> backup(SecurityContext user, @Selector String cluster,
			@Nullable String consistency) {
		return ClusterEndpointWebExtension.respond(this.access, user, () -> {
			Requests.checkLengths(consistency);
			boolean local = "local".equalsIgnoreCase(consistency);
			if (!local && consistency != null && !"linearizable".equalsIgnoreCase(consistency)) {
				throw new EndpointProblemException(400,
						"The parameter 'consistency' is '%s', but must be 'linearizable' or 'local'."
							.formatted(consistency));
			}
			MonitoredServer server = Requests.server(Requests.cluster(this.clusters, cluster));
			return new InputStreamResource(server.openBackup(local));
		});
	}

}
