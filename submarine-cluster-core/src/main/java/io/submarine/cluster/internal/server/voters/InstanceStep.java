package io.submarine.cluster.internal.server.voters;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.voters.Action.Plain;
import io.submarine.cluster.internal.server.voters.InstanceState.Application;
import io.submarine.cluster.internal.server.voters.Observation.Survey;
import io.submarine.cluster.internal.server.voters.ServerReports.Received;
import io.submarine.cluster.internal.server.voters.VoterState.Role;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * The step of a server that finds the others under one DNS name. It applies
 * {@link InstanceRules} as leader, and {@link RollCall} without a leader.
 * <p>
 * The leader asks every instance for its report, and its question tells each one who
 * votes, and where. So a cluster with a leader needs no DNS, and a standby has one
 * connection. Only an instance that stays without a leader asks all the others.
 */
final class InstanceStep extends VoterStep {

	private static final String STANDBY = "this instance is a standby, and works as a client";

	/** An election is usually over sooner. */
	private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(2);

	/** To cancel a copy takes longer than most copies do. */
	private static final long SHORT_COPY_NANOS = TimeUnit.SECONDS.toNanos(2);

	private final InstanceSettings settings;

	private KnownInstances known;

	private List<PeerId> reportedVoters;

	private long votersChangedNanos;

	private @Nullable Long leaderNanos;

	private @Nullable Long asksAllNanos;

	private RollCall.@Nullable Attendance attendance;

	private RollCall.@Nullable Announcement announcement;

	private @Nullable String refusal;

	private boolean restarting;

	private List<Integer> leaving;

	private Application application;

	private long leavingNanos;

	InstanceStep(VoterState state, InstanceState instance, Moment now) {
		super(state, now);
		this.settings = Objects.requireNonNull(state.run().instance());
		this.known = instance.known();
		this.reportedVoters = instance.reportedVoters();
		this.votersChangedNanos = instance.votersChangedNanos();
		this.leaderNanos = instance.leaderNanos();
		this.asksAllNanos = instance.asksAllNanos();
		this.attendance = instance.attendance();
		this.announcement = instance.announcement();
		this.refusal = instance.refusal();
		this.restarting = instance.restarting();
		this.leaving = instance.leaving();
		this.application = instance.application();
		this.leavingNanos = instance.leavingNanos();
	}

	@Override
	InstanceState instance() {
		return new InstanceState(this.known, this.reportedVoters, this.votersChangedNanos, this.leaderNanos,
				this.asksAllNanos, this.attendance, this.announcement, this.refusal, this.restarting, this.leaving,
				this.application, this.leavingNanos);
	}

	@Override
	void observe(Observation observation) {
		if (observation instanceof Observation.LookedUp lookUp) {
			this.known = this.known.lookedUp(lookUp.addresses(), lookUp.begunNanos());
			this.actions.add(Plain.DECIDE_AGAIN);
		}
		else if (observation instanceof Observation.RestartBegun) {
			this.restarting = true;
		}
		else if (observation instanceof Observation.Progressed progressed) {
			if (progressed.application().compareTo(this.application) > 0) {
				this.application = progressed.application();
				this.leavingNanos = progressed.sinceNanos();
				if (this.application.isLeaving() && this.asksAllNanos != null) {
					// Earlier answers do not show an instance that has just started.
					this.asksAllNanos = this.now.nanos();
				}
				this.actions.add(Plain.ASK_OTHERS);
				this.actions.add(Plain.DECIDE_AGAIN);
			}
		}
		else {
			super.observe(observation);
			if (!this.voters.equals(this.before.voters())) {
				this.votersChangedNanos = this.now.nanos();
			}
		}
	}

	/** The node starts later, when no other instance has turned out to have its id. */
	@Override
	void start(VoterHost.Data data) {
		this.actions.add(new Action.SetVoters(this.identity.voters()));
		if (dataSet() != 0) {
			ignoreBackup("this instance belongs to a cluster");
		}
		else if (this.run.restores()) {
			this.actions.add(Plain.CHECK_BACKUP);
		}
	}

