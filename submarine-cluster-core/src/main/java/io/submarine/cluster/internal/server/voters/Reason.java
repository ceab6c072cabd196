package io.submarine.cluster.internal.server.voters;

import java.util.List;

/**
 * The reasons for which a rule decides to wait. {@link Messages} contains the explanation
 * and the advice that operators see for each reason.
 */
enum Reason {

	// Adding a voter
	RELEASE_TOO_OLD, HEAP_TOO_SMALL, DISK_TOO_FULL, COPYING_DATA, CHANGE_IN_PROGRESS, CHANGE_FAILED,

	// A server without data
	OTHER_CLUSTER_LISTED, SERVERS_UNRESPONSIVE, SERVER_LISTS_DIFFER, DATA_SEEN_BEFORE, RESTORE_WITHOUT_LOG,
	RESTORE_ON_WRONG_SERVER, OTHER_SERVER_BOOTSTRAPS, SEVERAL_CLUSTERS_LISTED, RESTARTING_AS_NEW, CALLER_NOT_LISTED,
	BOOTSTRAPPING,

	// A server that belongs to a cluster
	DATA_REPLACED, RECOVERED_WHILE_RUNNING, NOT_A_VOTER_YET, ONLY_VOTER_CHECKS_SERVERS, REMOVED, LEADER_REPORTS,
	LISTED_BY_MINORITY, UNRESPONSIVE_SINCE_RECOVERY, NEW_SERVER_UNRESPONSIVE, NOT_JOINED_YET, NOT_ON_OWN_LIST,
	DISK_REPLACED, UPGRADE_IN_PROGRESS, STILL_LISTED_BY_OTHERS, REMOVAL_PENDING, SERVERS_WITH_OTHER_DATA,
	MEMBER_OF_OTHER_CLUSTER, REMOVAL_AWAITS_RESPONSE, DATA_FROM_BEFORE_RECOVERY, DATA_OF_OTHER_CLUSTER,
	VOTERS_WITHOUT_DATA, NO_MAJORITY_WITH_DATA, FIRST_STARTUP_FAILED,

	// The reasons for rejecting a manual recovery
	HAS_LEADER, HAS_QUORUM, NO_DISK_SPACE_FOR_RECOVERY, NO_DATA_TO_RECOVER, ALREADY_RECOVERED, SERVER_LOG_UNREADABLE,
	OTHER_SERVER_AHEAD, RECOVERING_SERVER_NOT_LISTED, LOST_VOTERS_DIFFER,

	// Other reasons
	STEP_FAILED, ADDRESS_CLAIMED_TWICE,

	/**
	 * Several independent reasons apply. The details are the individual decisions.
	 */
	SEVERAL;

	/**
	 * Returns the decision to wait for this reason.
	 * @param details the servers and values that the message names, in order
	 */
	Decision.Wait with(Object... details) {
		return new Decision.Wait(this, List.of(details));
	}

	/**
	 * Returns whether an ordinary startup, rolling update or shutdown passes through this
	 * wait, which then ends without an operator. A reason that only wraps other decisions
	 * is as routine as those decisions. The Raft leader logs its own warning for what it
	 * reports.
	 */
	boolean isRoutine() {
		return switch (this) {
			case COPYING_DATA, CHANGE_IN_PROGRESS, SERVERS_UNRESPONSIVE, OTHER_SERVER_BOOTSTRAPS, BOOTSTRAPPING,
					NOT_A_VOTER_YET, LEADER_REPORTS, NEW_SERVER_UNRESPONSIVE, NOT_JOINED_YET, UPGRADE_IN_PROGRESS,
					SEVERAL ->
				true;
			default -> false;
		};
	}

}
