package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.instance.QuorumWait;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.server.StoredServer;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.LogLimiter;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.StringUtils;

/**
 * Determines whether this instance is a server or a client and, for a server, which
 * address in the server list it has. {@link DatabaseRoleResolver} handles database mode.
 * <p>
 * A server that has been removed from the server list is recognized by its data directory
 * and still starts as a server. It must keep voting until the cluster has removed it from
 * the Raft configuration, because the cluster could otherwise lose its quorum.
 */
final class ServerListRoleResolver {

	private static final Logger log = Loggers.get(ServerListRoleResolver.class);

	private static final Duration LOOK_UP_INTERVAL = Duration.ofMillis(200);

	private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

	private final ClusterName name;

	private final LocalAddresses local;

	private final @Nullable Path dataDir;

	private final @Nullable String bindAddress;

	private final Duration nameTimeout;

	/**
	 * The servers whose data was found in the configured data directory or in the default
	 * directories.
	 */
	private List<StoredServer> stored = List.of();

	ServerListRoleResolver(ClusterName name, LocalAddresses local, @Nullable Path dataDir, @Nullable String bindAddress,
			Duration nameTimeout) {
		this.name = name;
		this.local = local;
		this.dataDir = dataDir;
		this.bindAddress = bindAddress;
		this.nameTimeout = nameTimeout;
	}

	ProcessRole resolve(List<ServerAddress> servers, Role role, @Nullable String self) {
		if (servers.isEmpty()) {
			return alone(role, self);
		}
		if (role == Role.CLIENT) {
			return client(servers, "%s is 'client'".formatted(this.name.property("role")));
		}
		this.stored = DataDirectoryChoice.stored(this.name.cluster(), this.dataDir);
		ProcessRole processRole = (self != null)
				? named(servers, role, ServerAddresses.parse(this.name.property("self"), self)) : search(servers, role);
		if (processRole.self() != null) {
			checkOneMachine(processRole.self(), self != null && servers.size() > 1);
		}
		return processRole;
	}

	/**
	 * Checks that the server's host name does not also resolve to other machines.
	 * Otherwise, each of those machines would consider itself to be this server.
	 * @param self the address of this server
	 * @param chosen whether the user selected the address from a list of several servers
	 * with the {@code self} property. In that case we only log a warning, because the
	 * name may temporarily resolve to both the old and the new IP address of a pod, and
	 * the server cannot bootstrap a second cluster alone.
	 */
	private void checkOneMachine(ServerAddress self, boolean chosen) {
		List<String> shared = this.local.sharedAddresses(self.host());
		if (shared.isEmpty()) {
			return;
		}
		String problem = ("The host name %s in %s resolves to several machines (%s), but each entry in a server "
				+ "list must identify exactly one server.")
			.formatted(self.host(), this.name.addressProperty(), join(shared));
		if (!chosen) {
			throw new ClusterStartException(problem,
					("If the name refers to interchangeable instances, as in a Kubernetes Deployment, use "
							+ "database mode by setting %1$s=database:<name>. Otherwise, list each server with its own host "
							+ "name or IP address in %1$s, and set %2$s=client on all other instances. To keep the "
							+ "data of an existing server under its new name, set %3$s.")
						.formatted(this.name.addressProperty(), this.name.property("role"),
								this.name.property("restore-from")));
		}
		log.warn(problem);
	}

