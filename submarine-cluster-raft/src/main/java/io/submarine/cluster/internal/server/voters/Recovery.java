package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a surviving server may recover a cluster that has permanently lost its
 * majority. These rules apply when a server list is configured.
 * <p>
 * The surviving server creates a new data set from its own data and takes a new server
 * ID. If the lost servers came back with their disks, they would form a majority of the
 * old voters and could elect a second leader. To guard against that, the new data set
 * records the old data set as replaced. As soon as a server learns that its data set has
 * been replaced, it never votes with that data again.
 */
final class Recovery {

	/**
	 * Orders the servers by how up-to-date their logs are, comparing the last term and
	 * then the last index as a Raft election does. Ties are broken deterministically, so
	 * that recovery requests sent to two servers cannot both succeed.
	 */
	private static final Comparator<ServerReport> BY_LOG = Comparator.comparingLong(ServerReport::getLastLogTerm)
		.thenComparingLong(ServerReport::getLastLogIndex)
		.thenComparing(Recovery::isListed)
		.thenComparing((report) -> ServerAddress.parse(report.getAddress()), Comparator.reverseOrder());

	private Recovery() {
	}

	/**
	 * Checks whether a server may recover the cluster.
	 * @param own the report of that server
	 * @param reports the recent reports of all servers, including that server
	 * @param lost the voters that the operator has declared lost
	 */
	static Decision mayRecover(ServerReport own, VoterRules rules, Collection<ServerReport> reports,
			Collection<ServerAddress> lost) {
		if (!own.getHasData()) {
			return Reason.NO_DATA_TO_RECOVER.with();
		}
		ServerReport recovered = replacing(own.getDataSet(), reports);
		if (recovered != null) {
			return Reason.ALREADY_RECOVERED.with(recovered.getAddress());
		}
		List<ServerReport> survivors = reports.stream()
			.filter((report) -> report.getHasData() && report.getDataSet() == own.getDataSet())
			.toList();
		for (ServerReport survivor : survivors) {
			if (!survivor.getLeader().isEmpty()) {
				return Reason.HAS_LEADER.with(survivor.getLeader());
			}
			if (lacksLog(survivor)) {
				return Reason.SERVER_LOG_UNREADABLE.with(survivor.getAddress());
			}
		}
		if (rules.hasQuorum()) {
			return Reason.HAS_QUORUM.with();
		}
		String best = withMostRecentLog(survivors).getAddress();
		if (!best.equals(own.getAddress())) {
			return Reason.OTHER_SERVER_AHEAD.with(best);
		}
		if (!isListed(own)) {
			return Reason.RECOVERING_SERVER_NOT_LISTED.with();
		}
		List<ServerAddress> missing = PeerIds.addresses(rules.voters((voter) -> !rules.isPresent(voter)));
		return Set.copyOf(missing).equals(Set.copyOf(lost)) ? Decision.PROCEED
				: Reason.LOST_VOTERS_DIFFER.with(lost, missing);
	}

	/**
	 * Returns whether a report lacks the position of the last log entry although it
	 * should contain it, because the server has data and knows no leader. This can be
	 * temporary. A Raft node without a leader holds its lock briefly whenever it requests
	 * votes, and the position cannot be read during that time.
	 */
	static boolean lacksLog(ServerReport report) {
		return report.getHasData() && report.getLeader().isEmpty() && report.getLastLogIndex() == 0;
	}

	/**
	 * Returns the report of the server with the most up-to-date log. The choice is
	 * deterministic, so all servers that see the same reports choose the same server.
	 */
	static ServerReport withMostRecentLog(Collection<ServerReport> reports) {
		return Collections.max(reports, BY_LOG);
	}

	private static boolean isListed(ServerReport report) {
		return report.getListedList().contains(report.getAddress());
	}

	/**
	 * Returns the report of a server whose data set has replaced the given data set in a
	 * recovery, or {@code null} if there is no such server.
	 */
	static @Nullable ServerReport replacing(long dataSet, Collection<ServerReport> reports) {
		return reports.stream()
			.filter((report) -> report.getHasData() && report.getReplacesList().contains(dataSet))
			.findFirst()
			.orElse(null);
	}

}
