package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.stats.VotersView;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other servers for their reports, hands what it observes to {@link VoterStep},
 * and carries out the actions. Thread-safe.
 * <p>
 * Decisions run on one loop, which may be busy with a snapshot. So a question of another
 * server, or the end of a change, is a step on the thread that brings it.
 */
public final class VoterDriver {

	private static final Logger logger = LoggerFactory.getLogger(VoterDriver.class);

	/** Between two rounds while nothing changes. */
	private static final long STABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

	/** Between two rounds of a server that waits for a leader or a vote. */
	private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

	/** All instances may ask each other at once, so a round takes longer with many. */
	private static final long NANOS_PER_INSTANCE = TimeUnit.MILLISECONDS.toNanos(20);

	/** The leader asks the standbys less often, but before their reports expire. */
	private static final long STANDBYS_NANOS = TimeUnit.SECONDS.toNanos(2);

	private static final long LOOK_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/** How often a recovery asks for reports, if one of them lacks its log. */
	private static final int RECOVERY_ROUNDS = 5;

	private final Run run;

	private final VoterHost host;

	private final ServerReports reports;

	private final Executor loop;

	private final Executor blocking;

	private final Clock clock;

	private final RandomGenerator random;

	private final Overviews overviews;

	/**
	 * Held only while a step is computed: JRaft may have locked its node when it takes
	 * one.
	 */
	private final Object stepping = new Object();

	private final AtomicBoolean deciding = new AtomicBoolean();

	/**
	 * At most once between two ticks, or two servers could ask each other without end.
	 */
	private final Set<ServerAddress> askedBack = ConcurrentHashMap.newKeySet();

	private final AtomicBoolean lookingUp = new AtomicBoolean();

	private volatile VoterState state;

	/**
	 * Other servers already ask while {@link #start} runs, but nothing is decided beside
	 * it.
	 */
	private volatile boolean started;

	/** Something has happened since the last decision began. */
	private volatile boolean undecided;

	private long roundNanos;

	private long askedAllNanos;

	private long lookUpNanos;

	/**
	 * Creates a driver that is not started.
	 * @param knowsData what {@link VoterHost#rememberData} has stored last
	 * @param loop runs the decisions, which write files, one at a time
	 * @param blocking runs tasks that wait until JRaft unlocks its node
	 */
	public VoterDriver(Run run, IdentityFile identity, boolean knowsData, VoterHost host, ServerReports reports,
			Executor loop, Executor blocking, Clock clock, RandomGenerator random) {
		this.run = run;
		this.state = VoterState.initial(run, identity, knowsData);
		this.host = host;
		this.reports = reports;
		this.loop = loop;
		this.blocking = blocking;
		this.clock = clock;
		this.random = random;
		this.overviews = new Overviews(identity.cluster() + " at " + run.address(), host);
		this.roundNanos = run.createdNanos() - STABLE_NANOS;
		this.askedAllNanos = run.createdNanos() - STANDBYS_NANOS;
		this.lookUpNanos = run.createdNanos() - STANDBYS_NANOS;
	}

	/** Starts the Raft node, unless that depends on what other servers report. */
	public void start() {
		step(new Observation.Started(this.host.data()));
		this.started = true;
	}

	/**
	 * Called periodically, by one thread. A voter asks nobody while it knows a leader,
	 * which decides.
	 * @return the nanoseconds until the next call is needed
	 */
	public long tick() {
		VoterState present = this.state;
		InstanceState instance = present.instance();
		if (this.run.hasFreePort()
				|| (instance == null && present.others().isEmpty() && present.confirmed().size() == 1)) {
			return Long.MAX_VALUE;
		}
		VoterHost.Status status = this.host.status();
		boolean stable = present.isStable(status) && (instance == null || !instance.application().isLeaving());
		long now = this.clock.nanoTime();
		this.askedBack.clear();
		if (now - this.roundNanos >= (stable ? STABLE_NANOS : WAITING_NANOS)) {
			this.roundNanos = now;
			if (instance != null) {
				askInstances(present, instance, stable, now);
			}
			else if (!stable || status.leading() || !present.hasVote()
					|| !this.run.listed().contains(present.identity().server())) {
				askOthers();
			}
			decideSoon();
		}
		else if (needsDecision()) {
			decideSoon();
		}
		return stable ? this.roundNanos + STABLE_NANOS - now : 0;
	}

