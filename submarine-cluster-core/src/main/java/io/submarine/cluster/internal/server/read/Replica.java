package io.submarine.cluster.internal.server.read;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MembersResult;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * Holds the latest state that this server has applied. The state is immutable and is
 * replaced as a whole. Only the state machine thread replaces it, and any thread can read
 * it without locking.
 */
public final class Replica {

	private volatile ClusterState state;

	private volatile long appliedIndex;

	public Replica(ClusterState state) {
		this.state = state;
	}

	public ClusterState state() {
		return this.state;
	}

	/**
	 * Returns all members in the given state. The members are collected page by page,
	 * because the state limits the size of a single query result.
	 */
	public static List<Member> members(ClusterState state) {
		List<Member> all = new ArrayList<>();
		MembersResult page;
		do {
			String after = all.isEmpty() ? "" : all.getLast().getEntry().getKey();
			page = state.members("", after, 0);
			all.addAll(page.getMembersList());
		}
		while (page.getMore());
		return all;
	}

	/**
	 * Returns the log index of the last applied command or loaded snapshot. JRaft's
	 * applied index can be higher, because JRaft's own log entries, such as configuration
	 * entries, do not change this state.
	 */
	public long appliedIndex() {
		return this.appliedIndex;
	}

	/**
	 * Publishes a new state and its log index. The state is written first, so a thread
	 * that sees the new index is guaranteed to see the new state.
	 */
	public synchronized void publish(ClusterState newState, long index) {
		this.state = newState;
		this.appliedIndex = index;
	}

}
