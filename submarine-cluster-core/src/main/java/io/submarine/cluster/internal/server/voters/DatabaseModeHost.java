package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;

/**
 * The server of a {@link DatabaseVoterDriver}. Declares the operations that are needed
 * only in database mode.
 */
public interface DatabaseModeHost extends NodeAccess, TransportAccess, StorageAccess, StatusAccess {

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
	 * Passes the current address of each server ID to the transport. In database mode,
	 * Raft identifies servers only by ID.
	 */
	void locate(Map<Integer, ServerAddress> addresses);

	/**
	 * Makes the running membership change that adds the given servers fail soon, which
	 * cancels the copy of the data to them.
	 */
	void cancelCopy(List<PeerId> newcomers);

}
