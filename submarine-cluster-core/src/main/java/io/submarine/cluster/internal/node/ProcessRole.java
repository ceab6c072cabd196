package io.submarine.cluster.internal.node;

import java.util.List;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The role of this instance in a cluster, as resolved from the configuration at startup.
 *
 * @param cluster the name of the cluster
 * @param servers the configured server addresses, or an empty list if this instance forms
 * a single-instance cluster
 * @param dnsDiscovery whether DNS discovery is used, in which case {@code servers}
 * contains only the DNS name
 * @param self the server address of this instance. It is {@code null} for a client, and
 * also for a single-instance cluster, which chooses a free port at startup
 * @param bindAddress the host that the server listens on, or {@code null} to use the host
 * of the server address
 * @param server whether this instance is a server
 * @param reason why this instance is a server or a client, for use in log messages
 * @param suspicious whether the role may be the result of a misconfiguration, in which
 * case it is logged as a warning
 * @param database the name after {@code database:} in database mode, in which
 * {@code servers} contains only a placeholder, and otherwise {@code null}
 */
public record ProcessRole(String cluster, List<ServerAddress> servers, boolean dnsDiscovery,
		@Nullable ServerAddress self, @Nullable String bindAddress, boolean server, String reason, boolean suspicious,
		@Nullable String database) {

	public ProcessRole {
		servers = List.copyOf(servers);
	}

	/**
	 * Creates a role for any mode other than database mode.
	 */
	public ProcessRole(String cluster, List<ServerAddress> servers, boolean dnsDiscovery, @Nullable ServerAddress self,
			@Nullable String bindAddress, boolean server, String reason, boolean suspicious) {
		this(cluster, servers, dnsDiscovery, self, bindAddress, server, reason, suspicious, null);
	}

	public ProcessRole withSelf(ServerAddress address) {
		return new ProcessRole(this.cluster, this.servers, this.dnsDiscovery, address, this.bindAddress, this.server,
				this.reason, this.suspicious, this.database);
	}

	/**
	 * Returns whether the servers are found at run time, through DNS or a database.
	 */
	public boolean discovers() {
		return this.dnsDiscovery || this.database != null;
	}

	/**
	 * Returns whether this instance forms a single-instance cluster because no server
	 * addresses are configured.
	 */
	public boolean embedded() {
		return this.server && this.servers.isEmpty();
	}

	/**
	 * Returns the DNS name together with the port that all instances use, or {@code null}
	 * if DNS discovery is not used.
	 */
	public @Nullable ServerAddress name() {
		return this.dnsDiscovery ? this.servers.get(0) : null;
	}

	/**
	 * Returns the description of this role that is logged at startup.
	 */
	public String describe(@Nullable ServerAddress address) {
		if (embedded()) {
			return "This instance runs cluster '%s' as a single-instance cluster at %s: %s".formatted(this.cluster,
					address, this.reason);
		}
		if (discovers()) {
			return "This instance %s cluster '%s' (%s): %s".formatted(
					this.server ? "has the address " + address + " in" : "is a client of", this.cluster,
					this.dnsDiscovery ? "DNS discovery with dns:" + join(this.servers)
							: "database mode with database:" + this.database,
					this.reason);
		}
		return this.server
				? "This instance is server %s of cluster '%s' (server list %s): %s".formatted(address, this.cluster,
						join(this.servers), this.reason)
				: "This instance is a client of cluster '%s' (server list %s): %s".formatted(this.cluster,
						join(this.servers), this.reason);
	}

	public @Nullable String warning() {
		int count = this.servers.size();
		return (this.server && count > 0 && count % 2 == 0)
				? ("Cluster '%s' has %s servers, but it tolerates no more failures than a cluster of %s, "
						+ "because a majority of the servers must be running. Use an odd number of servers.")
					.formatted(this.cluster, count, count - 1)
				: null;
	}

	private static String join(List<ServerAddress> servers) {
		return servers.stream().map(ServerAddress::toString).collect(Collectors.joining(", "));
	}

}
