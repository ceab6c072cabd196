package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which instances without a leader begin a data set: empty, or from the
 * longest log that is left. No majority can decide that. The rules rest on one
 * assumption: <b>the DNS name lists every instance that is running, at most 40 s
 * late</b>, and each answer is complete for one moment. Of two instances, the one that
 * entered the DNS later then finds the other.
 * <p>
 * A roll call is <i>complete</i> when every address under the name has answered, one of
 * them is this instance, and none has a leader. Once that has lasted, with the same
 * processes, for longer than a lock of earlier data is held, the instance with most of
 * the log acts. It announces that first, because its port is closed while it writes.
 */
final class RollCall {

	/** How late the DNS may list an instance. */
	static final long DNS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(40);

	/** The share of that delay that is not due to caches of the DNS. */
	static final long LOOK_UP_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

	/** The name may not list new voters before this time has passed. */
	static final long AFTER_CHANGE_NANOS = DNS_DELAY_NANOS + TimeUnit.SECONDS.toNanos(5);

	/** The identifier of a data set grows with the time of its beginning. */
	private static final Comparator<ServerReport> BY_LOG = Comparator.comparingLong(RollCall::storedDataSet)
		.thenComparingLong((report) -> report.getHasData() ? report.getLastLogTerm() : report.getRestoreTerm())
		.thenComparingLong((report) -> report.getHasData() ? report.getLastLogIndex() : report.getRestoreIndex())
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

	/** Other addresses at which a server calls itself as this instance does. */
	private final Set<ServerAddress> doubles = new TreeSet<>();

	private final boolean listed;

	private final long now;

	/** Describes the instances at one moment. */
	RollCall(InstanceSettings settings, KnownInstances known, ServerReports.Answers answers,
			Map<ServerAddress, ServerReport> reports, long now) {
		this.settings = settings;
		this.known = known;
		this.own = answers.own();
		this.reports = reports.values();
		this.now = now;
		this.answering = new TreeSet<>(reports.keySet());
		// An instance on several networks may be listed by another address than its own.
		// But one that claims the address of this instance may be another process.
		answers.aliases().forEach((alias, instance) -> {
			if (instance.equals(answers.self())) {
				this.doubles.add(alias);
			}
			else if (reports.containsKey(instance)) {
				this.answering.add(alias);
			}
		});
		this.listed = known.named() != null && known.named().contains(answers.self());
	}

	/** What is wrong with the name; {@code null} if it lists this instance. */
	@Nullable String nameProblem() {
		String name = this.settings.name().host();
		List<ServerAddress> named = this.known.named();
		if (named == null || isLookUpLate()) {
			return "the DNS has not answered for the name %s yet".formatted(name);
		}
		if (named.isEmpty()) {
			return ("the name %s does not resolve: correct submarine.server.addr, or create the headless Service"
					+ " with publishNotReadyAddresses: true")
				.formatted(name);
		}
		List<ServerAddress> claiming = named.stream().filter(this.doubles::contains).toList();
		if (!claiming.isEmpty()) {
			return ("the name %s lists %s, where a server calls itself %s, as this instance does. Set submarine.cluster.self"
					+ " of each instance to the address that the name has for it, or give the Service clusterIP: None")
				.formatted(name, VoterRules.names(claiming), this.own.getAddress());
		}
		return this.listed ? null
				: ("the name %s does not list this instance (%s). If that lasts, give the Service clusterIP: None and"
						+ " publishNotReadyAddresses: true, and check its selector")
					.formatted(name, this.own.getAddress());
	}

	private boolean isLookUpLate() {
		return this.now - this.known.lookedUpNanos() > LOOK_UP_VALID_NANOS;
	}

	/**
	 * Whether nothing but a new answer of the DNS is missing. If each takes five seconds,
	 * as after the timeout of a resolver, that is so for a moment before each one.
	 */
	boolean lacksOnlyLookUp() {
		return this.listed && isLookUpLate() && silent(0).isEmpty() && Objects.equals(obstacle(), nameProblem());
	}

	/** The addresses under the name that have not answered for at least some time. */
	List<ServerAddress> silent(long nanos) {
		return this.known.silent(this.answering, nanos, this.now);
	}

	/** Why the roll call is not complete; {@code null} if it is. */
	@Nullable String gap(@Nullable Announcement announcement) {
		String problem = obstacle();
		if (problem == null && announcement != null && this.now - announcement.nanos < DNS_DELAY_NANOS) {
			return "%s is beginning the cluster".formatted(announcement.instance);
		}
		return (problem != null || silent(0).isEmpty()) ? problem
				: ("%s is under the name %s, but does not answer, and may have the data: start it. If it is gone for good,"
						+ " or is no instance, take it out of the name (delete its pod, or the Node of a dead machine)")
					.formatted(VoterRules.names(silent(0)), this.settings.name().host());
	}

