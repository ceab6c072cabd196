package io.submarine.cluster.internal.instance;

import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle steps of an instance with a server list, or of a single-instance cluster.
 */
public final class ServerListInstanceMode implements InstanceMode {

	@Override
	public JRaftClusterServer newServer(ServerSettings settings, TransportSettings transport) {
		return new JRaftClusterServer(settings, transport);
	}

	@Override
	public void startInBackground(Runnable start) {
		DaemonThreads.create("submarine-cluster-start", start).start();
	}

	@Override
	public String describe(ProcessRole role, @Nullable ServerAddress address) {
		if (role.embedded()) {
			return "This instance runs cluster '%s' as a single-instance cluster at %s: %s".formatted(role.cluster(),
					address, role.reason());
		}
		return "This instance is %s of cluster '%s' (server list %s): %s".formatted(
				role.server() ? "server " + address : "a client", role.cluster(),
				role.servers().stream().map(ServerAddress::toString).collect(Collectors.joining(", ")), role.reason());
	}

	@Override
	public @Nullable Supplier<DatabaseView> databaseView() {
		return null;
	}

}
