package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a {@link VoterDriver} needs from its server: access to the Raft
 * node, the data directory, the transport and the server status. Implementations must be
 * thread-safe.
 */
public interface VoterHost {

	/**
	 * Returns the name that identifies the cluster in messages.
	 */
	String displayName();

	Status status();

	Data data();

	Store store();

	/**
	 * Returns for how long this server has neither led a quorum nor received a message
	 * from a leader.
	 */
	long leaderlessMillis();

	/**
	 * Returns whether this voter has been elected, or has completed a linearizable read,
	 * since it started.
	 */
	boolean hasCaughtUp();

	/**
	 * Returns the last term in which the local Raft node started a membership change and
	 * lost its quorum before it proposed the final configuration, or 0.
	 */
	long abandonedChangeTerm();

	/**
	 * Returns whether the local Raft node is the leader. This can be true before the
	 * server is ready to serve clients as leader.
	 */
	boolean isLeader();

	/**
	 * Returns the voters of the latest configuration in the Raft log, or {@code null} if
	 * the log contains no configuration or the Raft node is not running. May block.
	 */
	@Nullable Voters loggedVoters();

	/**
	 * Returns the term and index of the last log entry on disk. The index is 0 if the
	 * lock of the Raft node is currently held. With a server list, the index is also 0 if
	 * the node is not running.
	 */
	LogId lastLogId();

	/**
	 * Returns the number of log entries by which each voter and each of the given
	 * additional servers lags behind. Only the leader has this information.
	 */
	Map<ServerAddress, Long> replicationLag(List<PeerId> further);

	/**
	 * Returns whether a server is known to be down or unreachable.
	 */
	boolean isDown(ServerAddress server);

	/**
	 * Returns whether a server is down and the last attempt to connect to it has failed.
	 * Unlike {@link #isDown}, this method returns {@code false} for a server that is only
	 * slow to connect.
	 */
	boolean isAbsent(ServerAddress server);

	/**
	 * Returns whether a server's machine has refused the last connection attempt, as it
	 * does after the process has exited.
	 */
	boolean isPortClosed(ServerAddress server);

	/**
	 * Returns the number of other servers that this server is connected to.
	 */
	int connected();

	/**
	 * Returns the time that this server currently adds to its timeouts because it has
	 * observed delays.
	 */
	Duration timeoutExtension();

	List<String> rejectedConnections();

	void keepConnected(List<ServerAddress> others);

	/**
	 * Writes the identity file. The identity is on disk when this method returns.
	 */
	void storeIdentity(IdentityFile identity);

	/**
	 * Persists whether the cluster is known to have data that this server has not
	 * received yet.
	 */
	void rememberData(boolean known);

	/**
	 * Writes a new data set, which is either empty or restored from the backup. Returns
	 * this server's identity as the only voter of that data set.
	 */
	IdentityFile bootstrap(IdentityFile identity);

	/**
	 * Validates the configured backup file, and throws an exception if the file is
	 * corrupt.
	 */
	void checkBackup();

	/**
	 * Logs that the configured backup is not restored, with the given reason.
	 */
	void ignoreBackup(String reason);

	/**
	 * Creates the exception that fails the startup if this server would bootstrap an
	 * empty cluster although the cluster is known to have had data.
	 */
	ServerStartException dataIsKnown();

	/**
	 * Starts the Raft node.
	 * @param firstVoter this server if it bootstraps a cluster with an empty log, or
	 * {@code null} otherwise
	 */
	void startNode(@Nullable PeerId firstVoter);

	/**
	 * Passes the last known voters to the Raft node.
	 */
	void setVoters(List<PeerId> voters);

	/**
	 * Sets whether the Raft node is prevented from becoming a candidate. The node still
	 * votes for other candidates.
	 */
	void suspendElections(boolean hold);

	/**
	 * Starts an election without waiting for the election timeout. Called when it is
	 * known that no leader is running.
	 */
	void electNow();

	/**
	 * Starts a membership change on the leader. New voters are brought up to date before
	 * they are added.
	 * @param done called exactly once, on any thread, with a description of the failure
	 * or with {@code null} on success
	 */
	void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done);

	/**
	 * Transfers Raft leadership to the given server or, if that is {@code null}, to the
	 * voter with the most up-to-date log.
	 */
	void transferLeadership(@Nullable ServerAddress successor);

	/**
	 * Passes the current address of each server ID to the transport. In database mode,
	 * Raft identifies servers only by ID.
	 */
	void locate(Map<Integer, ServerAddress> addresses);

	/**
	 * Makes the running membership change that adds the given servers fail soon, which
	 * cancels the copy of the data to them.
	 */
	void cancelCopy(List<PeerId> newcomers);

	/**
	 * Logs an error about data that was lost, and counts it for the alert rules.
	 */
	void reportDataLoss(String message);

	/**
	 * Restarts this instance with a new server ID and without data, so that it can join
	 * the given data set.
	 * @param reason the reason why the instance discards its data, or {@code null} if it
	 * has no data. If the reason is {@code null} but the instance has received data in
	 * the meantime, the instance keeps that data and its identity
	 */
	void switchDataSet(long dataSet, @Nullable String reason);

	/**
	 * Stops the Raft node and records in the data directory that a recovery has replaced
	 * its data.
	 */
	void retire();

	/**
	 * Restarts this server, which has no data, with a new server ID.
	 */
	void restartAsNew();

	/**
	 * Reports a failure, which closes the server's port and then restarts the server.
	 */
	void fail(String reason);

	/**
	 * Updates the server status to show that this server is one of the given voters.
	 */
	void voteWith(List<ServerAddress> voters);

	/**
	 * Makes the server act as a client. It rejects all client requests and refers the
	 * callers to the given leader and voters.
	 */
	void becomeClient(String reason, @Nullable ServerAddress leader, long term, List<ServerAddress> voters);

	/**
	 * Sets the reason for waiting that the server status shows, or clears it if the
	 * reason is {@code null}.
	 */
	void waitFor(@Nullable String reason);

	/**
	 * Requests that {@link VoterDriver#tick} be called earlier than scheduled.
	 */
	void tickSoon();

	/**
	 * The current Raft leader and term, as far as this server knows them.
	 *
	 * @param leading whether this server is the leader and is ready to serve clients
	 */
	record Status(boolean leading, @Nullable ServerAddress leader, long term) {
	}

	/**
	 * The state of the data directory and the Raft node.
	 *
	 * @param stored whether the data directory contained data before the Raft node
	 * started
	 * @param replaced whether a recovery on another server has replaced that data
	 * @param hasEntries whether the Raft log is known to contain log entries
	 * @param term the term in which the Raft node last followed a leader or was the
	 * leader itself
	 */
	record Data(boolean stored, boolean replaced, boolean nodeStarted, boolean hasEntries, long term) {
	}

	/**
	 * A summary of the replicated state. After a restart, that state is empty until a
	 * leader is known.
	 *
	 * @param bootstrapped whether the cluster has started to accept writes
	 * @param neededBytes the size in bytes of the key-value store that a new voter must
	 * be able to hold
	 * @param bytes the size of all entries, including the transient entries
	 * @param sessions the number of client sessions, of which each instance that writes
	 * has one
	 * @param leavingClients the number of instances without a server that are shutting
	 * down and still use the cluster
	 */
	record Store(boolean bootstrapped, int formatLevel, long neededBytes, long revision, long bytes, int sessions,
			int leavingClients) {
	}

}
