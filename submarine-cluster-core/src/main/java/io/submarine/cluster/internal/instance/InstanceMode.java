package io.submarine.cluster.internal.instance;

import java.util.function.Supplier;

import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.server.replicated.JRaftClusterServer;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.stats.MonitoredServer;
import org.jspecify.annotations.Nullable;

/**
 * The components and lifecycle steps of an instance that differ between a server list and
 * database mode.
 */
public interface InstanceMode {

	/**
	 * Returns the server in this process, or {@code null} if there is none. In database
	 * mode, a client has one too.
	 */
	@Nullable MonitoredServer server();

	/** Creates the connector through which the client reaches other servers. */
	Connector newConnector(ClientSettings client);

	/**
	 * Runs the given startup on a separate thread, if that is safe while the application
	 * creates its beans.
	 */
	void startInBackground(Runnable start);

	/** Returns the description of the role that is logged at startup. */
	String describe(ProcessRole role);

	/** Returns the server if it is a Raft server, and {@code null} otherwise. */
	@Nullable JRaftClusterServer raftServer();

	/**
	 * Returns the source of the state of the database, or {@code null} if the cluster
	 * uses none.
	 */
	@Nullable Supplier<DatabaseView> databaseView();

}
