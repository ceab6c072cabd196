package io.submarine.cluster.internal.instance;

import java.util.function.Supplier;

import io.submarine.cluster.ServerAddress;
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
	 * Returns the source of the state of the database, or {@code null} if the cluster
	 * uses none.
	 */
	@Nullable Supplier<DatabaseView> databaseView();

}
