package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Decides, with DNS discovery, whether instances that have no Raft leader may create a
 * new data set. The new data set is either a bootstrap, if no instance has data, or a
 * recovery from the most up-to-date log that is left.
 * <p>
 * No Raft majority exists that could make this decision, so the instances hold a <i>roll
 * call</i>, in which every address in DNS must respond. The roll call is safe under one
 * assumption: <b>DNS lists every running instance with a delay of at most 40 seconds</b>,
 * and each DNS response contains all instances that were running at one point in time.
 * For any two instances, the one that was added to DNS later then sees the other, so the
 * two cannot create data sets without knowing of each other.
 * <p>
 * A roll call is <i>complete</i> when every address in DNS has responded, one of those
 * addresses is this instance, and no instance knows of a leader. The roll call must then
 * stay complete, with the same processes, until no holder can still trust a lock that was
 * granted by an earlier data set. After that, the instance with the most up-to-date log
 * creates the data set. That instance first announces its intention to the other
 * instances, because its port is closed while it writes the data set to disk.
 */
final class RollCall {

	/**
	 * The longest delay with which DNS is assumed to list a running instance.
	 */
	static final long DNS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(40);

	/**
	 * How long the result of a DNS lookup may be used. This is the part of
	 * {@link #DNS_DELAY_NANOS} that is not attributed to DNS caches.
	 */
	static final long LOOK_UP_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

	/**
	 * How long an automatic recovery waits after a membership change. Before this time
	 * has elapsed, DNS may not list the new voters yet, so running voters could be
	 * mistaken for lost ones.
	 */
	static final long AFTER_CHANGE_NANOS = DNS_DELAY_NANOS + TimeUnit.SECONDS.toNanos(5);

	/**
	 * Orders the instances by how up-to-date their data is: first by data set, and then
	 * by the term and index of the last log entry. Data set IDs increase with their
	 * creation time, so the newest data set ranks highest. The remaining criteria break
	 * ties deterministically.
	 */
	private static final Comparator<ServerReport> BY_LOG = Comparator.comparingLong(RollCall::storedDataSet)
		.thenComparingLong((report) -> report.getHasData() ? report.getLastLogTerm() : report.getRestoreTerm())
		.thenComparingLong((report) -> report.getHasData() ? report.getLastLogIndex() : report.getRestoreIndex())
		// An instance that DNS does not list cannot complete a roll call.
		.thenComparing((report) -> !report.getUnlisted())
		.thenComparingLong(ServerReport::getDataSet)
		.thenComparing((report) -> report.getVotersList().contains(PeerIds.of(report).toString()))
		.thenComparing((report) -> !report.getLeaving())
		.thenComparing(ServerReport::getRestores)
		.thenComparing(ServerReport::getId, Comparator.reverseOrder());

	private final InstanceSettings settings;

	private final KnownInstances known;

	private final ServerReport own;

	private final Collection<ServerReport> reports;

	private final Set<ServerAddress> answering;

	/**
	 * The other addresses at which a server responds with this instance's own address as
	 * its identity.
	 */
	private final Set<ServerAddress> doubles = new TreeSet<>();

	private final ServerReports.Answers answers;

	private final boolean listed;

	private final long now;

	/**
	 * Creates a roll call from the reports and the DNS result at one point in time.
	 */
	RollCall(InstanceSettings settings, KnownInstances known, ServerReports.Answers answers,
			Map<ServerAddress, ServerReport> reports, long now) {
		this.settings = settings;
		this.known = known;
		this.own = answers.own();
		this.answers = answers;
		this.reports = reports.values();
		this.now = now;
		this.answering = new TreeSet<>(reports.keySet());
		// An instance that is attached to several networks may be listed in DNS under an
		// address other than the one it reports, so such an alias is treated as
		// responding. An alias that reports this instance's address is not, because it
		// may be a different process. Neither is an alias that the responding instance
		// itself finds in DNS, because an instance replaces all of its own addresses in a
		// DNS result. Such a response has been relayed from another machine.
		answers.aliases().forEach((alias, instance) -> {
			if (instance.equals(answers.self())) {
				this.doubles.add(alias);
			}
			else if (reports.containsKey(instance) && isAliasOf(alias, reports.get(instance))) {
				this.answering.add(alias);
			}
		});
		this.listed = known.named() != null && known.named().contains(answers.self());
	}