	/** An instance with a leader asks nobody, and needs no DNS. */
	private void askInstances(VoterState present, InstanceState instance, boolean stable, long now) {
		if (instance.asksAllNanos() != null && now - this.lookUpNanos >= (stable ? STANDBYS_NANOS : LOOK_UP_NANOS)
				&& this.lookingUp.compareAndSet(false, true)) {
			this.lookUpNanos = now;
			this.host.lookUp((found) -> {
				this.lookingUp.set(false);
				step(new Observation.LookedUp(found, now));
			});
		}
		long pause = stable ? STANDBYS_NANOS : Math.min(present.others().size() * NANOS_PER_INSTANCE, STANDBYS_NANOS);
		if ((present.leading() || !stable) && now - this.askedAllNanos >= pause) {
			this.askedAllNanos = now;
			askOthers();
		}
		else if (present.leading()) {
			this.reports.ask(present.otherVoters(), this::decideSoon);
		}
	}

	/** A connection to another server is up. A question before that has failed. */
	public void connected(ServerAddress other) {
		if (this.run.instance() != null && this.state.others().contains(other)) {
			this.blocking.execute(() -> this.reports.ask(List.of(other), this::decideSoon));
		}
	}

	/** The application has finished starting, so this instance is fit for a vote. */
	public void applicationReady() {
		step(new Observation.Progressed(InstanceState.Application.READY, this.clock.nanoTime()));
	}

	/**
	 * An orderly stop has begun, perhaps before this run. The instance votes until others
	 * have taken over.
	 */
	public void applicationStopping(long sinceNanos) {
		step(new Observation.Progressed(InstanceState.Application.LEAVING, sinceNanos));
	}

	/** Whether the process may end after {@link #applicationStopping}. */
	public boolean mayStop() {
		InstanceState instance = this.state.instance();
		return instance == null || instance.application() == InstanceState.Application.RELEASED;
	}

	/**
	 * The newest format level that all instances know, or the present one while some do
	 * not answer. A standby of an older release must remain able to take over.
	 */
	public int formatLevelOfInstances(int present) {
		VoterState now = this.state;
		if (now.instance() == null) {
			return Integer.MAX_VALUE;
		}
		ServerReports.Answers answers = this.reports.answers();
		Map<ServerAddress, ServerReport> recent = answers.since(this.run.createdNanos());
		RollCall rollCall = rollCall(now, answers, recent);
		return (rollCall.nameProblem() != null || !rollCall.silent(0).isEmpty()) ? present
				: recent.values().stream().mapToInt(ServerReport::getFormatLevel).min().orElse(present);
	}

	private RollCall rollCall(VoterState present, ServerReports.Answers answers,
			Map<ServerAddress, ServerReport> recent) {
		return new RollCall(Objects.requireNonNull(this.run.instance()),
				Objects.requireNonNull(present.instance()).known(), answers, recent, this.clock.nanoTime());
	}

	private boolean needsDecision() {
		return this.undecided || this.clock.nanoTime() - this.state.changedNanos() < WAITING_NANOS;
	}

	void askOthers() {
		this.reports.ask(this.state.others(), this::decideSoon);
	}

	/**
	 * Answers another server. What a caller says does not count, so one with news is
	 * asked in turn.
	 */
	public ServerReport answer(ServerReport caller) {
		step(new Observation.Asked(caller));
		InstanceState instance = this.state.instance();
		if (instance != null && caller.hasOverview() && this.reports.receiveQuestion(caller)) {
			decideSoon();
		}
		for (ServerAddress other : this.state.others()) {
			if (other.toString().equals(caller.getAddress()) && this.reports.isNews(other, caller)
					&& this.askedBack.add(other)) {
				this.reports.ask(List.of(other), this::decideSoon);
				this.host.tickSoon();
			}
		}
		return this.reports.answer(caller);
	}

	/** The voters or the leader may have changed. */
	public void decideSoon() {
		this.undecided = true;
		if (!this.started || this.run.hasFreePort() || !this.deciding.compareAndSet(false, true)) {
			return;
		}
		this.loop.execute(() -> {
			try {
				this.undecided = false;
				decide();
			}
			catch (ServerStartException ex) {
				// The node cannot start any more, so nothing is left to decide.
				this.host.fail("it could not start: %s. %s".formatted(ex.getMessage(), ex.action()));
				return;
			}
			catch (RuntimeException ex) {
				logger.debug("The voters could not be decided", ex);
				String reason = "it tries again after a failure: " + ((ex.getCause() != null) ? ex.getCause() : ex);
				show(this.overviews.current().toBuilder().setWaitingFor(reason).build());
			}
			this.deciding.set(false);
			if (needsDecision() || !this.state.isStable(this.host.status())) {
				this.host.tickSoon();
			}
		});
	}

