package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.node.ClusterStartException;
import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.node.QuorumWait;
import io.submarine.cluster.internal.server.storage.StoredServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.env.Environment;

/**
 * Decides whether this process is a server, and which one. A server that has left the
 * server list is recognized by its files. It must run until the cluster has removed it,
 * or the quorum could be lost.
 */
final class ProcessRoleResolver {

	private static final Logger log = LoggerFactory.getLogger(ProcessRoleResolver.class);

	private static final Duration NAME_TIMEOUT = Duration.ofSeconds(30);

	/**
	 * Conditions and beans ask for the role. They must get the same answer although names
	 * change, and wait for a name only once.
	 */
	private static final Map<Environment, Map<List<?>, ProcessRole>> DECIDED = Collections
		.synchronizedMap(new WeakHashMap<>());

	private static final Duration LOOK_UP_INTERVAL = Duration.ofMillis(200);

	private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

	private final ClusterName name;

	private final LocalAddresses local;

	private final @Nullable Path dataDir;

	private final @Nullable String bindAddress;

	private final Duration nameTimeout;

	/** The servers that have files where this process would keep its own. */
	private List<StoredServer> stored = List.of();

	ProcessRoleResolver(ClusterName name, LocalAddresses local, @Nullable Path dataDir, @Nullable String bindAddress,
			Duration nameTimeout) {
		this.name = name;
		this.local = local;
		this.dataDir = dataDir;
		this.bindAddress = bindAddress;
		this.nameTimeout = nameTimeout;
	}

