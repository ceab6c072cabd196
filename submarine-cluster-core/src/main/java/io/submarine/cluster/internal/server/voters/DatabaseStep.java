package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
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
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.DatabaseState.Application;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.ServerReports.Received;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The {@link VoterStep} for database mode. On the Raft leader, it applies
 * {@link DatabaseRules} to choose the voters. {@link DataSetRules} decides which data set
 * the instance joins, and when it takes over.
 * <p>
 * The leader polls every instance for its report. Each request carries the leader's own
 * report, which tells the instance who the voters are and at which addresses they can be
 * reached. A standby therefore needs only one connection. An instance other than the
 * leader polls all other instances only at startup and when it has been without a leader
 * for some time.
 */
final class DatabaseStep extends VoterStep<DatabaseState> {

	private static final Decision STANDBY = Reason.STANDBY.with();

	/**
	 * The time within which a Raft election usually completes. After losing its leader,
	 * an instance waits at least this long before it polls all instances.
	 */
	private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(2);

	/**
	 * The minimum time for which a copy of the data to a new voter runs before the leader
	 * may cancel it. Most copies finish sooner than a cancellation would take effect.
	 */
	private static final long SHORT_COPY_NANOS = TimeUnit.SECONDS.toNanos(2);

	/**
	 * How long the readiness of a new instance waits for its promotion if the cluster has
	 * several voters. A copy that keeps failing under load must not block scaling up.
	 */
	private static final long PROMOTION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

	/**
	 * The time within which a promotion usually completes, and therefore needs no
	 * explanation.
	 */
	private static final long USUAL_PROMOTION_NANOS = TimeUnit.SECONDS.toNanos(5);

	/**
	 * The time that each known instance adds to the interval at which all instances are
	 * polled. Without a leader, every instance may poll every other instance, so the
	 * interval grows with the number of instances to limit the load.
	 */
	private static final long NANOS_PER_INSTANCE = TimeUnit.MILLISECONDS.toNanos(20);

	/**
	 * The interval at which the leader polls the standbys. It is longer than the interval
	 * for voters, but shorter than the time after which a report expires.
	 */
	private static final long STANDBYS_NANOS = TimeUnit.SECONDS.toNanos(2);

	/**
	 * How long the admitted addresses are passed on to other instances after they were
	 * read.
	 */
	private static final long ADMITTED_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

	final PromotionSettings settings;

	KnownInstances known;

	private DatabaseState.LeaderContact contact;

	private DatabaseState.Progress progress;

	DatabaseState.Lifecycle lifecycle;

	private Probations probations;

	@Nullable Long transferWantedNanos;

	DatabaseStep(VoterState<DatabaseState> state, Moment now) {
		super(state, now);
		DatabaseState mode = state.mode();
		this.settings = mode.settings();
		this.known = mode.known();
		this.contact = mode.contact();
		this.progress = mode.progress();
		this.lifecycle = mode.lifecycle();
		this.probations = mode.probations();
		this.transferWantedNanos = mode.transferWantedNanos();
	}

	@Override
	DatabaseState mode() {
		return new DatabaseState(this.settings, this.known, this.contact, this.progress, this.lifecycle,
				this.probations, this.transferWantedNanos);
	}

	@Override
	void observe(Observation observation) {
		if (observation instanceof Observation.Admitted admitted) {
			this.known = this.known.withAdmitted(admitted.addresses(), admitted.nanos());
		}
		else if (observation instanceof Observation.RestartBegun) {
			this.progress = this.progress.restartBegun();
		}
		else if (observation instanceof Observation.Progressed progressed) {
			if (progressed.application().compareTo(this.lifecycle.application()) > 0) {
				this.lifecycle = this.lifecycle.progressedTo(progressed.application(), progressed.sinceNanos());
				if (this.lifecycle.application().isLeaving() && this.contact.asksAllNanos() != null) {
					// Ignore earlier responses when deciding whether this instance may
					// exit. They would not include an instance that has only just
					// started.
					this.contact = this.contact.askingAllSince(this.now.nanos());
				}
				this.actions.add(Plain.ASK_OTHERS);
				this.actions.add(Plain.DECIDE_AGAIN);
			}
		}
		else {
			super.observe(observation);
		}
	}