	@Override
	void asked(ServerReport caller) {
		if (caller.getName().equals(this.settings.name().toString())) {
			ServerAddress address = ServerAddress.parse(caller.getAddress());
			if (!this.known.contacts().containsKey(address)) {
				this.actions.add(Plain.DECIDE_AGAIN);
			}
			this.known = this.known.with(List.of(address), this.now.nanos());
			if (caller.getBegins()) {
				this.announcement = new RollCall.Announcement(address, this.now.nanos());
			}
		}
	}

	@Override
	void decide(Survey survey) {
		if (this.restarting) {
			return;
		}
		Map<ServerAddress, ServerReport> reports = recent(survey, this.now.nanos() - ServerReports.VALID_NANOS);
		ServerReport leader = leader(reports.values());
		boolean led = this.leading || leader != null || (this.role == Role.VOTER && survey.status().leader() != null);
		learn(survey, reports, leader, led);
		RollCall rollCall = new RollCall(this.settings, this.known, survey.answers(), reports, this.now.nanos());
		if (led) {
			this.attendance = null;
		}
		if (turnsToOtherData(survey, reports.values(), led)) {
			return;
		}
		String waitingFor = survey.data().nodeStarted() ? null : begin(survey, reports.values(), rollCall);
		if (this.leading) {
			waitingFor = lead(survey, reports.values(), rollCall);
		}
		else if (survey.data().nodeStarted()) {
			waitingFor = (leader != null) ? follow(leader, survey.answers().own())
					: led ? null : withoutLeader(survey, rollCall);
			this.actions.add(new Action.HoldElections(RollCall.isReplaced(dataSet(), reports.values())
					|| twin(reports.values()) != null || (leader != null && this.role != Role.VOTER)));
		}
		if (this.application == Application.LEAVING && mayStop(survey, reports.values(), rollCall, leader, led)) {
			this.application = Application.RELEASED;
		}
		List<PeerId> shown = (leader != null && !this.leading) ? this.reportedVoters : lastVoters();
		this.actions.add(new Action.Show(
				Overviews.ofInstances(shown, this.known, rollCall.silent(0), reports, dataSet(), waitingFor)));
		this.actions.add(Plain.STORE_IDENTITY);
	}

	/** An address may have passed to another instance since it has answered. */
	static Map<ServerAddress, ServerReport> recent(Survey survey, long sinceNanos) {
		Map<ServerAddress, ServerReport> reports = survey.answers().since(sinceNanos);
		survey.down().stream().filter((down) -> !down.equals(survey.answers().self())).forEach(reports::remove);
		return reports;
	}

	/** Notes where the instances are, and chooses those to ask. */
	private void learn(Survey survey, Map<ServerAddress, ServerReport> reports, @Nullable ServerReport leader,
			boolean led) {
		long nanos = this.now.nanos();
		if (leader != null && !this.reportedVoters.equals(peers(leader.getConfirmedVotersList()))) {
			this.reportedVoters = peers(leader.getConfirmedVotersList());
			this.votersChangedNanos = nanos;
		}
		RollCall.Announcement announced = this.announcement;
		ServerReport since = (announced != null) ? recent(survey, announced.nanos()).get(announced.instance()) : null;
		if (since != null && !since.getBegins()) {
			this.announcement = null;
		}
		List<PeerId> allVoters = Stream.of(this.proposed, this.confirmed, this.voters.all(), this.reportedVoters)
			.flatMap(List::stream)
			.distinct()
			.toList();
		Map<Integer, ServerAddress> located = this.known.addresses();
		this.known = this.known.heard(reports, allVoters, nanos);
		this.known = this.known.answered(this.leading ? this.voters.all() : List.of(), survey.answers(),
				reports.values(), nanos);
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
		if (leader == null || this.leading || this.identity.isVoter()) {
			allVoters.forEach((voter) -> near.add(this.known.address(voter)));
		}
		near.removeIf((address) -> !PeerIds.isKnown(address));
		this.known = this.known.with(near, nanos).with(survey.answers().aliases().values(), nanos);
		this.leaderNanos = led ? Long.valueOf(nanos) : this.leaderNanos;
		boolean asksAll = this.leading || !survey.data().nodeStarted() || this.leaderNanos == null
				|| nanos - this.leaderNanos > electionNanos(reports.values());
		this.asksAllNanos = asksAll ? Objects.requireNonNullElse(this.asksAllNanos, nanos) : null;
		connect(asksAll ? this.known.contacts().keySet() : near);
	}

