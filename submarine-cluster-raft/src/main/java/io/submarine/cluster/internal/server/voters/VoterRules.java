package io.submarine.cluster.internal.server.voters;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.ClusterLimits;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Decides which membership change the Raft leader makes next when a server list is
 * configured. The rules depend only on the reports of the servers. The leader makes the
 * first of the following changes that applies:
 * <ol>
 * <li>Remove a voter if a server with a different server ID responds at its address,
 * which means that the voter has lost its disk.</li>
 * <li>Add a server that is on the server list of a majority of the voters.</li>
 * <li>Remove a voter that is not on the server list of any responding voter, but only
 * when all listed servers are voters and are responding.</li>
 * </ol>
 * As a result, a cluster grows before it shrinks, a wrong list on a single server changes
 * nothing, and a listed server remains a voter no matter how long it is down.
 * <p>
 * Each change adds or removes one server, so that every majority of the old voters
 * overlaps every majority of the new voters. The exception is a cluster with a single
 * voter, which adds several servers in one change.
 */
public final class VoterRules {

	private final Voters voters;

	private final long dataSet;

	private final int formatLevel;

	private final long storeBytes;

	private final Map<ServerAddress, ServerReport> reports;

	/**
	 * The report received from the address of each voter, or an empty report if that
	 * address is not responding.
	 */
	private final Map<PeerId, ServerReport> ofVoters = new LinkedHashMap<>();

	private final List<ServerAddress> listed;

	/**
	 * The listed servers that are not voters.
	 */
	private final List<ServerAddress> missing;

	/**
	 * Creates the rules for the state of the cluster at one point in time.
	 * @param formatLevel the format level that the cluster currently uses
	 * @param storeBytes the size in bytes of the key-value store that a new voter must be
	 * able to hold
	 * @param reports the recent reports of all servers, including this server
	 */
	VoterRules(Voters voters, long dataSet, int formatLevel, long storeBytes,
			Map<ServerAddress, ServerReport> reports) {
		this.storeBytes = storeBytes;
		this.voters = voters;
		this.dataSet = dataSet;
		this.formatLevel = formatLevel;
		this.reports = reports;
		voters.all().forEach((voter) -> this.ofVoters.put(voter, report(voter)));
		this.listed = present().stream()
			.flatMap((voter) -> report(voter).getListedList().stream())
			.distinct()
			.map(ServerAddress::parse)
			.sorted()
			.toList();
		this.missing = new ArrayList<>(this.listed);
		this.missing.removeAll(PeerIds.addresses(voters.all()));
	}

	/**
	 * Determines the next membership change.
	 * @param leader the Raft leader, which is removed last and must transfer leadership
	 * before it is removed
	 * @param random a random number that selects one of the servers that can be added
	 * @return the new voters, or {@code null} if no change is needed or none is possible
	 * now
	 */
	@Nullable List<PeerId> next(PeerId leader, int random) {
		List<PeerId> before = this.voters.current();
		List<PeerId> after = new ArrayList<>(before);
		List<PeerId> added = this.missing.stream()
			.filter((server) -> mayAdd(server).proceeds())
			.map(this::peerAt)
			.toList();
		if (!lost().isEmpty()) {
			after.remove(lost().get(0));
		}
		else if (before.size() == 1) {
			// A single voter adds several servers in one change, because with two voters
			// the loss of one disk would make the cluster permanently unavailable. A new
			// cluster waits for all listed servers. A recovered cluster urgently needs
			// copies of its data, so it proceeds as soon as two servers can be added.
			boolean enough = added.size() == this.missing.size() || (added.size() > 1 && !replaced().isEmpty());
			after.addAll(enough ? added : List.of());
		}
		else if (!added.isEmpty()) {
			// Choose randomly, so that a server that cannot catch up does not block the
			// other servers forever.
			after.add(added.get(Math.floorMod(random, added.size())));
		}
		else if (PeerIds.addresses(present()).containsAll(this.listed)) {
			// Remove unresponsive voters first, because every change needs a responding
			// majority.
			unlisted().stream()
				.min(Comparator.comparing(this::isPresent).thenComparing(leader::equals))
				.ifPresent(after::remove);
		}
		return (!after.equals(before) && new Voters(after, before).isQuorum(this::isPresent)) ? after : null;
	}

