package io.submarine.cluster.internal.instance;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.server.sql.LogServer;
import io.submarine.cluster.internal.server.sql.LogSettings;
import io.submarine.cluster.internal.sqllog.EarlierTables;
import io.submarine.cluster.internal.sqllog.LogStore;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.support.concurrent.Scheduler;

/**
 * An instance whose cluster keeps its log in the application's database.
 */
public final class DatabaseInstanceMode implements InstanceMode {

	private final String name;

	private final LogServer server;

	/** Creates the server without accessing the database. */
	public DatabaseInstanceMode(LogSettings settings, LogStore store, EarlierTables earlier) {
		this.name = settings.displayName();
		this.server = new LogServer(settings, store, earlier, Scheduler.SYSTEM,
				() -> QuorumWait.pauseStartup("for the database"));
	}

	@Override
	public MonitoredServer server() {
		return this.server;
	}

	@Override
	public Connector newConnector(ClientSettings client) {
		return Connector.NONE;
	}

	@Override
	public void startInBackground(Runnable start) {
		// Starting the cluster creates beans such as the DataSource, which must not
		// happen on a background thread.
	}

	@Override
	public String describe(ProcessRole role) {
		return "This instance is %s of cluster '%s' (database mode): %s"
			.formatted(role.server() ? "server " + this.server.address() : "a client", this.name, role.reason());
	}

	@Override
	public @Nullable JRaftClusterServer raftServer() {
		return null;
	}

	@Override
	public Supplier<DatabaseView> databaseView() {
		return this.server::databaseView;
	}

}
