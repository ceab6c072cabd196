package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.node.ProcessRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Checks at startup the requirements of the deployment guide that an instance can
 * observe. A mistake is only logged, because a pod that fails to start could not take
 * over the data of a pod that is shutting down. The exception is a platform that does not
 * support DNS discovery at all.
 */
final class DeploymentCheck {

	private static final Logger log = Loggers.get(DeploymentCheck.class);

	private static final Duration DNS_CACHE = Duration.ofSeconds(30);

	private static final String INDICATOR = "submarineCluster";

	private final Environment environment;

	private final Platform platform;

	private final Container container;

	private final LocalAddresses local;

	DeploymentCheck(Environment environment, Container container, LocalAddresses local) {
		this.environment = environment;
		this.platform = new Platform(environment);
		this.container = container;
		this.local = local;
	}

	/**
	 * Fails startup if this instance could become a server through DNS discovery on
	 * Amazon ECS. Instances on the loopback interface are allowed, because they occur in
	 * tests whose build runs on ECS.
	 */
	void rejectUnsupportedPlatform(ClusterName name, ProcessRole role) {
		ServerAddress self = role.self();
		if (role.dnsDiscovery() && self != null && this.platform.isAmazonEcs() && !this.local.isLoopback(self.host())) {
			throw new ClusterStartException(
					("%s enables DNS discovery, which is not supported on Amazon ECS. Cloud Map omits unhealthy "
							+ "tasks from its DNS responses and returns at most eight addresses, so two separate "
							+ "clusters could form and one of them would lose its data.")
						.formatted(name.addressProperty()),
					("Run three servers on machines with fixed addresses, and list them in %s. If the application has a "
							+ "relational database, you can set that property to 'database:<name>' instead."
							+ " If you maintain a "
							+ "DNS name that always lists every running task, you can disable this check by setting "
							+ "spring.main.cloud-platform=none.")
						.formatted(name.addressProperty()));
		}
	}

	/**
	 * Logs the mistakes that affect one cluster. The {@code data} directory is
	 * {@code null} if this instance is a client.
	 */
	void check(ClusterName name, ProcessRole role, ClusterProperties properties, @Nullable Path data) {
		if (role.database() != null) {
			if (data != null) {
				checkSignal("pause the cluster and lose the most recent writes");
			}
			return;
		}
		boolean kubernetes = this.platform.isKubernetes();
		ServerAddress dnsName = role.name();
		if (kubernetes && dnsName != null) {
			checkResolver(name, dnsName.host());
		}
		if (data == null || role.embedded() || (!kubernetes && dnsName == null)) {
			return;
		}
		checkSignal("lose all data");
		if (kubernetes) {
			checkVolume(name, data);
		}
		if (kubernetes && dnsName != null) {
			checkService(name, dnsName.host());
			checkProperties(name, properties);
		}
	}

	private void checkResolver(ClusterName name, String host) {
		if (host.endsWith(".svc") && this.container.skipsSearchDomains(host)) {
			log.error("The DNS name '{}' in {} cannot be resolved, so this instance will not find the cluster. The "
					+ "musl resolver of this image does not append the cluster domain to a name that has at least "
					+ "'ndots' dots. Use the fully qualified name, which is usually '{}.cluster.local', or remove "
					+ "the option 'ndots' from the dnsConfig of the pod.", host, name.addressProperty(), host);
		}
	}

	private void checkSignal(String consequence) {
		String shell = this.container.shellThatIgnoresSigterm();
		if (shell != null) {
			log.warn("This JVM will not receive SIGTERM, because process 1 of its container is the shell '{}', which "
					+ "does not forward signals. This instance will be killed without a graceful shutdown and cannot "
					+ "hand over its data, so a rolling update can {}. Use the exec form of ENTRYPOINT, "
					+ "or start the JVM with 'exec java' in your script.", shell, consequence);
		}
	}

	private void checkVolume(ClusterName name, Path data) {
		if (this.container.isInWritableLayer(withoutLinks(data.toAbsolutePath().normalize()))) {
			log.error("The data directory {} is not on a volume, so this instance loses its copy of the data whenever "
					+ "its container restarts. All data is lost if the containers of all servers restart together. "
					+ "Mount a volume, which can be an emptyDir in a Deployment, and set {} to its path.", data,
					name.property("data-dir"));
		}
	}

