package io.submarine.cluster.internal.instance;

import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.replicated.ServerSettings;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.transport.GrpcConnector;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;

/**
 * An instance with a server list, or a single-instance cluster.
 */
public final class ServerListInstanceMode implements InstanceMode {

	private final @Nullable JRaftClusterServer server;

	private final TransportSettings transport;

	/**
	 * Creates the server without starting it.
	 * @param server the settings of the server, or {@code null} for a client
	 */
	public ServerListInstanceMode(@Nullable ServerSettings server, TransportSettings transport) {
		this.server = (server != null) ? new JRaftClusterServer(server, transport) : null;
		this.transport = transport;
	}

	@Override
	public @Nullable MonitoredServer server() {
		return this.server;
	}

	@Override
	public Connector newConnector(ClientSettings client) {
		return new GrpcConnector(client.cluster(), client.memberName(), this.transport);
	}

	@Override
	public void startInBackground(Runnable start) {
		DaemonThreads.create("submarine-cluster-start", start).start();
	}

	@Override
	public String describe(ProcessRole role) {
		return (this.server != null)
				? describe(role, this.server.address()) + ". The data directory is " + this.server.dataDirectory() + "."
				: describe(role, null);
	}

	/** Describes the role. The address is {@code null} for a client. */
	public static String describe(ProcessRole role, @Nullable ServerAddress address) {
		if (role.embedded()) {
			return "This instance runs cluster '%s' as a single-instance cluster at %s: %s".formatted(role.cluster(),
					address, role.reason());
		}
		return "This instance is %s of cluster '%s' (server list %s): %s".formatted(
				role.server() ? "server " + address : "a client", role.cluster(),
				role.servers().stream().map(ServerAddress::toString).collect(Collectors.joining(", ")), role.reason());
	}

	@Override
	public @Nullable JRaftClusterServer raftServer() {
		return this.server;
	}

	@Override
	public @Nullable Supplier<DatabaseView> databaseView() {
		return null;
	}

}
