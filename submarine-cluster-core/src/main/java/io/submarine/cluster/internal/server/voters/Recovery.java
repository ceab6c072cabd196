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
 * The rules by which one server continues a cluster whose majority is lost for good.
 * <p>
 * The survivor begins a new data set under a new id. Lost servers that return with their
 * disks would be a majority of the old voters, and could elect a second leader. So the
 * new data set names the old one as replaced, and a server with replaced data never votes
 * again once it has learned that.
 */
final class Recovery {

	/**
	 * As in an election. Of equal logs one is chosen, so that two calls cannot both win.
	 */
	private static final Comparator<ServerReport> BY_LOG = Comparator.comparingLong(ServerReport::getLastLogTerm)
		.thenComparingLong(ServerReport::getLastLogIndex)
		.thenComparing(Recovery::isListed)
		.thenComparing((report) -> ServerAddress.parse(report.getAddress()), Comparator.reverseOrder());

	private Recovery() {
	}

	/**
	 * Decides whether a server may recover the cluster.
	 * @param own its report
	 * @param reports the recent reports of all servers, including that one
	 * @param lost the voters that the operator has declared lost
	 * @return why not; {@code null} if it may
	 */
	static @Nullable String refusal(ServerReport own, VoterRules rules, Collection<ServerReport> reports,
			Collection<ServerAddress> lost) {
		if (!own.getHasData()) {
			return "this server has no data: recover at a server that has, or restore a backup";
		}
		ServerReport recovered = replacing(own.getDataSet(), reports);
		if (recovered != null) {
			return "the cluster was recovered already, and continues at " + recovered.getAddress();
		}
		List<ServerReport> survivors = reports.stream()
			.filter((report) -> report.getHasData() && report.getDataSet() == own.getDataSet())
			.toList();
		for (ServerReport survivor : survivors) {
			if (!survivor.getLeader().isEmpty()) {
				return "the cluster needs no recovery: %s is its leader".formatted(survivor.getLeader());
			}
			if (lacksLog(survivor)) {
				return "the log of %s cannot be read now: try again, and see its health. If it crashed before it got any data, stop it"
					.formatted(survivor.getAddress());
			}
		}
		if (rules.hasQuorum()) {
			return "the cluster needs no recovery: most voters run with their data, and can elect a leader";
		}
		String best = withMostOfTheLog(survivors).getAddress();
		if (!best.equals(own.getAddress())) {
			return "%s has at least as much of the log as this server: recover there".formatted(best);
		}
		if (!isListed(own)) {
			return "this server is not on its own server list: restart it with a list that names it";
		}
		List<ServerAddress> missing = PeerIds.addresses(rules.voters((voter) -> !rules.isPresent(voter)));
		return Set.copyOf(missing).equals(Set.copyOf(lost)) ? null
				: "'lost' is %s, but the voters that do not run with their data are %s: start those that still have it, and name all others"
					.formatted(lost, missing);
	}

	/**
	 * Whether a report should name the end of its log, but does not. A node without a
	 * leader is locked for a moment whenever it asks for votes.
	 */
	static boolean lacksLog(ServerReport report) {
		return report.getHasData() && report.getLeader().isEmpty() && report.getLastLogIndex() == 0;
	}

	/** The same server for everyone who has the same reports. */
	static ServerReport withMostOfTheLog(Collection<ServerReport> reports) {
		return Collections.max(reports, BY_LOG);
	}

	private static boolean isListed(ServerReport report) {
		return report.getListedList().contains(report.getAddress());
	}

	/** A server whose data replaces a data set; {@code null} if there is none. */
	static @Nullable ServerReport replacing(long dataSet, Collection<ServerReport> reports) {
		return reports.stream()
			.filter((report) -> report.getHasData() && report.getReplacesList().contains(dataSet))
			.findFirst()
			.orElse(null);
	}

}