	/**
	 * Checks that a recent lookup lists this instance, and that no other listed address
	 * claims to be this instance.
	 */
	Decision checkName() {
		String name = this.settings.name().host();
		List<ServerAddress> named = this.known.named();
		if (named == null || isLookUpLate()) {
			return Reason.DNS_RESULT_OUTDATED.with(name);
		}
		if (named.isEmpty()) {
			return Reason.DNS_RESULT_EMPTY.with(name);
		}
		List<ServerAddress> claiming = named.stream().filter(this.doubles::contains).toList();
		if (!claiming.isEmpty()) {
			return Reason.ADDRESS_SHARED.with(name, claiming, this.own.getAddress());
		}
		return this.listed ? Decision.proceed() : Reason.SELF_NOT_LISTED.with(name, this.own.getAddress());
	}

	private boolean isLookUpLate() {
		return this.now - this.known.lookedUpNanos() > LOOK_UP_VALID_NANOS;
	}

	private static boolean isAliasOf(ServerAddress alias, ServerReport instance) {
		// An instance that knows a leader reports no DNS result, but it blocks the roll
		// call anyway.
		return !instance.getLeader().isEmpty() || (instance.getNamedList().contains(instance.getAddress())
				&& !instance.getNamedList().contains(alias.toString()));
	}

	Set<ServerAddress> answering() {
		return this.answering;
	}

	/**
	 * Returns whether DNS lists the given instance, directly or under an alias.
	 */
	boolean isListed(ServerReport instance) {
		ServerAddress address = ServerAddress.parse(instance.getAddress());
		return this.known.listing()
			.addresses()
			.stream()
			.anyMatch((listed) -> listed.equals(address)
					|| (this.answering.contains(listed) && address.equals(this.answers.aliases().get(listed))));
	}

	/**
	 * Checks that DNS lists no unresponsive address for any other instance. A wrong DNS
	 * result then has to reach all instances to hide a running cluster.
	 */
	private Decision checkOtherResults() {
		for (ServerReport report : this.reports) {
			List<ServerAddress> hidden = report.getNamedList()
				.stream()
				.map(ServerAddress::parse)
				.filter((address) -> !this.answering.contains(address) && !this.doubles.contains(address))
				.toList();
			if (!hidden.isEmpty()) {
				return Reason.DNS_RESULTS_DIFFER.with(hidden, report.getAddress());
			}
		}
		return Decision.proceed();
	}

	/**
	 * Returns whether an instance that has disappeared from DNS may come back with its
	 * data. One instance with that setting is enough to rule out an automatic recovery.
	 */
	boolean hasPersistentStorage() {
		return this.reports.stream().anyMatch(ServerReport::getPersistent);
	}

	/**
	 * Returns whether the roll call is incomplete only because the last DNS result has
	 * expired. The caller keeps the progress of the roll call in that case. If every
	 * lookup takes five seconds, as it does when a resolver times out, the result expires
	 * briefly before each new result arrives, and restarting the roll call each time
	 * could prevent it from ever finishing.
	 */
	boolean lacksOnlyLookUp() {
		return this.listed && isLookUpLate() && silent(0).isEmpty()
				&& checkObstacles().waitsFor(Reason.DNS_RESULT_OUTDATED);
	}

	/**
	 * Returns the addresses in DNS that have been unresponsive for at least the given
	 * number of nanoseconds.
	 */
	List<ServerAddress> silent(long nanos) {
		return this.known.silent(this.answering, nanos, this.now);
	}