	/** What also keeps an operator from recovering the cluster. */
	private @Nullable String obstacle() {
		for (ServerReport report : this.reports) {
			if (!report.getLeader().isEmpty()) {
				return "%s follows the leader %s: check that this instance can reach it".formatted(report.getAddress(),
						report.getLeader());
			}
			if (report.getBegins() && !report.equals(this.own)) {
				return "%s is beginning the cluster".formatted(report.getAddress());
			}
		}
		String copied = InstanceRules.copiedDirectory(this.reports);
		return (copied != null) ? copied : nameProblem();
	}

	/** Continues a complete roll call, or begins one if other processes answer. */
	Attendance attend(@Nullable Attendance before) {
		List<String> processes = this.reports.stream()
			.map((report) -> report.getAddress() + " " + report.getStartedMillis())
			.toList();
		// After a pause of this process, it does not know what has happened meanwhile.
		return (before != null && before.processes.equals(processes)
				&& this.now - before.checkedNanos < ServerReports.VALID_NANOS)
						? new Attendance(processes, before.sinceNanos, this.now, before.announcedNanos)
						: new Attendance(processes, this.now, this.now, null);
	}

	/** A holder trusts its lock for two thirds of the heartbeat timeout. */
	boolean hasLasted(Attendance attendance) {
		return this.now - attendance.sinceNanos >= this.settings.heartbeatTimeout().toNanos() * 2 / 3;
	}

	/**
	 * The instances that had not run for the bootstrap delay when the name was looked up.
	 * An old answer may list former owners of their addresses, whose cluster lives on
	 * elsewhere.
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
	 * The data set of its log, or of the one that it has moved aside; 0 without either.
	 */
	static long storedDataSet(ServerReport report) {
		return report.getHasData() ? report.getDataSet() : report.getRestoreDataSet();
	}

	/** Whether all logs can be compared. A node is locked while it asks for votes. */
	boolean showsAllLogs() {
		return this.reports.stream().noneMatch(Recovery::lacksLog);
	}

	/** The instance that acts: the same for everyone who has the same reports. */
	ServerReport withMostOfTheLog() {
		return Collections.max(this.reports, BY_LOG);
	}

	/** The data sets that a new one replaces; empty if nobody has noted one. */
	List<Long> dataSets() {
		return this.reports.stream()
			.flatMap((report) -> Stream.concat(Stream.of(report.getDataSet()), report.getReplacesList().stream()))
			.filter((dataSet) -> dataSet != 0)
			.distinct()
			.sorted()
			.toList();
	}

	/** Whether an instance can be elected by the voters in its log. */
	boolean canBeElected(ServerReport candidate, Voters voters) {
		Map<Integer, ServerReport> running = InstanceRules.runningById(this.reports);
		return candidate.getHasData() && voters.all().contains(PeerIds.of(candidate))
				&& !isReplaced(candidate.getDataSet(), this.reports) && voters.isQuorum((voter) -> {
					ServerReport report = running.get(voter.getIdx());
					return report != null && report.getDataSet() == candidate.getDataSet();
				});
	}

	/** Those of some voters whose Raft nodes do not answer. */
	List<PeerId> missing(List<PeerId> voters) {
		Set<Integer> running = InstanceRules.runningById(this.reports).keySet();
		return voters.stream().filter((voter) -> !running.contains(voter.getIdx())).toList();
	}

	static boolean isReplaced(long dataSet, Collection<ServerReport> reports) {
		return reports.stream().anyMatch((report) -> report.getReplacesList().contains(dataSet));
	}

	/**
	 * Decides whether an operator may recover the cluster at this instance.
	 * @param lost the addresses under the name that the operator has declared lost
	 * @return why not; {@code null} if it may
	 */
	@Nullable String refusal(Voters voters, Collection<ServerAddress> lost) {
		for (ServerReport report : this.reports) {
			if (!report.getLeader().isEmpty()) {
				return "the cluster needs no recovery: %s is its leader".formatted(report.getLeader());
			}
		}
		String obstacle = obstacle();
		if (obstacle != null) {
			return obstacle;
		}
		if (!showsAllLogs()) {
			return "the log of an instance cannot be read now: try again";
		}
		if (!withMostOfTheLog().equals(this.own)) {
			return "%s has at least as much of the log as this instance: recover there"
				.formatted(withMostOfTheLog().getAddress());
		}
		if (canBeElected(this.own, voters)) {
			return "the cluster needs no recovery: most voters run with their data, and can elect a leader";
		}
		return Set.copyOf(silent(0)).equals(Set.copyOf(lost)) ? null
				: "'lost' is %s, but the addresses under the name that do not answer are %s: start those that still have their data, and name all others"
					.formatted(lost, silent(0));
	}

	/**
	 * A roll call that is complete.
	 *
	 * @param processes those that answer
	 * @param sinceNanos since when it has been complete with these
	 * @param checkedNanos when that was last seen
	 * @param announcedNanos when this instance announced that it begins a data set
	 */
	record Attendance(List<String> processes, long sinceNanos, long checkedNanos, @Nullable Long announcedNanos) {

		Attendance announced(@Nullable Long nanos) {
			return new Attendance(this.processes, this.sinceNanos, this.checkedNanos, nanos);
		}

	}

	/** Another instance was about to begin a data set at this time. */
	record Announcement(ServerAddress instance, long nanos) {
	}

}
