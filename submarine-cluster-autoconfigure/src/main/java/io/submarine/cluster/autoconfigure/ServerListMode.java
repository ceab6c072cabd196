package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;

import com.alipay.sofa.jraft.option.NodeOptions;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.check.SupportedLibraries;
import io.submarine.cluster.internal.instance.InstanceMode;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.properties.ClusterProperties.OnQuorumLoss;
import io.submarine.cluster.internal.properties.ServerAddresses;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.server.raft.RaftSettings;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.server.storage.OldDirectory;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.setup.ClusterSecurity;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.test.SocketHooks;
import io.submarine.cluster.internal.transport.LinkSettings;
import io.submarine.cluster.internal.transport.NetworkConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import io.submarine.cluster.internal.transport.guard.PortLimits;

import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.unit.DataSize;

/**
 * Creates the server and the transport of a server list or a single instance. This class
 * needs the Raft module, so database mode uses it only to restore a data directory.
 */
record ServerListMode(ClusterName name, ProcessRole role, ClusterProperties properties, ModeSetup setup,
		EngineSettings common) {

	private static final int VALUES_PER_MESSAGE = 128;

	private static final int MAX_CONNECTIONS = 1_000_000;

	/** The {@code directory} is the server's data directory, or null for a client. */
	InstanceMode create(@Nullable Path directory) {
		TransportSettings transport = transport();
		JRaftClusterServer server = (directory != null) ? new JRaftClusterServer(server(directory), transport) : null;
		return InstanceMode.withServerList(server, directory,
				(client) -> new NetworkConnector(client.cluster(), client.memberName(), transport));
	}

	static ClusterState readDirectory(Path directory, String cluster, boolean databaseMode) {
		SupportedLibraries.checkForServer();
		return OldDirectory.state(directory, cluster, databaseMode);
	}

	private void customize(NodeOptions options) {
		RaftSettings.customize(options, (node) -> {
			this.common.options().raftOptions.forEach((customizer) -> customizer.accept(node.getRaftOptions()));
			this.common.options().nodeOptions.forEach((customizer) -> customizer.accept(node));
		});
	}

	private ServerSettings server(Path directory) {
		return this.common
			.checked(() -> new ServerSettings(this.role.cluster(), this.setup.displayName(), this.common.self(),
					this.setup.seeds(this.role), directory, bind(this.common.self()), this.properties.electionTimeout(),
					this.properties.stallTimeout(), LockTrust.of(this.properties.heartbeatTimeout()),
					this.properties.onQuorumLoss() == OnQuorumLoss.DEGRADE, this.common.limits(),
					this.common.inHeap("topics.buffer-size", this.properties.topics().bufferSize()), snapshots(),
					this.common.writes(), this.properties.minFreeDisk().toBytes(), this.properties.restoreFrom(),
					this::customize));
	}

	private SnapshotPolicy.Triggers snapshots() {
		return new SnapshotPolicy.Triggers(SnapshotPolicy.Triggers.DEFAULT.interval(),
				this.common.upTo(DataSize.ofGigabytes(64).toBytes(), "server.snapshot-log-size",
						this.properties.server().snapshotLogSize().toBytes()),
				SnapshotPolicy.Triggers.DEFAULT.replayCost());
	}

	private TransportSettings transport() {
		ConnectionSecurity security = new ClusterSecurity(this.name, this.setup.displayName(),
				this.properties.security(), this.common.context().getBeanProvider(SslBundles.class).getIfAvailable(),
				this.role.server() ? bind(this.common.self()) : null)
			.forServerList(this.setup.seeds(this.role));
		return this.common.checked(() -> new TransportSettings(
				new PortLimits(messageBytes(),
						(int) this.common.upTo(MAX_CONNECTIONS, "server.max-connections-per-address",
								this.properties.server().maxConnectionsPerAddress()),
						(int) this.common.upTo(MAX_CONNECTIONS, "server.max-connections",
								this.properties.server().maxConnections())),
				LinkSettings.DEFAULT, SocketHooks.of(this.common.context()).decorate(security),
				this.properties.environment()));
	}

	private ServerAddress bind(ServerAddress self) {
		String bindAddress = this.role.bindAddress();
		try {
			if (bindAddress == null) {
				return self;
			}
			ServerAddress bind = ServerAddress.parse(bindAddress);
			if (!ServerAddresses.hasPort(bindAddress)) {
				return new ServerAddress(bind.host(), self.port());
			}
			if (bind.port() == 0) {
				throw new IllegalArgumentException(
						"port 0 is not allowed, because other instances could not know the port");
			}
			return bind;
		}
		catch (IllegalArgumentException ex) {
			throw new ClusterStartException(
					"The value of %s is invalid: %s".formatted(this.name.property("bind-address"), ex.getMessage()),
					("Specify a host name or IP address, such as '0.0.0.0' or '::'. To listen on another port than "
							+ "the one in %s, append that port, as in '0.0.0.0:6060' or '[::]:6060'.")
						.formatted(this.name.addressProperty()),
					ex);
		}
	}

	/**
	 * Returns the maximum size of a network message. The limit leaves room for
	 * {@link #VALUES_PER_MESSAGE} values of the maximum size, up to 64 MB. It is never
	 * lower than the default, which a full batch of smaller writes needs.
	 */
	private int messageBytes() {
		long values = this.properties.metadata().maxValueSize().toBytes() * VALUES_PER_MESSAGE;
		long room = DataSize.ofMegabytes(1).toBytes();
		return (int) Math.max(PortLimits.DEFAULT.messageBytes(),
				Math.min(values + room, DataSize.ofMegabytes(64).toBytes()));
	}

}
