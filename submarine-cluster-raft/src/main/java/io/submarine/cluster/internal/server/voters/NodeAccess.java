package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link VoterDriver} access to the local Raft node. Implementations must be
 * thread-safe.
 */
public interface NodeAccess {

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
	 * lock of the Raft node is currently held, or if the node is not running.
	 */
	LogId lastLogId();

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
	 * Starts a membership change on the leader. New voters are brought up to date before
	 * they are added.
	 * @param done called exactly once, on any thread, with a description of the failure
	 * or with {@code null} on success
	 */
	void changeVoters(List<PeerId> before, List<PeerId> after, Consumer<@Nullable String> done);

	/**
	 * Starts an election without waiting for the election timeout. Called when it is
	 * known that no leader is running.
	 */
	void electNow();

}