	/**
	 * Prepares the server without starting the Raft node. The node starts in a later
	 * decision, after this instance has checked that no other instance uses the same
	 * server ID.
	 */
	@Override
	void start(StorageAccess.Data data) {
		this.actions.add(new Action.SetVoters(identity().voters()));
		if (dataSet() != 0) {
			ignoreBackup("this instance already belongs to a cluster");
		}
		else if (this.run.restores()) {
			this.actions.add(Plain.CHECK_BACKUP);
		}
	}

	@Override
	void asked(ServerReport caller) {
		ServerAddress address = ServerAddress.parse(caller.getAddress());
		if (!this.known.contacts().containsKey(address)) {
			this.actions.add(Plain.DECIDE_AGAIN);
		}
		this.known = this.known.with(List.of(address), this.now.nanos());
	}

	@Override
	void decide(Survey survey) {
		if (this.progress.restarting()) {
			return;
		}
		Map<ServerAddress, ServerReport> reports = recent(survey, this.now.nanos() - ServerReports.VALID_NANOS);
		DataSetRules dataSets = new DataSetRules(this);
		// The last report of a lost leader remains valid for too long.
		ServerReport leader = dataSets.hasLostOtherVoter(survey) ? null : leader(reports.values());
		boolean led = leading() || leader != null || (role() == Role.VOTER && survey.status().leader() != null);
		learn(survey, reports, leader, led);
		DataSetRules.Round round = new DataSetRules.Round(survey, reports, led);
		if (dataSets.switchesDataSet(round)) {
			return;
		}
		Decision waitingFor = survey.data().nodeStarted() ? Decision.proceed() : dataSets.startNode(round);
		if (leading()) {
			waitingFor = Decision.all(List.of(lead(round), dataSets.withLeader(round)));
		}
		else if (survey.data().nodeStarted()) {
			Decision following = (leader != null) ? follow(leader, survey.answers().own()) : Decision.proceed();
			if (following.isRoutine() && awaitsPromotion()
					&& this.now.nanos() - this.lifecycle.sinceNanos() >= USUAL_PROMOTION_NANOS) {
				following = (round.own().getProbationMillis() > 0) ? DatabaseRules.probation(round.own())
						: Reason.READY_AFTER_PROMOTION.with();
			}
			waitingFor = led ? Decision.all(List.of(following, dataSets.withLeader(round))) : withoutLeader(round);
			this.actions.add(new Action.HoldElections(dataSets.holdsElections(round)
					|| instanceWithSameId(reports.values()) != null || (leader != null && role() != Role.VOTER)));
		}
		if (leader != null && role() != Role.JOINING && this.lifecycle.application() == Application.READY
				&& !awaitsPromotion()) {
			this.progress = this.progress.afterPromotionWait();
		}
		if (dataSets.mayStopWithoutHandover(round)
				|| (this.lifecycle.application().isLeaving() && isDispensable(survey, leader))) {
			if (leading() && !mayExit()) {
				new LastVoterRules(this, round).reportExit(dataSets.unresponsive(round));
			}
			this.lifecycle = this.lifecycle.progressedTo(Application.RELEASED, this.lifecycle.sinceNanos());
		}
		List<PeerId> shown = (leader != null && !leading()) ? this.contact.reportedVoters() : lastVoters();
		this.actions.add(new Action.Show(
				Overviews.ofInstances(shown, this.known, dataSets.unresponsive(round), reports, dataSet()),
				waitingFor));
		this.actions.add(Plain.STORE_IDENTITY);
	}

	/**
	 * Returns the reports that were requested after the given time, including this
	 * instance's own report. Reports from addresses that are now down are omitted,
	 * because such an address may have been reassigned to another instance since the
	 * response.
	 */
	private static Map<ServerAddress, ServerReport> recent(Survey survey, long sinceNanos) {
		Map<ServerAddress, ServerReport> reports = survey.answers().since(sinceNanos);
		survey.down().stream().filter((down) -> !down.equals(survey.answers().self())).forEach(reports::remove);
		return reports;
	}

