package io.submarine.cluster.internal.server.voters;

import java.util.Arrays;
import java.util.Collection;

/**
 * The reasons for which a rule decides to wait, each with the message that operators see
 * in the health details and in the log. A message must name a way out of the wait, and
 * following that advice must not lose data unless the message says so.
 */
enum Reason {

	// Adding a voter

	RELEASE_TOO_OLD(
			"%s needs a newer release to become a voter, because the cluster stores its data in format level %s"),

	HEAP_TOO_SMALL("%s cannot become a voter, because %s"),

	DISK_TOO_FULL("%s needs more disk space to become a voter: %s"),

	COPYING_DATA("the Raft leader is copying the data to %s"),

	CHANGE_IN_PROGRESS("%s (membership change in progress since %s)"),

	CHANGE_FAILED("%s (membership change in progress since %s; the last attempt failed: %s)"),

	// A server without data

	OTHER_CLUSTER_LISTED("%s belongs to a cluster with the voters %s. This server does not join "
			+ "that cluster, because the server list of this server contains only half of those voters "
			+ "or fewer. Correct the server list of this server (submarine.server.addr)"),

	SERVERS_UNRESPONSIVE("this server has no data yet and is waiting for a response from %s. A "
			+ "new cluster is bootstrapped only when all listed servers respond, because an "
			+ "unresponsive server may already hold data. Start the missing servers, or check the network"),

	SERVER_LISTS_DIFFER("the cluster cannot be bootstrapped because the server lists differ: "
			+ "%s lists %s, but this server lists %s. Set submarine.server.addr to the same value on all servers"),

	DATA_SEEN_BEFORE("none of the listed servers has data, but %s previously saw data in "
			+ "this cluster. To avoid hiding a loss of data, the servers do not bootstrap an empty "
			+ "cluster. Start the servers that hold the data at their listed addresses, or restart "
			+ "with submarine.cluster.restore-from set to a backup or to the old data directories. To "
			+ "start over without the data, stop all servers and delete their data directories"),

	RESTORE_WITHOUT_LOG("the cluster cannot be bootstrapped because other servers are "
			+ "restoring their old data directories, but %s is configured to restore something that "
			+ "contains no Raft log. Correct or remove submarine.cluster.restore-from on that server"),

	RESTORE_ON_WRONG_SERVER("%s is configured to restore a backup, but only %s can restore it, "
			+ "because that server bootstraps the cluster. Set submarine.cluster.restore-from on %2$s"),

	OTHER_SERVER_BOOTSTRAPS("this server is waiting for %s to bootstrap the cluster"),

	SEVERAL_CLUSTERS_LISTED("this server cannot decide which cluster to join, because the listed "
			+ "servers hold data of different clusters (servers grouped by cluster: %s). Correct the "
			+ "server list (submarine.server.addr), or stop the servers that hold the wrong data and "
			+ "archive their data directories"),

	RESTARTING_AS_NEW("this server is restarting with a new server ID, because the cluster "
			+ "that it was joining no longer exists"),

	CALLER_NOT_LISTED("this server does not bootstrap a new cluster, because %s already has "
			+ "data and treats this server as part of its cluster. However, that server is not on the "
			+ "server list of this server. Correct the server lists (submarine.server.addr)"),

	BOOTSTRAPPING("this server is bootstrapping the cluster"),

	// A server that belongs to a cluster

	DATA_REPLACED("the cluster was recovered without the data of this server, so that "
			+ "data is obsolete and this server can no longer vote. To rejoin the cluster, stop this "
			+ "server, archive its data directory, and restart it with an empty one"),

	RECOVERED_WHILE_RUNNING("is going out of service because an operator has recovered the cluster on %s, "
			+ "although the previous cluster still had a Raft leader. Locks may have had two holders, and the "
			+ "writes that only the previous cluster has acknowledged are lost. To rejoin the cluster, "
			+ "stop this server, archive its data directory, and restart it with an empty one"),

	NOT_A_VOTER_YET("this server is waiting for the Raft leader to add it to the cluster"),

	ONLY_VOTER_CHECKS_SERVERS("this server was the only voter and does not start its Raft node yet, "
			+ "because an unresponsive server may hold data of another cluster. Startup continues when "
			+ "the following listed servers either respond or refuse connections: %s"),

	REMOVED("this server was removed from the cluster. The instance now acts as a "
			+ "client and can be stopped safely"),

	LEADER_REPORTS("The Raft leader reports: %s"),

	LISTED_BY_MINORITY("%s is on the server list of %s of %s voters, but it is added only "
			+ "when a majority lists it. To add it, restart %s with the new server list"),

	UNRESPONSIVE_SINCE_RECOVERY("%s has not responded since the cluster was recovered. Start that "
			+ "server with an empty data directory. Never start it with its old data, which could form "
			+ "a second cluster"),

	NEW_SERVER_UNRESPONSIVE(
			"%s is on the server list but is not responding, so it cannot be added as a voter. Start that server"),

	NOT_JOINED_YET("%s is responding but has not joined the cluster yet"),

	NOT_ON_OWN_LIST("%s cannot be added as a voter because it is not on its own server "
			+ "list. Restart that server with the new server list"),

	DISK_REPLACED("%s has restarted with a different data directory, so the Raft leader "
			+ "will remove it and add it again as a new voter"),

