package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Decides which membership change the Raft leader makes next in database mode, where
 * instances can appear and disappear at any time.
 * <p>
 * A voter is <i>lost</i> if its port refuses connections or it has not responded for the
 * heartbeat timeout, <i>leaving</i> if it reports that it is shutting down, and
 * <i>staying</i> otherwise. A standby is <i>eligible</i> if it can hold the data, its
 * application has finished starting, and it is not {@linkplain Probations on probation}.
 * The leader makes the first of the following changes that applies:
 * <ol>
 * <li>Remove a lost voter. Two voters are safer than three of which one is lost, because
 * either of the two can continue alone.</li>
 * <li>Remove a leaving voter, unless it is the only voter. The leader does not wait for a
 * replacement to start, because the leaving process may be killed soon. If an eligible
 * standby is already running, the leader {@linkplain #removalCanWait may add that standby
 * first}.</li>
 * <li>Promote an eligible standby if fewer voters are staying than configured.</li>
 * <li>Remove a staying voter if more voters are staying than configured.</li>
 * </ol>
 * Each change adds or removes a single server. The leader starts a change only if a
 * majority of both the old and the new voters is responding.
 */
final class DatabaseRules {

	/**
	 * The longest time that we expect to pass between the first and the last instance
	 * noticing a shutdown when several instances are stopped together.
	 */
	static final Duration STOP_SPREAD = Duration.ofSeconds(1);

	private static final Duration LONG_STARTUP = Duration.ofSeconds(30);

	private final PromotionSettings settings;

	private final Voters voters;

	private final StorageAccess.Store store;

	private final Collection<ServerReport> reports;

	private final Map<Integer, ServerReport> running;

	private final List<PeerId> lost;

	private final List<PeerId> leaving;

	private final List<PeerId> staying;

	private final Predicate<ServerReport> isOnProbation;

	/**
	 * Creates the rules for the state of the cluster at one point in time.
	 * @param reports the recent reports of all instances, including this instance
	 * @param isLost tests whether a voter that is not responding is treated as lost
	 * @param isOnProbation tests whether a standby must not be promoted yet
	 */
	DatabaseRules(PromotionSettings settings, Voters voters, long dataSet, StorageAccess.Store store,
			Collection<ServerReport> reports, Predicate<PeerId> isLost, Predicate<ServerReport> isOnProbation) {
		this.settings = settings;
		this.voters = voters;
		this.store = store;
		this.reports = reports;
		this.running = runningById(reports);
		this.running.values().removeIf((report) -> report.getDataSet() != dataSet);
		this.lost = voters((voter) -> !isPresent(voter) && isLost.test(voter));
		this.leaving = voters((voter) -> report(voter).getLeaving());
		this.staying = voters((voter) -> !this.lost.contains(voter) && !this.leaving.contains(voter));
		this.isOnProbation = isOnProbation;
	}

	/**
	 * Returns the reports of the instances whose Raft node is running, keyed by server
	 * ID. If several of these instances report the same ID, all of them are omitted,
	 * because the ID no longer identifies one server.
	 */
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

	/**
	 * Checks that all server IDs are unique. A duplicate ID means that a data directory
	 * was copied.
	 */
	static Decision checkServerIds(Collection<ServerReport> reports) {
		Map<Integer, String> first = new TreeMap<>();
		for (ServerReport report : reports) {
			String other = first.put(report.getId(), report.getAddress());
			if (other != null) {
				return Reason.SERVER_ID_SHARED.with(other, report.getAddress());
			}
		}
		return Decision.proceed();
	}

	/**
	 * Determines the next membership change.
	 * @param leader the Raft leader, which must transfer leadership before it can be
	 * removed
	 * @param random a random number that selects the standby to promote after a failed
	 * attempt, so that a standby that cannot catch up does not block the other standbys;
	 * {@code null} if the last attempt did not fail
	 * @return the new voters, or {@code null} if no change is needed or none is possible
	 * now
	 */
	@Nullable List<PeerId> next(PeerId leader, @Nullable Integer random) {
		List<PeerId> before = this.voters.current();
		List<PeerId> after = new ArrayList<>(before);
		List<ServerReport> fit = standbys().stream().filter((standby) -> mayPromote(standby).proceeds()).toList();
		boolean mayAdd = lacksVoters() && !fit.isEmpty();
		boolean addsFirst = mayAdd && removalCanWait() && !this.leaving.contains(leader);
		if (!this.lost.isEmpty()) {
			after.remove(this.lost.get(0));
		}
		else if (!this.leaving.isEmpty() && before.size() > 1 && !addsFirst) {
			after.remove(firstToLeave(leader));
		}
		else if (mayAdd) {
			// Prefer the zone with the fewest voters, and then the most recently started
			// standby, because a rolling update is about to stop the older instances.
			after.add(PeerIds.of((random != null) ? fit.get(Math.floorMod(random, fit.size()))
					: Collections.max(fit, Comparator.comparingLong((ServerReport standby) -> -votersInZoneOf(standby))
						.thenComparingLong(ServerReport::getStartedMillis))));
		}
		else if (this.staying.size() > this.settings.voters()) {
			after.remove(Collections.min(this.staying,
					Comparator.comparing(this::isPresent)
						.thenComparing(leader::equals)
						.thenComparingLong((voter) -> -votersInZoneOf(report(voter)))));
		}
		return (!after.equals(before) && new Voters(after, before).isQuorum(this::isPresent)) ? after : null;
	}