	/**
	 * Updates the known voters and instance addresses from the reports, and selects the
	 * instances to stay connected to and poll.
	 */
	private void learn(Survey survey, Map<ServerAddress, ServerReport> reports, @Nullable ServerReport leader,
			boolean led) {
		long nanos = this.now.nanos();
		if (leader != null) {
			this.contact = this.contact.withVoters(peers(leader.getConfirmedVotersList()), leader.getLacksVoters());
		}
		List<PeerId> allVoters = Stream
			.of(this.leadership.proposed(), this.leadership.confirmed(), voters().all(), this.contact.reportedVoters())
			.flatMap(List::stream)
			.distinct()
			.toList();
		Map<Integer, ServerAddress> located = this.known.addresses();
		this.known = this.known.heard(reports, allVoters, nanos);
		this.known = this.known.answered(leading() ? voters().all() : List.of(), survey.answers(), reports.values(),
				nanos);
		if (!this.known.addresses().equals(located)) {
			this.actions.add(new Action.Locate(this.known.addresses()));
		}
		Set<ServerAddress> near = new TreeSet<>();
		reports.values()
			.stream()
			.map(ServerReport::getLeader)
			.filter((address) -> !address.isEmpty())
			.distinct()
			.forEach((address) -> near.add(ServerAddress.parse(address)));
		if (leader == null || leading() || identity().isVoter()) {
			allVoters.forEach((voter) -> near.add(this.known.address(voter)));
		}
		near.removeIf((address) -> !PeerIds.isKnown(address));
		// Also poll the addresses that only other instances have admitted so far.
		this.known = this.known.with(reports.values()
			.stream()
			.flatMap((report) -> report.getAdmittedList().stream())
			.distinct()
			.map(ServerAddress::parse)
			.toList(), nanos);
		this.known = this.known.with(near, nanos).with(survey.answers().aliases().values(), nanos);
		// A voter that is shutting down prefers an unreliable successor to none.
		boolean needsSecondVoter = leading() && voters().all().size() == 1 && this.settings.voters() > 1
				&& !this.lifecycle.application().isLeaving();
		this.probations = needsSecondVoter ? this.probations.after(survey.answers(), this.run.electionTimeout(), nanos)
				: Probations.NONE;
		this.contact = this.contact.withLeader(led, nanos);
		Long ledNanos = this.contact.leaderNanos();
		boolean asksAll = leading() || !survey.data().nodeStarted() || ledNanos == null
				|| nanos - ledNanos > electionNanos(reports.values());
		this.contact = this.contact
			.askingAllSince(asksAll ? Objects.requireNonNullElse(this.contact.asksAllNanos(), nanos) : null);
		connect(asksAll ? this.known.contacts().keySet() : near);
	}

	/**
	 * Returns how long an instance that has lost its leader polls only the voters before
	 * it starts polling all instances. If a majority of the voters is responding, an
	 * election is probably in progress, so the instance waits longer. If all instances
	 * connected to each other at that point, the handshakes would take CPU time away from
	 * an election that is already slow.
	 */
	private long electionNanos(Collection<ServerReport> reports) {
		Set<Integer> running = DatabaseRules.runningById(reports).keySet();
		return Voters.of(lastVoters()).isQuorum((voter) -> running.contains(voter.getIdx()))
				? Math.max(ELECTION_NANOS, this.settings.heartbeatTimeout().toNanos()) : ELECTION_NANOS;
	}

	/**
	 * Returns whether polling all instances has finished. That is the case when every
	 * instance has either responded or is known to be down, or when the time to wait for
	 * responses has elapsed.
	 */
	boolean hasAskedAll(Survey survey) {
		Long since = this.contact.asksAllNanos();
		if (since == null) {
			return false;
		}
		return this.now.nanos() - since > ServerReports.VALID_NANOS || (this.known.admitted() != null
				&& survey.answers().areComplete(otherInstances(survey), survey.down(), since, this.now.nanos()));
	}

	boolean hasAskedAllFor(long nanos) {
		Long since = this.contact.asksAllNanos();
		return since != null && this.now.nanos() - since >= nanos;
	}

	private Set<ServerAddress> otherInstances(Survey survey) {
		Set<ServerAddress> instances = new TreeSet<>(others());
		instances.removeAll(survey.answers().aliases().keySet());
		return instances;
	}