	/**
	 * Returns whether a majority of the voters may have the given server on their server
	 * lists. An unresponsive voter is assumed to list the server. Otherwise a server that
	 * is rejoining after the loss of its disk could conclude that it is a client, and its
	 * application would report readiness before the server is a voter again.
	 */
	boolean mayList(ServerAddress server) {
		return this.voters.isQuorum((voter) -> !isPresent(voter) || lists(voter, server));
	}

	/**
	 * Checks whether a server can be added as a voter now.
	 */
	Decision mayAdd(ServerAddress server) {
		ServerReport report = this.reports.get(server);
		if (!this.voters.isQuorum((voter) -> lists(voter, server))) {
			List<PeerId> others = voters((voter) -> !lists(voter, server));
			int all = this.voters.all().size();
			return Reason.LISTED_BY_MINORITY.with(server, all - others.size(), all, PeerIds.addresses(others));
		}
		if (report == null) {
			return (this.voters.all().size() == 1 && !replaced().isEmpty())
					? Reason.UNRESPONSIVE_SINCE_RECOVERY.with(server) : Reason.NEW_SERVER_UNRESPONSIVE.with(server);
		}
		if (report.getDataSet() != this.dataSet) {
			return report.getHasData() ? foreignData(report) : Reason.NOT_JOINED_YET.with(server);
		}
		if (!report.getListedList().contains(server.toString())) {
			return Reason.NOT_ON_OWN_LIST.with(server);
		}
		return canHoldData(report, this.formatLevel, this.storeBytes);
	}

	/**
	 * Checks whether a server can hold the data of the cluster, which requires a recent
	 * enough release, enough heap and enough disk space.
	 */
	static Decision canHoldData(ServerReport report, int formatLevel, long storeBytes) {
		String server = report.getAddress();
		if (report.getFormatLevel() < formatLevel) {
			return Reason.RELEASE_TOO_OLD.with(server, formatLevel);
		}
		String heapProblem = ClusterLimits.heapProblem(report.getStoreBytes(), storeBytes);
		if (heapProblem != null) {
			return Reason.HEAP_TOO_SMALL.with(server, heapProblem);
		}
		return report.getDiskProblem().isEmpty() ? Decision.PROCEED
				: Reason.DISK_TOO_FULL.with(server, report.getDiskProblem());
	}

	/**
	 * Returns what the leader is waiting for.
	 */
	Decision waitingFor() {
		if (!lost().isEmpty()) {
			return Reason.DISK_REPLACED.with(PeerIds.address(lost().get(0)));
		}
		if (!this.missing.isEmpty()) {
			return Decision.all(this.missing.stream().map(this::mayAdd).toList())
				.then(() -> Reason.COPYING_DATA.with(this.missing));
		}
		for (PeerId voter : this.voters.all()) {
			ServerReport report = this.reports.get(PeerIds.address(voter));
			if (report != null && isForeign(report)) {
				return foreignData(report);
			}
		}
		return leaving().then(this::upgrading);
	}

	/**
	 * Waits if only some of the voters support a newer format level. An unresponsive
	 * voter is assumed to run the old release.
	 */
	private Decision upgrading() {
		List<PeerId> old = voters((voter) -> report(voter).getFormatLevel() <= this.formatLevel);
		return (old.isEmpty() || old.size() == this.ofVoters.size()) ? Decision.PROCEED
				: Reason.UPGRADE_IN_PROGRESS.with(PeerIds.addresses(old));
	}

	private Decision leaving() {
		for (ServerAddress server : this.listed) {
			List<PeerId> without = voters((voter) -> isPresent(voter) && !lists(voter, server));
			if (!without.isEmpty()) {
				return Reason.STILL_LISTED_BY_OTHERS.with(server, PeerIds.addresses(without),
						PeerIds.addresses(voters((voter) -> lists(voter, server))));
			}
		}
		if (unlisted().isEmpty()) {
			return Decision.PROCEED;
		}
		List<PeerId> silent = voters((voter) -> !isPresent(voter) && !unlisted().contains(voter));
		return Decision.all(List.of(Reason.REMOVAL_PENDING.with(PeerIds.addresses(unlisted())),
				silent.isEmpty() ? Decision.PROCEED : Reason.REMOVAL_AWAITS_RESPONSE.with(PeerIds.addresses(silent))));
	}