	UPGRADE_IN_PROGRESS("a rolling upgrade is in progress. It is complete when the new release "
			+ "also runs on %s. Until then, you can roll back to the old release"),

	STILL_LISTED_BY_OTHERS("%s is not on the server list of %s, but it is still a voter because "
			+ "other voters list it. To remove it, restart %s with the new server list, and stop %1$s "
			+ "only after it has been removed. To keep it, add it to the server list of %2$s"),

	REMOVAL_PENDING("the Raft leader will remove %s, which no responding voter has on its server list"),

	SERVERS_WITH_OTHER_DATA("this server and %s hold data that belongs to different clusters. "
			+ "Correct the server list (submarine.server.addr), or stop the servers that hold the "
			+ "wrong data and archive their data directories"),

	MEMBER_OF_OTHER_CLUSTER("%s cannot join this cluster because it belongs to another cluster, "
			+ "whose servers are %s. Correct the server list of this cluster (submarine.server.addr)"),

	REMOVAL_AWAITS_RESPONSE("The removal is waiting for a response from %s"),

	DATA_FROM_BEFORE_RECOVERY("%s cannot join this cluster because it holds data from before the "
			+ "recovery. Stop that server, archive its data directory, and restart it with an empty one"),

	DATA_OF_OTHER_CLUSTER("%s cannot join this cluster because it holds data of another cluster. "
			+ "Stop that server, archive its data directory, and restart it with an empty one"),

	VOTERS_WITHOUT_DATA("the following servers are running without their previous data and therefore cannot vote: %s"),

	NO_MAJORITY_WITH_DATA("The remaining voters are not a majority, so no Raft leader can be "
			+ "elected. Restore the original data directories of those servers, or call the 'recover' "
			+ "operation of the cluster endpoint"),

	FIRST_STARTUP_FAILED("If this is the first startup of the cluster, no data has been stored "
			+ "yet. In that case, stop the other servers, archive their data directories, and restart "
			+ "them with empty ones"),

	// The reasons for rejecting a manual recovery

	HAS_LEADER("the cluster needs no recovery, because %s is its Raft leader"),

	HAS_QUORUM("the cluster needs no recovery, because a majority of the voters is "
			+ "running with its data and can elect a Raft leader"),

	NO_DISK_SPACE_FOR_RECOVERY("this server does not have enough disk space for the copy of the data "
			+ "that a recovery writes. Free up disk space and retry the request. Disk status: %s"),

	NO_DATA_TO_RECOVER("this server has no data from which to recover the cluster. Send the "
			+ "request to a server that has data, or restore a backup"),

	ALREADY_RECOVERED("the cluster has already been recovered, and %s holds the recovered data"),

	SERVER_LOG_UNREADABLE("the Raft log of %s cannot be read at the moment, so the server with "
			+ "the most recent data cannot be determined. Retry the request. If the problem persists, "
			+ "check the health of that server. If that server crashed before it received any data, stop it"),

	OTHER_SERVER_AHEAD("the Raft log of %s is at least as up-to-date as the log of this "
			+ "server. Send the recovery request to %1$s instead"),

	RECOVERING_SERVER_NOT_LISTED("this server is not on its own server list, so it cannot recover the "
			+ "cluster. Add it to submarine.server.addr, restart it, and retry the request"),

	LOST_VOTERS_DIFFER("the 'lost' parameter is [%s], but the voters that are unresponsive or "
			+ "have lost their data are [%s]. Start the voters that still have their data, and then "
			+ "retry with exactly the remaining voters in 'lost'"),

	// Other reasons

	STEP_FAILED("this server failed to update its cluster membership and will retry. Cause: %s"),

	ADDRESS_CLAIMED_TWICE("two running servers claim the same address, %s, and only one of them "
			+ "can be reached there. Set submarine.cluster.self on each server to its own address, "
			+ "archive the data directory of the server whose setting was wrong, and restart that server");

	private final String template;

	Reason(String template) {
		this.template = template;
	}

	/**
	 * Returns the decision to wait for this reason. A reason that wraps other decisions
	 * is routine only if those decisions are.
	 * @param details the servers, values and decisions that the message names, in order
	 */
	Decision with(Object... details) {
		boolean routine = isRoutine() && Arrays.stream(details)
			.allMatch((detail) -> !(detail instanceof Decision nested) || nested.isRoutine());
		return new Decision(this.template.formatted(Arrays.stream(details).map(Reason::text).toArray()), routine);
	}

	private static String text(Object detail) {
		if (detail instanceof Decision decision) {
			return decision.message();
		}
		return (detail instanceof Collection<?> servers) ? VoterRules.names(servers) : detail.toString();
	}

	/** The Raft leader logs its own warning for what it reports. */
	private boolean isRoutine() {
		return switch (this) {
			case COPYING_DATA, CHANGE_IN_PROGRESS, SERVERS_UNRESPONSIVE, OTHER_SERVER_BOOTSTRAPS, BOOTSTRAPPING,
					NOT_A_VOTER_YET, LEADER_REPORTS, NEW_SERVER_UNRESPONSIVE, NOT_JOINED_YET, UPGRADE_IN_PROGRESS ->
				true;
			default -> false;
		};
	}

}
