package io.submarine.cluster.autoconfigure;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

import org.springframework.core.env.Environment;

/**
 * The role of this process in a cluster.
 *
 * @param cluster the cluster's name
 * @param servers the listed servers; empty if the process is a cluster of its own
 * @param self this process's address as a server; none for a client, and for a cluster of
 * its own, which gets a free port when it starts
 * @param bindAddress the host that a server listens on; none for that of its address
 * @param server whether this process is a server
 * @param reason why it is a server or a client, for messages
 * @param suspicious whether the reason is logged as a warning
 */
record ClusterPlacement(String cluster, List<ServerAddress> servers, @Nullable ServerAddress self,
		@Nullable String bindAddress, boolean server, String reason, boolean suspicious) {

	private static final Duration NAME_TIMEOUT = Duration.ofSeconds(30);

	/**
	 * Conditions and beans ask for the placement. They must get the same answer although
	 * names change, and wait for a name only once.
	 */
	private static final Map<Environment, Map<List<?>, ClusterPlacement>> DECIDED = Collections
		.synchronizedMap(new WeakHashMap<>());

	ClusterPlacement {
		servers = List.copyOf(servers);
	}

	static ClusterPlacement of(ClusterName name, Environment environment, ClusterProperties properties) {
		List<ServerAddress> servers = ServerAddresses.read(environment, name.addressProperty());
		List<?> inputs = Arrays.asList(name, servers, properties.role(), properties.self(), properties.dataDir(),
				properties.bindAddress());
		return DECIDED.computeIfAbsent(environment, (key) -> new ConcurrentHashMap<>())
			.computeIfAbsent(inputs,
					(key) -> new ClusterPlacementResolver(name, LocalAddresses.ofThisMachine(), properties.dataDir(),
							properties.bindAddress(), NAME_TIMEOUT)
						.resolve(servers, properties.role(), properties.self()));
	}

	/** Whether this process is a cluster of its own. */
	boolean embedded() {
		return this.server && this.servers.isEmpty();
	}

	String describe(@Nullable ServerAddress address) {
		if (embedded()) {
			return "This process is cluster %s on its own, at %s: %s".formatted(this.cluster, address, this.reason);
		}
		return this.server
				? "Server %s of cluster %s (%s): %s".formatted(address, this.cluster, join(this.servers), this.reason)
				: "Client of cluster %s (%s): %s".formatted(this.cluster, join(this.servers), this.reason);
	}

	@Nullable String warning() {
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