	/**
	 * Checks whether the roll call is complete.
	 * @param rejected whether connections are rejected because of different settings
	 */
	Decision checkComplete(@Nullable Announcement announcement, boolean rejected) {
		if (checkObstacles() instanceof Wait obstacle) {
			return obstacle;
		}
		if (announcement != null && this.now - announcement.nanos < DNS_DELAY_NANOS) {
			return Reason.OTHER_INSTANCE_CREATING.with(announcement.instance);
		}
		List<ServerAddress> silent = silent(0);
		if (silent.isEmpty()) {
			return checkOtherResults();
		}
		boolean misconfigured = rejected || !Collections.disjoint(silent, this.answers.otherNames());
		return (misconfigured ? Reason.SETTINGS_DIFFER : Reason.ADDRESSES_UNRESPONSIVE).with(silent,
				this.settings.name().host());
	}

	/**
	 * Checks for problems that block both the roll call and a manual recovery.
	 * Unresponsive addresses are not checked here, because an operator can declare them
	 * lost.
	 */
	private Decision checkObstacles() {
		for (ServerReport report : this.reports) {
			if (!report.getLeader().isEmpty()) {
				return Reason.LEADER_UNREACHABLE.with(report.getAddress(), report.getLeader());
			}
			if (report.getBegins() && !report.equals(this.own)) {
				return Reason.OTHER_INSTANCE_CREATING.with(report.getAddress());
			}
		}
		return InstanceRules.checkServerIds(this.reports).then(this::checkName);
	}

	/**
	 * Records that the roll call is complete now. If the same processes are responding as
	 * in the previous roll call, the waiting period continues. Otherwise, the waiting
	 * period restarts.
	 */
	Attendance attend(@Nullable Attendance before) {
		List<String> processes = this.reports.stream()
			.map((report) -> report.getAddress() + " " + report.getStartedMillis())
			.toList();
		// Also start again if the last check was too long ago. This process may have
		// been paused, and it cannot know what happened in the meantime.
		return (before != null && before.processes.equals(processes)
				&& this.now - before.checkedNanos < ServerReports.VALID_NANOS)
						? new Attendance(processes, before.sinceNanos, this.now, before.announcedNanos)
						: new Attendance(processes, this.now, this.now, null);
	}

	/**
	 * Returns whether the roll call has been complete for as long as a holder may trust
	 * its lock without a renewal. No lock of an earlier data set is held after this time.
	 * The lost leader may have allowed a longer time than this instance is configured
	 * with.
	 */
	boolean hasLasted(Attendance attendance) {
		return this.now - attendance.sinceNanos >= Math.max(LockTrust.of(this.settings.heartbeatTimeout()).toNanos(),
				ServerReports.recoveryDelay(this.reports).toNanos());
	}

	/**
	 * Returns the addresses of the instances that had been running for less than the
	 * bootstrap delay at the time of the last DNS lookup. A cached DNS response may
	 * predate those instances. It would then describe the previous owners of their
	 * addresses, whose cluster may still be running at other addresses.
	 */
	List<String> inBootstrapDelay() {
		long needed = this.settings.bootstrapDelay().plusNanos(this.now - this.known.lookedUpNanos()).toMillis();
		return this.settings.bootstrapDelay().isZero() ? List.of()
				: this.reports.stream()
					.filter((report) -> report.getUptimeMillis() < needed)
					.map(ServerReport::getAddress)
					.toList();
	}

	/**
	 * Returns the ID of the data set that an instance has on disk. If the instance has no
	 * current data, this is the data set of the files that it archived after a recovery.
	 * Returns 0 if the instance has neither.
	 */
	static long storedDataSet(ServerReport report) {
		return report.getHasData() ? report.getDataSet() : report.getRestoreDataSet();
	}

