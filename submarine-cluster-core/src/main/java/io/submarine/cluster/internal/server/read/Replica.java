package io.submarine.cluster.internal.server.read;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MembersResult;
import io.submarine.cluster.internal.state.ClusterState;

/**
 * The state that this server has applied. It is immutable and replaced as a whole: by the
 * state machine thread only, while any thread reads it without a lock.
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

	/** All members in a state, which limits the size of a single answer. */
	public static List<Member> members(ClusterState state) {
		List<Member> all = new ArrayList<>();
		MembersResult page;
		do {
			String after = all.isEmpty() ? "" : all.get(all.size() - 1).getEntry().getKey();
			page = state.members("", after, 0);
			all.addAll(page.getMembersList());
		}
		while (page.getMore());
		return all;
	}

	/**
	 * The log index of the last applied command or snapshot. JRaft's index may be higher,
	 * because its own entries change nothing here.
	 */
	public long appliedIndex() {
		return this.appliedIndex;
	}

	/**
	 * Publishes a state before its index: a thread that sees the index sees the state.
	 */
	public void publish(ClusterState newState, long index) {
		this.state = newState;
		this.appliedIndex = index;
	}

}
