package io.submarine.cluster.autoconfigure;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.protocol.DiscoveryName;
import io.submarine.cluster.internal.transport.HostNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Determines the role and address of this instance with DNS discovery and in database
 * mode. Unless it is configured as a client, the instance gets the server role, which
 * here means that it is either a server or a standby. {@link ProcessRoleResolver} handles
 * server lists.
 */
final class InstanceRole {

	private static final Logger log = Loggers.get(InstanceRole.class);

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

	private final ClusterName name;

	private final LocalAddresses local;

	InstanceRole(ClusterName name, LocalAddresses local) {
		this.name = name;
		this.local = local;
	}

	ProcessRole resolve(ServerAddress dnsName, Role role, @Nullable String self, @Nullable String bindAddress) {
		if (role == Role.CLIENT) {
			return new ProcessRole(this.name.cluster(), List.of(dnsName), true, null, null, false,
					"%s is 'client'".formatted(this.name.property("role")), false);
		}
		ServerAddress own = (self != null) ? configured(dnsName, self) : found(dnsName);
		String bind = (bindAddress != null || this.local.isLoopback(own.host())) ? bindAddress : "0.0.0.0";
		return new ProcessRole(this.name.cluster(), List.of(dnsName), true, own, bind, true,
				"it discovers the other instances through DNS", false);
	}

	ProcessRole resolveInDatabaseMode(String database, Role role, @Nullable String self, @Nullable String bindAddress,
			@Nullable String databaseHost) {
		List<ServerAddress> servers = List.of(DatabaseSettings.NAME);
		if (role == Role.CLIENT) {
			return new ProcessRole(this.name.cluster(), servers, false, null, null, false,
					"%s is 'client'".formatted(this.name.property("role")), false, database);
		}
		ServerAddress own = new ServerAddress(advertisedHost(self, bindAddress, databaseHost),
				Objects.requireNonNullElse(configuredPort(this.name, self, bindAddress), ServerAddress.DEFAULT_PORT));
		String bind = (bindAddress != null || this.local.isLoopback(own.host())) ? bindAddress : "0.0.0.0";
		return new ProcessRole(this.name.cluster(), servers, false, own, bind, true,
				"it discovers the other instances through the database", false, database);
	}

	private String advertisedHost(@Nullable String self, @Nullable String bindAddress, @Nullable String databaseHost) {
		if (self == null) {
			ServerAddress bind = (bindAddress != null)
					? ServerAddresses.parse(this.name.property("bind-address"), bindAddress) : null;
			return (bind != null && !isWildcard(bind)) ? bind.host() : detectHost(databaseHost);
		}
		ServerAddress own = ServerAddresses.parse(this.name.property("self"), self);
		if (isWildcard(own)) {
			throw new ClusterStartException(
					"%s is the wildcard address %s, which does not identify a single instance."
						.formatted(this.name.property("self"), own.host()),
					"Set the property to the address at which other instances reach this instance, or remove it.");
		}
		return own.host();
	}

	/**
	 * Returns the port that is configured for database mode, or {@code null} if any free
	 * port can be used.
	 */
	static @Nullable Integer configuredPort(ClusterName name, @Nullable String self, @Nullable String bindAddress) {
		if (self != null && hasPort(self)) {
			return ServerAddresses.parse(name.property("self"), self).port();
		}
		return (bindAddress != null && hasPort(bindAddress))
				? ServerAddresses.parse(name.property("bind-address"), bindAddress).port() : null;
	}

	/**
	 * Detects the address of this machine without knowing any other instance. The network
	 * of the database is preferred, because all instances are known to reach it. A
	 * database on the loopback interface is no hint, because it may be a proxy.
	 */
	String detectHost(@Nullable String databaseHost) {
		return routeTo(addressesOf(databaseHost))
			.or(() -> this.local.addresses(LocalAddresses.hostName()).stream().filter(this::isReachable).findFirst())
			.orElseGet(this::defaultHost);
	}

	/**
	 * Resolves the host of the database now, and returns a function that detects the
	 * address of this machine again without a DNS lookup.
	 */
	Supplier<String> hostDetector(@Nullable String databaseHost) {
		List<String> database = addressesOf(databaseHost);
		return () -> routeTo(database).orElseGet(this::defaultHost);
	}

	private List<String> addressesOf(@Nullable String host) {
		return (host != null) ? this.local.addresses(host) : List.of();
	}

	private Optional<String> routeTo(List<String> database) {
		return Optional.of(this.local.sourceAddress(database, ServerAddress.DEFAULT_PORT))
			.filter((source) -> isReachable(source) && !this.local.interfaceName(source).matches(HOST_ONLY_BRIDGES));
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
			.findFirst()
			.orElse("127.0.0.1");
	}

	private ServerAddress configured(ServerAddress dnsName, String self) {
		String property = this.name.property("self");
		ServerAddress own = ServerAddresses.parse(property, self);
		if (hasPort(self) && own.port() != dnsName.port()) {
			throw new ClusterStartException(
					("%s is %s, but with DNS discovery all instances must use the same port, which is %s "
							+ "according to %s.")
						.formatted(property, own, dnsName.port(), this.name.addressProperty()),
					("Remove the port from %s. To run several instances on one machine, give each instance a "
							+ "separate IP address, such as 127.0.0.2.")
						.formatted(property));
		}
		if (own.host().equals(dnsName.host()) || isWildcard(own)) {
			throw new ClusterStartException(
					("%s is %s, which does not identify a single instance. The value must not be the shared "
							+ "DNS name or a wildcard address.")
						.formatted(property, own.host()),
					"Set the property to the IP address at which other instances reach this instance, or "
							+ "remove the property to detect the address automatically.");
		}
		return new ServerAddress(own.host(), dnsName.port());
	}