	private @Nullable ServerReport instanceWithSameId(Collection<ServerReport> reports) {
		String self = this.run.address().toString();
		return reports.stream()
			.filter((report) -> report.getId() == identity().id() && !report.getAddress().equals(self))
			.findFirst()
			.orElse(null);
	}

	/**
	 * Checks that no other instance uses the server ID of this instance.
	 */
	Decision checkServerId(Collection<ServerReport> reports) {
		ServerReport twin = instanceWithSameId(reports);
		if (twin != null && twin.getNodeRunning()) {
			// Reject the start permanently, even if the other instance stops later. The
			// copied directory lacks whatever the original has acknowledged since the
			// copy was made.
			this.progress = this.progress
				.refusedFor(Reason.SERVER_ID_SHARED.with(twin.getAddress(), this.run.address().toString()));
		}
		Wait refusal = this.progress.refusal();
		if (refusal != null) {
			return refusal;
		}
		if (twin != null) {
			return Reason.SERVER_ID_SHARED.with(twin.getAddress(), this.run.address().toString());
		}
		return Decision.proceed();
	}

	/**
	 * Adopts the role (voter or standby) that the leader's report implies.
	 */
	private Decision follow(ServerReport leader, ServerReport own) {
		if (this.contact.reportedVoters().contains(identity().peer())) {
			vote(isLoggedVoter() ? identity().voters() : this.contact.reportedVoters());
			return Decision.proceed();
		}
		if (identity().isVoter() && role() == Role.VOTER) {
			this.membership = this.membership.withRemoved(true);
		}
		Decision lack = VoterRules.canHoldData(own, leader.getFormatLevelInUse(), leader.getNeededStoreBytes());
		if (!lack.proceeds() && role() == Role.JOINING) {
			// This instance cannot hold the data, so it must not become ready. That
			// halts a rolling update before the update stops the last voter.
			return lack;
		}
		if (leader.getCopying() && !leader.getLeaving() && role() == Role.JOINING) {
			// Delay readiness during the copy. Otherwise a rolling update would stop the
			// next voter and could leave the data on a single disk.
			return Reason.READY_AFTER_COPY.with();
		}
		if (role() == Role.JOINING && leader.getOverview()
			.getServersList()
			.stream()
			.noneMatch((server) -> server.getId() == identity().id())) {
			// The leader cannot copy the data to an instance that it cannot reach.
			return Reason.NOT_REACHED_BY_LEADER.with(leader.getAddress(), this.run.address());
		}
		becomeClient(STANDBY, leader, addresses(this.contact.reportedVoters()));
		return Decision.proceed();
	}

	/**
	 * Returns whether the readiness of this instance must wait for its promotion. A
	 * rolling update stops an old server as soon as this instance is ready, and the
	 * shutdown may be too short to copy the data. The successor of an only voter waits
	 * without a limit, because no other disk holds the data.
	 * <p>
	 * The leader decides whether a voter is missing, because its configuration may differ
	 * from the local one. The result must not affect the {@code ready} field of the
	 * report, on which the promotion depends.
	 */
	boolean awaitsPromotion() {
		return this.lifecycle.application() == Application.READY && !this.progress.promotionAwaited()
				&& role() != Role.VOTER && this.contact.lacksVoters() && (this.contact.reportedVoters().size() == 1
						|| this.now.nanos() - this.lifecycle.sinceNanos() < PROMOTION_WAIT_NANOS);
	}

	private Decision withoutLeader(DataSetRules.Round round) {
		Decision reason = new DataSetRules(this).withoutLeader(round);
		if (role() == Role.CLIENT) {
			becomeClient(reason.then(() -> STANDBY), null, addresses(this.contact.reportedVoters()));
		}
		else if (role() == Role.VOTER) {
			voteWith(identity().voters());
		}
		return reason;
	}

	private List<PeerId> lastVoters() {
		return (role() == Role.VOTER || this.contact.reportedVoters().isEmpty()) ? voters().all()
				: this.contact.reportedVoters();
	}

