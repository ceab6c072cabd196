package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.internal.server.voters.Decision.Wait;

/**
 * Converts each {@link Reason} into the message that operators see in the health details
 * and in the log. A message must name a way out of the wait, and following that advice
 * must not lose data unless the message says so.
 */
final class Messages {

	private Messages() {
	}

	/**
	 * Returns the message for a decision, which is empty if the decision is to proceed.
	 */
	static String of(Decision decision) {
		if (!(decision instanceof Wait wait)) {
			return "";
		}
		Stream<String> details = wait.details().stream().map(Messages::text);
		if (wait.reason() == Reason.SEVERAL) {
			return details.collect(Collectors.joining(". "));
		}
		// Omit the parentheses around a list of servers whose addresses are all unknown.
		return template(wait.reason()).formatted(details.toArray()).replace(" ()", "");
	}

	private static String text(Object detail) {
		if (detail instanceof Decision decision) {
			return of(decision);
		}
		return (detail instanceof Collection<?> servers) ? VoterRules.names(servers) : detail.toString();
	}

	private static String template(Reason reason) {
		return switch (reason) {
			// DNS discovery: problems with the DNS name
			case DNS_RESULT_OUTDATED -> "DNS has not returned a current result for '%s' yet";
			case DNS_RESULT_EMPTY -> "DNS name '%s' does not resolve to any address, so the instances "
					+ "cannot discover each other. Correct submarine.server.addr or, on Kubernetes, create a "
					+ "headless Service with publishNotReadyAddresses: true";
			case ADDRESS_SHARED -> "DNS name '%s' lists %s, where a server identifies itself as %s, which "
					+ "is the address of this instance. Every instance must be listed under its own unique "
					+ "address. Set submarine.cluster.self on each instance to the address that DNS lists for "
					+ "it or, on Kubernetes, make the Service headless (clusterIP: None)";
			case SELF_NOT_LISTED -> "DNS name '%s' does not list this instance (%s), so other instances "
					+ "may not be able to discover it. This is normal shortly after startup. If it persists on "
					+ "Kubernetes, set clusterIP: None and publishNotReadyAddresses: true on the Service, and "
					+ "check the selector of the Service";

			// DNS discovery: the roll call
			case ADDRESSES_UNRESPONSIVE -> "the cluster cannot be bootstrapped or recovered because there is no "
					+ "response from %s, which DNS lists under '%s'. An unresponsive instance may hold the "
					+ "latest data, so the cluster waits for it. Start each such instance, and check that its "
					+ "cluster port is reachable. If it is permanently lost or does not belong to this "
					+ "cluster, remove it from DNS, which discards any data that it holds. If no pod of a "
					+ "broken release can start, delete its ReplicaSet (kubectl delete replicaset), because "
					+ "deleted pods are recreated. If a machine has failed, power the machine off and delete "
					+ "the Node";
			case SETTINGS_DIFFER -> "the cluster cannot be bootstrapped or recovered because DNS lists %s "
					+ "under '%s', where at least one running instance has different settings than this "
					+ "instance. Do not delete that instance, because it may hold the only copy of the data. "
					+ "Correct the settings of the instances that were changed, for example by rolling the "
					+ "update back";
			case DNS_RESULTS_DIFFER -> "the cluster cannot be bootstrapped or recovered because DNS lists %s "
					+ "for the instance at %s, but not for this instance, and there is no response from there. "
					+ "This is normal for up to 40 s after a pod was created or deleted. If it persists, make "
					+ "sure that all instances get the same addresses from DNS";
			case LEADER_UNREACHABLE -> "%s reports that %s is the Raft leader, but this instance has no "
					+ "contact with that leader. Check that this instance can connect to %2$s";
			case OTHER_INSTANCE_CREATING -> "%s is bootstrapping or recovering the cluster";
			case ROLL_CALL_RUNNING -> "no instance knows of a Raft leader. The instances are waiting a few "
					+ "seconds for further instances to appear";
			case COMPARING_LOGS -> "the instances are comparing their Raft logs to find the most recent " + "data";
			case ELECTION_RUNNING ->
				"a majority of the voters is responding, and a Raft leader election is " + "in progress";
			case ALL_SHUTTING_DOWN -> "no cluster is bootstrapped because all instances are shutting down";
			case BOOTSTRAP_DELAY -> "no instance knows of a Raft leader. Because a cached DNS response "
					+ "could hide a running cluster, the cluster is bootstrapped or recovered only after the "
					+ "following instances have been running for %s s (submarine.cluster.bootstrap-delay): %s. "
					+ "If one of them keeps restarting, repair it or roll its release back";
			case VOTERS_MISSING -> "no Raft leader can be elected because too many voters are missing "
					+ "(%s). Start the missing voters with their data. If they are permanently lost, call the "
					+ "'recover' operation of the cluster endpoint at %s. Writes that only the missing voters "
					+ "stored are then lost. With submarine.cluster.ephemeral=true, this recovery happens "
					+ "automatically, but that setting is safe only if a stopped instance never returns with "
					+ "its data";
			case VOTERS_CHANGED_RECENTLY -> "no Raft leader can be elected because too many voters are missing. %s "
					+ "will recover the cluster without them, but only %s s after the last membership change, "
					+ "because DNS may not list recently added voters before then";
			case OTHER_INSTANCE_SELECTED -> "%s is about to bootstrap or recover the cluster. If this message "
					+ "persists, check the health endpoint of that instance, which reports the cause";
			case SELECTED_INSTANCE_NOT_LISTED -> "the cluster cannot be recovered because %s holds the most recent "
					+ "data, but DNS name '%s' does not list that instance. Do not delete that instance, because it "
					+ "may hold the only copy of the data. Add the instance to DNS, on Kubernetes by giving its pod "
					+ "the labels that the Service selects. The recovery then starts automatically";
			case CREATING_DATA_SET -> "this instance is bootstrapping or recovering the cluster";

			// DNS discovery: starting the Raft node
			case CHECKING_OTHER_INSTANCES ->
				"this instance is checking which data the other instances hold before " + "it starts its Raft node";
			case JOINING_CLUSTER -> "this instance is joining the cluster";
			case SHUTTING_DOWN -> "this instance is shutting down and will not join a cluster";
			case SERVER_ID_SHARED -> "%s and %s have the same server ID, which means that one of them uses "
					+ "a copy of the other's data directory. Stop the instance that uses the copy, and restart "
					+ "it with an empty data directory (submarine.cluster.data-dir)";
			case NEWER_DATA_PROTECTED -> "this instance and %s hold data that belongs to different clusters. To "
					+ "protect the newer data, this instance does not join any cluster until it is restarted. "
					+ "Stop the instances that hold the wrong data, archive their data directories, and then "
					+ "restart this instance";
			case DATA_SETS_CONFLICT -> "this instance and %s hold data that belongs to different clusters, so "
					+ "this instance does not start its Raft node. Stop the instances that hold the wrong "
					+ "data, and archive their data directories. Current state: %s";
			case INSTANCES_SLOW -> "this instance does not start its Raft node yet, because an "
					+ "unresponsive instance may hold data of another cluster. Startup continues when the "
					+ "following instances respond or are stopped: %s. Prefer resuming them, because newer "
					+ "data on a stopped instance is discarded when that instance returns";

			// DNS discovery: a cluster that has a leader
			case STANDBY -> "this instance is a standby and acts as a client until it is promoted " + "to server";
			case READY_AFTER_COPY -> "the Raft leader is copying the data to a new voter. This instance "
					+ "becomes ready when the copy is complete";
			case NOT_REACHED_BY_LEADER -> "the Raft leader %s has not reached this instance at %s, so this instance "
					+ "could not take over the data and does not become ready. Allow connections to that address, "
					+ "or set submarine.cluster.self to an address that the other instances can reach. If this "
					+ "instance is not meant to store data, set submarine.cluster.role=client";
			case APPLICATION_STARTING ->
				"%s will be promoted to server when its application has finished " + "starting";
			case STANDBY_NOT_LISTED -> "%s is not promoted to server because DNS name '%s' does not list it. "
					+ "This is normal for up to 40 s after its startup. If the instance is meant to store "
					+ "data, check the selector of the Service. Otherwise, set submarine.cluster.role=client "
					+ "on it";
			case VOTERS_NOT_LISTED -> "DNS name '%s' does not list the voters %s, so a network failure could "
					+ "split the cluster. The Raft leader replaces them when it can. Check the selector of the "
					+ "Service, and set publishNotReadyAddresses: true";
			case VOTERS_LOST -> "%s did not respond to the Raft leader within the heartbeat timeout. "
					+ "Restart each unresponsive voter, or start another instance to replace it";
			case INSTANCES_WITH_OTHER_DATA -> "%s cannot join this cluster while holding data of another cluster. "
					+ "That data may be the only copy of the original data, so download a local backup from each such "
					+ "instance or copy its data directory first. Then decide which cluster to keep, and restart the "
					+ "instances of the other cluster with empty data directories, which discards their data";
			case LEADER_GETS_NO_RESPONSE -> "DNS lists %s under '%s', but the Raft leader gets no response from "
					+ "there. An unresponsive address does no harm while the cluster has a leader, but it "
					+ "would block a bootstrap or a recovery. Start each such instance or, if it is "
					+ "permanently lost or does not belong to this cluster, remove its address from DNS";

			// DNS discovery: data that was lost or is about to be lost
			case NO_SUCCESSOR -> "is shutting down with the last copy of the data, and no other "
					+ "instance has taken over within %s s. All data will be lost if this pod is killed first. "
					+ "Make sure that the pods have a readiness probe, so that a rollout waits for each new "
					+ "pod, and that terminationGracePeriodSeconds covers the startup of a new pod";
			case NETWORK_GONE -> "is exiting without a handover because all other instances (%s) refuse "
					+ "its connections. The quorum and the latest writes may be lost. If the pod has a service "
					+ "mesh proxy, run the proxy as a native sidecar container, so that it exits after the "
					+ "application";
			case PREDECESSORS_VANISHED -> "is bootstrapping an empty cluster, although DNS recently listed %s, "
					+ "which disappeared without responding. If those instances had data, all of it is lost. "
					+ "Use the RollingUpdate strategy with a readiness probe, and make "
					+ "terminationGracePeriodSeconds longer than the startup of a new pod";
			case SPLIT_BRAIN -> "has found that a second cluster was running. This cluster has kept "
					+ "its quorum, so it keeps its data, and all writes to the other cluster are lost. Locks "
					+ "may have had two holders. Make sure that DNS lists every running instance "
					+ "(publishNotReadyAddresses: true), and set submarine.cluster.bootstrap-delay if DNS "
					+ "responses are cached";
			case RECOVERED_WHILE_RUNNING ->
				"is going out of service because an operator has recovered the cluster on %s, "
						+ "although the previous cluster still had a Raft leader. Locks may have had two holders, and the "
						+ "writes that only the previous cluster has acknowledged are lost. To rejoin the cluster, "
						+ "stop this server, archive its data directory, and restart it with an empty one";

			// Database mode
			case READING_DATABASE -> "this instance is reading the state of the cluster from the database";
			case DATABASE_UNAVAILABLE -> "this instance cannot use the database: %s";
			case ADDRESS_REGISTERED_TWICE -> "another running instance on host %s has registered the address of this "
					+ "instance, %s, so one of them cannot be reached. Set submarine.cluster.self on each instance "
					+ "to the host and port at which the other instances can reach it";
			case INSTANCES_UNREACHABLE -> "this instance cannot reach %s, which uses the same database. Only one "
					+ "group of instances can serve. Allow connections between the instances, or set "
					+ "submarine.cluster.self to addresses that they can reach. If an instance does not belong to this "
					+ "deployment, stop it, or give it a different submarine.cluster.environment";
			case AWAITING_LEASE -> "no server is renewing the lease in the database. Unless the previous servers "
					+ "return, the instance with the most recent data takes over after at most %s s "
					+ "(submarine.cluster.database.lease, plus the time for which locks are trusted)";
			case AWAITING_LOCKS -> "the previous servers have shut down. An instance takes over within %s s, when "
					+ "the locks of other instances have expired";
			case AWAITING_FIRST_BACKUP -> "%s has taken over the cluster. This instance keeps its previous data and "
					+ "joins when that server has stored a backup. If this persists, check the health of that server";
			case TAKEOVER_FAILED -> "this instance cannot take over the cluster and will retry: %s";
			case BACKUP_FAILED -> "the Raft leader cannot store a backup in the database and will retry. If all "
					+ "instances stop now, the writes since the last backup are lost. Cause: %s";
			case RECOVERY_IS_AUTOMATIC -> "a manual recovery is not possible in database mode, because it could create "
					+ "a second cluster. The instance with the most recent data takes over automatically when the "
					+ "lease has expired (submarine.cluster.database.lease)";

			// Both modes: adding a voter
			case RELEASE_TOO_OLD -> "%s needs a newer release to become a voter, because the cluster "
					+ "stores its data in format level %s";
			case HEAP_TOO_SMALL -> "%s needs a larger heap to become a voter. Its heap can hold a "
					+ "key-value store of %s bytes, but the store requires %s bytes. Restart it with a higher "
					+ "-Xmx, or delete entries";
			case DISK_TOO_FULL -> "%s needs more disk space to become a voter: %s";
			case COPYING_DATA -> "the Raft leader is copying the data to %s";
			case CHANGE_IN_PROGRESS -> "%s (membership change in progress since %s)";
			case CHANGE_FAILED -> "%s (membership change in progress since %s; the last attempt failed: " + "%s)";

			// Server list: a server without data
			case OTHER_CLUSTER_LISTED -> "%s belongs to a cluster with the voters %s. This server does not join "
					+ "that cluster, because the server list of this server contains only half of those voters "
					+ "or fewer. Correct the server list of this server (submarine.server.addr)";
			case SERVERS_UNRESPONSIVE -> "this server has no data yet and is waiting for a response from %s. A "
					+ "new cluster is bootstrapped only when all listed servers respond, because an "
					+ "unresponsive server may already hold data. Start the missing servers, or check the " + "network";
			case SERVER_LISTS_DIFFER -> "the cluster cannot be bootstrapped because the server lists differ: "
					+ "%s lists %s, but this server lists %s. Set submarine.server.addr to the same value on "
					+ "all servers";
			case DATA_SEEN_BEFORE -> "none of the listed servers has data, but %s previously saw data in "
					+ "this cluster. To avoid hiding a loss of data, the servers do not bootstrap an empty "
					+ "cluster. Start the servers that hold the data at their listed addresses, or restart "
					+ "with submarine.cluster.restore-from set to a backup or to the old data directories. To "
					+ "start over without the data, stop all servers and delete their data directories";
			case RESTORE_WITHOUT_LOG -> "the cluster cannot be bootstrapped because other servers are "
					+ "restoring their old data directories, but %s is configured to restore something that "
					+ "contains no Raft log. Correct or remove submarine.cluster.restore-from on that server";
			case RESTORE_ON_WRONG_SERVER -> "%s is configured to restore a backup, but only %s can restore it, "
					+ "because that server bootstraps the cluster. Set submarine.cluster.restore-from on %2$s";
			case OTHER_SERVER_BOOTSTRAPS -> "this server is waiting for %s to bootstrap the cluster";
			case SEVERAL_CLUSTERS_LISTED -> "this server cannot decide which cluster to join, because the listed "
					+ "servers hold data of different clusters (servers grouped by cluster: %s). Correct the "
					+ "server list (submarine.server.addr), or stop the servers that hold the wrong data and "
					+ "archive their data directories";
			case RESTARTING_AS_NEW -> "this server is restarting with a new server ID, because the cluster "
					+ "that it was joining no longer exists";
			case CALLER_NOT_LISTED -> "this server does not bootstrap a new cluster, because %s already has "
					+ "data and treats this server as part of its cluster. However, that server is not on the "
					+ "server list of this server. Correct the server lists (submarine.server.addr)";
			case BOOTSTRAPPING -> "this server is bootstrapping the cluster";

			// Server list: a server that belongs to a cluster
			case DATA_REPLACED -> "the cluster was recovered without the data of this server, so that "
					+ "data is obsolete and this server can no longer vote. To rejoin the cluster, stop this "
					+ "server, archive its data directory, and restart it with an empty one";
			case NOT_A_VOTER_YET ->
				"this server is not a voter yet and is waiting for the Raft leader to " + "add it to the cluster";
			case ONLY_VOTER_CHECKS_SERVERS -> "this server was the only voter and does not start its Raft node yet, "
					+ "because an unresponsive server may hold data of another cluster. Startup continues when "
					+ "the following listed servers either respond or refuse connections: %s";
			case REMOVED -> "this server was removed from the cluster. The instance now acts as a "
					+ "client and can be stopped safely";
			case LEADER_REPORTS -> "The Raft leader reports: %s";
			case LISTED_BY_MINORITY -> "%s is on the server list of %s of %s voters, but it is added only "
					+ "when a majority lists it. To add it, restart %s with the new server list";
			case UNRESPONSIVE_SINCE_RECOVERY -> "%s has not responded since the cluster was recovered. Start that "
					+ "server with an empty data directory. Never start it with its old data, which could form "
					+ "a second cluster";
			case NEW_SERVER_UNRESPONSIVE -> "%s is on the server list but is not responding, so it cannot be added "
					+ "as a voter. Start that server";
			case NOT_JOINED_YET -> "%s is responding but has not joined the cluster yet";
			case NOT_ON_OWN_LIST -> "%s cannot be added as a voter because it is not on its own server "
					+ "list. Restart that server with the new server list";
			case DISK_REPLACED -> "%s has restarted with a different data directory, so the Raft leader "
					+ "will remove it and add it again as a new voter";
			case UPGRADE_IN_PROGRESS -> "a rolling upgrade is in progress. It is complete when the new release "
					+ "also runs on %s. Until then, you can roll back to the old release";
			case STILL_LISTED_BY_OTHERS -> "%s is not on the server list of %s, but it is still a voter because "
					+ "other voters list it. To remove it, restart %s with the new server list, and stop %1$s "
					+ "only after it has been removed. To keep it, add it to the server list of %2$s";
			case REMOVAL_PENDING ->
				"the Raft leader will remove %s, which no responding voter has on its " + "server list";
			case SERVERS_WITH_OTHER_DATA -> "this server and %s hold data that belongs to different clusters. "
					+ "Correct the server list (submarine.server.addr), or stop the servers that hold the "
					+ "wrong data and archive their data directories";
			case MEMBER_OF_OTHER_CLUSTER -> "%s cannot join this cluster because it belongs to another cluster, "
					+ "whose servers are %s. Correct the server list of this cluster (submarine.server.addr)";
			case REMOVAL_AWAITS_RESPONSE -> "The removal is waiting for a response from %s";
			case DATA_FROM_BEFORE_RECOVERY -> "%s cannot join this cluster because it holds data from before the "
					+ "recovery. Stop that server, archive its data directory, and restart it with an empty one";
			case DATA_OF_OTHER_CLUSTER -> "%s cannot join this cluster because it holds data of another cluster. "
					+ "Stop that server, archive its data directory, and restart it with an empty one";
			case VOTERS_WITHOUT_DATA ->
				"the following servers are running without their previous data and " + "therefore cannot vote: %s";
			case NO_MAJORITY_WITH_DATA -> "The remaining voters are not a majority, so no Raft leader can be "
					+ "elected. Restore the original data directories of those servers, or call the 'recover' "
					+ "operation of the cluster endpoint";
			case FIRST_STARTUP_FAILED -> "If this is the first startup of the cluster, no data has been stored "
					+ "yet. In that case, stop the other servers, archive their data directories, and restart "
					+ "them with empty ones";

			// Both modes: the reasons for rejecting a manual recovery
			case HAS_LEADER -> "the cluster needs no recovery, because %s is its Raft leader";
			case HAS_QUORUM -> "the cluster needs no recovery, because a majority of the voters is "
					+ "running with its data and can elect a Raft leader";
			case NO_DISK_SPACE_FOR_RECOVERY -> "this server does not have enough disk space for the copy of the data "
					+ "that a recovery writes. Free up disk space and retry the request. Disk status: %s";
			case LOOK_UP_TIMED_OUT -> "the DNS lookup did not complete in time, so a voter that has just "
					+ "started with newer data could be overlooked. Retry the request";
			case INSTANCE_LOG_UNREADABLE -> "the Raft log of an instance cannot be read at the moment, so the "
					+ "instance with the most recent data cannot be determined. Retry the request";
			case OTHER_INSTANCE_AHEAD -> "the Raft log of %s is at least as up-to-date as the log of this "
					+ "instance. Send the recovery request to %1$s instead";
			case LOST_ADDRESSES_DIFFER -> "the 'lost' parameter is [%s], but the unresponsive addresses in DNS "
					+ "are [%s]. Start the instances that still have their data, and then retry with exactly "
					+ "the remaining addresses in 'lost'";
			case NO_DATA_TO_RECOVER -> "this server has no data from which to recover the cluster. Send the "
					+ "request to a server that has data, or restore a backup";
			case ALREADY_RECOVERED -> "the cluster has already been recovered, and %s holds the recovered " + "data";
			case SERVER_LOG_UNREADABLE -> "the Raft log of %s cannot be read at the moment, so the server with "
					+ "the most recent data cannot be determined. Retry the request. If the problem persists, "
					+ "check the health of that server. If that server crashed before it received any data, "
					+ "stop it";
			case OTHER_SERVER_AHEAD -> "the Raft log of %s is at least as up-to-date as the log of this "
					+ "server. Send the recovery request to %1$s instead";
			case RECOVERING_SERVER_NOT_LISTED -> "this server is not on its own server list, so it cannot recover the "
					+ "cluster. Add it to submarine.server.addr, restart it, and retry the request";
			case LOST_VOTERS_DIFFER -> "the 'lost' parameter is [%s], but the voters that are unresponsive or "
					+ "have lost their data are [%s]. Start the voters that still have their data, and then "
					+ "retry with exactly the remaining voters in 'lost'";

			// Both modes: other reasons
			case STEP_FAILED -> "this server failed to update its cluster membership and will retry. " + "Cause: %s";
			case ADDRESS_CLAIMED_TWICE -> "two running servers claim the same address, %s, and only one of them "
					+ "can be reached there. Set submarine.cluster.self on each server to its own address, "
					+ "archive the data directory of the server whose setting was wrong, and restart that " + "server";
			case SEVERAL -> throw new IllegalArgumentException("A combination of reasons has no template");
		};
	}

}
