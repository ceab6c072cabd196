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
 * Decides whether a server without data joins an existing cluster, bootstraps a new
 * cluster, or waits. These rules apply when a server list is configured, and they depend
 * only on the reports of the servers.
 * <p>
 * A server without data cannot tell whether it is new or has lost its disk. If it has
 * lost its disk, it has also forgotten its votes and acknowledged writes, so it must not
 * vote until a cluster has added it. The server therefore joins the cluster of the other
 * servers if there is one. A new cluster is bootstrapped only if none of the listed
 * servers has data. In that case, one server starts as the only voter and then adds all
 * other servers in a single membership change.
 * <p>
 * Two rules limit the damage of a wrong server list. To avoid joining an unrelated
 * cluster, a server joins only if it lists a majority of that cluster's voters or has the
 * same server list. To avoid replacing existing data with an empty store, no empty
 * cluster is bootstrapped while any listed server remembers that the cluster had data.
 */
final class Bootstrapping {

	/**
	 * Orders the servers by the last log entry in the data directory that they restore,
	 * comparing term and then index as a Raft election does. Choosing the maximum ensures
	 * that the first voter has every acknowledged write.
	 */
	private static final Comparator<ServerReport> BY_RESTORED_LOG = Comparator
		.comparingLong(ServerReport::getRestoreTerm)
		.thenComparingLong(ServerReport::getRestoreIndex)
		.thenComparing(ServerReport::getAddress);

	private Bootstrapping() {
	}

	/**
	 * Decides whether a server without data joins a cluster, bootstraps one, or waits.
	 * @param own the report of that server
	 * @param reports the recent reports of the other servers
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
			return new Start.Wait(Reason.OTHER_CLUSTER_LISTED.with(stranger.getAddress(), voters(stranger)));
		}
		if (!silent.isEmpty()) {
			return new Start.Wait(Reason.SERVERS_UNRESPONSIVE.with(silent));
		}
		return bootstrap(own, others);
	}

	/**
	 * Returns whether another server that has data belongs to the cluster that this
	 * server is configured for. That is the case if this server lists a majority of the
	 * other server's voters. It is also the case if both servers have the same server
	 * list, which covers a migration in which most of the current voters have yet to be
	 * removed.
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
		return new Start.Wait(Reason.SEVERAL_CLUSTERS_LISTED.with(dataSets.values().toString()));
	}

	private static Start bootstrap(ServerReport own, List<ServerReport> others) {
		for (ServerReport other : others) {
			if (!other.getListedList().equals(own.getListedList())) {
				return new Start.Wait(Reason.SERVER_LISTS_DIFFER.with(other.getAddress(), other.getListedList(),
						own.getListedList()));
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
			return new Start.Wait(Reason.DATA_SEEN_BEFORE.with(knowing));
		}
		String first = own.getListed(0);
		if (restoring.stream().anyMatch((report) -> report.getRestoreIndex() > 0)) {
			ServerReport least = Collections.min(restoring, BY_RESTORED_LOG);
			if (least.getRestoreIndex() == 0) {
				return new Start.Wait(Reason.RESTORE_WITHOUT_LOG.with(least.getAddress()));
			}
			first = Collections.max(restoring, BY_RESTORED_LOG).getAddress();
		}
		else if (!restoring.isEmpty() && !restoring.stream().map(ServerReport::getAddress).toList().contains(first)) {
			return new Start.Wait(Reason.RESTORE_ON_WRONG_SERVER.with(restoring.get(0).getAddress(), first));
		}
		return first.equals(own.getAddress()) ? new Start.Bootstrap()
				: new Start.Wait(Reason.OTHER_SERVER_BOOTSTRAPS.with(first));
	}

	/**
	 * The decision on how a server without data starts.
	 */
	sealed interface Start {

		/**
		 * The server bootstraps a new cluster and is initially its only voter.
		 */
		record Bootstrap() implements Start {
		}

		/**
		 * The server joins an existing cluster and waits until the Raft leader adds it as
		 * a voter.
		 *
		 * @param dataSet the data set ID of that cluster
		 * @param replaces the IDs of the data sets that the cluster's data set has
		 * replaced in recoveries
		 */
		record Join(long dataSet, List<Long> replaces) implements Start {
		}

		/**
		 * The server can neither join nor bootstrap a cluster yet.
		 *
		 * @param reason what the server is waiting for
		 */
		record Wait(Decision reason) implements Start {
		}

	}

}
