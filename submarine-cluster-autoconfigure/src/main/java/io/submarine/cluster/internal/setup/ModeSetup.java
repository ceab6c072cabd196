package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.check.SupportedLibraries;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.RaftModule;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import org.jspecify.annotations.Nullable;

import org.springframework.core.env.Environment;

/**
 * The steps in the setup of a cluster that differ between a server list and database
 * mode. {@link #of} selects the mode. The core module receives that selection as an
 * {@link InstanceMode}, which creates the matching server.
 */
public interface ModeSetup {

	static ModeSetup of(ClusterName name, Environment environment, ClusterProperties properties) {
		String property = name.addressProperty();
		String database = databaseName(name, environment);
		if (database != null) {
			return new DatabaseSetup(name, database, environment, properties);
		}
		List<ServerAddress> servers = ServerAddresses.read(environment, property);
		RaftModule.require(servers.isEmpty() ? "Running as a single instance" : "The server list in " + property,
				"set %s to 'database:<name>'".formatted(property));
		SupportedLibraries.checkTransport();
		return new ServerListSetup(name, servers, environment, properties);
	}

	/**
	 * Returns the name after {@code database:}, or {@code null} if neither the property
	 * nor its default selects database mode.
	 */
	private static @Nullable String databaseName(ClusterName cluster, Environment environment) {
		String property = cluster.addressProperty();
		String prefix = "database:";
		if (ServerAddresses.hasPrefix(environment, property, "database")
				&& ServerAddresses.list(environment, property).equals(List.of("database"))) {
			throw new ClusterStartException("%s is 'database', but database mode requires a name.".formatted(property),
					"Specify a name for the cluster, such as 'database:shop'.");
		}
		if (!ServerAddresses.hasPrefix(environment, property, prefix)) {
			return DefaultAddress.databaseName(cluster, environment);
		}
		List<String> listed = ServerAddresses.list(environment, property);
		String name = (listed.size() == 1) ? listed.get(0).substring(prefix.length()) : "";
		if (!name.matches(ServerAddresses.DATABASE_NAME)) {
			throw new ClusterStartException(
					("%s is '%s', but database mode requires a single name that consists of letters, digits, "
							+ "'.', '_' and '-'.")
						.formatted(property, ServerAddresses.shown(environment, property)),
					"Specify a name for the cluster, such as 'database:shop'. The cluster connects to the database of "
							+ "the application's DataSource.");
		}
		return name;
	}

	/**
	 * Returns whether this instance is a server or a client, and its address.
	 */
	ProcessRole role();

	/**
	 * Returns the name that identifies the cluster in messages. It is the name that the
	 * user has configured, if this mode has such a name.
	 */
	String displayName();

	/** Starts loading the libraries that a server needs in the background. */
	default void prepareServer(ProcessRole role) {
	}

	/** Fails if the class path does not suit a server. */
	default void checkServer() {
	}

	/**
	 * Returns whether the {@code self} property of the submarine cluster is also valid in
	 * this cluster.
	 */
	boolean canInheritSelf(String self);

	/**
	 * Detects the host at which other instances can reach a client.
	 */
	String clientHost();

	/**
	 * Chooses the directory for the files of a server.
	 * @return the directory, or {@code null} if the server stores no files
	 */
	@Nullable Path dataDirectory(ProcessRole role, LocalData local, ClusterCloser closer);

	/** Returns the server addresses that are known at startup. */
	List<ServerAddress> seeds(ProcessRole role);

	/**
	 * Creates what the core module needs for this mode, without starting anything.
	 */
	InstanceMode createMode(Supplier<InstanceMode> withServerList, Function<ClusterTables, InstanceMode> withDatabase,
			ApplicationDatabase database, LocalData local, ClusterCloser closer);

	/**
	 * Logs mistakes in the properties and in the deployment. The {@code data} directory
	 * is {@code null} if this instance has none.
	 */
	void warnOfMistakes(ProcessRole role, @Nullable Path data, LocalData local, DeploymentCheck deployment);

}