	/**
	 * For how long an instance without a leader asks only the voters. If all instances
	 * connect to each other, their handshakes take the processors from an election that
	 * is slow already.
	 */
	private long electionNanos(Collection<ServerReport> reports) {
		Set<Integer> running = InstanceRules.runningById(reports).keySet();
		return Voters.of(lastVoters()).isQuorum((voter) -> running.contains(voter.getIdx()))
				? Math.max(ELECTION_NANOS, this.settings.heartbeatTimeout().toNanos()) : ELECTION_NANOS;
	}

	/** Whether all instances have answered, are down, or have had enough time. */
	private boolean hasAskedAll(Survey survey) {
		Long since = this.asksAllNanos;
		if (since == null) {
			return false;
		}
		return this.now.nanos() - since > ServerReports.VALID_NANOS || (this.known.named() != null
				&& survey.answers().areComplete(otherInstances(survey), survey.down(), since, this.now.nanos()));
	}

	private Set<ServerAddress> otherInstances(Survey survey) {
		Set<ServerAddress> instances = new TreeSet<>(this.others);
		instances.removeAll(survey.answers().aliases().keySet());
		return instances;
	}

	/**
	 * An instance gives up its data only for a data set that replaces it, or for an older
	 * one that has a leader: a stopped container of an earlier cluster must not end the
	 * living data. Without data, it turns to any that has a leader.
	 */
	private boolean turnsToOtherData(Survey survey, Collection<ServerReport> reports, boolean led) {
		if (dataSet() == 0) {
			return false;
		}
		boolean hasData = survey.answers().own().getHasData();
		ServerReport other = preferred(reports.stream()
			.filter((report) -> report.getHasData() && report.getDataSet() != dataSet())
			.filter((report) -> report.getReplacesList().contains(dataSet())
					|| (leads(report) && !RollCall.isReplaced(report.getDataSet(), reports)
							&& (report.getDataSet() < dataSet() || (!hasData && !led))))
			.toList(), reports);
		if (other != null) {
			this.actions
				.add(new Action.TurnTo(other.getDataSet(), other.getReplacesList(),
						hasData ? "%s has %s".formatted(other.getAddress(), other.getReplacesList().contains(dataSet())
								? "data that replaces it, after a recovery" : "an older cluster, and leads it")
								: null));
		}
		return other != null;
	}

	private static boolean leads(ServerReport report) {
		return report.getConfirmedVotersCount() > 0;
	}

	/**
	 * Of the data sets that are not replaced: the oldest with a leader, else the
	 * youngest.
	 */
	private static @Nullable ServerReport preferred(List<ServerReport> candidates, Collection<ServerReport> reports) {
		return candidates.stream()
			.max(Comparator.comparing((ServerReport report) -> !RollCall.isReplaced(report.getDataSet(), reports))
				.thenComparing(InstanceStep::leads)
				.thenComparingLong((report) -> leads(report) ? -report.getDataSet() : report.getDataSet()))
			.orElse(null);
	}

	private @Nullable ServerReport twin(Collection<ServerReport> reports) {
		String self = this.run.address().toString();
		return reports.stream()
			.filter((report) -> report.getId() == this.identity.id() && !report.getAddress().equals(self))
			.findFirst()
			.orElse(null);
	}

