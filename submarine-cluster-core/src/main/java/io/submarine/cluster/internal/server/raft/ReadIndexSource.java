package io.submarine.cluster.internal.server.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;

/**
 * The operations of a Raft node that linearizable reads need. {@link RaftNode} implements
 * this interface, and the simulations replace that class with a model of Raft.
 */
public interface ReadIndexSource {

	/**
	 * Requests the commit index from the leader, which responds after a majority has
	 * confirmed its leadership. Does not block.
	 */
	void readIndex(RpcResponseClosure<ReadIndexResponse> done);

	/**
	 * Like {@link #readIndex}, but fails unless this node is the leader.
	 */
	void confirmLeadership(RpcResponseClosure<ReadIndexResponse> done);

	/**
	 * Returns the index of the last log entry that this node has applied.
	 */
	long lastApplied();

	/**
	 * Returns the current extension of the timeouts for responses from other servers.
	 */
	long extensionNanos();

}
