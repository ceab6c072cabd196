package io.submarine.cluster.internal.database;

import java.util.function.Consumer;

import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a {@link DatabaseDriver} needs from its server. Implementations
 * must be thread-safe and must remain valid while the server restarts.
 */
public interface DatabaseHost {

	/**
	 * Returns the state of the server, or {@code null} if the server is stopped or has
	 * failed. Never blocks.
	 */
	@Nullable ServerState server();

	/**
	 * Notifies the server that a poll of the database has succeeded or failed. Must not
	 * block.
	 */
	void polled();

	/**
	 * Returns whether the server is running and its application has started a graceful
	 * shutdown.
	 */
	boolean isLeaving();

	/**
	 * Returns the applied state with the current term and the applied index, or
	 * {@code null} if the server is not the leader.
	 */
	@Nullable Snapshot leaderSnapshot();

	/**
	 * Returns the {@link #leaderSnapshot} if the server is the only voter and has applied
	 * every write that it had accepted before this call, and otherwise {@code null}.
	 */
	@Nullable Snapshot settledSnapshot();

	/**
	 * Returns the highest format level that this release can read.
	 */
	int formatLevel();

	boolean isShuttingDown();

	/**
	 * Stops the server, runs the task, and starts the server again. Does nothing if the
	 * server is not running, or is already restarting or stopping.
	 */
	void whileStopped(Consumer<StoppedServer> task);

	/**
	 * Logs an error about data that may be lost, and counts it for the alert rules.
	 */
	void reportDataLoss(String message);

	/**
	 * Blocks for about a tenth of a second before a statement is retried.
	 */
	void pause();

	record Snapshot(LogPosition position, ClusterState state) {
	}

	/**
	 * A server whose Raft node has stopped, so that its log can no longer change.
	 */
	interface StoppedServer {

		LocalLog log();

		/**
		 * Returns the state that results from the log, which must not be empty.
		 */
		ClusterState state();

		/**
		 * Returns the current log time according to the clock of the stopped server.
		 */
		long logMillis();

		/**
		 * Returns the state of a new cluster, which is empty or comes from the backup
		 * file that the user has configured.
		 */
		ClusterState initialState();

		/**
		 * Archives the files of the server, and makes the server the only voter of a new
		 * data set with the given state.
		 * @param keepArchive whether the database does not know the archived data, so
		 * that routine takeovers must not delete the archive
		 */
		void install(long dataSet, ClusterState state, boolean keepArchive);

	}

}