	/** Starts the Raft node, or returns what it waits for. */
	private @Nullable String begin(Survey survey, Collection<ServerReport> reports, RollCall rollCall) {
		if (dataSet() == 0) {
			ServerReport member = preferred(reports.stream().filter(ServerReport::getHasData).toList(), reports);
			if (this.application.isLeaving()) {
				return "this instance is stopping";
			}
			if (member == null) {
				return callRoll(survey, rollCall);
			}
			this.attendance = null;
			ignoreBackup("it gets the data of other instances");
			this.actions.add(new Action.Join(this.identity.joining(member.getDataSet(), member.getReplacesList())));
			return "this instance is joining the cluster";
		}
		ServerReport twin = twin(reports);
		if (twin != null && twin.getNodeRunning()) {
			// For good: the copy lacks what the original has acknowledged since.
			this.refusal = InstanceRules.copiedDirectory(twin.getAddress(), this.run.address().toString());
		}
		if (this.refusal != null) {
			return this.refusal;
		}
		if (twin != null) {
			return InstanceRules.copiedDirectory(twin.getAddress(), this.run.address().toString());
		}
		if (!hasAskedAll(survey)) {
			return "this instance asks the others for their data";
		}
		// An only voter would lead at once, perhaps beside another cluster. And younger
		// data would be given up as soon as the voters of this one had elected a leader.
		boolean mayEndOthers = survey.answers().own().getHasData() && leader(reports) == null;
		List<String> strangers = reports.stream()
			.filter((report) -> report.getDataSet() != 0 && report.getDataSet() != dataSet()
					&& !this.identity.replaces().contains(report.getDataSet()))
			.filter((report) -> this.identity.isOnlyVoter()
					|| (mayEndOthers && report.getHasData() && report.getDataSet() > dataSet()))
			.map(ServerReport::getAddress)
			.toList();
		if (!strangers.isEmpty()) {
			if (!this.settings.ephemeral()
					&& reports.stream().anyMatch((report) -> report.getHasData() && report.getDataSet() > dataSet())) {
				// For good: the name leaves out the others whenever they restart.
				this.refusal = ("the data of this instance and that of %s belong to different clusters: stop the instances"
						+ " with the wrong data, move their data directories away, and start this instance again")
					.formatted(VoterRules.names(strangers));
				return this.refusal;
			}
			return ("the data of this instance and that of %s belong to different clusters: stop the instances with the"
					+ " wrong data, and move their data directories away; %s")
				.formatted(VoterRules.names(strangers), callRoll(survey, rollCall));
		}
		String problem = this.identity.isOnlyVoter() ? rollCall.nameProblem() : null;
		if (problem != null) {
			return problem;
		}
		// No time limit: with a leader, older data would end that of the others.
		boolean isFirst = this.identity.isOnlyVoter() || (mayEndOthers && !this.settings.ephemeral()
				&& reports.stream().noneMatch((report) -> report.getDataSet() == dataSet() && report.getNodeRunning()));
		List<ServerAddress> slow = slow(survey, rollCall);
		if (isFirst && !slow.isEmpty()) {
			return "this instance begins when these have answered or are stopped: " + VoterRules.names(slow);
		}
		this.actions.add(new Action.StartNode(null));
		this.actions.add(Plain.DECIDE_AGAIN);
		return null;
	}

	/** The addresses under the name at which a process may run, but none answers. */
	private static List<ServerAddress> slow(Survey survey, RollCall rollCall) {
		return rollCall.silent(0).stream().filter((address) -> !survey.absent().contains(address)).toList();
	}

	/**
	 * Takes the role that the leader reports, and returns what this instance waits for.
	 */
	private @Nullable String follow(ServerReport leader, ServerReport own) {
		if (this.reportedVoters.contains(this.identity.peer())) {
			vote(isLoggedVoter() ? this.identity.voters() : this.reportedVoters);
			return null;
		}
		if (this.identity.isVoter() && this.role == Role.VOTER) {
			this.identity = this.identity.withRemoved(true);
		}
		String lack = VoterRules.lack(own, leader.getFormatLevelInUse(), leader.getNeededStoreBytes());
		if (lack != null && this.role == Role.JOINING) {
			// Never ready, so that an update halts before it ends the last voter.
			return lack;
		}
		if (leader.getCopying() && !leader.getLeaving() && this.role == Role.JOINING) {
			// An update would stop the next voter, and leave the data on a single disk.
			return "this instance becomes ready when the data has been copied to a new voter";
		}
		becomeClient(STANDBY, leader, addresses(this.reportedVoters));
		return null;
	}

	private @Nullable String withoutLeader(Survey survey, RollCall rollCall) {
		String reason = (this.asksAllNanos != null) ? callRoll(survey, rollCall) : null;
		if (this.role == Role.CLIENT) {
			becomeClient((reason != null) ? reason : STANDBY, null, addresses(this.reportedVoters));
		}
		else if (this.role == Role.VOTER) {
			voteWith(this.identity.voters());
		}
		return reason;
	}