	private void decide() {
		// These come first, because this server's own report shows them.
		step(new Observation.Leadership(this.host.isLeader()));
		readVoters();
		// Read before the reports, which then contain all answers that count.
		Moment now = this.clock.now();
		List<ServerAddress> down = down();
		List<ServerAddress> absent = this.state.others().stream().filter(this.host::isAbsent).toList();
		step(new Observation.Survey(down, absent, this.reports.answers(), this.host.data(), this.host.store(),
				this.host.status(), this.host.connected(), this.reports.unlistedCaller(), this.overviews.waitingFor(),
				this.random.nextInt()), now);
	}

	private List<ServerAddress> down() {
		VoterState present = this.state;
		return Stream.concat(present.others().stream(), present.otherVoters().stream())
			.filter(this.host::isDown)
			.toList();
	}

	/** Synchronized, so that older voters do not replace newer ones. */
	private synchronized Voters readVoters() {
		Voters logged = this.host.loggedVoters();
		if (logged != null) {
			step(new Observation.Logged(logged));
		}
		return this.state.voters();
	}

	/**
	 * Synchronized as above: another thread may have read newer voters since the
	 * decision.
	 */
	private synchronized void voteWithLogged() {
		VoterState present = this.state;
		this.host.voteWith(VoterState.addresses(present.voters().all(), present.instance()));
	}

	private void step(Observation observation) {
		step(observation, this.clock.now());
	}

	private void step(Observation observation, Moment now) {
		VoterStep.Result result;
		synchronized (this.stepping) {
			result = VoterStep.step(this.state, observation, now);
			this.state = result.state();
		}
		result.actions().forEach(this::perform);
	}

	private void perform(Action action) {
		if (action instanceof Action.Plain plain) {
			performPlain(plain);
		}
		else if (action instanceof Action.Bootstrap bootstrap) {
			step(new Observation.Bootstrapped(this.host.bootstrap(bootstrap.identity())));
		}
		else if (action instanceof Action.Join join) {
			this.host.storeIdentity(join.identity());
			this.host.startNode(null);
			step(new Observation.Joined(join.identity()));
		}
		else if (action instanceof Action.ChangeVoters change) {
			step(new Observation.ChangeBegins(change));
			this.host.changeVoters(change.before(), change.after(),
					(failure) -> step(new Observation.ChangeEnded(change, failure)));
		}
		else if (action instanceof Action.Announce announce) {
			// JRaft may have locked its node.
			this.blocking.execute(this::askOthers);
			logger.info("The voters of {} are now {}", this.state.identity().cluster(),
					VoterState.addresses(announce.voters(), this.state.instance()));
		}
		else if (action instanceof Action.Show show) {
			show(Overviews.withLag(show.overview(), this.host.replicationLag(this.state.proposed())));
		}
		else if (action instanceof Action.StartNode start) {
			this.host.startNode(start.firstVoter());
		}
		else if (action instanceof Action.SetVoters set) {
			this.host.setVoters(set.voters());
		}
		else if (action instanceof Action.HoldElections elections) {
			this.host.holdElections(elections.hold());
		}
		else if (action instanceof Action.Connect connect) {
			this.host.keepConnected(connect.others());
		}
		else if (action instanceof Action.RememberData data) {
			this.host.rememberData(data.known());
			step(new Observation.DataRemembered(data.known()));
		}
		else if (action instanceof Action.IgnoreBackup backup) {
			this.host.ignoreBackup(backup.reason());
		}
		else if (action instanceof Action.VoteWith vote) {
			this.host.voteWith(vote.voters());
		}
		else if (action instanceof Action.BecomeClient client) {
			this.host.becomeClient(client.reason(), client.leader(), client.term(), client.voters());
		}
		else if (action instanceof Action.TransferLeadership transfer) {
			this.host.transferLeadership(transfer.successor());
		}
		else if (action instanceof Action.Locate locate) {
			this.host.locate(locate.addresses());
		}
		else if (action instanceof Action.CancelCopy cancel) {
			this.host.cancelCopy(cancel.newcomers());
		}
		else if (action instanceof Action.Recover recover) {
			this.host.recover(recover.replaces());
			step(new Observation.RestartBegun());
		}
		else if (action instanceof Action.TurnTo other) {
			this.host.turnTo(other.dataSet(), other.replaces(), other.reason());
			step(new Observation.RestartBegun());
		}
	}

