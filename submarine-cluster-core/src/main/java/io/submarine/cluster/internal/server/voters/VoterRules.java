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
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the voters of a cluster change. They only depend on what the servers
 * report. The leader makes the first of these changes that applies:
 * <ol>
 * <li>It removes a voter whose address answers with another id: its disk was lost.</li>
 * <li>It adds a server that most voters list.</li>
 * <li>It removes a voter that no voter lists, once all listed servers vote and
 * answer.</li>
 * </ol>
 * So a cluster grows before it shrinks, a single wrong list changes nothing, and a listed
 * server keeps its vote however long it is down. Each change concerns one server, so that
 * the majorities before and after it have a server in common.
 */
public final class VoterRules {

	private final Voters voters;

	private final long dataSet;

	private final int formatLevel;

	private final long storeBytes;

	private final Map<ServerAddress, ServerReport> reports;

	/** What is answered at the address of each voter; an empty report if nothing. */
	private final Map<PeerId, ServerReport> ofVoters = new LinkedHashMap<>();

	private final List<ServerAddress> listed;

	/** Listed servers without a vote. */
	private final List<ServerAddress> missing;

	/**
	 * Describes a cluster at one moment.
	 * @param formatLevel the format level in use
	 * @param reports the recent reports of all servers, including this one
	 */
	VoterRules(Voters voters, long dataSet, int formatLevel, Map<ServerAddress, ServerReport> reports) {
		this(voters, dataSet, formatLevel, 0, reports);
	}

	/**
	 * Describes a cluster whose store is limited by the smallest heap.
	 * @param storeBytes the store for which a new voter needs room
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
	 * Decides what the leader changes next.
	 * @param leader leaves last, and has to hand leadership over for that
	 * @param random chooses among servers that may be added
	 * @return the next voters; {@code null} if nothing is to be changed, or not now
	 */
	@Nullable List<PeerId> next(PeerId leader, int random) {
		List<PeerId> before = this.voters.current();
		List<PeerId> after = new ArrayList<>(before);
		List<PeerId> added = this.missing.stream()
			.filter((server) -> obstacle(server) == null)
			.map(this::peerAt)
			.toList();
		if (!lost().isEmpty()) {
			after.remove(lost().get(0));
		}
		else if (before.size() == 1) {
			// With two voters, the loss of one disk would stop the cluster for good.
			// A new cluster needs all its servers; a recovered one needs copies soon.
			boolean enough = added.size() == this.missing.size() || (added.size() > 1 && !replaced().isEmpty());
			after.addAll(enough ? added : List.of());
		}
		else if (!added.isEmpty()) {
			// One that cannot catch up must not keep the others waiting for ever.
			after.add(added.get(Math.floorMod(random, added.size())));
		}
		else if (PeerIds.addresses(present()).containsAll(this.listed)) {
			// The silent ones go first, because each step needs a majority.
			unlisted().stream()
				.min(Comparator.comparing(this::isPresent).thenComparing(leader::equals))
				.ifPresent(after::remove);
		}
		return (!after.equals(before) && new Voters(after, before).isQuorum(this::isPresent)) ? after : null;
	}

	/**
	 * Whether most voters may list a server. A silent voter may: a server that is being
	 * healed must not take itself for a client, because its process would be ready.
	 */
	boolean mayList(ServerAddress server) {
		return this.voters.isQuorum((voter) -> !isPresent(voter) || lists(voter, server));
	}

	/** Why a server cannot get a vote now; {@code null} if it can. */
	@Nullable String obstacle(ServerAddress server) {
		ServerReport report = this.reports.get(server);
		if (!this.voters.isQuorum((voter) -> lists(voter, server))) {
			List<PeerId> others = voters((voter) -> !lists(voter, server));
			int all = this.voters.all().size();
			return "%s is on the server list of %s of %s voters: to add it, restart %s with the new list"
				.formatted(server, all - others.size(), all, addresses(others));
		}
		if (report == null) {
			return (this.voters.all().size() == 1 && !replaced().isEmpty())
					? "%s is missing since the recovery: start it with an empty data directory, never with its old one"
						.formatted(server)
					: "%s is listed, but does not answer: start it".formatted(server);
		}
		if (report.getDataSet() != this.dataSet) {
			return report.getHasData() ? foreignData(report) : "%s has not joined yet".formatted(server);
		}
		if (!report.getListedList().contains(server.toString())) {
			return "%s is not on its own server list: restart it with the new list".formatted(server);
		}
		return lack(report, this.formatLevel, this.storeBytes);
	}

	/** What a server lacks to hold the data of a cluster; {@code null} if nothing. */
	static @Nullable String lack(ServerReport report, int formatLevel, long storeBytes) {
		String server = report.getAddress();
		if (report.getFormatLevel() < formatLevel) {
			return "%s needs a newer release: the cluster uses format level %s".formatted(server, formatLevel);
		}
		if (report.getStoreBytes() < storeBytes) {
			return "%s needs a larger heap: it has room for a store of %s bytes, and the store takes %s. Restart it with a higher -Xmx, or delete entries"
				.formatted(server, report.getStoreBytes(), storeBytes);
		}
		return report.getDiskProblem().isEmpty() ? null
				: "%s needs disk space: %s".formatted(server, report.getDiskProblem());
	}