	/**
	 * Performs the leader's part of a decision by starting or canceling a membership
	 * change where necessary. Returns what the leader is waiting for.
	 */
	private Decision lead(DataSetRules.Round round) {
		Survey survey = round.survey();
		Collection<ServerReport> reports = round.all();
		PeerId self = identity().peer();
		DatabaseRules rules = rules(survey, reports);
		this.contact = this.contact.withVoters(this.contact.reportedVoters(), rules.lacksVoters());
		LastVoterRules lastVoter = new LastVoterRules(this, round);
		lastVoter.track();
		this.lifecycle = this.lifecycle
			.withLeaving(reports.stream().filter(ServerReport::getLeaving).map(ServerReport::getId).toList());
		VoterState.Attempt attempt = this.leadership.attempt();
		boolean failed = attempt != null && attempt.failure() != null;
		// A last voter that is about to store its final backup must remain the only
		// voter.
		if (mayChangeVoters() && !mayExit() && !lastVoter.isTooLateForCopy(failed)) {
			long since = lastChangeOrStopNanos(survey);
			// If the removal of a leaving voter can be postponed, wait for the responses
			// of all instances instead of only the voters. Otherwise the leader could
			// overlook an eligible standby just because that standby responds last.
			Collection<ServerAddress> awaited = rules.removalCanWait() ? otherInstances(survey)
					: this.before.otherVoters();
			boolean informed = survey.answers().areComplete(awaited, survey.down(), since, this.now.nanos());
			Map<ServerAddress, ServerReport> sinceChange = recent(survey, since);
			sinceChange.values().retainAll(reports);
			List<PeerId> next = informed
					? rules(survey, sinceChange.values()).next(self, failed ? survey.random() : null) : null;
			if (next == null || next.contains(self) || knowsWhoElseStops()) {
				changeTo(next, rules.successor(self));
			}
		}
		else if (!this.before.newcomers().isEmpty() && (rules.isRemovalUrgent() || lastVoter.isCopyOverdue())
				&& this.now.nanos() - this.leadership.proposedNanos() > SHORT_COPY_NANOS) {
			this.actions.add(new Action.CancelCopy(this.before.newcomers()));
		}
		Decision change = this.before.newcomers().isEmpty() ? rules.waitingFor(this.known)
				: Reason.COPYING_DATA.with(addresses(this.before.newcomers()));
		return withAttempt(change);
	}

	/**
	 * Returns the time of the last membership or leadership change, or the time at which
	 * a voter last started to shut down, whichever is later. The leader bases the next
	 * change only on reports requested after that time. A voter that has not responded
	 * since then may have crashed, in which case removing another voter would lose the
	 * quorum.
	 */
	long lastChangeOrStopNanos(Survey survey) {
		return Stream
			.concat(survey.answers().others().values().stream(),
					Stream.of(new Received(survey.answers().own(), this.now.nanos())))
			.filter((answer) -> answer.report().getLeaving() && voters().all().contains(PeerIds.of(answer.report())))
			.mapToLong(
					(answer) -> answer.askedNanos() - TimeUnit.MILLISECONDS.toNanos(answer.report().getLeavingMillis()))
			.reduce(this.leadership.changedNanos(), (one, other) -> (one - other > 0) ? one : other);
	}

	/**
	 * Returns whether the leader has polled long enough to know which other instances are
	 * shutting down too. Instances that are stopped together notice the shutdown at
	 * slightly different times. Transferring leadership to one of them would cause a
	 * needless election at a time when all instances are busy.
	 */
	private boolean knowsWhoElseStops() {
		Long since = this.contact.asksAllNanos();
		return since != null && this.now.nanos() - since >= DatabaseRules.STOP_SPREAD.toNanos();
	}

	private DatabaseRules rules(Survey survey, Collection<ServerReport> reports) {
		long lostNanos = this.settings.heartbeatTimeout().plus(survey.timeoutExtension()).toNanos();
		return new DatabaseRules(this.settings, voters(), dataSet(), survey.store(), reports,
				(voter) -> this.known.silenceNanos(voter, this.now.nanos()) >= lostNanos || isPortClosed(survey, voter),
				(standby) -> this.probations.holdsBack(standby, this.now.nanos()));
	}

	/**
	 * Returns whether the machine of a voter refuses connections. That is a reason to act
	 * immediately, but no proof that the process has exited.
	 */
	boolean isPortClosed(Survey survey, PeerId voter) {
		return survey.closed().contains(this.known.address(voter));
	}

