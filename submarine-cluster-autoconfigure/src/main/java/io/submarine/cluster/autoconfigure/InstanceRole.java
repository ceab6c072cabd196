package io.submarine.cluster.autoconfigure;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.autoconfigure.ClusterProperties.Role;
import io.submarine.cluster.internal.node.ClusterStartException;
import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.transport.HostNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Decides the role and the address of a process whose servers are given by a DNS name.
 * Unless it is made a client, it is an instance.
 */
final class InstanceRole {

	private static final Logger log = LoggerFactory.getLogger(InstanceRole.class);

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
				"it finds the other instances under that name", false);
	}

	private ServerAddress configured(ServerAddress dnsName, String self) {
		String property = this.name.property("self");
		ServerAddress own = ServerAddresses.parse(property, self);
		if (hasPort(self) && own.port() != dnsName.port()) {
			throw new ClusterStartException(
					"%s is %s, but all instances have the port %s of %s".formatted(property, own, dnsName.port(),
							this.name.addressProperty()),
					"Leave the port out of %s. Instances on one machine need an address each, such as 127.0.0.2."
						.formatted(property));
		}
		if (own.host().equals(dnsName.host()) || isWildcard(own)) {
			throw new ClusterStartException(
					"%s is %s, which is not the address of one instance".formatted(property, own.host()),
					"Set it to the IP address under which the others reach this instance, or remove it.");
		}
		return new ServerAddress(own.host(), dnsName.port());
	}

	static boolean hasPort(String address) {
		return address.strip().matches("([^:]*|\\[.*]):\\d+");
	}

	/** The name may not list this instance yet. */
	private ServerAddress found(ServerAddress dnsName) {
		List<String> named = this.local.addresses(dnsName.host());
		List<String> own = named.stream().filter(this.local::isLocal).toList();
		if (own.stream().filter((address) -> !address.contains(":") && this.local.isLoopback(address)).count() > 1) {
			throw new ClusterStartException(
					"Several addresses under the name %s belong to this machine: %s".formatted(dnsName.host(),
							String.join(", ", own)),
					"Set %s to the address of this process, for example %s.".formatted(this.name.property("self"),
							own.get(0)));
		}
		// Debian, for example, maps the name of a machine to 127.0.1.1 on that machine.
		return Stream.of(own, this.local.addresses(LocalAddresses.hostName()), this.local.describe())
			.flatMap((addresses) -> addresses.stream()
				.filter((address) -> own.contains(address) || isReachable(address)))
			.findFirst()
			.map((host) -> new ServerAddress(host, dnsName.port()))
			.orElseThrow(() -> new ClusterStartException(
					"This instance has not found its address: this machine has only "
							+ String.join(", ", this.local.describe()),
					"Set %s to the address under which the others reach it.".formatted(this.name.property("self"))));
	}

	/** A link-local address may be the same on all machines. */
	private boolean isReachable(String address) {
		return !address.startsWith("fe80:") && !address.startsWith("169.254.") && this.local.isLocal(address)
				&& !this.local.isLoopback(address);
	}

	/** A name with IPv4 and IPv6 addresses lists each instance twice. */
	static List<ServerAddress> ofSameFamily(List<ServerAddress> instances, ServerAddress self) {
		List<ServerAddress> same = instances.stream()
			.filter((instance) -> instance.host().contains(":") == self.host().contains(":"))
			.toList();
		return same.isEmpty() ? instances : same;
	}

	/**
	 * Replaces the addresses at which this process listens by its own one. Only this
	 * machine can tell them from those of a load balancer, or of another instance that
	 * has chosen the same address.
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

	/** Warns of settings that have no effect, or that undermine the search by name. */
	static void warnOfMistakes(ClusterName name, ProcessRole role, ClusterProperties properties,
			Environment environment) {
		if (!role.byName()) {
			List<String> unused = Stream.of("voters", "zone", "ephemeral", "bootstrap-delay")
				.map(name::property)
				.filter(environment::containsProperty)
				.toList();
			if (!unused.isEmpty() && !role.embedded()) {
				log.warn(
						"{} has no effect, because {} is a server list: all listed servers vote. It applies to a DNS name, such as 'dns:shop-cluster'",
						String.join(" and ", unused), name.addressProperty());
			}
			return;
		}
		if (role.server() && properties.voters() % 2 == 0) {
			log.warn(
					"{} is {}, which tolerates no more failures than {}, because more than half of the voters must run. Use an odd number",
					name.property("voters"), properties.voters(), properties.voters() - 1);
		}
		String host = role.servers().get(0).host();
		if (CloudPlatform.KUBERNETES.isActive(environment) && !host.contains(".")) {
			log.warn(
					"{} names no namespace. If the application also runs in another one with the same secret, a reused pod address joins"
							+ " the two clusters, and one loses its data. Use 'dns:{}.<namespace>.svc'",
					name.addressProperty(), host);
		}
		if (CloudPlatform.KUBERNETES.isActive(environment) && role.server()
				&& !environment.containsProperty(name.property("ephemeral"))) {
			log.warn(
					"{} is not set, so the last voter does not wait for its replacement, and its entries may end with its pod."
							+ " Set it to true in a Deployment, or to false if the pods have volumes that outlast them",
					name.property("ephemeral"));
		}
		String cacheProblem = HostNames.cacheProblem(host);
		if (cacheProblem != null) {
			log.warn("{}", cacheProblem);
		}
	}

}
