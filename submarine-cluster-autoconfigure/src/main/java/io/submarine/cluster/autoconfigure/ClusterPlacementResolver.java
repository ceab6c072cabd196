package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.internal.server.storage.StoredServer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this process is a server, and which one. A server that has left the
 * list is recognized by its files. It must run until the cluster has removed it, or the
 * quorum could be lost.
 */
final class ClusterPlacementResolver {

	private final ClusterName name;

	private final LocalAddresses local;

	private final @Nullable Path dataDir;

	ClusterPlacementResolver(ClusterName name, LocalAddresses local, @Nullable Path dataDir) {
		this.name = name;
		this.local = local;
		this.dataDir = dataDir;
	}

	ClusterPlacement resolve(List<ServerAddress> servers, Role role, @Nullable String self) {
		if (servers.isEmpty()) {
			return alone(role);
		}
		if (role == Role.CLIENT) {
			return client(servers, "%s is 'client'".formatted(this.name.property("role")));
		}
		List<StoredServer> stored = ServerDirectory.stored(this.name.cluster(), this.dataDir);
		return (self != null) ? named(servers, role, ServerAddresses.parse(this.name.property("self"), self), stored)
				: search(servers, role, stored);
	}

	private ClusterPlacement search(List<ServerAddress> servers, Role role, List<StoredServer> stored) {
		List<ServerAddress> candidates = servers.stream()
			.filter((server) -> this.local.isLocal(server.host()))
			.toList();
		// Other processes of this machine use the default directories, too.
		if (candidates.isEmpty() || this.dataDir != null) {
			List<StoredServer> left = stored.stream()
				.filter((server) -> hasLeft(server, servers) && this.local.isLocal(server.address().host()))
				.toList();
			if (left.size() > 1) {
				throw severalHaveLeft(left);
			}
			if (left.size() == 1) {
				return leaving(servers, left.get(0));
			}
		}
		if (candidates.size() == 1) {
			return server(servers, candidates.get(0),
					"%s is the only listed address of this machine".formatted(candidates.get(0)));
		}
		if (role == Role.SERVER) {
			throw candidates.isEmpty() ? noneIsLocal(servers) : severalAreLocal(candidates);
		}
		return client(servers,
				candidates.isEmpty()
						? "none of %s is an address of this machine (%s)".formatted(join(servers), localAddresses())
						: "%s are all addresses of this machine; to make this process a server, set %s to its address"
							.formatted(join(candidates), this.name.property("self")));
	}

	private ClusterPlacement alone(Role role) {
		if (role == Role.CLIENT) {
			throw new ClusterStartException(
					"%s is 'client', but %s names no server".formatted(this.name.property("role"),
							this.name.addressProperty()),
					"Set %s to the addresses of the servers, such as '10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060'."
						.formatted(this.name.addressProperty()));
		}
		return new ClusterPlacement(this.name.cluster(), List.of(), null, true,
				"%s is not set".formatted(this.name.addressProperty()), false);
	}

	private ClusterPlacement named(List<ServerAddress> servers, Role role, ServerAddress self,
			List<StoredServer> stored) {
		if (servers.contains(self)) {
			return server(servers, self, "%s is set".formatted(this.name.property("self")));
		}
		for (StoredServer server : stored) {
			if (server.address().equals(self)) {
				return leaving(servers, server);
			}
		}
		String problem = "%s is %s, which is not in %s".formatted(this.name.property("self"), self,
				this.name.addressProperty());
		if (role == Role.SERVER) {
			throw new ClusterStartException("%s (%s)".formatted(problem, join(servers)),
					"Set it to one of the listed addresses, with its port, or add it to the list of every server.");
		}
		return new ClusterPlacement(this.name.cluster(), servers, null, false,
				problem + ". To make this process a server, add it to the list of every server", true);
	}

	/**
	 * A single server cannot leave: it has a new address. A default directory that knows
	 * none of the listed servers belongs to another cluster.
	 */
	private boolean hasLeft(StoredServer server, List<ServerAddress> servers) {
		return !servers.contains(server.address()) && !server.wasAlone()
				&& (this.dataDir != null || !Collections.disjoint(server.voters(), servers));
	}

	private ClusterPlacement leaving(List<ServerAddress> servers, StoredServer server) {
		return server(servers, server.address(),
				"it is not listed, but has data in %s. It votes until the cluster has removed it, and is a client afterwards"
					.formatted(server.directory()));
	}

	private ClusterStartException severalHaveLeft(List<StoredServer> left) {
		return new ClusterStartException(
				"Several servers of this machine are no longer in %s, and may still vote: %s"
					.formatted(this.name.addressProperty(), join(left.stream().map(StoredServer::address).toList())),
				"Set %s to the address that this process had, or set %s=client. If the cluster has removed them, delete %s."
					.formatted(this.name.property("self"), this.name.property("role"),
							join(left.stream().map(StoredServer::directory).toList())));
	}

	private ClusterStartException noneIsLocal(List<ServerAddress> servers) {
		return new ClusterStartException(
				"%s is 'server', but no address in %s (%s) is one of this machine (%s)".formatted(
						this.name.property("role"), this.name.addressProperty(), join(servers), localAddresses()),
				("List an address of this machine in %s. If other members reach it by another address, set %s to that "
						+ "address, and %s to the one to listen on. To make it a client, set %s=client.")
					.formatted(this.name.addressProperty(), this.name.property("self"),
							this.name.property("bind-address"), this.name.property("role")));
	}

	private ClusterStartException severalAreLocal(List<ServerAddress> candidates) {
		return new ClusterStartException(
				"%s is 'server', but several addresses in %s belong to this machine: %s"
					.formatted(this.name.property("role"), this.name.addressProperty(), join(candidates)),
				"Set %s to the address of this process, for example %s.".formatted(this.name.property("self"),
						candidates.get(0)));
	}

	private ClusterPlacement server(List<ServerAddress> servers, ServerAddress self, String reason) {
		return new ClusterPlacement(this.name.cluster(), servers, self, true, reason, false);
	}

	private ClusterPlacement client(List<ServerAddress> servers, String reason) {
		return new ClusterPlacement(this.name.cluster(), servers, null, false, reason, false);
	}

	private String localAddresses() {
		return String.join(", ", this.local.describe());
	}

	private static String join(List<?> items) {
		return items.stream().map(Object::toString).collect(Collectors.joining(", "));
	}

}