	private ProcessRole search(List<ServerAddress> servers, Role role) {
		List<String> unknown = awaitOwnName(servers, role);
		List<ServerAddress> candidates = servers.stream()
			.filter((server) -> this.local.isLocal(server.host()))
			.toList();
		// The default directories are shared with other instances on this machine. If a
		// listed address is local, only an explicitly configured data directory proves
		// that the stored data belongs to this instance.
		if (candidates.isEmpty() || this.dataDir != null) {
			List<StoredServer> left = this.stored.stream()
				.filter((server) -> hasLeft(server, servers) && this.local.isLocal(server.address().host()))
				.toList();
			if (left.size() > 1) {
				throw severalHaveLeft(left);
			}
			if (left.size() == 1) {
				if (candidates.size() == 1) {
					log.warn("This instance is starting as server {} instead of the listed server {}, because its "
							+ "data directory belongs to the former address. To change the address of a server in a "
							+ "cluster with several servers, treat it as a machine replacement and start the server at "
							+ "the new address with an empty data directory.", left.get(0).address(),
							candidates.get(0));
				}
				return leaving(servers, left.get(0));
			}
		}
		if (candidates.size() == 1) {
			return server(servers, candidates.get(0),
					"%s is the only listed address that belongs to this machine".formatted(candidates.get(0)));
		}
		if (candidates.isEmpty() && !unknown.isEmpty()) {
			if (role == Role.SERVER) {
				throw stillUnknown(unknown);
			}
			return suspiciousClient(servers,
					("no listed address belongs to this machine (%s), but these host names cannot be "
							+ "resolved: %s. If one of them later resolves to this machine, this instance exits so "
							+ "that it can be restarted as a server. To start it as that server now, set %s")
						.formatted(localAddresses(), join(unknown), this.name.property("self")));
		}
		if (role == Role.SERVER) {
			throw candidates.isEmpty() ? noneIsLocal(servers) : severalAreLocal(candidates);
		}
		if (this.dataDir != null && !this.stored.isEmpty() && servers.contains(this.stored.get(0).address())) {
			StoredServer own = this.stored.get(0);
			return suspiciousClient(servers,
					("the directory %s contains the data of server %s, but that address cannot be matched "
							+ "unambiguously to this machine (%s). To run this instance as that server, correct %s or "
							+ "set %s")
						.formatted(own.directory(), own.address(), localAddresses(), this.name.addressProperty(),
								this.name.property("self")));
		}
		if (!candidates.isEmpty()) {
			return suspiciousClient(servers,
					("several listed addresses belong to this machine. To make this instance a server, set %s "
							+ "to its address, such as %s. If it should be a client, set %s=client")
						.formatted(this.name.property("self"), candidates.get(0), this.name.property("role")));
		}
		return client(servers, "none of the listed addresses (%s) belongs to this machine (%s)".formatted(join(servers),
				localAddresses()));
	}

	/**
	 * Waits for unresolved host names, because one of them may turn out to belong to this
	 * machine. The wait is skipped if nothing suggests that this instance is a server and
	 * at least one other server can already be resolved.
	 * @return the host names that still cannot be resolved, or an empty list if a host
	 * name of this machine was found
	 */
	private List<String> awaitOwnName(List<ServerAddress> servers, Role role) {
		List<ServerAddress> own = this.stored.stream()
			.filter((server) -> servers.contains(server.address()) || hasLeft(server, servers))
			.map(StoredServer::address)
			.toList();
		List<String> hosts = Stream.concat(servers.stream(), own.stream()).map(ServerAddress::host).distinct().toList();
		List<String> unknown = unknownUnlessLocal(hosts);
		boolean mayBeServer = role == Role.SERVER || this.dataDir != null || !own.isEmpty() || unknown.stream()
			.anyMatch((host) -> firstLabel(host).equalsIgnoreCase(firstLabel(MachineName.get())));
		return (mayBeServer || unknown.equals(hosts)) ? await(unknown) : unknown;
	}

	private static String firstLabel(String host) {
		return host.replaceFirst("\\..*", "");
	}

	private List<String> unknownUnlessLocal(List<String> hosts) {
		List<String> unknown = hosts.stream().filter((host) -> !this.local.isKnown(host)).toList();
		return hosts.stream().anyMatch((host) -> !unknown.contains(host) && this.local.isLocal(host)) ? List.of()
				: unknown;
	}

