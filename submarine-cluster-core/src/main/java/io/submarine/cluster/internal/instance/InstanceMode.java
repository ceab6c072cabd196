package io.submarine.cluster.internal.instance;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.submarine.cluster.ClusterView;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.job.Jobs;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.server.JRaftClusterServer;
import io.submarine.cluster.internal.server.ServerSettings;
import io.submarine.cluster.internal.stats.DatabaseView;
import io.submarine.cluster.internal.transport.TransportSettings;
import org.jspecify.annotations.Nullable;

/**
 * The steps in the lifecycle of an instance that differ between a server list and
 * database mode.
 */
public interface InstanceMode {

	/**
	 * Creates the server without starting it.
	 */
	JRaftClusterServer newServer(ServerSettings settings, TransportSettings transport);

	/**
	 * Creates the client without starting it.
	 */
	RoutedClusterClient newClient(ClientSettings settings, Connector connector, @Nullable LocalServer local);

	/**
	 * Configures the jobs before any of them runs.
	 */
	void configure(Jobs jobs);

	/**
	 * Runs the given startup on a separate thread, if that is safe while the application
	 * creates its beans.
	 */
	void startInBackground(Runnable start);

	/**
	 * Returns the description of the role that is logged at startup. The address is
	 * {@code null} for a client.
	 */
	String describe(ProcessRole role, @Nullable ServerAddress address);

	/**
	 * Gives this instance time to join the cluster during startup. Returns normally even
	 * if it has not joined, unless the application is stopped during the wait.
	 * @param startsEarly lets the application proceed without its cluster if no server is
	 * left
	 */
	void awaitJoin(ProcessRole role, BooleanSupplier joined, BooleanSupplier startsEarly, Connector connector,
			Supplier<ClusterView> view);

	/**
	 * Returns whether there is no cluster to join until a takeover, for which the
	 * instances still have to wait. Never blocks.
	 */
	boolean areServersGone(@Nullable JRaftClusterServer server);

	/**
	 * Returns the source of the state of the database, or {@code null} if the cluster
	 * uses none.
	 */
	@Nullable Supplier<DatabaseView> databaseView(@Nullable JRaftClusterServer server);

	/**
	 * Signals that an instance without a server has started a graceful shutdown. Does not
	 * block.
	 */
	void clientStopping(RoutedClusterClient client);

	/**
	 * Releases what the server and the client have shared, after both have stopped.
	 */
	void afterStop();

}
