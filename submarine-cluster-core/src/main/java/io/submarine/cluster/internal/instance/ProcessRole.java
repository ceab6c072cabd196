package io.submarine.cluster.internal.instance;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The role of this instance in a cluster, as resolved from the configuration at startup.
 *
 * @param cluster the name of the cluster
 * @param servers the server list, which is empty in database mode and for a
 * single-instance cluster
 * @param self the server address of this instance. It is {@code null} for a client, and
 * also for a single-instance cluster, which chooses a free port at startup
 * @param bindAddress the host that the server listens on, or {@code null} to use the host
 * of the server address
 * @param server whether this instance is a server
 * @param reason why this instance is a server or a client, for use in log messages
 * @param suspicious whether the role may be the result of a misconfiguration, in which
 * case it is logged as a warning
 */
public record ProcessRole(String cluster, List<ServerAddress> servers, @Nullable ServerAddress self,
		@Nullable String bindAddress, boolean server, String reason, boolean suspicious) {

	public ProcessRole {
		servers = List.copyOf(servers);
	}

	/**
	 * Returns whether this instance forms a single-instance cluster because no server
	 * addresses are configured.
	 */
	public boolean embedded() {
		return this.server && this.self == null;
	}

	public @Nullable String warning() {
		int count = this.servers.size();
		return (this.server && count > 0 && count % 2 == 0)
				? ("Cluster '%s' has %s servers, but it tolerates no more failures than a cluster of %s, "
						+ "because a majority of the servers must be running. Use an odd number of servers.")
					.formatted(this.cluster, count, count - 1)
				: null;
	}

}