	/** Begins a data set if the roll call allows it, and returns what it waits for. */
	private String callRoll(Survey survey, RollCall rollCall) {
		String gap = rollCall.gap(this.announcement);
		if (gap != null) {
			this.attendance = (this.attendance != null && rollCall.lacksOnlyLookUp()) ? this.attendance.announced(null)
					: null;
			return gap;
		}
		RollCall.Attendance present = rollCall.attend(this.attendance);
		this.attendance = present;
		if (!rollCall.hasLasted(present)) {
			return "no instance has a leader: they wait a few seconds for further instances";
		}
		if (!rollCall.showsAllLogs()) {
			return Objects.requireNonNullElse(survey.waitingFor(), "the instances compare their logs");
		}
		ServerReport first = rollCall.withMostOfTheLog();
		boolean acts = first.equals(survey.answers().own());
		String delay = delay(rollCall, first, acts);
		if (delay != null || !acts) {
			this.attendance = present.announced(null);
			return (delay != null) ? delay : "%s is about to begin the cluster".formatted(first.getAddress());
		}
		Long announced = present.announcedNanos();
		if (announced == null) {
			this.attendance = present.announced(this.now.nanos());
			this.actions.add(Plain.ASK_OTHERS);
		}
		else if (recent(survey, announced).size() == present.processes().size()) {
			if (rollCall.dataSets().isEmpty()) {
				this.actions.add(new Action.Bootstrap(this.identity));
			}
			else {
				this.actions.add(new Action.Recover(rollCall.dataSets()));
			}
		}
		return "this instance is beginning the cluster";
	}

	/** Why the instance with most of the log does not begin a data set now. */
	private @Nullable String delay(RollCall rollCall, ServerReport first, boolean isThis) {
		if (rollCall.canBeElected(first, isThis ? this.voters : Voters.of(peers(first.getVotersList())))) {
			return "most voters answer, and are electing a leader";
		}
		if (first.getLeaving() && RollCall.storedDataSet(first) == 0) {
			return "all instances are stopping";
		}
		List<String> young = rollCall.inBootstrapDelay();
		if (!young.isEmpty()) {
			return "no instance has a leader: they go on when these have run for %s s (submarine.cluster.bootstrap-delay): %s"
				.formatted(this.settings.bootstrapDelay().toSeconds(), VoterRules.names(young));
		}
		if (rollCall.dataSets().isEmpty()) {
			return null;
		}
		if (!this.settings.ephemeral()) {
			String names = VoterRules
				.names(addresses(rollCall.missing(lastVoters())).stream().filter(PeerIds::isKnown).toList());
			return ("most voters are gone%s: start them with their data. If they are gone for good, call 'recover' of the"
					+ " cluster endpoint at %s. With submarine.cluster.ephemeral=true, that happens by itself")
				.formatted(names.isEmpty() ? "" : " (" + names + ")", first.getAddress());
		}
		// The last answer of the DNS may be some seconds old.
		return (this.known.lookedUpNanos() - this.votersChangedNanos >= RollCall.AFTER_CHANGE_NANOS) ? null
				: "most voters are gone: %s continues without them, when the DNS has had %s s to list new ones"
					.formatted(first.getAddress(), TimeUnit.NANOSECONDS.toSeconds(RollCall.AFTER_CHANGE_NANOS));
	}

	private List<PeerId> lastVoters() {
		return (this.role == Role.VOTER || this.reportedVoters.isEmpty()) ? this.voters.all() : this.reportedVoters;
	}

