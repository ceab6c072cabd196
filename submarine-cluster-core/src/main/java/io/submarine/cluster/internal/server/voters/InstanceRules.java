package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which the leader keeps the voters among instances that come and go. A
 * voter is <i>lost</i> if it has been silent for the heartbeat timeout, <i>leaving</i> if
 * it says so, and else <i>staying</i>. The leader makes the first of these changes that
 * applies:
 * <ol>
 * <li>It removes a lost voter, if a standby is fit, a voter is leaving, too many vote, or
 * the others tolerate more failures alone, as three of four do. Otherwise that voter
 * stays, because it may return.</li>
 * <li>It removes a leaving voter, unless that is the only one. This waits for no
 * successor to start, because the process may be killed soon, but it
 * {@linkplain #removalCanWait may wait} for the copy to a fit standby. If all instances
 * leave, and their disks last, the voters stay.</li>
 * <li>It adds a fit standby, while too few voters are staying.</li>
 * <li>It removes a staying voter, while too many are staying.</li>
 * </ol>
 * Each change concerns one server, and needs answers of a majority before and after it.
 */
final class InstanceRules {

	/** Instances that are stopped together notice that within this time. */
	static final Duration STOP_SPREAD = Duration.ofSeconds(1);

	private final InstanceSettings settings;

	private final Voters voters;

	private final long dataSet;

	private final VoterHost.Store store;

	private final Collection<ServerReport> reports;

	private final Map<Integer, ServerReport> running;

	private final List<PeerId> lost;

	private final List<PeerId> leaving;

	private final List<PeerId> staying;

	/**
	 * Describes a cluster at one moment.
	 * @param reports the recent reports of all instances, including this one
	 * @param isLost whether a voter has been silent for too long
	 */
	InstanceRules(InstanceSettings settings, Voters voters, long dataSet, VoterHost.Store store,
			Collection<ServerReport> reports, Predicate<PeerId> isLost) {
		this.settings = settings;
		this.voters = voters;
		this.dataSet = dataSet;
		this.store = store;
		this.reports = reports;
		this.running = runningById(reports);
		this.running.values().removeIf((report) -> report.getDataSet() != dataSet);
		this.lost = voters((voter) -> !isPresent(voter) && isLost.test(voter));
		this.leaving = voters((voter) -> report(voter).getLeaving());
		this.staying = voters((voter) -> !this.lost.contains(voter) && !this.leaving.contains(voter));
	}

	/** The instances whose Raft nodes run, without those that share an id. */
	static Map<Integer, ServerReport> runningById(Collection<ServerReport> reports) {
		Map<Integer, ServerReport> running = new TreeMap<>();
		Set<Integer> shared = new TreeSet<>();
		for (ServerReport report : reports) {
			if (report.getNodeRunning() && running.put(report.getId(), report) != null) {
				shared.add(report.getId());
			}
		}
		running.keySet().removeAll(shared);
		return running;
	}

	/** Names instances with the same id; {@code null} if there are none. */
	static @Nullable String copiedDirectory(Collection<ServerReport> reports) {
		Map<Integer, String> first = new TreeMap<>();
		for (ServerReport report : reports) {
			String other = first.put(report.getId(), report.getAddress());
			if (other != null) {
				return copiedDirectory(other, report.getAddress());
			}
		}
		return null;
	}

	static String copiedDirectory(String first, String second) {
		return ("%s and %s have the same server id, so one has a copy of the data directory of the other:"
				+ " stop the one with the copy, and start it with an empty directory (submarine.cluster.data-dir)")
			.formatted(first, second);
	}

	/**
	 * Decides what the leader changes next.
	 * @param leader has to hand leadership over before it is removed
	 * @param random chooses a standby after a failed attempt, so that one that cannot
	 * catch up does not keep the others waiting; else {@code null}
	 * @return the next voters; {@code null} if nothing is to be changed, or not now
	 */
	@Nullable List<PeerId> next(PeerId leader, @Nullable Integer random) {
		List<PeerId> before = this.voters.current();
		List<PeerId> after = new ArrayList<>(before);
		List<ServerReport> fit = standbys().stream().filter((standby) -> obstacle(standby) == null).toList();
		int wanted = this.settings.voters();
		boolean lowersQuorum = (before.size() - this.lost.size()) / 2 < before.size() / 2;
		boolean mayAdd = this.staying.size() < wanted && !fit.isEmpty();
		boolean addsFirst = mayAdd && removalCanWait() && !this.leaving.contains(leader);
		if (!this.lost.isEmpty()
				&& (!fit.isEmpty() || !this.leaving.isEmpty() || before.size() > wanted || lowersQuorum)) {
			after.remove(this.lost.get(0));
		}
		else if (!this.leaving.isEmpty() && before.size() > 1 && !addsFirst) {
			if (mayAllReturn()) {
				return null;
			}
			after.remove(firstToLeave(leader));
		}
		else if (mayAdd) {
			// In a rolling update, the latest start is the one that stays.
			after.add(PeerIds.of((random != null) ? fit.get(Math.floorMod(random, fit.size()))
					: Collections.max(fit, Comparator.<ServerReport>comparingLong((standby) -> -votersInZoneOf(standby))
						.thenComparingLong(ServerReport::getStartedMillis))));
		}
		else if (this.staying.size() > wanted) {
			after.remove(Collections.min(this.staying,
					Comparator.comparing(this::isPresent)
						.thenComparing(leader::equals)
						.thenComparingLong((voter) -> -votersInZoneOf(report(voter)))));
		}
		return (!after.equals(before) && new Voters(after, before).isQuorum(this::isPresent)) ? after : null;
	}

	/**
	 * The leader goes last, unless the last other voter has begun to stop clearly later.
	 * That one is killed later, too, and so has more time to hand the data on.
	 */
	private PeerId firstToLeave(PeerId leader) {
		PeerId first = Collections.min(this.leaving, Comparator.<PeerId, Boolean>comparing(leader::equals)
			.thenComparingLong((voter) -> -report(voter).getLeavingMillis()));
		long lead = report(leader).getLeavingMillis() - report(first).getLeavingMillis();
		boolean endsSooner = lead > STOP_SPREAD.plusNanos(ServerReports.VALID_NANOS).toMillis();
		return (this.voters.current().size() == 2 && endsSooner) ? leader : first;
	}

	/**
	 * Whether all instances stop with lasting disks, or it is too early to tell. Any
	 * majority of the voters can then continue, where a last voter alone might be the one
	 * that does not return.
	 */
	private boolean mayAllReturn() {
		return !this.settings.ephemeral() && (!hasBeenLeavingFor(STOP_SPREAD)
				|| this.running.values().stream().allMatch(ServerReport::getLeaving));
	}

	/**
	 * Whether a leaving voter keeps its vote during the copy to its successor. Two voters
	 * would tolerate no failure, and without lasting disks a failed one does not return.
	 * The others must be a majority, in case it is killed early.
	 */
	boolean removalCanWait() {
		return this.settings.ephemeral() && this.leaving.size() == 1 && this.staying.size() >= 2 && this.lost.isEmpty()
				&& !isHalfOfStopTimeoutOver();
	}

	private boolean isHalfOfStopTimeoutOver() {
		return hasBeenLeavingFor(this.settings.stopTimeout().dividedBy(2));
	}

	private boolean hasBeenLeavingFor(Duration time) {
		return this.leaving.stream().anyMatch((voter) -> report(voter).getLeavingMillis() >= time.toMillis());
	}

	/**
	 * The ids of the leaving instances that may end once they have no vote. A pod that
	 * stops is not started again after a crash, so former voters keep their data until a
	 * successor has it. Without a successor they go, because it may be waiting for their
	 * place.
	 */
	List<Integer> dispensable() {
		boolean handsOver = this.settings.ephemeral() && this.staying.isEmpty()
				&& standbys().stream().anyMatch((standby) -> lack(standby) == null);
		return this.reports.stream()
			.filter((report) -> report.getLeaving() && !(handsOver && report.getHasData()))
			.map(ServerReport::getId)
			.toList();
	}

	/** The voter to which the leader hands over before its own removal. */
	@Nullable ServerAddress successor(PeerId leader) {
		return this.staying.stream()
			.filter((voter) -> isPresent(voter) && !voter.equals(leader))
			.map(this::report)
			.max(Comparator.comparing((ServerReport voter) -> voter.getDiskProblem().isEmpty())
				.thenComparingLong(ServerReport::getStartedMillis))
			.map((voter) -> ServerAddress.parse(voter.getAddress()))
			.orElse(null);
	}

	/** Whether a removal is due that must not wait for the copy to a new voter. */
	boolean isRemovalUrgent() {
		return !this.leaving.isEmpty() && this.voters.current().size() > 1 && !removalCanWait();
	}

	private long votersInZoneOf(ServerReport instance) {
		return instance.getZone().isEmpty() ? 0
				: this.staying.stream().filter((voter) -> report(voter).getZone().equals(instance.getZone())).count();
	}

	private List<ServerReport> standbys() {
		return this.running.values()
			.stream()
			.filter((report) -> !this.voters.all().contains(PeerIds.of(report)) && !report.getLeaving())
			.toList();
	}

	/** Why a standby is not fit for a vote; {@code null} if it is. */
	private @Nullable String obstacle(ServerReport standby) {
		String lack = lack(standby);
		// A release that dies at its start must take neither the quorum from the old one,
		// nor the only copy of the data while a better successor may still come.
		boolean lastResort = this.staying.isEmpty() && (!this.settings.ephemeral() || isHalfOfStopTimeoutOver());
		return (lack != null || standby.getReady() || lastResort) ? lack
				: "%s gets a vote when its application has finished starting".formatted(standby.getAddress());
	}

	private @Nullable String lack(ServerReport standby) {
		return VoterRules.lack(standby, this.store.formatLevel(), this.store.neededBytes());
	}

	/** What the leader waits for, and what to do; {@code null} if nothing. */
	@Nullable String waitingFor(KnownInstances known) {
		List<String> reasons = new ArrayList<>();
		String copied = copiedDirectory(this.reports);
		if (copied != null) {
			reasons.add(copied);
		}
		if (!this.lost.isEmpty()) {
			reasons.add("the voter %s does not answer: start it, or another instance in its place"
				.formatted(VoterRules.names(this.lost.stream().map(known::address).toList())));
		}
		if (this.staying.size() < this.settings.voters()) {
			standbys().stream().map(this::obstacle).filter(Objects::nonNull).limit(3).forEach(reasons::add);
		}
		List<String> foreign = this.reports.stream()
			.filter((report) -> report.getHasData() && report.getDataSet() != this.dataSet)
			.map(ServerReport::getAddress)
			.toList();
		if (!foreign.isEmpty()) {
			reasons.add("%s has data of another cluster: stop it, move its data directory away, and start it again"
				.formatted(VoterRules.names(foreign)));
		}
		return reasons.isEmpty() ? null : String.join(". ", reasons);
	}

	private List<PeerId> voters(Predicate<PeerId> condition) {
		return this.voters.all().stream().filter(condition).toList();
	}

	/** Whether a server answers under this id. */
	boolean isPresent(PeerId server) {
		return this.running.containsKey(server.getIdx());
	}

	private ServerReport report(PeerId server) {
		return this.running.getOrDefault(server.getIdx(), ServerReport.getDefaultInstance());
	}

}
