package io.submarine.cluster.internal.setup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.DeploymentCheck;
import io.submarine.cluster.internal.check.JRaftVersion;
import io.submarine.cluster.internal.check.SupportedLibraries;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.DefaultAddress;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.server.replicated.Preloader;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Sets up a cluster from a server list. An empty list creates a single-instance cluster.
 */
record ServerListSetup(ClusterName name, List<ServerAddress> servers, Environment environment,
		ClusterProperties properties) implements ModeSetup {

	private static final Duration NAME_TIMEOUT = Duration.ofSeconds(30);

	@Override
	public String displayName() {
		return this.name.cluster();
	}

	@Override
	public ProcessRole role() {
		return ResolvedRoles.get(this.name, this.environment, this.properties,
				() -> new ServerListRoleResolver(this.name, new LocalAddresses(), this.properties.dataDir(),
						this.properties.bindAddress(), NAME_TIMEOUT)
					.resolve(this.servers, this.properties.role(), this.properties.self()));
	}

	@Override
	public void prepareServer(ProcessRole role) {
		Preloader.start(!role.embedded());
	}

	@Override
	public void checkServer() {
		SupportedLibraries.checkForServer();
		JRaftVersion.check(ServerListSetup.class.getClassLoader(), this.name, this.properties.untestedJraftVersion());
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
	public Path dataDirectory(ProcessRole role, LocalData local, ClusterCloser closer) {
		DefaultAddress.checkSingleInstance(this.name, this.environment);
		return DataDirectoryChoice.choose(this.name, role, this.properties, local, closer);
	}

	@Override
	public List<ServerAddress> seeds(ProcessRole role) {
		return role.embedded() ? List.of(ServerAddresses.EMBEDDED) : this.servers;
	}

	@Override
	public InstanceMode createMode(Supplier<InstanceMode> withServerList,
			Function<ClusterTables, InstanceMode> withDatabase, ApplicationDatabase database, LocalData local,
			ClusterCloser closer) {
		return withServerList.get();
	}

	@Override
	public void warnOfMistakes(ProcessRole role, @Nullable Path data, LocalData local, DeploymentCheck deployment) {
		// The single instance on this machine may be the server of a client.
		if (role.server()) {
			local.warnOfUnusedData(data);
		}
		if (role.embedded()) {
			return;
		}
		if (data != null && CloudPlatform.KUBERNETES.isActive(this.environment)) {
			deployment.checkSignal();
			deployment.checkVolume(this.name, data);
		}
	}

}