	/**
	 * Returns whether every instance that has data has reported the position of its last
	 * log entry, so that the logs can be compared. The position is missing while a Raft
	 * node holds its lock to request votes.
	 */
	boolean showsAllLogs() {
		return this.reports.stream().noneMatch(Recovery::lacksLog);
	}

	/**
	 * Returns the report of the instance with the most up-to-date data, which is the
	 * instance that creates the new data set. The choice is deterministic, so all
	 * instances that see the same reports choose the same instance.
	 */
	ServerReport withMostRecentLog() {
		return Collections.max(this.reports, BY_LOG);
	}

	/**
	 * Returns the IDs of the data sets that a new data set would replace. These are all
	 * data sets that any instance belongs to or has recorded as replaced. The list is
	 * empty if no instance knows of a data set.
	 */
	List<Long> dataSets() {
		return this.reports.stream()
			.flatMap((report) -> Stream.concat(Stream.of(report.getDataSet()), report.getReplacesList().stream()))
			.filter((dataSet) -> dataSet != 0)
			.distinct()
			.sorted()
			.toList();
	}

	/**
	 * Returns whether the given instance could win a normal Raft election, because it is
	 * a voter of a data set that has not been replaced and a majority of the voters in
	 * its log is running. No recovery is needed in that case.
	 */
	boolean canBeElected(ServerReport candidate, Voters voters) {
		Map<Integer, ServerReport> running = InstanceRules.runningById(this.reports);
		return candidate.getHasData() && voters.all().contains(PeerIds.of(candidate))
				&& !DataSets.isReplaced(candidate.getDataSet(), this.reports) && voters.isQuorum((voter) -> {
					ServerReport report = running.get(voter.getIdx());
					return report != null && report.getDataSet() == candidate.getDataSet();
				});
	}

	/**
	 * Returns those of the given voters that are not responding or whose Raft node is not
	 * running.
	 */
	List<PeerId> missing(List<PeerId> voters) {
		Set<Integer> running = InstanceRules.runningById(this.reports).keySet();
		return voters.stream().filter((voter) -> !running.contains(voter.getIdx())).toList();
	}

	/**
	 * Checks whether an operator may recover the cluster on this instance.
	 * @param lost the addresses in DNS that the operator has declared lost
	 */
	Decision mayRecoverManually(Voters voters, Collection<ServerAddress> lost) {
		for (ServerReport report : this.reports) {
			if (!report.getLeader().isEmpty()) {
				return Reason.HAS_LEADER.with(report.getLeader());
			}
		}
		if (checkObstacles() instanceof Wait obstacle) {
			return obstacle;
		}
		if (!showsAllLogs()) {
			return Reason.INSTANCE_LOG_UNREADABLE.with();
		}
		if (!withMostRecentLog().equals(this.own)) {
			return Reason.OTHER_INSTANCE_AHEAD.with(withMostRecentLog().getAddress());
		}
		if (canBeElected(this.own, voters)) {
			return Reason.HAS_QUORUM.with();
		}
		return Set.copyOf(silent(0)).equals(Set.copyOf(lost)) ? Decision.proceed()
				: Reason.LOST_ADDRESSES_DIFFER.with(lost, silent(0));
	}

	/**
	 * Tracks how long a roll call has been complete.
	 *
	 * @param processes the responding processes, each identified by its address and start
	 * time
	 * @param sinceNanos since when the roll call has been complete with exactly these
	 * processes
	 * @param checkedNanos when the roll call was last found to be complete
	 * @param announcedNanos when this instance announced that it will create a data set,
	 * or {@code null} if it has not
	 */
	record Attendance(List<String> processes, long sinceNanos, long checkedNanos, @Nullable Long announcedNanos) {

		Attendance announced(@Nullable Long nanos) {
			return new Attendance(this.processes, this.sinceNanos, this.checkedNanos, nanos);
		}

	}

	/**
	 * Records that another instance announced at the given time that it is about to
	 * create a data set.
	 */
	record Announcement(ServerAddress instance, long nanos) {
	}

}
