package io.submarine.cluster.internal.server.lifecycle;

import java.util.function.Consumer;

import io.submarine.cluster.internal.database.DatabaseDriver;
import org.jspecify.annotations.Nullable;

/**
 * The behavior of a server that depends on whether its cluster is formed from a server
 * list or through a database. The mode is selected when the server is created, and
 * outlives its restarts. Implementations must be thread-safe.
 */
public sealed interface ServerMode permits ServerListMode, DatabaseServerMode {

	/**
	 * Called before the server starts, but not before a restart. Must be idempotent.
	 */
	void beforeStart();

	/**
	 * Returns whether the server may serve requests from the given data set, provided
	 * that Raft allows it. Never blocks.
	 * @param dataSet the server's data set, or 0 if its Raft node has not started
	 */
	boolean mayServe(long dataSet);

	/**
	 * Returns whether the leader of the given term may change logins now. If it may not,
	 * the mode makes that possible soon. Never blocks.
	 */
	boolean requestChangeOfLogins(long dataSet, long term);

	/**
	 * Returns for how many milliseconds the server has not been allowed to serve, or 0.
	 */
	long pausedMillis();

	/**
	 * Returns the change that lets the server join another data set, and reports the
	 * consequences.
	 * @param reason why the server discards its data, or {@code null} if it has no data
	 */
	Consumer<ServerFiles> prepareSwitch(ManagedRuntime runtime, long dataSet, @Nullable String reason);

	/**
	 * Captures the state of a server that is about to shut down, and returns the task
	 * that saves its data. The task must run after the runtime has stopped.
	 */
	Runnable prepareRelease(ManagedRuntime runtime);

	/**
	 * Called as the last step of a shutdown. Must be idempotent.
	 */
	void afterStop();

	/**
	 * Returns the driver that the membership rules consult, or {@code null} if they use a
	 * server list.
	 */
	@Nullable DatabaseDriver database();

}
