package io.submarine.cluster.internal.setup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.check.Platform;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.instance.DatabaseInstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.voters.PromotionSettings;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.file.LockFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Sets up a cluster whose instances find each other through the application's database.
 */
public record DatabaseSetup(ClusterName name, String databaseName, Environment environment,
		ClusterProperties properties) implements ModeSetup {

	private static final Logger log = Loggers.get(DatabaseSetup.class);

	private static final Duration MIN_LEASE = Duration.ofSeconds(3);

	private static final Duration MAX_LEASE = Duration.ofHours(1);

	private static final Pattern URL_HOST = Pattern
		.compile("jdbc[^/]*//(?:[^/?@]*@)?(\\[[^]]+]|[\\w.-]+)(?:[:/,?;]|$)");

	private static final int PORTS = 100;

	@Override
	public String displayName() {
		return qualifiedName();
	}

	@Override
	public ProcessRole role() {
		return ResolvedRoles.get(this.name, this.environment, this.properties,
				() -> resolver().resolve(this.properties.role(), this.properties.self(), this.properties.bindAddress(),
						databaseHost(this.environment)));
	}

	@Override
	public ProcessRole claimRole(ClusterCloser closer) {
		ProcessRole preferred = role();
		ProcessRole claimed = withFreePort(preferred, closer);
		ResolvedRoles.replace(this.environment, preferred, claimed);
		return claimed;
	}

	@Override
	public DataDirectoryChoice dataDirectory(ProcessRole role, String application) {
		return DataDirectoryChoice.forDatabase(this.name, qualifiedName(), this.properties.dataDir());
	}

	@Override
	public boolean canInheritSelf(String self) {
		// The instance has the same host in both clusters, but a different port.
		return !ServerAddresses.hasPort(self);
	}

	@Override
	public String clientHost() {
		return resolver().detectHost(databaseHost(this.environment));
	}

	@Override
	public Parts createParts(ProcessRole role, ClusterSecurity security, ApplicationDatabase database) {
		RegistryPoller poller = poller(role, database);
		// A server or standby initially knows only its own address.
		return new Parts(
				new DatabaseInstanceMode(displayName(), poller, joinLimit(database.classLoader()),
						this.properties.heartbeatTimeout()),
				Stream.ofNullable(role.self()).toList(), security.forDatabase(generatedSecret(poller)),
				poller.settings().lease().plus(poller.settings().lockTime()));
	}

	@Override
	public void configure(ServerSettings.Builder server) {
		Path backup = this.properties.restoreFrom();
		if (backup != null && Files.isDirectory(backup) && !OldDirectory.isDataDirectory(backup)) {
			throw new IllegalArgumentException(
					"%s points to the directory %s, which is neither a data directory nor an archive (before-...)"
						.formatted(this.name.property("restore-from"), backup));
		}
		Duration shutdownTimeout = Binder.get(this.environment)
			.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
			.orElse(PromotionSettings.DEFAULT_SHUTDOWN_TIMEOUT);
		server.promotion(new PromotionSettings(this.properties.serverCount(),
				Objects.requireNonNullElse(this.properties.zone(), ""), this.properties.heartbeatTimeout(),
				shutdownTimeout));
	}

	@Override
	public void warnOfMistakes(ProcessRole role, @Nullable Path data, DeploymentCheck deployment) {
		if (!role.server()) {
			return;
		}
		int count = this.properties.serverCount();
		// With two servers, the database breaks the tie.
		if (count % 2 == 0 && count > 2) {
			log.warn(
					"{} is {}, but that many servers tolerate no more failures than {} would, because a "
							+ "quorum requires more than half of the servers. Use an odd number.",
					this.name.property("server-count"), count, count - 1);
		}
		deployment.checkSignal("pause the cluster and lose the most recent writes");
	}

	private DatabaseRoleResolver resolver() {
		return new DatabaseRoleResolver(this.name, LocalAddresses.ofThisMachine());
	}

	/**
	 * Returns how long startup waits for a server or standby to join. There is no limit
	 * if the platform treats a started application as ready, because a rolling update
	 * would then stop the next server too early.
	 */
	private Duration joinLimit(@Nullable ClassLoader classLoader) {
		return new Platform(this.environment).isReadyWhenStarted((type) -> ClassUtils.isPresent(type, classLoader))
				? ChronoUnit.FOREVER.getDuration() : this.properties.heartbeatTimeout().multipliedBy(2);
	}

	/**
	 * Creates the poller without accessing the database.
	 */
	private RegistryPoller poller(ProcessRole role, ApplicationDatabase database) {
		Duration lease = this.properties.database().lease();
		if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
			throw new ClusterStartException(
					"%s is %s, but it must be between 3 seconds and 1 hour."
						.formatted(this.name.property("database.lease"), lease),
					"Specify a duration with a unit, such as '30s'.");
		}
		String key = this.name.cluster() + "/" + qualifiedName();
		if (key.length() > 255) {
			throw new ClusterStartException(
					"The name '%s' of the cluster's rows is longer than %s characters.".formatted(key,
							255),
					"Shorten the name in %s or %s.".formatted(this.name.addressProperty(),
							this.name.property("environment")));
		}
		if (role.server() && this.properties.environment() == null) {
			log.info(
					"Every application that uses this database with database:{} joins cluster '{}', including one on a "
							+ "developer's machine. To keep them apart, set {} in your deployment before it stores data.",
					this.databaseName, displayName(), this.name.property("environment"));
		}
		throw new IllegalStateException("Database mode has no log store");
	}

	/**
	 * Returns the first host in the URL of Spring Boot's DataSource, or {@code null} if
	 * there is none. The bean itself does not exist yet when the instance chooses its
	 * address.
	 */
	static @Nullable String databaseHost(Environment environment) {
		Binder binder = Binder.get(environment);
		String url = binder.bind("spring.datasource.hikari.jdbc-url", String.class)
			.orElseGet(() -> binder.bind("spring.datasource.url", String.class).orElse(""));
		Matcher host = URL_HOST.matcher(String.valueOf(url));
		return host.lookingAt() ? host.group(1) : null;
	}

	/**
	 * Returns the configured name, followed by the environment if one is set.
	 */
	private String qualifiedName() {
		return this.databaseName + ((this.properties.environment() != null) ? "/" + this.properties.environment() : "");
	}

	/**
	 * Supplies the secret from the cluster row. Until the row has been read, the result
	 * is a random secret that nobody else knows.
	 */
	private static Supplier<List<String>> generatedSecret(RegistryPoller poller) {
		String unknown = UUID.randomUUID().toString();
		return () -> {
			Tables tables = poller.tables();
			return List.of((tables != null) ? tables.row().secret() : unknown);
		};
	}

	/**
	 * Returns the role with the first free port, unless a port is configured.
	 */
	private ProcessRole withFreePort(ProcessRole role, ClusterCloser closer) {
		ServerAddress self = role.self();
		if (self == null || DatabaseRoleResolver.configuredPort(this.name, this.properties.self(),
				this.properties.bindAddress()) != null) {
			return role;
		}
		String host = Objects.requireNonNullElse(role.bindAddress(), self.host());
		for (int port = ServerAddress.DEFAULT_PORT; port < ServerAddress.DEFAULT_PORT + PORTS; port++) {
			if (claim(host, port, closer)) {
				return role.withSelf(new ServerAddress(self.host(), port));
			}
		}
		// The server reports why it cannot listen.
		return role;
	}

	/**
	 * Reserves a port with a lock file. The server opens the port much later and closes
	 * it during a takeover, so two instances on one machine could otherwise choose the
	 * same port.
	 */
	private static boolean claim(String host, int port, ClusterCloser closer) {
		try {
			LockFile lock = LockFile.tryLock(Path.of(System.getProperty("java.io.tmpdir")),
					"submarine-cluster-port-" + port);
			if (lock == null) {
				return false;
			}
			if (!isFree(host, port)) {
				lock.close();
				return false;
			}
			closer.add(lock);
			return true;
		}
		catch (IOException ex) {
			log.debug("Cannot create the lock file for port {}", port, ex);
			return isFree(host, port);
		}
	}

	private static boolean isFree(String host, int port) {
		try (ServerSocket socket = new ServerSocket()) {
			socket.bind(new InetSocketAddress(host, port));
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

}