	private void performPlain(Action.Plain action) {
		switch (action) {
			case ASK_OTHERS -> askOthers();
			case DECIDE_AGAIN -> decideSoon();
			case CHECK_BACKUP -> this.host.checkBackup();
			case REFUSE_EMPTY_START -> throw this.host.dataIsKnown();
			case RESTART_AS_NEW -> this.host.restartAsNew();
			case ELECT_NOW -> this.host.electNow();

			case RETIRE -> this.host.retire();
			case VOTE_WITH_LOGGED -> voteWithLogged();
			case STORE_IDENTITY -> this.host.storeIdentity(this.state.identity());
		}
	}

	private void show(Overview overview) {
		this.overviews.show(overview, this.state, this.reports.wrongNames(this.run.instance() == null),
				this.clock.nanoTime());
	}

	public long dataSet() {
		return this.state.identity().dataSet();
	}

	/** The data sets that this one replaces, after recoveries. */
	public List<Long> replaces() {
		return this.state.identity().replaces();
	}

	/**
	 * Whether this server is a voter, and the change that made it one is complete. Before
	 * that, the loss of another disk could stop the cluster for good, so this server is
	 * not ready.
	 */
	public boolean hasVote() {
		return this.state.hasVote();
	}

	/**
	 * Whether the cluster takes changes. A new one does not before all its servers vote:
	 * the first voter alone could lose them with its disk. Called by a leader.
	 */
	public boolean isBootstrapped() {
		return readVoters().all().size() > 1 || this.run.listed().size() == 1 || this.host.store().bootstrapped();
	}

	/** As leader: the servers that get the data, and then a vote. */
	public List<PeerId> newcomers() {
		return this.state.newcomers();
	}

	/** The other servers that vote, or are about to. */
	public List<ServerAddress> otherVoters() {
		return this.state.otherVoters();
	}

	/** The part of this server's report that says who it is, and whom it follows. */
	public ServerReport.Builder report() {
		VoterState present = this.state;
		IdentityFile identity = present.identity();
		VoterHost.Status status = this.host.status();
		VoterHost.Data data = this.host.data();
		ServerReport.Builder report = ServerReport.newBuilder()
			.setId(identity.id())
			.setDataSet(identity.dataSet())
			.addAllReplaces(identity.replaces())
			// A restored backup is on disk a moment before its data set is known here.
			.setHasData(identity.dataSet() != 0 && present.hasData(data))
			.setHasVote(present.hasVote())
			// The state is empty after a restart until a leader is known.
			.setBootstrapped(this.host.store().bootstrapped() || (data.stored() && identity.voters().size() > 1))
			.setKnowsData(present.knowsData() || present.askedByVoter())
			.setRestores(this.run.restores())
			.setTerm(status.term())
			.addAllListed(VoterStep.texts(this.run.listed()))
			.addAllVoters(VoterStep.texts(identity.voters()));
		InstanceSettings settings = this.run.instance();
		InstanceState instance = present.instance();
		if (settings != null && instance != null) {
			report.setName(settings.name().toString())
				.setZone(settings.zone())
				.setUptimeMillis(millisSince(this.run.createdNanos()))
				.setNodeRunning(data.nodeStarted())
				.setReady(instance.application() == InstanceState.Application.READY)
				.setLeaving(instance.application().isLeaving())
				.setLeavingMillis(instance.application().isLeaving() ? millisSince(instance.leavingNanos()) : 0)
				.setCopying(!present.newcomers().isEmpty())
				.setBegins(instance.begins())
				.setNeededStoreBytes(this.host.store().neededBytes())
				.setFormatLevelInUse(this.host.store().formatLevel());
		}
		if (this.host.isLeader()) {
			report.setLeader(this.run.address().toString()).setOverview(this.overviews.current());
			// Before that, the term and the voters may be those of an earlier time as
			// leader.
			if (status.leading()) {
				VoterState leader = this.state;
				report.addAllConfirmedVoters(VoterStep.texts(leader.confirmed())).addAllReleased(leader.released());
			}
		}
		else if (status.leader() != null) {
			report.setLeader(status.leader().toString());
		}
		else {
			LogId last = this.host.lastLogId();
			report.setLastLogTerm(last.getTerm()).setLastLogIndex(last.getIndex());
		}
		return report;
	}