	static boolean hasPort(String address) {
		return address.strip().matches("([^:]*|\\[.*]):\\d+");
	}

	/**
	 * Detects the address of this instance. A local address that is listed under the DNS
	 * name is preferred. DNS may not list this instance yet, so the fallbacks are the
	 * addresses of the local host name, the address from which the listed instances are
	 * reached, and then the addresses of the network interfaces. The last choice may be a
	 * bridge such as {@code docker0}.
	 */
	private ServerAddress found(ServerAddress dnsName) {
		List<String> named = this.local.addresses(dnsName.host());
		List<String> own = named.stream().filter(this.local::isLocal).toList();
		if (own.stream().filter((address) -> !address.contains(":") && this.local.isLoopback(address)).count() > 1) {
			throw new ClusterStartException(
					("Cannot determine the address of this instance because the DNS name %s resolves to "
							+ "several addresses of this machine: %s.")
						.formatted(dnsName.host(), String.join(", ", own)),
					"Set %s to the address of this instance, for example %s.".formatted(this.name.property("self"),
							own.get(0)));
		}
		// Skip fallback addresses that other machines cannot reach. Debian, for example,
		// resolves the machine's own host name to 127.0.1.1.
		return Stream
			.of(own, this.local.addresses(LocalAddresses.hostName()),
					List.of(this.local.sourceAddress(named, dnsName.port())), this.local.describe())
			.flatMap((addresses) -> addresses.stream()
				.filter((address) -> own.contains(address) || isReachable(address)))
			.findFirst()
			.map((host) -> new ServerAddress(host, dnsName.port()))
			.orElseThrow(() -> new ClusterStartException(
					"Cannot determine the address of this instance because this machine has no address that "
							+ "other machines can reach. Its addresses are: " + String.join(", ", this.local.describe())
							+ ".",
					"Set %s to the address at which other instances reach this instance."
						.formatted(this.name.property("self"))));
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

	/**
	 * Returns the addresses that are in the same IP family (IPv4 or IPv6) as
	 * {@code self}, or all addresses if there are none. A dual-stack DNS name would
	 * otherwise list each instance twice.
	 */
	static List<ServerAddress> ofSameFamily(List<ServerAddress> instances, ServerAddress self) {
		List<ServerAddress> same = instances.stream()
			.filter((instance) -> instance.host().contains(":") == self.host().contains(":"))
			.toList();
		return same.isEmpty() ? instances : same;
	}

	/**
	 * Replaces every address on which this instance listens with {@code self}, so that
	 * the instance appears only once in the DNS result. This requires a check of the
	 * local network interfaces. By contacting such an address, we could not distinguish
	 * it from a load balancer or from another instance that has chosen the same address.
	 */
	static List<ServerAddress> withSelf(List<ServerAddress> instances, ServerAddress self, ServerAddress bind,
			LocalAddresses local) {
		Predicate<String> isBound = isWildcard(bind) ? local::isLocal
				: local.addresses(bind.host())
					.stream()
					.map((host) -> new ServerAddress(host, 0).host())
					.toList()::contains;
		return instances.stream()
			.map((instance) -> isBound.test(instance.host()) ? self : instance)
			.distinct()
			.toList();
	}

	private static boolean isWildcard(ServerAddress address) {
		return address.host().equals("0.0.0.0") || address.host().equals("::");
	}

	/**
	 * Logs a warning for DNS discovery properties that have no effect with a server list,
	 * and for settings that make DNS discovery unsafe or less fault-tolerant.
	 */
	static void warnOfMistakes(ClusterName name, ProcessRole role, ClusterProperties properties,
			Environment environment) {
		List<String> ignored = ((role.database() != null) ? Stream.of("ephemeral", "bootstrap-delay")
				: Stream.of("database.lease", "database.initialize-schema"))
			.map(name::property)
			.filter(environment::containsProperty)
			.toList();
		if (!ignored.isEmpty() && !role.embedded()) {
			log.warn("Ignoring {} because {} does not select {}.", String.join(" and ", ignored),
					name.addressProperty(), (role.database() != null) ? "DNS discovery" : "database mode");
		}
		if (!role.discovers()) {
			List<String> unused = Stream.of("server-count", "zone", "ephemeral", "bootstrap-delay")
				.map(name::property)
				.filter(environment::containsProperty)
				.toList();
			if (!unused.isEmpty() && !role.embedded()) {
				log.warn("Ignoring {} because {} is a server list, in which all listed servers vote. Such "
						+ "settings only apply to DNS discovery, which you enable with a value such as "
						+ "'dns:shop-cluster'.", String.join(" and ", unused), name.addressProperty());
			}
			return;
		}
		if (role.server() && properties.serverCount() % 2 == 0) {
			log.warn(
					"{} is {}, but that many servers tolerate no more failures than {} would, because a "
							+ "quorum requires more than half of the servers. Use an odd number.",
					name.property("server-count"), properties.serverCount(), properties.serverCount() - 1);
		}
		if (!role.dnsDiscovery()) {
			return;
		}
		String host = role.servers().get(0).host();
		if (CloudPlatform.KUBERNETES.isActive(environment) && !DiscoveryName.of(role.servers().get(0)).contains(".")) {
			log.warn("The DNS name in {} does not include a Kubernetes namespace. If the application also "
					+ "runs in another namespace with the same secret, a reused pod IP address can merge the "
					+ "two clusters, and one of them then loses its data. Use 'dns:{}.<namespace>.svc' instead. "
					+ "You can make this change in a rolling update.", name.addressProperty(), host);
		}
		String cacheProblem = HostNames.cacheProblem(host);
		if (cacheProblem != null) {
			log.warn("{}", cacheProblem);
		}
	}

}
