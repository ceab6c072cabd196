package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import org.jspecify.annotations.Nullable;

/**
 * The rules in which DNS discovery and database mode differ: which instances exist, and
 * which data set may serve when no Raft majority can decide that. An arbiter is part of
 * one {@link InstanceStep}, whose state it may change and to which it may add actions.
 */
sealed interface Arbiter permits DnsArbiter, DatabaseArbiter {

	/**
	 * Requests a restart into another data set if that data set has replaced the local
	 * one, and returns whether it did. Called first in every decision.
	 */
	boolean switchesDataSet(Round round);

	/**
	 * Starts the Raft node if that is safe, joining or creating a data set first if
	 * necessary. Proceeds if the node is being started with the existing data set.
	 */
	Decision startNode(Round round);

	/**
	 * Works towards a new data set while the Raft node is running but knows no leader.
	 */
	Decision withoutLeader(Round round);

	/**
	 * Checks an instance whose data set has a leader, which may be this instance.
	 */
	Decision withLeader(Round round);

	/**
	 * Returns whether the Raft node must not become a candidate because its data set has
	 * been replaced.
	 */
	boolean holdsElections(Round round);

	/**
	 * Returns whether this instance is shutting down and should exit although no leader
	 * has released it. Called in every decision.
	 */
	boolean mayStopWithoutHandover(Round round);

	/**
	 * Returns a test of whether the other instances can discover an instance.
	 */
	Predicate<ServerReport> listed(Round round);

	/**
	 * Returns the discovered addresses that are not responding.
	 */
	List<ServerAddress> unresponsive(Round round);

	/**
	 * Returns the minimum interval between two lookups of the instances.
	 */
	long lookUpNanos(boolean stable);

	/**
	 * Returns whether the given reports are enough to decide on a higher format level.
	 */
	boolean mayRaiseFormatLevel(ServerReports.Answers answers, Map<ServerAddress, ServerReport> reports);

	/**
	 * Checks whether an operator may recover the cluster on this instance.
	 */
	Decision mayRecover(VoterStep.RecoveryRequest request);

	/**
	 * The input of one decision.
	 *
	 * @param reports the recent reports of all instances, including this instance
	 * @param leader the report of the leader of the local data set, if there is one
	 * @param led whether this instance is the leader of its data set or knows that leader
	 */
	record Round(Survey survey, Map<ServerAddress, ServerReport> reports, @Nullable ServerReport leader, boolean led) {

		Collection<ServerReport> all() {
			return this.reports.values();
		}

		ServerReport own() {
			return this.survey.answers().own();
		}

	}

}
