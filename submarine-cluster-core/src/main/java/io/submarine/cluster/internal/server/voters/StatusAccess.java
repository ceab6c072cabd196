package io.submarine.cluster.internal.server.voters;

import java.util.List;

import io.submarine.cluster.ServerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link VoterDriver} read and update the status of its server, and request a
 * tick. Implementations must be thread-safe.
 */
public interface StatusAccess {

	Status status();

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
