package io.submarine.cluster.internal.setup;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties.Role;
import io.submarine.cluster.internal.properties.ServerAddresses;
import org.jspecify.annotations.Nullable;

/**
 * Determines the role and address of this instance in database mode. Unless it is
 * configured as a client, the instance is a server. {@link ServerListRoleResolver}
 * handles server lists.
 */
record DatabaseRoleResolver(ClusterName name, LocalAddresses local) {

	/**
	 * Addresses that are reserved for documentation, and are therefore reached through
	 * the default route. No packet is sent to them.
	 */
	private static final List<String> REMOTE = List.of("203.0.113.1", "2001:db8::1");

	/**
	 * The names of the interfaces through which a machine reaches only its own containers
	 * and virtual machines.
	 */
	private static final String HOST_ONLY_BRIDGES = "(docker|podman|cni-podman|virbr|lxcbr|lxdbr)\\d+|br-\\p{XDigit}{12}";

	/**
	 * Returns the role. A server listens on no port of its own, so its address is only an
	 * ID.
	 * @param webPort the port of the web server, or 0 to let the server choose a number
	 */
	ProcessRole resolve(Role role, @Nullable String self, @Nullable String bindAddress, @Nullable String databaseHost,
			int webPort) {
		if (role == Role.CLIENT) {
			return new ProcessRole(this.name.cluster(), List.of(), null, null, false,
					"%s is 'client'".formatted(this.name.property("role")), false);
		}
		ServerAddress own = new ServerAddress(advertisedHost(self, bindAddress, databaseHost),
				port("self", self, port("bind-address", bindAddress, webPort)));
		return new ProcessRole(this.name.cluster(), List.of(), own, null, true,
				"it shares the cluster's log through the database", false);
	}

	private String advertisedHost(@Nullable String self, @Nullable String bindAddress, @Nullable String databaseHost) {
		if (self == null) {
			ServerAddress bind = (bindAddress != null) ? parse("bind-address", bindAddress) : null;
			return (bind != null && !isWildcard(bind)) ? bind.host() : detectHost(databaseHost);
		}
		ServerAddress own = parse("self", self);
		if (isWildcard(own)) {
			throw new ClusterStartException(
					"%s is the wildcard address %s, which does not identify a single instance."
						.formatted(this.name.property("self"), own.host()),
					"Set the property to the address at which other instances reach this instance, or remove it.");
		}
		return own.host();
	}

	private int port(String property, @Nullable String address, int otherwise) {
		return (address != null && ServerAddresses.hasPort(address)) ? parse(property, address).port() : otherwise;
	}

	private ServerAddress parse(String property, String address) {
		return ServerAddresses.parse(this.name.property(property), address);
	}

	/**
	 * Detects the address of this machine without knowing any other instance. The network
	 * of the database is preferred, because all instances are known to reach it. A
	 * database on the loopback interface is no hint, because it may be a proxy.
	 */
	String detectHost(@Nullable String databaseHost) {
		List<String> database = (databaseHost != null) ? this.local.addresses(databaseHost) : List.of();
		String source = this.local.sourceAddress(database, ServerAddress.DEFAULT_PORT);
		return (isReachable(source) && !isHostOnlyBridge(source)) ? source : defaultHost();
	}

	private boolean isHostOnlyBridge(String address) {
		return this.local.interfaceName(address).matches(HOST_ONLY_BRIDGES);
	}

	/**
	 * Returns the address of the default route or of any network interface. A machine
	 * without a network uses the loopback address, because its database must be local
	 * too.
	 */
	private String defaultHost() {
		return Stream.of(List.of(this.local.sourceAddress(REMOTE, ServerAddress.DEFAULT_PORT)), this.local.describe())
			.flatMap(List::stream)
			.filter(this::isReachable)
			// The JDK often lists a bridge before the physical interfaces.
			.sorted(Comparator.comparing(this::isHostOnlyBridge))
			.findFirst()
			.orElse("127.0.0.1");
	}

	/**
	 * Returns whether other machines can use this local address to reach this machine.
	 * Loopback addresses are excluded. So are link-local addresses, which can be
	 * identical on all machines.
	 */
	private boolean isReachable(String address) {
		return !address.startsWith("fe80:") && !address.startsWith("169.254.") && this.local.isLocal(address)
				&& !this.local.isLoopback(address);
	}

	private static boolean isWildcard(ServerAddress address) {
		return address.host().equals("0.0.0.0") || address.host().equals("::");
	}

}