	/**
	 * Explains why no leader can be elected if some voters are running without their data
	 * or with the data of another cluster. Proceeds if no cause is known other than
	 * servers being down.
	 */
	Decision withoutLeader() {
		Predicate<PeerId> mayVote = (voter) -> isPresent(voter) || !this.reports.containsKey(PeerIds.address(voter));
		List<PeerId> withoutData = voters(mayVote.negate());
		if (withoutData.isEmpty()) {
			return Decision.PROCEED;
		}
		Decision strangers = checkForeignData();
		if (!strangers.proceeds()) {
			return strangers;
		}
		Decision reason = Reason.VOTERS_WITHOUT_DATA.with(PeerIds.addresses(withoutData));
		if (this.voters.isQuorum(mayVote)) {
			return reason;
		}
		boolean bootstrapping = this.voters.current().size() == 1 || this.voters.previous().size() == 1;
		return Decision.all(List.of(reason, Reason.NO_MAJORITY_WITH_DATA.with(),
				bootstrapping ? Reason.FIRST_STARTUP_FAILED.with() : Decision.PROCEED));
	}

	/**
	 * Checks that no server holds data of an unrelated cluster. Data that a recovery of
	 * this cluster has replaced is not treated as unrelated.
	 */
	Decision checkForeignData() {
		List<String> strangers = this.reports.values()
			.stream()
			.filter((report) -> isForeign(report) && !replaced().contains(report.getDataSet()))
			.map(ServerReport::getAddress)
			.sorted()
			.toList();
		return strangers.isEmpty() ? Decision.PROCEED : Reason.SERVERS_WITH_OTHER_DATA.with(strangers);
	}

	private boolean isForeign(ServerReport report) {
		return report.getHasData() && report.getDataSet() != this.dataSet;
	}

	private Decision foreignData(ServerReport report) {
		if (!replaced().contains(report.getDataSet()) && report.getVotersCount() > 1
				&& !report.getListedList().containsAll(this.listed.stream().map(ServerAddress::toString).toList())) {
			// The server appears to be part of another working cluster, possibly in
			// production. Do not advise the operator to discard its data.
			return Reason.MEMBER_OF_OTHER_CLUSTER.with(report.getAddress(), report.getListedList());
		}
		return replaced().contains(report.getDataSet()) ? Reason.DATA_FROM_BEFORE_RECOVERY.with(report.getAddress())
				: Reason.DATA_OF_OTHER_CLUSTER.with(report.getAddress());
	}

	/**
	 * Returns the IDs of the data sets that this cluster's data set has replaced in
	 * recoveries, as reported by the responding voters.
	 */
	private List<Long> replaced() {
		return present().stream().flatMap((voter) -> report(voter).getReplacesList().stream()).toList();
	}

	/**
	 * Returns the union of the server lists of all responding voters.
	 */
	List<ServerAddress> listed() {
		return this.listed;
	}

	private List<PeerId> unlisted() {
		return voters((voter) -> !this.listed.contains(PeerIds.address(voter)));
	}

	/**
	 * Returns the voters that have lost their disk. Such a voter is recognized because a
	 * server of this cluster responds at its address with a different server ID.
	 */
	private List<PeerId> lost() {
		return voters((voter) -> report(voter).getDataSet() == this.dataSet && !isPresent(voter));
	}

	private List<PeerId> present() {
		return voters(this::isPresent);
	}

	List<PeerId> voters(Predicate<PeerId> condition) {
		return this.ofVoters.keySet().stream().filter(condition).toList();
	}

	/**
	 * Returns whether a majority of the voters is responding with the expected server ID
	 * and data set.
	 */
	boolean hasQuorum() {
		return this.voters.isQuorum(this::isPresent);
	}

	/**
	 * Returns whether the given server is responding at its address with the expected
	 * server ID and with this cluster's data set.
	 */
	boolean isPresent(PeerId server) {
		return report(server).getDataSet() == this.dataSet && report(server).getId() == server.getIdx();
	}

	private boolean lists(PeerId voter, ServerAddress server) {
		return isPresent(voter) && report(voter).getListedList().contains(server.toString());
	}

	private ServerReport report(PeerId server) {
		ServerReport ofVoter = this.ofVoters.get(server);
		return (ofVoter != null) ? ofVoter
				: this.reports.getOrDefault(PeerIds.address(server), ServerReport.getDefaultInstance());
	}

	private PeerId peerAt(ServerAddress server) {
		return PeerIds.of(server, Objects.requireNonNull(this.reports.get(server)).getId());
	}

	/**
	 * Formats servers as a comma-separated list for use in messages.
	 */
	public static String names(Collection<?> servers) {
		return servers.stream().map(Object::toString).collect(Collectors.joining(", "));
	}

}
