package io.submarine.cluster.internal.instance;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.server.sql.LogServer;
import io.submarine.cluster.internal.server.sql.LogSettings;
import io.submarine.cluster.internal.sqllog.ClusterTables;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The components and lifecycle steps of an instance that differ between a server list and
 * database mode.
 *
 * @param server the server in this process, or {@code null} if there is none. In database
 * mode, a client has one too
 * @param databaseView the source of the state of the database, if the cluster uses one
 * @param connectors creates the connector through which the client reaches other servers
 * @param earlyStart runs the startup on a separate thread if that is safe while the
 * application creates its beans, and skips it otherwise
 * @param descriptions creates the description of the role that is logged at startup
 */
public record InstanceMode(@Nullable MonitoredServer server, @Nullable Supplier<DatabaseView> databaseView,
		Function<ClientSettings, Connector> connectors, Consumer<Runnable> earlyStart,
		Function<ProcessRole, String> descriptions) {

	/**
	 * Creates the mode of an instance with a server list, or of a single instance.
	 * @param server the Raft server, which has not started, or {@code null} for a client
	 * @param directory the data directory of that server
	 */
	public static InstanceMode withServerList(@Nullable MonitoredServer server, @Nullable Path directory,
			Function<ClientSettings, Connector> connectors) {
		return new InstanceMode(server, null, connectors,
				(start) -> DaemonThreads.create("submarine-cluster-start", start).start(),
				(role) -> (server != null)
						? describe(role, server.address()) + ". The data directory is " + directory + "."
						: describe(role, null));
	}

	/** Creates the database mode without accessing the database. */
	public static InstanceMode withDatabase(LogSettings settings, ClusterTables tables) {
		LogServer server = new LogServer(settings, tables, Scheduler.SYSTEM,
				() -> QuorumWait.pauseStartup("for the database"));
		Consumer<Runnable> noEarlyStart = (start) -> {
			// Starting the cluster creates beans such as the DataSource, which must not
			// happen on a background thread.
		};
		return new InstanceMode(server, server::databaseView, (client) -> Connector.NONE, noEarlyStart,
				(role) -> "This instance is %s of cluster '%s' (database mode): %s".formatted(
						role.server() ? "server " + server.address() : "a client", settings.displayName(),
						role.reason()));
	}

	/** Returns the Raft server, or {@code null} for a client and in database mode. */
	@Nullable MonitoredServer raftServer() {
		return (this.databaseView == null) ? this.server : null;
	}

	/** Describes a role with a server list. The address is {@code null} for a client. */
	public static String describe(ProcessRole role, @Nullable ServerAddress address) {
		if (role.embedded()) {
			return "This instance runs cluster '%s' as a single-instance cluster at %s: %s".formatted(role.cluster(),
					address, role.reason());
		}
		return "This instance is %s of cluster '%s' (server list %s): %s".formatted(
				role.server() ? "server " + address : "a client", role.cluster(),
				role.servers().stream().map(ServerAddress::toString).collect(Collectors.joining(", ")), role.reason());
	}

}
