package io.submarine.cluster.internal.server.voters;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The rules by which a server without data begins. They only depend on what the servers
 * report.
 * <p>
 * Such a server may be new, or may have lost its disk, and cannot tell which. So it never
 * votes before a cluster has added it: it joins the cluster of the other servers, and
 * bootstraps one only if all listed servers have no data either. One server begins alone,
 * and adds the others in one step.
 * <p>
 * A wrong list must not lead to the data of strangers, nor replace data by nothing. So a
 * server joins only a cluster most of whose voters it lists, and no empty cluster is
 * bootstrapped while a listed server remembers data.
 */
final class Bootstrapping {

	/** As in an election, so that the first voter has every acknowledged write. */
	private static final Comparator<ServerReport> BY_RESTORED_LOG = Comparator
		.comparingLong(ServerReport::getRestoreTerm)
		.thenComparingLong(ServerReport::getRestoreIndex)
		.thenComparing(ServerReport::getAddress);

	private Bootstrapping() {
	}

	/**
	 * Decides how a server without data begins.
	 * @param own its report
	 * @param reports the recent reports of other servers
	 */
	static Start start(ServerReport own, Map<ServerAddress, ServerReport> reports) {
		List<String> silent = new ArrayList<>(own.getListedList());
		silent.remove(own.getAddress());
		List<ServerReport> others = silent.stream()
			.map(ServerAddress::parse)
			.map(reports::get)
			.filter(Objects::nonNull)
			.toList();
		others.forEach((other) -> silent.remove(other.getAddress()));
		List<ServerReport> withData = others.stream()
			.filter((other) -> other.getHasData() && Recovery.replacing(other.getDataSet(), others) == null)
			.toList();
		List<ServerReport> ofOwnCluster = withData.stream().filter((other) -> isOwnCluster(own, other)).toList();
		if (!ofOwnCluster.isEmpty()) {
			return join(own, ofOwnCluster);
		}
		if (!withData.isEmpty()) {
			ServerReport stranger = withData.get(0);
			return new Start.Wait(
					("%s belongs to a cluster with the voters %s. This server does not join it, because it lists"
							+ " only half of them or fewer: correct the server list of this server (submarine.server.addr)")
						.formatted(stranger.getAddress(), VoterRules.names(voters(stranger))));
		}
		if (!silent.isEmpty()) {
			return new Start.Wait(
					"this server has no data yet, and waits for %s: the first start of a cluster needs all of its servers"
						.formatted(VoterRules.names(silent)));
		}
		return bootstrap(own, others);
	}

	/**
	 * Whether a server with data belongs to the cluster that the own list means. One that
	 * has been given the same list does, also while most voters are still to leave.
	 */
	private static boolean isOwnCluster(ServerReport own, ServerReport other) {
		List<String> voters = voters(other);
		return other.getListedList().equals(own.getListedList())
				|| voters.stream().filter(own.getListedList()::contains).count() > voters.size() / 2;
	}

	private static List<String> voters(ServerReport report) {
		return report.getVotersList()
			.stream()
			.map((voter) -> PeerIds.address(PeerId.parsePeer(voter)).toString())
			.distinct()
			.toList();
	}

	private static Start join(ServerReport own, List<ServerReport> withData) {
		Map<Long, List<String>> dataSets = withData.stream()
			.collect(Collectors.groupingBy(ServerReport::getDataSet,
					Collectors.mapping(ServerReport::getAddress, Collectors.toList())));
		for (ServerReport other : withData) {
			if (dataSets.size() == 1 || other.getDataSet() == own.getDataSet()) {
				return new Start.Join(other.getDataSet(), other.getReplacesList());
			}
		}
		return new Start.Wait(
				"the other servers have data of different clusters: %s. Correct the server list, or stop those with the wrong"
					.formatted(dataSets.values()) + " data, and move their data directories away");
	}

	private static Start bootstrap(ServerReport own, List<ServerReport> others) {
		for (ServerReport other : others) {
			if (!other.getListedList().equals(own.getListedList())) {
				return new Start.Wait("the servers must have the same server list: %s has %s, and this server %s"
					.formatted(other.getAddress(), VoterRules.names(other.getListedList()),
							VoterRules.names(own.getListedList())));
			}
		}
		List<ServerReport> all = Stream.concat(Stream.of(own), others.stream()).toList();
		List<ServerReport> restoring = all.stream().filter(ServerReport::getRestores).toList();
		List<String> knowing = all.stream()
			.filter(ServerReport::getKnowsData)
			.map(ServerReport::getAddress)
			.sorted()
			.toList();
		if (restoring.isEmpty() && !knowing.isEmpty()) {
			return new Start.Wait(
					("the listed servers had data, as %s saw, but none has any now. No empty cluster is bootstrapped in"
							+ " its place. Bring the servers with the data back under their names, or restart with a backup or their data"
							+ " directories in submarine.cluster.restore-from. To begin without the data, stop all servers, and delete their data directories")
						.formatted(VoterRules.names(knowing)));
		}
		String first = own.getListed(0);
		if (restoring.stream().anyMatch((report) -> report.getRestoreIndex() > 0)) {
			ServerReport least = Collections.min(restoring, BY_RESTORED_LOG);
			if (least.getRestoreIndex() == 0) {
				return new Start.Wait(
						"other servers restore their data directories, but %s does not: correct or remove submarine.cluster.restore-from there"
							.formatted(least.getAddress()));
			}
			first = Collections.max(restoring, BY_RESTORED_LOG).getAddress();
		}
		else if (!restoring.isEmpty() && !restoring.stream().map(ServerReport::getAddress).toList().contains(first)) {
			return new Start.Wait("%s has a backup to restore, but %s bootstraps the cluster: set restore-from there"
				.formatted(restoring.get(0).getAddress(), first));
		}
		return first.equals(own.getAddress()) ? new Start.Bootstrap()
				: new Start.Wait("%s is bootstrapping the cluster".formatted(first));
	}

	/** How a server without data begins. */
	sealed interface Start {

		/** As the only voter of a new cluster. */
		record Bootstrap() implements Start {
		}

		/**
		 * As a server that waits for its vote.
		 *
		 * @param dataSet the data set of the cluster
		 * @param replaces the data sets that it replaces
		 */
		record Join(long dataSet, List<Long> replaces) implements Start {
		}

		/**
		 * Not yet.
		 *
		 * @param reason what it waits for, and what to do
		 */
		record Wait(String reason) implements Start {
		}

	}

}
