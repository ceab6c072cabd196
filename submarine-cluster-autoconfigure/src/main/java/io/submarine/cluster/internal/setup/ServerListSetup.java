package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.check.Platform;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.instance.ServerListInstanceMode;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.env.Environment;

/**
 * Sets up a cluster from a server list. An empty list creates a single-instance cluster.
 */
record ServerListSetup(ClusterName name, List<ServerAddress> servers, Environment environment,
		ClusterProperties properties) implements ModeSetup {

	private static final Logger log = Loggers.get(ServerListSetup.class);

	private static final Duration NAME_TIMEOUT = Duration.ofSeconds(30);

	@Override
	public String displayName() {
		return this.name.cluster();
	}

	@Override
	public ProcessRole role() {
		return ResolvedRoles.get(this.name, this.environment, this.properties,
				() -> new ServerListRoleResolver(this.name, LocalAddresses.ofThisMachine(), this.properties.dataDir(),
						this.properties.bindAddress(), NAME_TIMEOUT)
					.resolve(this.servers, this.properties.role(), this.properties.self()));
	}

	@Override
	public ProcessRole claimRole(ClusterCloser closer) {
		return role();
	}

	@Override
	public DataDirectoryChoice dataDirectory(ProcessRole role, String application) {
		return DataDirectoryChoice.forServerList(this.name, role, this.properties, application);
	}

	@Override
	public boolean canInheritSelf(String self) {
		return this.servers.contains(ServerAddresses.parse(ClusterName.SUBMARINE.property("self"), self));
	}

	@Override
	public String clientHost() {
		return LocalAddresses.towards(this.servers);
	}

	@Override
	public Parts createParts(ProcessRole role, ClusterSecurity security, ApplicationDatabase database) {
		List<ServerAddress> seeds = role.embedded() ? List.of(ServerAddresses.EMBEDDED) : this.servers;
		return new Parts(new ServerListInstanceMode(), seeds, security.forServerList(seeds), Duration.ZERO);
	}

	@Override
	public void configure(ServerSettings.Builder server) {
	}

	@Override
	public void warnOfMistakes(ProcessRole role, @Nullable Path data, DeploymentCheck deployment) {
		if (role.embedded()) {
			return;
		}
		List<String> ignored = Stream.of("server-count", "zone", "database.lease", "database.initialize-schema")
			.map(this.name::property)
			.filter(this.environment::containsProperty)
			.toList();
		if (!ignored.isEmpty() && !ModeSetup.anyClusterUsesDatabase(this.environment)) {
			log.warn(
					"Ignoring {} because {} is a server list, in which all listed servers vote. Such settings only "
							+ "apply to database mode, which you enable with a value such as 'database:shop'.",
					String.join(" and ", ignored), this.name.addressProperty());
		}
		if (data != null && new Platform(this.environment).isKubernetes()) {
			deployment.checkSignal("interrupt writes until the other servers have elected a new Raft leader");
			deployment.checkVolume(this.name, data);
		}
	}

}
