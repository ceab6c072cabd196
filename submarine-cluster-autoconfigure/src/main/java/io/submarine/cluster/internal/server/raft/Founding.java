package io.submarine.cluster.internal.server.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;

/**
 * The rules by which a server without data begins. They only depend on what the servers
 * report.
 * <p>
 * Such a server may be new, or may have lost its disk, and cannot tell which. So it never
 * votes before a cluster has added it: it joins the cluster of the other servers, and
 * founds one only if all listed servers have no data either. The founder begins alone,
 * and adds the others in one step.
 */
public final class Founding {

	private Founding() {
	}

	/**
	 * Decides how a server without data begins.
	 * @param own its report
	 * @param reports the recent reports of other servers
	 */
	public static Start start(ServerReport own, Map<ServerAddress, ServerReport> reports) {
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
		if (!withData.isEmpty()) {
			return join(own, withData);
		}
		if (!silent.isEmpty()) {
			return new Start.Wait(
					"this server has no data yet, and waits for %s: the first start of a cluster needs all of its servers"
						.formatted(Membership.names(silent)));
		}
		return found(own, others);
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
		return new Start.Wait("the other servers have data of different clusters: %s. Stop those with the wrong"
			.formatted(dataSets.values()) + " data, and move their data directories away");
	}

	private static Start found(ServerReport own, List<ServerReport> others) {
		for (ServerReport other : others) {
			if (!other.getListedList().equals(own.getListedList())) {
				return new Start.Wait("the servers must have the same list: %s has %s, and this server %s".formatted(
						other.getAddress(), Membership.names(other.getListedList()),
						Membership.names(own.getListedList())));
			}
		}
		String founder = own.getListed(0);
		List<String> restoring = Stream.concat(Stream.of(own), others.stream())
			.filter(ServerReport::getRestores)
			.map(ServerReport::getAddress)
			.toList();
		if (!restoring.isEmpty() && !restoring.contains(founder)) {
			return new Start.Wait("%s has a backup to restore, but %s founds the cluster: set restore-from there"
				.formatted(restoring.get(0), founder));
		}
		return founder.equals(own.getAddress()) ? new Start.Found()
				: new Start.Wait("%s is founding the cluster".formatted(founder));
	}

	/** How a server without data begins. */
	public sealed interface Start {

		/** As the only voter of a new cluster. */
		record Found() implements Start {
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