	/**
	 * Resolves the symbolic links in the part of the path that already exists.
	 */
	private static Path withoutLinks(Path path) {
		Path parent = path.getParent();
		try {
			return (parent == null || Files.exists(path)) ? path.toRealPath()
					: withoutLinks(parent).resolve(parent.relativize(path));
		}
		catch (IOException ex) {
			return path;
		}
	}

	/**
	 * Detects a Service that is not headless. Kubernetes defines an environment variable
	 * with the virtual address of each such Service in the pod's namespace.
	 */
	private void checkService(ClusterName name, String host) {
		String service = host.replaceFirst("\\..*", "");
		String address = this.environment
			.getProperty(service.toUpperCase(Locale.ROOT).replace('-', '_') + "_SERVICE_HOST");
		if (address != null && this.local.addresses(host).contains(address)) {
			log.error(
					"The Service '{}' in {} is not headless. Its name resolves to the virtual address {} instead of "
							+ "the addresses of the pods, so the instances cannot form a cluster. Use a Service with "
							+ "clusterIP: None and publishNotReadyAddresses: true.",
					service, name.addressProperty(), address);
		}
	}

	private void checkProperties(ClusterName name, ClusterProperties properties) {
		String ephemeral = name.property("ephemeral");
		if (!properties.ephemeral() && !this.platform.isStatefulSet()) {
			log.error("{} is false, but this pod does not appear to belong to a StatefulSet. The last server will not "
					+ "wait for a replacement when it shuts down, so all data is lost if its storage is deleted with "
					+ "the pod. Remove the property unless the storage of the pods outlives them.", ephemeral);
		}
		else if (!properties.ephemeral() && !this.environment.containsProperty(ephemeral)
				&& !this.environment.containsProperty(ClusterName.SUBMARINE.property("ephemeral"))) {
			log.warn("{} is not set, and this pod appears to belong to a StatefulSet, so the cluster assumes that the "
					+ "pods have persistent volumes. If they do not, set the property to true, because all data can "
					+ "otherwise be lost when the last server shuts down. If they do, set the property to false.",
					ephemeral);
		}
		if (properties.bootstrapDelay().compareTo(DNS_CACHE) < 0 && Platform.usesNameServer()) {
			log.warn("{} is {} s, but Kubernetes usually caches DNS responses for {} s. An outdated response can make "
					+ "new pods bootstrap a second cluster, which later loses its data. Remove the property unless "
					+ "your name server caches responses for a shorter time.", name.property("bootstrap-delay"),
					properties.bootstrapDelay().toSeconds(), DNS_CACHE.toSeconds());
		}
	}

	/**
	 * Logs a warning if a probe depends on the health of the cluster. The readiness group
	 * is checked only on Kubernetes, because elsewhere it need not control the routing of
	 * requests.
	 */
	void checkProbes() {
		if (includesCluster("liveness")) {
			log.warn(
					"The health group 'liveness' includes the indicator '{}'. If the cluster loses its quorum, all "
							+ "instances will be restarted repeatedly, which delays the recovery. Set "
							+ "management.endpoint.health.group.liveness.include to a list without that indicator.",
					INDICATOR);
		}
		if (this.platform.isKubernetes() && includesCluster("readiness")) {
			log.warn("The health group 'readiness' includes the indicator '{}'. If the cluster loses its quorum, all "
					+ "pods become unready, and the whole application stops receiving requests. Set "
					+ "management.endpoint.health.group.readiness.include to a list without that indicator. The "
					+ "indicator 'readinessState' already waits until a new server has joined the cluster.", INDICATOR);
		}
	}

	/**
	 * Returns whether a health group contains the cluster's indicator. A group that is
	 * configured without an {@code include} property contains all indicators.
	 */
	private boolean includesCluster(String group) {
		Binder binder = Binder.get(this.environment);
		String prefix = "management.endpoint.health.group." + group;
		if (!binder.bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound()
				|| !binder.bind("management.health.submarine-cluster.enabled", Boolean.class).orElse(true)) {
			return false;
		}
		Set<String> include = binder.bind(prefix + ".include", Bindable.setOf(String.class)).orElseGet(Set::of);
		Set<String> exclude = binder.bind(prefix + ".exclude", Bindable.setOf(String.class)).orElseGet(Set::of);
		return (include.isEmpty() || include.stream()
			.map(String::strip)
			.anyMatch((name) -> name.equals("*") || name.startsWith(INDICATOR)))
				&& exclude.stream().map(String::strip).noneMatch((name) -> name.equals("*") || name.equals(INDICATOR));
	}

}