	/** What the leader waits for, and what to do; {@code null} if nothing. */
	@Nullable String waitingFor() {
		if (!lost().isEmpty()) {
			return "%s has another disk than before, and gets a new vote".formatted(PeerIds.address(lost().get(0)));
		}
		if (!this.missing.isEmpty()) {
			String obstacles = this.missing.stream()
				.map(this::obstacle)
				.filter(Objects::nonNull)
				.collect(Collectors.joining(". "));
			return obstacles.isEmpty() ? "the data is being copied to " + names(this.missing) : obstacles;
		}
		for (PeerId voter : this.voters.all()) {
			ServerReport report = this.reports.get(PeerIds.address(voter));
			if (report != null && isForeign(report)) {
				return foreignData(report);
			}
		}
		String leaving = leaving();
		return (leaving != null) ? leaving : upgrading();
	}

	/** A silent voter counts as an old one. */
	private @Nullable String upgrading() {
		List<PeerId> old = voters((voter) -> report(voter).getFormatLevel() <= this.formatLevel);
		return (old.isEmpty() || old.size() == this.ofVoters.size()) ? null
				: "the upgrade is complete when the new release also runs on %s. Until then, you can go back to the old one"
					.formatted(addresses(old));
	}

	private @Nullable String leaving() {
		for (ServerAddress server : this.listed) {
			List<PeerId> without = voters((voter) -> isPresent(voter) && !lists(voter, server));
			if (!without.isEmpty()) {
				return "%s is not on the server list of %s, but still votes: to remove it, restart %s with the new list, and stop it only afterwards. To keep it, add it to the server list of %2$s"
					.formatted(server, addresses(without), addresses(voters((voter) -> lists(voter, server))));
			}
		}
		if (unlisted().isEmpty()) {
			return null;
		}
		List<PeerId> silent = voters((voter) -> !isPresent(voter) && !unlisted().contains(voter));
		return "%s left the server list, and will be removed".formatted(addresses(unlisted()))
				+ (silent.isEmpty() ? "" : " after an answer of " + addresses(silent));
	}

	/**
	 * Why no leader can be elected, besides servers that are down; {@code null} if not
	 * known.
	 */
	@Nullable String withoutLeader() {
		Predicate<PeerId> mayVote = (voter) -> isPresent(voter) || !this.reports.containsKey(PeerIds.address(voter));
		List<PeerId> withoutData = voters(mayVote.negate());
		if (withoutData.isEmpty()) {
			return null;
		}
		String strangers = strangers();
		if (strangers != null) {
			return strangers;
		}
		String reason = "these servers run without their data, so they have no vote: " + addresses(withoutData);
		if (this.voters.isQuorum(mayVote)) {
			return reason;
		}
		boolean bootstrapping = this.voters.current().size() == 1 || this.voters.previous().size() == 1;
		return reason + ". No majority is left: put their data back, or call 'recover' of the cluster endpoint"
				+ (bootstrapping
						? ". If this is the first start of the cluster, nothing was stored yet: stop the other servers, move their data directories away, and start them again"
						: "");
	}

	/**
	 * Names the servers that belong to another cluster; {@code null} if there are none.
	 */
	@Nullable String strangers() {
		List<String> strangers = this.reports.values()
			.stream()
			.filter((report) -> isForeign(report) && !replaced().contains(report.getDataSet()))
			.map(ServerReport::getAddress)
			.sorted()
			.toList();
		return strangers.isEmpty() ? null
				: "the data of this server and that of %s belong to different clusters: correct the server list, or stop the servers with the wrong data, and move their data directories away"
					.formatted(names(strangers));
	}

	private boolean isForeign(ServerReport report) {
		return report.getHasData() && report.getDataSet() != this.dataSet;
	}

	private String foreignData(ServerReport report) {
		if (!replaced().contains(report.getDataSet()) && report.getVotersCount() > 1
				&& !report.getListedList().containsAll(this.listed.stream().map(ServerAddress::toString).toList())) {
			// Its data may be that of production.
			return "%s has data of another cluster, whose servers are %s: correct the server list of this cluster (submarine.server.addr)"
				.formatted(report.getAddress(), names(report.getListedList()));
		}
		return "%s has data %s: stop it, move its data directory away, and start it again".formatted(
				report.getAddress(),
				replaced().contains(report.getDataSet()) ? "from before the recovery" : "of another cluster");
	}

	/** The data sets that this one replaces. */
	private List<Long> replaced() {
		return present().stream().flatMap((voter) -> report(voter).getReplacesList().stream()).toList();
	}

	/** The servers that are listed by any voter that answers. */
	List<ServerAddress> listed() {
		return this.listed;
	}

	private List<PeerId> unlisted() {
		return voters((voter) -> !this.listed.contains(PeerIds.address(voter)));
	}

	/** Voters at whose address another server of this cluster answers. */
	private List<PeerId> lost() {
		return voters((voter) -> report(voter).getDataSet() == this.dataSet && !isPresent(voter));
	}

	private List<PeerId> present() {
		return voters(this::isPresent);
	}

	List<PeerId> voters(Predicate<PeerId> condition) {
		return this.ofVoters.keySet().stream().filter(condition).toList();
	}

	/** Whether most voters answer. */
	boolean hasQuorum() {
		return this.voters.isQuorum(this::isPresent);
	}

	/** Whether a server answers under this id. */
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

	private static String addresses(List<PeerId> servers) {
		return names(PeerIds.addresses(servers));
	}

	/** Servers as messages name them. */
	public static String names(Collection<?> servers) {
		return servers.stream().map(Object::toString).collect(Collectors.joining(", "));
	}

}