	/** Changes the voters, and returns what it waits for. */
	private @Nullable String lead(Survey survey, Collection<ServerReport> reports, RollCall rollCall) {
		PeerId self = this.identity.peer();
		InstanceRules rules = rules(survey, reports);
		this.leaving = rules.dispensable();
		if (mayChangeVoters()) {
			long since = lastChangeOrStopNanos(survey);
			// If there is time, a standby that answers last is not overlooked.
			Collection<ServerAddress> awaited = rules.removalCanWait() ? otherInstances(survey)
					: this.before.otherVoters();
			boolean informed = survey.answers().areComplete(awaited, survey.down(), since, this.now.nanos());
			Map<ServerAddress, ServerReport> sinceChange = recent(survey, since);
			sinceChange.values().retainAll(reports);
			boolean failed = this.attempt != null && !this.attempt.failure().isEmpty();
			List<PeerId> next = informed
					? rules(survey, sinceChange.values()).next(self, failed ? survey.random() : null) : null;
			if (next == null || next.contains(self) || knowsWhoElseStops()) {
				changeTo(next, rules.successor(self));
			}
		}
		else if (!this.before.newcomers().isEmpty() && rules.isRemovalUrgent()
				&& this.now.nanos() - this.before.proposedNanos() > SHORT_COPY_NANOS) {
			this.actions.add(new Action.CancelCopy(this.before.newcomers()));
		}
		List<ServerAddress> silent = rollCall.silent(KnownInstances.MEMORY_NANOS);
		String reasons = Stream.of(
				withAttempt(this.before.newcomers().isEmpty() ? rules.waitingFor(this.known)
						: "the data is being copied to " + VoterRules.names(addresses(this.before.newcomers()))),
				(this.known.named() != null) ? rollCall.nameProblem() : null,
				silent.isEmpty() ? null
						: "%s is under the name %s, but does not answer. It would keep the instances from beginning or recovering a cluster: take it out of the name"
							.formatted(VoterRules.names(silent), this.settings.name().host()))
			.filter(Objects::nonNull)
			.collect(Collectors.joining(". "));
		return reasons.isEmpty() ? null : reasons;
	}

	/**
	 * When the voters last changed, or one of them began to stop. A voter that has not
	 * answered since then may be dead, and the removal of another would end the quorum.
	 */
	private long lastChangeOrStopNanos(Survey survey) {
		return Stream
			.concat(survey.answers().others().values().stream(),
					Stream.of(new Received(survey.answers().own(), this.now.nanos())))
			.filter((answer) -> answer.report().getLeaving() && this.voters.all().contains(PeerIds.of(answer.report())))
			.mapToLong(
					(answer) -> answer.askedNanos() - TimeUnit.MILLISECONDS.toNanos(answer.report().getLeavingMillis()))
			.reduce(this.changedNanos, (one, other) -> (one - other > 0) ? one : other);
	}

	/**
	 * Instances that are stopped together notice that a moment apart. A hand-over to one
	 * of them would be a needless election, just when all are busy.
	 */
	private boolean knowsWhoElseStops() {
		return this.asksAllNanos != null && this.now.nanos() - this.asksAllNanos >= InstanceRules.STOP_SPREAD.toNanos();
	}

	private InstanceRules rules(Survey survey, Collection<ServerReport> reports) {
		return new InstanceRules(this.settings, this.voters, dataSet(), survey.store(), reports, (voter) -> this.known
			.silenceNanos(voter, this.now.nanos()) >= this.settings.heartbeatTimeout().toNanos());
	}

	/**
	 * Whether a leaving instance may end. Its own log does not tell: a standby may be in
	 * the middle of being added, and a removal may not be committed.
	 */
	private boolean mayStop(Survey survey, Collection<ServerReport> reports, RollCall rollCall,
			@Nullable ServerReport leader, boolean led) {
		if (!survey.data().nodeStarted() && (dataSet() == 0 || this.refusal != null)) {
			return true;
		}
		if (leader != null && leader.getReleasedList().contains(this.identity.id())
				&& leader.getTerm() >= survey.data().term()) {
			return true;
		}
		// Without lasting disks, a replacement that is still starting needs the data.
		if (this.settings.ephemeral() && (led || this.identity.isVoter())) {
			return false;
		}
		// One that is paused, or has only just started, may be the only one that stays.
		if (this.identity.isVoter() && this.known.lookedUpNanos() - this.leavingNanos < 0) {
			return false;
		}
		List<ServerAddress> awaited = this.identity.isVoter() ? rollCall.silent(0) : slow(survey, rollCall);
		return hasAskedAll(survey) && awaited.isEmpty() && reports.stream()
			.allMatch((report) -> report.getLeaving() || (report.getHasData() && report.getDataSet() != dataSet()));
	}

}
