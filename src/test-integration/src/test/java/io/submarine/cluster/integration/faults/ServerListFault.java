package io.submarine.cluster.integration.faults;

/**
 * The faults that {@link ServerListInjector} can inject. Most of them leave a deposed
 * leader, or a server that still follows it, within the reach of a reader. The
 * <em>minority</em> is the leader together with as many followers as the other servers
 * can spare for an election, which is none of three servers and one of five.
 */
enum ServerListFault {

	/** The leader is frozen, and resumes with the requests that it has received. */
	LEADER_PAUSED,

	/**
	 * The minority is frozen and cut off together with a client. It resumes after an
	 * election of which it cannot learn.
	 */
	MINORITY_PAUSED_WITH_CLIENT,

	/** The same, but all clients can reach all servers. */
	MINORITY_PAUSED_AMONG_CLIENTS,

	/** The leader is cut off together with a client. */
	LEADER_CUT_OFF_WITH_CLIENT,

	/** The leader is cut off together with a follower and a client. */
	LEADER_CUT_OFF_WITH_FOLLOWER_AND_CLIENT,

	/** The minority is cut off from the other servers, but not from the clients. */
	MINORITY_CUT_OFF_AMONG_CLIENTS,

	/** A follower is cut off together with a client. */
	FOLLOWER_CUT_OFF_WITH_CLIENT,

	/** Only the link between the leader and one follower is cut. */
	LEADER_CUT_FROM_FOLLOWER,

	/** The packets from the leader to the other servers are lost. */
	LEADER_CANNOT_SEND,

	/** The packets from the other servers to the leader are lost. */
	LEADER_CANNOT_RECEIVE,

	/** Each direction of each link is cut with a probability of one fifth. */
	RANDOM_LINKS_CUT,

	FOLLOWER_PAUSED,

	/** A follower is frozen again and again, for less than an election timeout. */
	FOLLOWER_SLOW,

	CLIENT_PAUSED,

	LEADER_KILLED,

	FOLLOWER_KILLED,

	ALL_SERVERS_KILLED;

	/** Returns whether a cluster that was healthy must accept writes during the fault. */
	boolean leavesQuorum() {
		return this != RANDOM_LINKS_CUT && this != ALL_SERVERS_KILLED;
	}

}
