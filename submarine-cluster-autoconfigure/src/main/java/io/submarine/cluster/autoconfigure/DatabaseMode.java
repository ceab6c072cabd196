package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loggers;
import io.submarine.cluster.internal.database.DatabaseSettings;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.file.LockFile;
import io.submarine.cluster.internal.jdbc.JdbcRegistry;
import io.submarine.cluster.internal.jdbc.JdbcRegistry.Access;
import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.protocol.LockTrust;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Creates the parts of a cluster that exist only in database mode.
 */
final class DatabaseMode {

	private static final Logger log = Loggers.get(DatabaseMode.class);

	private static final Duration MIN_LEASE = Duration.ofSeconds(3);

	private static final Duration MAX_LEASE = Duration.ofHours(1);

	private static final Pattern URL_HOST = Pattern
		.compile("jdbc[^/]*//(?:[^/?@]*@)?(\\[[^]]+]|[\\w.-]+)(?:[:/,?;]|$)");

	private static final int PORTS = 100;

	private DatabaseMode() {
	}

	/**
	 * Creates the poller without accessing the database. Returns {@code null} in the
	 * other modes.
	 */
	static @Nullable RegistryPoller poller(ClusterName name, ProcessRole role, ClusterProperties properties,
			ConfigurableApplicationContext context) {
		if (role.database() == null) {
			return null;
		}
		Duration lease = properties.database().lease();
		if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
			throw new ClusterStartException("%s is %s, but it must be between 3 seconds and 1 hour."
				.formatted(name.property("database.lease"), lease), "Specify a duration with a unit, such as '30s'.");
		}
		String key = name.cluster() + "/" + qualifiedName(role, properties);
		if (key.length() > JdbcRegistry.MAX_NAME_LENGTH) {
			throw new ClusterStartException(
					"The name '%s' of the cluster's rows is longer than %s characters.".formatted(key,
							JdbcRegistry.MAX_NAME_LENGTH),
					"Shorten the name in %s or %s.".formatted(name.addressProperty(), name.property("environment")));
		}
		if (role.server() && properties.environment() == null) {
			log.info(
					"Every application that uses this database with database:{} joins cluster '{}', including one on a "
							+ "developer's machine. To keep them apart, set {} in your deployment before it stores data.",
					role.database(), name.cluster(), name.property("environment"));
		}
		Access access = (properties.database().initializeSchema() == ClusterProperties.Database.InitializeSchema.ALWAYS)
				? Access.CREATE : Access.WRITE;
		ApplicationDatabase database = new ApplicationDatabase(name, context);
		boolean detected = properties.self() == null && properties.bindAddress() == null;
		return new RegistryPoller(
				new DatabaseSettings(name.cluster(), role.self(), LocalAddresses.hostName(), lease,
						LockTrust.of(properties.heartbeatTimeout())),
				new JdbcRegistry(key, role.server() ? access : Access.READ, database::dataSource,
						database::runInitializers),
				new MachineRoutes(detected ? role.self() : null, new InstanceRole(name, LocalAddresses.ofThisMachine())
					.hostDetector(detected ? databaseHost(context.getEnvironment()) : null)));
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
	static String qualifiedName(ProcessRole role, ClusterProperties properties) {
		return role.database() + ((properties.environment() != null) ? "/" + properties.environment() : "");
	}

	/**
	 * Supplies the secret from the cluster row. Until the row has been read, the result
	 * is a random secret that nobody else knows.
	 */
	static Supplier<List<String>> generatedSecret(RegistryPoller poller) {
		String unknown = UUID.randomUUID().toString();
		return () -> {
			Tables tables = poller.tables();
			return List.of((tables != null) ? tables.row().secret() : unknown);
		};
	}

	/**
	 * Returns the role with the first free port, unless a port is configured.
	 */
	static ProcessRole withFreePort(ClusterName name, ProcessRole role, ClusterProperties properties,
			ClusterCloser closer) {
		ServerAddress self = role.self();
		if (role.database() == null || self == null
				|| InstanceRole.configuredPort(name, properties.self(), properties.bindAddress()) != null) {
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

	/**
	 * Registers the hints unconditionally, because the mode is chosen at run time.
	 */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern("io/submarine/cluster/jdbc/*");
			hints.reflection()
				.registerTypeIfPresent(classLoader, "com.zaxxer.hikari.HikariConfig",
						MemberCategory.ACCESS_DECLARED_FIELDS);
			Stream.of("com.zaxxer.hikari.util.Credentials", "org.springframework.jdbc.datasource.DelegatingDataSource")
				.forEach((type) -> hints.reflection().registerTypeIfPresent(classLoader, type));
		}

	}

}