	/**
	 * Waits until all hosts can be resolved or one of them resolves to this machine, and
	 * then returns an empty list. If the timeout expires first, returns the hosts that
	 * still cannot be resolved.
	 */
	private List<String> await(List<String> hosts) {
		long begun = Clock.SYSTEM.nanoTime();
		LogLimiter waitMessage = new LogLimiter();
		while (true) {
			List<String> unknown = unknownUnlessLocal(hosts);
			Duration waited = Duration.ofNanos(Clock.SYSTEM.nanoTime() - begun);
			if (unknown.isEmpty() || waited.compareTo(this.nameTimeout) >= 0) {
				return unknown;
			}
			if (QuorumWait.isJvmShuttingDown() || Thread.currentThread().isInterrupted()) {
				throw new ClusterStartException(
						"Startup was aborted because the application was stopped while it was waiting for these "
								+ "host names to resolve: " + join(unknown) + ".",
						"Start the application again.");
			}
			if (waitMessage.atMostEvery(LOG_INTERVAL, waited.toNanos())) {
				log.info(
						"Waiting for host names that cannot be resolved yet and may belong to this machine: {} "
								+ "({} of {} seconds elapsed). If this instance is a client, you can skip the wait by "
								+ "setting {}=client.",
						join(unknown), waited.toSeconds(), this.nameTimeout.toSeconds(), this.name.property("role"));
			}
			LockSupport.parkNanos(LOOK_UP_INTERVAL.toNanos());
		}
	}

	private ClusterStartException stillUnknown(List<String> hosts) {
		return new ClusterStartException(
				("Cannot determine the address of this server in cluster %s (the addresses of this "
						+ "machine are %s). These host names still cannot be resolved after %s seconds: %s.")
					.formatted(this.name.cluster(), localAddresses(), this.nameTimeout.toSeconds(), join(hosts)),
				("Correct the host name in %s, or add it to DNS. To start the server before its name can "
						+ "be resolved, set both %s and %s.")
					.formatted(this.name.addressProperty(), this.name.property("self"),
							this.name.property("bind-address")));
	}

	private ProcessRole alone(Role role, @Nullable String self) {
		if (role == Role.CLIENT || self != null) {
			throw new ClusterStartException(
					"%s is '%s', which requires server addresses, but %s lists none.".formatted(
							this.name.property((role == Role.CLIENT) ? "role" : "self"),
							(role == Role.CLIENT) ? "client" : self, this.name.addressProperty()),
					"Set %s to the addresses of the servers, such as '10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060'."
						.formatted(this.name.addressProperty()));
		}
		return new ProcessRole(this.name.cluster(), List.of(), null, this.bindAddress, true,
				"%s lists no servers".formatted(this.name.addressProperty()), false);
	}

	private ProcessRole named(List<ServerAddress> servers, Role role, ServerAddress self) {
		if (servers.contains(self)) {
			return server(servers, self, "%s is set".formatted(this.name.property("self")));
		}
		for (StoredServer server : this.stored) {
			if (server.address().equals(self)) {
				return leaving(servers, server);
			}
		}
		String problem = "%s is %s, which is not listed in %s".formatted(this.name.property("self"), self,
				this.name.addressProperty());
		if (role == Role.SERVER) {
			throw new ClusterStartException("%s (%s).".formatted(problem, join(servers)),
					("Set %s to one of the listed addresses, including its port, or add the address to the "
							+ "server list on every server.")
						.formatted(this.name.property("self")));
		}
		return suspiciousClient(servers,
				problem + ". To make this instance a server, add its address to the server list on every server");
	}

	/**
	 * Returns whether the stored data belongs to a server that has been removed from the
	 * server list. This is never true for the only server of a cluster, which has changed
	 * its address if it is not listed. It is also not true for a default directory whose
	 * voters include none of the listed servers, because that directory belongs to a
	 * different cluster.
	 */
	private boolean hasLeft(StoredServer server, List<ServerAddress> servers) {
		return !servers.contains(server.address()) && !server.wasAlone()
				&& (this.dataDir != null || !Collections.disjoint(server.voters(), servers));
	}