	static ProcessRole roleIn(ClusterName name, Environment environment, ClusterProperties properties) {
		List<ServerAddress> servers = ServerAddresses.read(environment, name.addressProperty());
		boolean byName = ServerAddresses.isName(environment, name.addressProperty());
		List<?> inputs = Arrays.asList(name, servers, byName, properties.role(), properties.self(),
				properties.dataDir(), properties.bindAddress());
		return DECIDED.computeIfAbsent(environment, (key) -> new ConcurrentHashMap<>())
			.computeIfAbsent(inputs,
					(key) -> byName
							? new InstanceRole(name, LocalAddresses.ofThisMachine()).resolve(servers.get(0),
									properties.role(), properties.self(), properties.bindAddress())
							: new ProcessRoleResolver(name, LocalAddresses.ofThisMachine(), properties.dataDir(),
									properties.bindAddress(), NAME_TIMEOUT)
								.resolve(servers, properties.role(), properties.self()));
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
	 * Each machine with the name would take itself for this server.
	 * @param chosen whether the user has chosen it from several. Its name may then have
	 * the old address of a pod beside the new one, and no second cluster can be
	 * bootstrapped
	 */
	private void checkOneMachine(ServerAddress self, boolean chosen) {
		List<String> shared = this.local.sharedAddresses(self.host());
		if (shared.isEmpty()) {
			return;
		}
		String problem = "The name %s in %s has the addresses of several machines (%s), but must mean one server"
			.formatted(self.host(), this.name.addressProperty(), join(shared));
		if (!chosen) {
			throw new ClusterStartException(problem,
					"For equal instances that come and go, as in a Deployment, set %1$s=dns:%2$s. Otherwise list each server by a name or address of its own in %1$s. Give all other instances %3$s=client. A server that has data keeps it under its new name with %4$s."
						.formatted(this.name.addressProperty(), self, this.name.property("role"),
								this.name.property("restore-from")));
		}
		log.warn(problem);
	}

	private ProcessRole search(List<ServerAddress> servers, Role role) {
		List<String> unknown = awaitOwnName(servers, role);
		List<ServerAddress> candidates = servers.stream()
			.filter((server) -> this.local.isLocal(server.host()))
			.toList();
		// Other processes of this machine use the default directories, too.
		if (candidates.isEmpty() || this.dataDir != null) {
			List<StoredServer> left = this.stored.stream()
				.filter((server) -> hasLeft(server, servers) && this.local.isLocal(server.address().host()))
				.toList();
			if (left.size() > 1) {
				throw severalHaveLeft(left);
			}
			if (left.size() == 1) {
				if (candidates.size() == 1) {
					log.warn(
							"This process runs as {}, to which its data belongs, and not as the listed {}. A server of a larger cluster changes its address like a machine that is replaced: start the new address with an empty data directory",
							left.get(0).address(), candidates.get(0));
				}
				return leaving(servers, left.get(0));
			}
		}
		if (candidates.size() == 1) {
			return server(servers, candidates.get(0),
					"%s is the only listed address of this machine".formatted(candidates.get(0)));
		}
		if (candidates.isEmpty() && !unknown.isEmpty()) {
			if (role == Role.SERVER) {
				throw stillUnknown(unknown);
			}
			return suspiciousClient(servers,
					"no listed address belongs to this machine (%s), but these names are unknown: %s. This process ends if one of them turns out to be its own. To make it that server now, set %s"
						.formatted(localAddresses(), join(unknown), this.name.property("self")));
		}
		if (role == Role.SERVER) {
			throw candidates.isEmpty() ? noneIsLocal(servers) : severalAreLocal(candidates);
		}
		if (this.dataDir != null && !this.stored.isEmpty() && servers.contains(this.stored.get(0).address())) {
			StoredServer own = this.stored.get(0);
			return suspiciousClient(servers,
					"%s has the data of server %s, but that is not the one listed address of this machine (%s). To run that server, correct %s, or set %s"
						.formatted(own.directory(), own.address(), localAddresses(), this.name.addressProperty(),
								this.name.property("self")));
		}
		if (!candidates.isEmpty()) {
			return suspiciousClient(servers,
					"several listed addresses belong to this machine. To make this process a server, set %s to its address, such as %s. Otherwise set %s=client"
						.formatted(this.name.property("self"), candidates.get(0), this.name.property("role")));
		}
		return client(servers,
				"none of %s is an address of this machine (%s)".formatted(join(servers), localAddresses()));
	}

	/**
	 * Waits while an unknown name may turn out to be that of this machine. A process does
	 * not wait if nothing suggests that it is a server, and it can use another one.
	 * @return the names that are still unknown; empty if a name of this machine was found
	 */
	private List<String> awaitOwnName(List<ServerAddress> servers, Role role) {
		List<ServerAddress> own = this.stored.stream()
			.filter((server) -> servers.contains(server.address()) || hasLeft(server, servers))
			.map(StoredServer::address)
			.toList();
		List<String> hosts = Stream.concat(servers.stream(), own.stream()).map(ServerAddress::host).distinct().toList();
		List<String> unknown = unknownUnlessLocal(hosts);
		boolean mayBeServer = role == Role.SERVER || this.dataDir != null || !own.isEmpty() || unknown.stream()
			.anyMatch((host) -> firstLabel(host).equalsIgnoreCase(firstLabel(LocalAddresses.hostName())));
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
	 * Waits until all hosts are known, or one is local. Else returns the unknown ones.
	 */
	private List<String> await(List<String> hosts) {
		long begun = Clock.SYSTEM.nanoTime();
		Duration nextLog = Duration.ZERO;
		while (true) {
			List<String> unknown = unknownUnlessLocal(hosts);
			Duration waited = Duration.ofNanos(Clock.SYSTEM.nanoTime() - begun);
			if (unknown.isEmpty() || waited.compareTo(this.nameTimeout) >= 0) {
				return unknown;
			}
			if (QuorumWait.isProcessEnding() || Thread.currentThread().isInterrupted()) {
				throw new ClusterStartException(
						"This process was stopped while it waited for the names " + join(unknown), "Start it again.");
			}
			if (waited.compareTo(nextLog) >= 0) {
				log.info(
						"Waiting for unknown names that may belong to this machine: {} ({} of {} s). With {}=client, a process does not wait",
						join(unknown), waited.toSeconds(), this.nameTimeout.toSeconds(), this.name.property("role"));
				nextLog = waited.plus(LOG_INTERVAL);
			}
			LockSupport.parkNanos(LOOK_UP_INTERVAL.toNanos());
		}
	}

	private ClusterStartException stillUnknown(List<String> hosts) {
		return new ClusterStartException(
				"This server of cluster %s has not found its address (this machine has %s). These names are still unknown after %s s: %s"
					.formatted(this.name.cluster(), localAddresses(), this.nameTimeout.toSeconds(), join(hosts)),
				"Correct the name in %s, or add it to the DNS. To start without it, set %s and %s.".formatted(
						this.name.addressProperty(), this.name.property("self"), this.name.property("bind-address")));
	}

	private ProcessRole alone(Role role, @Nullable String self) {
		if (role == Role.CLIENT || self != null) {
			throw new ClusterStartException(
					"%s is '%s', but %s names no server".formatted(
							this.name.property((role == Role.CLIENT) ? "role" : "self"),
							(role == Role.CLIENT) ? "client" : self, this.name.addressProperty()),
					"Set %s to the addresses of the servers, such as '10.0.0.1:6060, 10.0.0.2:6060, 10.0.0.3:6060'."
						.formatted(this.name.addressProperty()));
		}
		return new ProcessRole(this.name.cluster(), List.of(), false, null, this.bindAddress, true,
				"%s is not set".formatted(this.name.addressProperty()), false);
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
		String problem = "%s is %s, which is not in %s".formatted(this.name.property("self"), self,
				this.name.addressProperty());
		if (role == Role.SERVER) {
			throw new ClusterStartException("%s (%s)".formatted(problem, join(servers)),
					"Set it to one of the listed addresses, with its port, or add it to the server list of every server.");
		}
		return suspiciousClient(servers,
				problem + ". To make this process a server, add it to the server list of every server");
	}

	/**
	 * A single server cannot leave: it has a new address. A default directory that knows
	 * none of the listed servers belongs to another cluster.
	 */
	private boolean hasLeft(StoredServer server, List<ServerAddress> servers) {
		return !servers.contains(server.address()) && !server.wasAlone()
				&& (this.dataDir != null || !Collections.disjoint(server.voters(), servers));
	}

	private ProcessRole leaving(List<ServerAddress> servers, StoredServer server) {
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

	private ProcessRole server(List<ServerAddress> servers, ServerAddress self, String reason) {
		if (this.bindAddress == null) {
			if (!await(List.of(self.host())).isEmpty()) {
				throw stillUnknown(List.of(self.host()));
			}
			if (isLoopbackOnlyHere(self, servers)) {
				log.info(
						"Server {} listens on all interfaces: its name means loopback on this machine, but other servers are elsewhere. To choose one, set {}",
						self, this.name.property("bind-address"));
				return new ProcessRole(this.name.cluster(), servers, false, self, "0.0.0.0", true, reason, false);
			}
		}
		return new ProcessRole(this.name.cluster(), servers, false, self, this.bindAddress, true, reason, false);
	}

	/** Debian, for example, maps the name of a machine to 127.0.1.1 on that machine. */
	private boolean isLoopbackOnlyHere(ServerAddress self, List<ServerAddress> servers) {
		boolean sameEverywhere = self.host().matches("(.*\\.)?localhost|[0-9.]+|.*:.*");
		Stream<ServerAddress> voters = this.stored.stream()
			.filter((server) -> server.address().equals(self))
			.flatMap((server) -> server.voters().stream());
		return !sameEverywhere && this.local.isLoopback(self.host())
				&& Stream.concat(servers.stream(), voters).anyMatch((other) -> !this.local.isLocal(other.host()));
	}

	private ProcessRole client(List<ServerAddress> servers, String reason) {
		return new ProcessRole(this.name.cluster(), servers, false, null, null, false, reason, false);
	}

	private ProcessRole suspiciousClient(List<ServerAddress> servers, String reason) {
		return new ProcessRole(this.name.cluster(), servers, false, null, null, false, reason, true);
	}

	private String localAddresses() {
		return String.join(", ", this.local.describe());
	}

	private static String join(List<?> items) {
		return items.stream().map(Object::toString).collect(Collectors.joining(", "));
	}

}