	/**
	 * Returns whether the cluster no longer needs this instance. The local log is not
	 * enough to decide that, because the leader may be in the middle of promoting this
	 * standby, or the removal of this voter may not be committed yet.
	 */
	private boolean isDispensable(Survey survey, @Nullable ServerReport leader) {
		if (!survey.data().nodeStarted() && (dataSet() == 0 || this.progress.refusal() != null)) {
			return true;
		}
		return leader != null && leader.getReleasedList().contains(identity().id())
				&& leader.getTerm() >= survey.data().term();
	}

	@Override
	Polling polling(boolean stable, boolean serving) {
		// An instance that follows a leader does not poll, because the leader's requests
		// tell it everything that it needs.
		long pause = stable ? STANDBYS_NANOS : Math.min(others().size() * NANOS_PER_INSTANCE, STANDBYS_NANOS);
		return new Polling((leading() || !stable) ? pause : Polling.NEVER, leading(), true);
	}

	@Override
	boolean isStable(StatusAccess.Status status) {
		// A probation needs about as many requests as a voter receives heartbeats.
		return this.before.isStable(status) && !this.lifecycle.application().isLeaving() && this.probations.isEmpty();
	}

	@Override
	boolean isAlone() {
		return false;
	}

	@Override
	boolean pollsOnConnect(ServerAddress other) {
		// Any request that was sent before the connection was ready has failed.
		return others().contains(other);
	}

	@Override
	boolean storesRequestOf(ServerReport caller) {
		return caller.hasOverview();
	}

	@Override
	boolean hearsFromLeader() {
		return role() != Role.JOINING;
	}

	@Override
	boolean reportsAliases() {
		return false;
	}

	@Override
	long quietNanos() {
		// A healthy instance does not respond until it has admitted this instance.
		return this.settings.heartbeatTimeout().toNanos();
	}

	/**
	 * Returns whether the process may exit during a graceful shutdown.
	 */
	boolean mayExit() {
		return this.lifecycle.application() == Application.RELEASED;
	}

	/**
	 * Implements {@link VoterDriver#formatLevelOfInstances}.
	 */
	int formatLevelOfInstances(int present, ServerReports.Answers answers) {
		Map<ServerAddress, ServerReport> recent = answers.since(this.run.createdNanos());
		return !new DataSetRules(this).mayRaiseFormatLevel(recent) ? present
				: recent.values().stream().mapToInt(ServerReport::getFormatLevel).min().orElse(present);
	}

	@Override
	void describe(ServerReport.Builder report, StorageAccess.Data data, StorageAccess.Store store) {
		Application application = this.lifecycle.application();
		List<ServerAddress> admitted = this.known.admitted();
		if (admitted != null && !this.contact.led()
				&& this.now.nanos() - this.known.admittedNanos() <= ADMITTED_VALID_NANOS) {
			report.addAllAdmitted(texts(admitted));
		}
		report.setUsesDatabase(true)
			.setRevision(store.revision())
			.setZone(this.settings.zone())
			.setUptimeMillis(millisSince(this.run.createdNanos()))
			.setNodeRunning(data.nodeStarted())
			.setReady(application == Application.READY)
			.setLeaving(application.isLeaving())
			.setLeavingMillis(application.isLeaving() ? millisSince(this.lifecycle.sinceNanos()) : 0)
			.setCopying(!this.before.newcomers().isEmpty())
			.setLacksVoters(leading() && this.contact.lacksVoters())
			.setNeededStoreBytes(store.neededBytes())
			.setFormatLevelInUse(store.formatLevel());
	}

	@Override
	List<Integer> released() {
		return this.leadership.confirmed().isEmpty() ? List.of()
				: this.lifecycle.leaving()
					.stream()
					.filter((id) -> Stream.of(this.leadership.proposed(), this.leadership.confirmed(), voters().all())
						.noneMatch((peers) -> peers.contains(PeerIds.ofInstance(id))))
					.toList();
	}

	@Override
	Decision mayRecover(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent,
			StorageAccess.Store store) {
		return Reason.RECOVERY_IS_AUTOMATIC.with();
	}

	private long millisSince(long nanos) {
		return TimeUnit.NANOSECONDS.toMillis(this.now.nanos() - nanos);
	}

}