	private ProcessRole leaving(List<ServerAddress> servers, StoredServer server) {
		return server(servers, server.address(),
				("this instance is no longer in the server list, but still has server data in %s. It "
						+ "keeps voting until the cluster has removed it, and then continues as a client")
					.formatted(server.directory()));
	}

	private ClusterStartException severalHaveLeft(List<StoredServer> left) {
		return new ClusterStartException(
				("Cannot determine which server this instance is. This machine has data for several "
						+ "servers that are no longer listed in %s but may still be voters: %s.")
					.formatted(this.name.addressProperty(), join(left.stream().map(StoredServer::address).toList())),
				("Set %s to the previous address of this instance, or set %s=client. If the cluster has "
						+ "already removed those servers, delete their data directories: %s.")
					.formatted(this.name.property("self"), this.name.property("role"),
							join(left.stream().map(StoredServer::directory).toList())));
	}

	private ClusterStartException noneIsLocal(List<ServerAddress> servers) {
		return new ClusterStartException(
				"%s is 'server', but none of the addresses in %s (%s) belongs to this machine (%s).".formatted(
						this.name.property("role"), this.name.addressProperty(), join(servers), localAddresses()),
				("Add an address of this machine to %s. If other instances reach this machine at a "
						+ "different address, for example through NAT, set %s to that address and %s to the local "
						+ "address to listen on. To run this instance as a client, set %s=client.")
					.formatted(this.name.addressProperty(), this.name.property("self"),
							this.name.property("bind-address"), this.name.property("role")));
	}

	private ClusterStartException severalAreLocal(List<ServerAddress> candidates) {
		return new ClusterStartException(
				("Cannot determine which server this instance is. %s is 'server', but several addresses "
						+ "in %s belong to this machine: %s.")
					.formatted(this.name.property("role"), this.name.addressProperty(), join(candidates)),
				"Set %s to the address of this instance, for example %s.".formatted(this.name.property("self"),
						candidates.get(0)));
	}

	private ProcessRole server(List<ServerAddress> servers, ServerAddress self, String reason) {
		if (this.bindAddress == null) {
			if (!await(List.of(self.host())).isEmpty()) {
				throw stillUnknown(List.of(self.host()));
			}
			if (isLoopbackOnlyHere(self, servers)) {
				log.info("Server {} listens on all network interfaces because its host name resolves to a "
						+ "loopback address on this machine, which the servers on other machines could not reach. "
						+ "To listen on a specific interface, set {}.", self, this.name.property("bind-address"));
				return new ProcessRole(this.name.cluster(), servers, self, "0.0.0.0", true, reason, false);
			}
		}
		return new ProcessRole(this.name.cluster(), servers, self, this.bindAddress, true, reason, false);
	}

	/**
	 * Returns whether the server's host name resolves to a loopback address only on this
	 * machine, while other servers run on other machines. Debian, for example, resolves
	 * the machine's own host name to 127.0.1.1. The other servers could not connect to a
	 * port that is bound to that address.
	 */
	private boolean isLoopbackOnlyHere(ServerAddress self, List<ServerAddress> servers) {
		boolean sameEverywhere = self.host().matches("(.*\\.)?localhost|[0-9.]+|.*:.*");
		Stream<ServerAddress> voters = this.stored.stream()
			.filter((server) -> server.address().equals(self))
			.flatMap((server) -> server.voters().stream());
		return !sameEverywhere && this.local.isLoopback(self.host())
				&& Stream.concat(servers.stream(), voters).anyMatch((other) -> !this.local.isLocal(other.host()));
	}

	private ProcessRole client(List<ServerAddress> servers, String reason) {
		return new ProcessRole(this.name.cluster(), servers, null, null, false, reason, false);
	}

	private ProcessRole suspiciousClient(List<ServerAddress> servers, String reason) {
		return new ProcessRole(this.name.cluster(), servers, null, null, false, reason, true);
	}

	private String localAddresses() {
		return String.join(", ", this.local.describe());
	}

	private static String join(List<?> items) {
		return StringUtils.collectionToDelimitedString(items, ", ");
	}

}
