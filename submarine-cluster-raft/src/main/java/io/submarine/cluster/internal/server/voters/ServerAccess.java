package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;

/**
 * Gives a {@link VoterDriver} access to the status of its server, and to the operations
 * that involve several components of that server. Implementations must be thread-safe.
 */
public interface ServerAccess {

	Status status();

	/**
	 * Returns the number of log entries by which each voter and each of the given
	 * additional servers lags behind. Only the leader has this information.
	 */
	Map<ServerAddress, Long> replicationLag(List<PeerId> further);

	/**
	 * Starts the Raft node.
	 * @param firstVoter this server if it bootstraps a cluster with an empty log, or
	 * {@code null} otherwise
	 */
	void startNode(@Nullable PeerId firstVoter);

	/**
	 * Transfers Raft leadership to the voter with the most up-to-date log.
	 */
	void transferLeadership();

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
	 * Reports a failure, which closes the server's port and then restarts the server.
	 */
	void fail(String reason);

	/**
	 * Logs an error about data that was lost, and counts it for the alert rules.
	 */
	void reportDataLoss(String message);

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

}