	private long millisSince(long nanos) {
		return TimeUnit.NANOSECONDS.toMillis(this.clock.nanoTime() - nanos);
	}

	/** The servers as the leader sees them, or else as this server does. */
	public VotersView view() {
		VoterState present = this.state;
		if (present.others().isEmpty() && present.instance() == null) {
			return new VotersView(List
				.of(new VotersView.Server(this.run.address(), present.identity().id(), true, true, 0L, false, null)),
					null);
		}
		ServerAddress leader = this.host.status().leader();
		Overview ofLeader = (leader != null
				&& (present.hasVote() || (present.instance() != null && present.role() == VoterState.Role.CLIENT)))
						? this.reports.overviewOf(leader) : null;
		return Overviews.toView((ofLeader != null) ? ofLeader : this.overviews.current());
	}

	/**
	 * Checks whether this server may continue the cluster alone. Waits for new reports,
	 * and for the DNS.
	 * @return why not; {@code null} if it may
	 */
	public @Nullable String recoveryRefusal(Collection<ServerAddress> lost) {
		if (this.host.data().replaced()) {
			return ServerListStep.REPLACED;
		}
		String diskProblem = this.reports.disk().problem();
		if (diskProblem != null) {
			return "a recovery needs disk space for a copy of the data: " + diskProblem;
		}
		long called = this.clock.nanoTime();
		lookUp();
		while (!hasLookedUpSince(called) && this.clock.nanoTime() - called < RollCall.LOOK_UP_VALID_NANOS) {
			LockSupport.parkNanos(POLL_NANOS);
		}
		Map<ServerAddress, ServerReport> recent = awaitNewReports();
		for (int round = 1; round < RECOVERY_ROUNDS && recent.values().stream().anyMatch(Recovery::lacksLog); round++) {
			LockSupport.parkNanos(POLL_NANOS);
			recent = awaitNewReports();
		}
		return recoveryRefusal(lost, recent, called);
	}

	/** A voter with the last writes may have started since the last look-up. */
	void lookUp() {
		if (this.run.instance() != null) {
			long now = this.clock.nanoTime();
			this.host.lookUp((found) -> step(new Observation.LookedUp(found, now)));
		}
	}

	private boolean hasLookedUpSince(long nanos) {
		InstanceState instance = this.state.instance();
		return instance == null || (instance.known().named() != null && instance.known().lookedUpNanos() - nanos >= 0);
	}

	@Nullable String recoveryRefusal(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent, long calledNanos) {
		Voters voters = readVoters();
		if (this.run.instance() != null) {
			ServerReports.Answers answers = this.reports.answers();
			down().forEach(recent::remove);
			recent.put(this.run.address(), answers.own());
			boolean informed = hasLookedUpSince(calledNanos);
			String refusal = rollCall(this.state, answers, recent).refusal(voters, lost);
			return (refusal != null || informed) ? refusal
					: "the DNS does not answer, and a voter may just have started: try again";
		}
		return Recovery.refusal(Objects.requireNonNull(recent.get(this.run.address())),
				this.state.rules(voters, this.host.store(), recent), recent.values(), lost);
	}

	/** The data sets that a recovery at this server replaces. */
	public List<Long> dataSetsToReplace() {
		VoterState present = this.state;
		ServerReports.Answers answers = this.reports.answers();
		return (present.instance() != null)
				? rollCall(present, answers, answers.since(this.run.createdNanos())).dataSets()
				: Stream.concat(replaces().stream(), Stream.of(dataSet())).toList();
	}

	private Map<ServerAddress, ServerReport> awaitNewReports() {
		long begin = this.clock.nanoTime();
		askOthers();
		while (!this.reports.answers().areComplete(this.state.others(), down(), begin, this.clock.nanoTime())) {
			LockSupport.parkNanos(POLL_NANOS);
		}
		return this.reports.since(this.run.createdNanos());
	}

	/**
	 * What is fixed for one run of a server.
	 *
	 * @param address the server's address, with the port in use
	 * @param listed the server list, sorted
	 * @param hasFreePort whether the server takes any free port, and so stays alone
	 * @param restores whether its settings name a backup to restore
	 * @param instance {@code null} with a fixed server list; else only this server is
	 * listed
	 */
	public record Run(ServerAddress address, List<ServerAddress> listed, boolean hasFreePort, boolean restores,
			Duration electionTimeout, long createdNanos, @Nullable InstanceSettings instance) {
	}

}
