package io.submarine.cluster.internal.node;

import java.util.List;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The role of this process in a cluster.
 *
 * @param cluster the cluster's name
 * @param servers the listed servers; empty if the process is a cluster of its own
 * @param byName whether the one listed server is a DNS name, under which instances come
 * and go
 * @param self this process's address as a server; {@code null} for a client, and for a
 * cluster of its own, which gets a free port when it starts
 * @param bindAddress the host that a server listens on; {@code null} for that of its
 * address
 * @param server whether this process is a server
 * @param reason why it is a server or a client, for messages
 * @param suspicious whether the reason is logged as a warning
 */
public record ProcessRole(String cluster, List<ServerAddress> servers, boolean byName, @Nullable ServerAddress self,
		@Nullable String bindAddress, boolean server, String reason, boolean suspicious) {

	public ProcessRole {
		servers = List.copyOf(servers);
	}

	/** Whether this process is a cluster of its own. */
	public boolean embedded() {
		return this.server && this.servers.isEmpty();
	}

	/** The DNS name with the port of all instances; {@code null} with a server list. */
	public @Nullable ServerAddress name() {
		return this.byName ? this.servers.get(0) : null;
	}

	/** The line that the start logs. */
	public String describe(@Nullable ServerAddress address) {
		if (embedded()) {
			return "This process is cluster %s on its own, at %s: %s".formatted(this.cluster, address, this.reason);
		}
		if (this.byName) {
			return "%s of cluster %s (dns:%s): %s".formatted(this.server ? "Instance " + address : "Client",
					this.cluster, join(this.servers), this.reason);
		}
		return this.server
				? "Server %s of cluster %s (%s): %s".formatted(address, this.cluster, join(this.servers), this.reason)
				: "Client of cluster %s (%s): %s".formatted(this.cluster, join(this.servers), this.reason);
	}

	public @Nullable String warning() {
		int count = this.servers.size();
		return (this.server && count > 0 && count % 2 == 0)
				? "Cluster %s has %s servers and tolerates no more failures than with %s, because more than half of them must run. Use an odd number"
					.formatted(this.cluster, count, count - 1)
				: null;
	}

	private static String join(List<ServerAddress> servers) {
		return servers.stream().map(ServerAddress::toString).collect(Collectors.joining(", "));
	}

}
