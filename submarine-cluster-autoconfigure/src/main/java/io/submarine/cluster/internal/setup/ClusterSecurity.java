package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ClusterProperties.Security.Mode;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.DeferredSecurity;
import io.submarine.cluster.internal.security.MutualTls;
import io.submarine.cluster.internal.security.ServerNames;
import io.submarine.cluster.internal.security.SharedSecret;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.HostNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.ssl.SslBundles;

/**
 * Determines how the instances of a cluster authenticate each other. Without
 * configuration, they use the {@code GeneratedSecret}. Other machines cannot know that
 * secret, so a server that is reachable from them then fails to start.
 *
 * @param bind the address on which the server listens, or {@code null} for a client
 */
public record ClusterSecurity(ClusterName name, String displayName, ClusterProperties.Security properties,
		@Nullable SslBundles bundles, @Nullable ServerAddress bind) {

	private static final Logger log = Loggers.get(ClusterSecurity.class);

	public ConnectionSecurity forServerList(List<ServerAddress> servers) {
		if (!usesCertificates()) {
			return secretOrNone(servers.equals(List.of(ServerAddresses.EMBEDDED)));
		}
		List<String> names = this.properties.ssl().serverNames();
		return new MutualTls(tls(),
				names.isEmpty() ? new ServerNames(servers.stream().map(ServerAddress::host).toList(), false)
						: new ServerNames(names, true));
	}

	private boolean usesCertificates() {
		boolean configured = this.properties.ssl().bundle() != null || !this.properties.ssl().serverNames().isEmpty();
		return this.properties.mode() == Mode.MTLS || (this.properties.mode() == Mode.AUTO && configured);
	}

	private boolean hasSecret() {
		return !this.properties.secret().isEmpty() || this.properties.secretFile() != null;
	}

	private ConnectionSecurity secretOrNone(boolean singleInstance) {
		Mode mode = this.properties.mode();
		if (mode == Mode.SECRET || (mode == Mode.AUTO && hasSecret())) {
			return sharedSecret(this.properties.secretFile());
		}
		if (this.bind != null && !isLoopback(this.bind.host())) {
			if (mode == Mode.AUTO) {
				throw open(this.bind);
			}
			log.warn(
					"Anyone who can connect to {} can read and modify all data of cluster {}, because "
							+ "authentication is disabled ({} is 'none').",
					this.bind, this.displayName, property("mode"));
		}
		if (mode == Mode.NONE) {
			return ConnectionSecurity.NONE;
		}
		Path home = DataDirectoryChoice.home();
		return singleInstance ? new DeferredSecurity(() -> generatedSecret(home)) : generatedSecret(home);
	}

	private ConnectionSecurity generatedSecret(Path directory) {
		try {
			return sharedSecret(GeneratedSecret.in(directory));
		}
		catch (IOException ex) {
			throw new ClusterStartException(
					"No secret is configured for cluster %s, and a generated secret cannot be stored in %s. Cause: %s"
						.formatted(this.displayName, directory, ex),
					("Make that directory writable, or set %s to the same long random secret on every instance. You "
							+ "can generate a secret with 'openssl rand -base64 32'.")
						.formatted(property("secret")),
					ex);
		}
	}

	private BundleTls tls() {
		String bundle = this.properties.ssl().bundle();
		try {
			if (bundle == null || this.bundles == null) {
				throw new IllegalArgumentException("No SSL bundle is configured.");
			}
			return new BundleTls(this.bundles, bundle);
		}
		catch (IllegalArgumentException | IllegalStateException ex) {
			throw new ClusterStartException(
					"Cannot set up mutual TLS for cluster %s. Cause: %s".formatted(this.displayName, ex.getMessage()),
					("Set %s to the name of an SSL bundle. The bundle needs a key store with the certificate "
							+ "of this instance, and a trust store with the certificate authority that issued the "
							+ "certificates of all instances. You can define the bundle under 'spring.ssl.bundle.pem', "
							+ "for example.")
						.formatted(property("ssl.bundle")),
					ex);
		}
	}

	private ConnectionSecurity sharedSecret(@Nullable Path file) {
		try {
			return new SharedSecret(
					new ClusterSecrets(property("secret"), this.properties.secret(), file, Clock.SYSTEM::nanoTime));
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException(
					"Cannot set up shared-secret authentication for cluster %s. Cause: %s".formatted(this.displayName,
							ex.getMessage()),
					("Configure the same long random secret on every instance by setting %s or %s. You can "
							+ "generate a secret with 'openssl rand -base64 32'.")
						.formatted(property("secret"), property("secret-file")),
					ex);
		}
	}

	private ClusterStartException open(ServerAddress bind) {
		return new ClusterStartException(
				("Cluster %s cannot start because its port would be reachable from other machines, but no "
						+ "authentication is configured. Anyone who can connect to %s could read and modify all "
						+ "data.")
					.formatted(this.displayName, bind),
				("Set %s to the same long random secret on every instance. You can generate a secret with "
						+ "'openssl rand -base64 32'. To use TLS certificates instead, set %s. If you trust every "
						+ "host that can reach the port, you can disable authentication by setting %s=none on "
						+ "every instance.")
					.formatted(property("secret"), property("ssl.bundle"), property("mode")));
	}

	/**
	 * Returns whether the host resolves only to loopback addresses. Returns {@code false}
	 * for a host that cannot be resolved yet, because it may resolve to a reachable
	 * address by the time the port is opened.
	 */
	private static boolean isLoopback(String host) {
		List<InetAddress> addresses = HostNames.lookUp(host);
		return !addresses.isEmpty() && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
	}

	private String property(String property) {
		return this.name.property("security." + property);
	}

}
