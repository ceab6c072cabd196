package io.submarine.cluster.internal.server.lifecycle;

import io.submarine.cluster.internal.database.DatabaseHost;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import org.jspecify.annotations.Nullable;

/**
 * A server from one startup to its next shutdown or failure, as the
 * {@link ServerLifecycle} and the {@link ServerMode} see it.
 */
public interface ManagedRuntime extends Supervisor.Server {

	VoterDriver voters();

	/**
	 * Returns whether the server is the leader and the only voter, and has applied every
	 * write that it has accepted.
	 */
	boolean isSettled();

	/**
	 * Returns the applied state with its position in the log, or {@code null} if the
	 * server is not the leader.
	 */
	DatabaseHost.@Nullable Snapshot leaderSnapshot();

	/**
	 * Locks the files of the server after {@link #stop}. The applied state moves to the
	 * result, so that its heap space is freed when the files are closed.
	 * @throws ServerStartException if the files cannot be locked, for example because the
	 * Raft node hangs and could still change them
	 */
	ServerFiles openFiles();

}