	/**
	 * Selects the leaving voter to remove next. The voter that has been shutting down the
	 * longest is removed first, and the leader is normally removed last.
	 * <p>
	 * There is one exception. If only two voters remain and the other voter started its
	 * shutdown clearly later than the leader, the leader is removed first. The other
	 * voter will also be killed later, so it has more time to copy the data to a
	 * replacement.
	 */
	private PeerId firstToLeave(PeerId leader) {
		PeerId first = Collections.min(this.leaving, Comparator.<PeerId, Boolean>comparing(leader::equals)
			.thenComparingLong((voter) -> -report(voter).getLeavingMillis()));
		long lead = report(leader).getLeavingMillis() - report(first).getLeavingMillis();
		boolean endsSooner = lead > STOP_SPREAD.plusNanos(ServerReports.VALID_NANOS).toMillis();
		return (this.voters.current().size() == 2 && endsSooner) ? leader : first;
	}

	/**
	 * Returns whether the leader may postpone the removal of a leaving voter until the
	 * data has been copied to its replacement. Removing the voter first could leave two
	 * voters, which need a takeover if either of them fails.
	 * <p>
	 * The staying voters must form a majority on their own, in case the leaving voter is
	 * killed early. The removal is postponed for at most half of the handover timeout.
	 */
	boolean removalCanWait() {
		return this.leaving.size() == 1 && this.staying.size() >= 2 && this.lost.isEmpty()
				&& !hasBeenLeavingFor(PromotionSettings.HANDOVER_TIMEOUT.dividedBy(2));
	}

	private boolean hasBeenLeavingFor(Duration time) {
		return this.leaving.stream().anyMatch((voter) -> report(voter).getLeavingMillis() >= time.toMillis());
	}

	/**
	 * Returns the voter to which the leader transfers leadership before it is removed, or
	 * {@code null} if no other staying voter is responding. Voters with enough disk space
	 * are preferred, and then the most recently started voter.
	 */
	@Nullable ServerAddress successor(PeerId leader) {
		return this.staying.stream()
			.filter((voter) -> isPresent(voter) && !voter.equals(leader))
			.map(this::report)
			.max(Comparator.comparing((ServerReport voter) -> voter.getDiskProblem().isEmpty())
				.thenComparingLong(ServerReport::getStartedMillis))
			.map((voter) -> ServerAddress.parse(voter.getAddress()))
			.orElse(null);
	}

	/**
	 * Returns whether a leaving voter must be removed now, even if the leader has to
	 * cancel a running copy of the data to a new voter.
	 */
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

	/**
	 * Checks whether a standby is eligible for promotion.
	 */
	private Decision mayPromote(ServerReport standby) {
		if (canHoldData(standby) instanceof Wait lack) {
			return lack;
		}
		if (this.isOnProbation.test(standby)) {
			return probation(standby);
		}
		// If a new release crashed during startup after its promotion, the old release
		// could lose its quorum. Even for the last voter, a final backup is safer than a
		// standby that may fail to start.
		return (standby.getReady() || sharesLongStartup(standby)) ? Decision.proceed()
				: Reason.APPLICATION_STARTING.with(standby.getAddress());
	}

	static Decision probation(ServerReport standby) {
		return Reason.ON_PROBATION.with(standby.getAddress(),
				Duration.ofMillis(standby.getProbationMillis()).toSeconds());
	}

	/**
	 * Returns whether the standby and all staying voters have been starting for a long
	 * time. An application whose runner never returns uses the cluster without ever
	 * becoming ready, and its data would otherwise remain on a single disk.
	 */
	private boolean sharesLongStartup(ServerReport standby) {
		return !this.staying.isEmpty() && Stream.concat(Stream.of(standby), this.staying.stream().map(this::report))
			.allMatch((report) -> !report.getReady() && report.getUptimeMillis() >= LONG_STARTUP.toMillis());
	}

	private Decision canHoldData(ServerReport standby) {
		return VoterRules.canHoldData(standby, this.store.formatLevel(), this.store.neededBytes());
	}

	boolean lacksVoters() {
		return this.staying.size() < this.settings.voters();
	}

	/**
	 * Returns everything that the leader is waiting for.
	 */
	Decision waitingFor(KnownInstances known) {
		List<Decision> reasons = new ArrayList<>();
		reasons.add(checkServerIds(this.reports));
		if (!this.lost.isEmpty()) {
			reasons.add(Reason.VOTERS_LOST.with(this.lost.stream().map(known::address).toList()));
		}
		if (lacksVoters()) {
			standbys().stream().map(this::mayPromote).filter(Wait.class::isInstance).limit(3).forEach(reasons::add);
		}
		return Decision.all(reasons);
	}

	private List<PeerId> voters(Predicate<PeerId> condition) {
		return this.voters.all().stream().filter(condition).toList();
	}

	/**
	 * Returns whether exactly one instance with the given server's ID is responding,
	 * belongs to this data set, and has a running Raft node.
	 */
	boolean isPresent(PeerId server) {
		return this.running.containsKey(server.getIdx());
	}

	private ServerReport report(PeerId server) {
		return this.running.getOrDefault(server.getIdx(), ServerReport.getDefaultInstance());
	}

}
