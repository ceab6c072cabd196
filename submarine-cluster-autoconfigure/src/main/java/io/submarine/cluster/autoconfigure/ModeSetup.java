package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.node.InstanceMode;
import io.submarine.cluster.internal.node.ProcessRole;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.server.ServerSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.core.env.Environment;

/**
 * The steps in the setup of a cluster that differ between a server list and database
 * mode. {@link #of} selects the mode. The core module receives that selection as an
 * {@link InstanceMode}, which creates the matching server and client.
 */
interface ModeSetup {

	static ModeSetup of(ClusterName name, Environment environment, ClusterProperties properties) {
		String property = name.addressProperty();
		String database = ServerAddresses.databaseName(environment, property);
		return (database != null) ? new DatabaseSetup(name, database, environment, properties)
				: new ServerListSetup(name, ServerAddresses.read(environment, property), environment, properties);
	}

	/**
	 * Returns whether this instance is a server or a client, and its address.
	 */
	ProcessRole role();

	/**
	 * Returns the role for the creation of the cluster. This may reserve a free port,
	 * which later calls of {@link #role} also return.
	 */
	ProcessRole claimRole(ClusterCloser closer);

	/**
	 * Chooses the data directory of a server. The caller must close the result.
	 */
	DataDirectoryChoice dataDirectory(ProcessRole role, String application);

	/**
	 * Detects the host at which other instances can reach a client.
	 */
	String clientHost();

	/**
	 * Creates what the core module needs for this mode, without starting anything.
	 */
	Parts createParts(ProcessRole role, ClusterSecurity security, ApplicationDatabase database);

	/**
	 * Logs mistakes in the properties and in the deployment. The {@code data} directory
	 * is {@code null} if this instance is a client.
	 */
	void warnOfMistakes(ProcessRole role, @Nullable Path data, DeploymentCheck deployment);

	/**
	 * The parts of a cluster that depend on the mode.
	 *
	 * @param mode the lifecycle steps of the instance
	 * @param seeds the server addresses that are known at startup
	 * @param security the mechanism with which the instances authenticate each other
	 * @param takeoverTime the time that is added to the startup timeout
	 * @param serverSettings completes the settings of a server
	 */
	record Parts(InstanceMode mode, List<ServerAddress> seeds, ConnectionSecurity security, Duration takeoverTime,
			Consumer<ServerSettings.Builder> serverSettings) {
	}

}
