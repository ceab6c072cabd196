package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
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
import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.ServerState;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.voters.Decision.Wait;
import io.submarine.cluster.internal.stats.VotersView;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the membership logic of one server. The driver polls the other servers for their
 * reports, passes its observations to {@link VoterStep}, and executes the resulting
 * actions. This class is thread-safe.
 * <p>
 * Decisions run on a single loop, which may be busy writing a snapshot. To avoid waiting
 * for that loop, other observations are processed on the thread that delivers them.
 * Examples are a request from another server and the completion of a membership change.
 */
public final class VoterDriver {

	private static final Logger logger = Loggers.get(VoterDriver.class);

	/**
	 * The interval between polling rounds while the cluster is stable.
	 */
	private static final long STABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

	/**
	 * The interval between polling rounds while this server is waiting for a leader or
	 * for a change of its role.
	 */
	private static final long WAITING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

	/**
	 * The age from which the leader of a {@linkplain #isQuiet quiet} cluster requests a
	 * voter's report again, which happens in every second round. An unchanged report must
	 * be confirmed before it expires, because the response is the only proof that the
	 * same process still runs at that address.
	 */
	private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/**
	 * The maximum number of times that a recovery check polls the servers if a report
	 * lacks the position of the last log entry.
	 */
	private static final int RECOVERY_ROUNDS = 5;

	private final Run run;

	private final VoterHost host;

	private final @Nullable DatabaseDriver database;

	private final ServerReports reports;

	private final Executor loop;

	private final Executor blocking;

	private final Clock clock;

	private final RandomGenerator random;

	private final Overviews overviews;

	/**
	 * The lock that guards state transitions. It is held only while a step is computed
	 * and never while actions are executed. A JRaft callback may run a step while holding
	 * the lock of the Raft node, so calling JRaft with this lock held could deadlock.
	 */
	private final Object stepping = new Object();

	private final AtomicBoolean deciding = new AtomicBoolean();

	/**
	 * The servers that have been polled in reaction to their own request since the last
	 * tick. Each server is polled back at most once per tick. Otherwise two servers could
	 * trigger each other's requests endlessly.
	 */
	private final Set<ServerAddress> askedBack = ConcurrentHashMap.newKeySet();

	private volatile VoterState state;

	/**
	 * Whether {@link #start} has completed. Requests from other servers are already
	 * handled during startup, but no decision may run concurrently with it.
	 */
	private volatile boolean started;

	/**
	 * Whether a decision has been requested since the last decision started.
	 */
	private volatile boolean undecided;

	/**
	 * The end of the Raft log when it could last be read.
	 */
	private volatile LogPosition logEnd = LogPosition.NONE;

	private volatile long decidedNanos;

	private long roundNanos;

	private long askedAllNanos;

	/**
	 * Creates a driver that has not been started yet.
	 * @param knowsData the value that {@link VoterHost#rememberData} last stored
	 * @param database the connection to the database, or {@code null} with a server list
	 * @param loop the executor for decisions, which write files and must run one at a
	 * time
	 * @param blocking the executor for tasks that may block until JRaft releases the lock
	 * of the Raft node
	 */
	public VoterDriver(Run run, IdentityFile identity, boolean knowsData, VoterHost host,
			@Nullable DatabaseDriver database, ServerReports reports, Executor loop, Executor blocking, Clock clock,
			RandomGenerator random) {
		this.run = run;
		this.state = VoterState.initial(run, identity,
				(database != null) ? DatabaseState.initial(Objects.requireNonNull(run.promotion()), run.createdNanos())
						: new ServerListState(knowsData, false, 0, true));
		this.database = database;
		this.host = host;
		this.reports = reports;
		this.loop = loop;
		this.blocking = blocking;
		this.clock = clock;
		this.random = random;
		this.overviews = new Overviews("The instance of cluster '" + host.displayName() + "' at " + run.address(),
				host);
		this.roundNanos = run.createdNanos() - STABLE_NANOS;
		this.decidedNanos = run.createdNanos();
		this.askedAllNanos = run.createdNanos() - Duration.ofHours(1).toNanos();
		reports.acceptOnly(this::admits);
	}

	/**
	 * Starts the driver. Also starts the Raft node, unless the reports of other servers
	 * must be checked first.
	 */
	public void start() {
		step(new Observation.Started(this.host.data()));
		this.started = true;
	}

	/**
	 * Polls the other servers and schedules a decision when a round is due. Must be
	 * called periodically, always by the same thread. A follower does not poll while it
	 * knows a leader, because the leader makes the membership decisions. In database
	 * mode, a follower sends its report to the leader when the report has changed.
	 * @return the number of nanoseconds until the next call is needed
	 */
	public long tick() {
		VoterStep rules = rules();
		if (this.run.hasFreePort() || (rules.isAlone() && rules.leadership.confirmed().size() == 1)) {
			return Long.MAX_VALUE;
		}
		VoterHost.Status status = this.host.status();
		boolean stable = rules.isStable(status);
		long now = this.clock.nanoTime();
		this.askedBack.clear();
		if (this.database != null && this.state.hasVote() && !this.database.poller().lease().isHeld(dataSet())) {
			// A new voter may renew as soon as it has caught up, which causes no
			// decision.
			this.database.poller().serverChanged();
		}
		else if (this.database != null && stable && this.state.others().isEmpty() && !needsDecision()) {
			// Only a poll of the database can reveal another instance, and each poll
			// triggers a decision.
			return Long.MAX_VALUE;
		}
		if (now - this.roundNanos >= (stable ? STABLE_NANOS : WAITING_NANOS)) {
			this.roundNanos = now;
			round(rules.polling(stable, status.leading()), stable ? status.leader() : null, now);
		}
		else if (needsDecision()) {
			decideSoon();
		}
		return stable ? this.roundNanos + STABLE_NANOS - now : 0;
	}

	/**
	 * Returns the rules for the current state, for queries that do not change the state.
	 */
	private VoterStep rules() {
		VoterState present = this.state;
		return present.mode().newStep(present, this.clock.now());
	}

	/**
	 * Exchanges the reports that are due, and schedules a decision if one is needed.
	 * @param leader the Raft leader, or {@code null} if this server is not stable
	 */
	private void round(VoterStep.Polling polling, @Nullable ServerAddress leader, long now) {
		List<ServerAddress> voters = polling.voters() ? this.state.otherVoters() : List.of();
		List<ServerAddress> due = voters;
		if (now - this.askedAllNanos >= polling.allNanos()) {
			this.askedAllNanos = now;
			due = this.state.others();
		}
		// With a server list, no round is skipped, because a new server bootstraps a
		// cluster unless a leader calls it in time. A standby needs each decision to
		// notice the loss of its leader.
		boolean quiet = false;
		if (this.database != null && leader != null && this.state.hasVote()) {
			if (this.reports.noticeOwnChange() && due.isEmpty() && !leader.equals(this.run.address())) {
				due = List.of(leader);
			}
			quiet = isQuiet(voters);
		}
		if (quiet) {
			due = new ArrayList<>(due);
			due.removeIf((server) -> voters.contains(server) && this.reports.hasRespondedWithin(server, CONFIRM_NANOS));
		}
		this.reports.ask(due, this::decideSoon);
		// Each poll of the database triggers a decision, but a poll can hang.
		if (!quiet || needsDecision() || now - this.decidedNanos >= ServerReports.VALID_NANOS) {
			decideSoon();
		}
	}

	/**
	 * Returns whether no report has changed recently, this server is not waiting for
	 * anything, and the voters that it polls are responding.
	 */
	private boolean isQuiet(List<ServerAddress> polled) {
		for (ServerAddress voter : polled) {
			if (this.host.isDown(voter) || !this.reports.hasRespondedWithin(voter, 2 * CONFIRM_NANOS)) {
				return false;
			}
		}
		return this.reports.haveSettled() && this.state.leadership().attempt() == null
				&& this.overviews.current().getWaitingFor().isEmpty();
	}

	/**
	 * Notifies the driver that a connection to another server has been established.
	 */
	public void connected(ServerAddress other) {
		if (rules().pollsOnConnect(other)) {
			this.blocking.execute(() -> this.reports.ask(List.of(other), this::decideSoon));
		}
	}

	/**
	 * Notifies the driver that the application has finished starting, which makes this
	 * instance eligible for promotion to voter.
	 */
	public void applicationReady() {
		step(new Observation.Progressed(DatabaseState.Application.READY, this.clock.nanoTime()));
	}

	/**
	 * Notifies the driver that a graceful shutdown started at the given time, which may
	 * be earlier than the last internal restart of the server. The instance remains a
	 * voter until other instances have taken over.
	 */
	public void applicationStopping(long sinceNanos) {
		step(new Observation.Progressed(DatabaseState.Application.LEAVING, sinceNanos));
	}

	/**
	 * Notifies the driver, in database mode, that the application no longer uses the
	 * cluster.
	 */
	public void applicationStopped(long leavingNanos) {
		step(new Observation.Progressed(DatabaseState.Application.STOPPED, leavingNanos));
	}

	/**
	 * Describes this server to the {@link DatabaseDriver}. Never blocks.
	 */
	public ServerState serverState() {
		VoterState present = this.state;
		DatabaseState instance = (DatabaseState) present.mode();
		boolean nodeStarted = this.host.data().nodeStarted();
		ServerState.Role role = this.host.isLeader() ? ServerState.Role.LEADER
				: (present.hasVote() && this.host.status().leader() != null) ? ServerState.Role.FOLLOWER
						: (nodeStarted && instance.contact().led()) ? ServerState.Role.STANDBY
								: ServerState.Role.LEADERLESS;
		return new ServerState(present.identity().dataSet(), role, instance.lifecycle().application().isLeaving(),
				this.reports.disk().problem() == null && instance.progress().refusal() == null,
				this.host.store().revision(), localLog());
	}

	/** Returns, in database mode, whether a graceful shutdown has started. */
	public boolean isLeaving() {
		return ((DatabaseState) this.state.mode()).lifecycle().application().isLeaving();
	}

	private LocalLog localLog() {
		VoterState present = this.state;
		RegistryPoller poller = Objects.requireNonNull(this.database).poller();
		LogPosition current = null;
		// Reading the log takes the lock of the Raft node, so avoid it while serving.
		if (this.host.status().leader() == null || !poller.lease().isHeld(dataSet())) {
			LogId last = this.host.lastLogId();
			if (last.getIndex() > 0) {
				current = new LogPosition(present.identity().dataSet(), last.getTerm(), last.getIndex());
				this.logEnd = current;
			}
		}
		LocalLog log = present.voters()
			.describe(present.identity().peer(), (current != null) ? current : this.logEnd,
					this.host.abandonedChangeTerm());
		// Two old copies can elect a leader, but they get no lease.
		if (!this.host.data().stored() || (this.host.hasCaughtUp() && poller.lease().wasHeld(dataSet()))) {
			log = log.afterCatchUp();
		}
		return (current != null) ? log : log.possiblyLonger();
	}

	/**
	 * Returns whether the process may exit after {@link #applicationStopping} has been
	 * called. Always {@code true} with a server list.
	 */
	public boolean mayStop() {
		return rules().mayExit();
	}

	/**
	 * Returns for how much longer the last voter must be allowed to wait for other
	 * instances, even if the usual timeout of a handover has elapsed. The result is
	 * negative or zero if there is no such need.
	 */
	public Duration remainingHandoverExtension() {
		return (this.state.mode() instanceof DatabaseState instance) ? instance.lifecycle()
			.handover()
			.limit()
			.minusNanos(this.clock.nanoTime() - instance.lifecycle().sinceNanos()) : Duration.ZERO;
	}

	/**
	 * Returns whether this instance must not report readiness yet, because the Raft
	 * leader is about to promote it. Always {@code false} with a server list.
	 */
	public boolean awaitsPromotion() {
		return rules() instanceof DatabaseStep instance && instance.awaitsPromotion();
	}

	/**
	 * Returns the highest format level that all instances support, including the
	 * standbys, because a standby that runs an older release must remain able to take
	 * over. Returns the given current level if an instance is not responding or is not
	 * ready. With a server list, returns {@link Integer#MAX_VALUE}.
	 */
	public int formatLevelOfInstances(int present) {
		return rules().formatLevelOfInstances(present, this.reports::answers);
	}

	/**
	 * Returns whether a report may be used. In database mode, a system that was restored
	 * from a dump has the same secret, and one of its instances can receive the address
	 * of a stopped instance.
	 */
	private boolean admits(ServerReport report) {
		return this.database == null || this.database.poller().isAdmitted(report.getProcessId());
	}

	private boolean needsDecision() {
		return this.undecided || this.clock.nanoTime() - this.state.leadership().changedNanos() < WAITING_NANOS;
	}

	void askOthers() {
		this.reports.ask(this.state.others(), this::decideSoon);
	}

	/**
	 * Handles a request from another server and returns this server's report. The report
	 * that the caller sent is generally not stored, because only responses are trusted.
	 * If that report shows progress, this server therefore polls the caller immediately.
	 */
	public ServerReport answer(ServerReport caller) {
		if (!admits(caller)) {
			return this.reports.own();
		}
		step(new Observation.Asked(caller));
		if (rules().storesRequestOf(caller) && this.reports.receiveQuestion(caller)) {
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

	/**
	 * Schedules a decision because the voters, the leader or a report may have changed.
	 * If a decision is already pending or running, the request is remembered for a later
	 * tick.
	 */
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
				// The Raft node cannot start, so the server fails. The 'deciding' flag
				// stays set, which prevents further decisions.
				this.host.fail("the server could not finish starting: " + ex.messageWithAction());
				return;
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to evaluate or apply the cluster membership. The next round will retry.", ex);
				show(this.overviews.current(),
						Reason.STEP_FAILED.with(String.valueOf((ex.getCause() != null) ? ex.getCause() : ex)));
			}
			this.decidedNanos = this.clock.nanoTime();
			this.deciding.set(false);
			if (this.database != null) {
				this.database.poller().serverChanged();
			}
			if (needsDecision() || !this.state.isStable(this.host.status())) {
				this.host.tickSoon();
			}
		});
	}

	private void decide() {
		// Observe the leadership and the voters first, because this server's own report
		// in the survey is derived from them.
		step(new Observation.Leadership(this.host.isLeader()));
		readVoters();
		if (this.database != null) {
			step(new Observation.Admitted(this.database.poller().addresses(), this.clock.nanoTime()));
		}
		// Read the clock before the reports, so that the survey contains every response
		// that had arrived by the time of the decision.
		Moment now = this.clock.now();
		List<ServerAddress> down = down();
		List<ServerAddress> absent = this.state.others().stream().filter(this.host::isAbsent).toList();
		List<ServerAddress> closed = absent.stream().filter(this.host::isPortClosed).toList();
		step(new Observation.Survey(down, absent, closed, this.reports.answers(), this.host.data(), this.host.store(),
				this.host.status(), this.host.connected(), this.reports.unlistedCaller(),
				Duration.ofMillis(this.host.leaderlessMillis()), this.host.timeoutExtension(), this.random.nextInt(),
				(this.database != null) ? this.database.status(localLog()) : null), now);
	}

	private List<ServerAddress> down() {
		VoterState present = this.state;
		return Stream.concat(present.others().stream(), present.otherVoters().stream())
			.filter(this.host::isDown)
			.toList();
	}

	/**
	 * Reads the latest voters from the Raft log into the state and returns them.
	 * Synchronized so that a slow thread cannot overwrite newer voters with the older
	 * ones that it read earlier.
	 */
	private synchronized Voters readVoters() {
		Voters logged = this.host.loggedVoters();
		if (logged != null) {
			step(new Observation.Logged(logged));
		}
		return this.state.voters();
	}

	/**
	 * Passes the voters of the current state to the host. Another thread may have read
	 * newer voters since the decision, so this method uses the same monitor as
	 * {@link #readVoters} to avoid publishing outdated voters.
	 */
	private synchronized void voteWithLogged() {
		VoterState present = this.state;
		this.host.voteWith(present.addresses(present.voters().all()));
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
			// Poll on another thread, because JRaft may be holding the lock of the Raft
			// node on this thread.
			this.blocking.execute(this::askOthers);
			logger.info("A membership change has completed. The servers of cluster '{}' are now {}.",
					this.host.displayName(), this.state.addresses(announce.voters()));
		}
		else if (action instanceof Action.Show show) {
			show(Overviews.withLag(show.overview(), this.host.replicationLag(this.state.leadership().proposed())),
					Decision.all(List.of(this.reports.checkAddresses(), show.waitingFor())));
		}
		else if (action instanceof Action.StartNode start) {
			this.host.startNode(start.firstVoter());
		}
		else if (action instanceof Action.SetVoters set) {
			this.host.setVoters(set.voters());
		}
		else if (action instanceof Action.HoldElections elections) {
			this.host.suspendElections(elections.hold());
		}
		else if (action instanceof Action.Connect connect) {
			this.host.keepConnected(connect.others());
			this.host.tickSoon();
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
			this.host.becomeClient(Messages.of(client.reason()), client.leader(), client.term(), client.voters());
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
		else if (action instanceof Action.AbandonHandover handover) {
			logger
				.warn("The last server of cluster '{}' is shutting down, and has no time left to copy its data to {}. "
						+ "The server stores a final backup instead, so the remaining instances lose their locks and must "
						+ "wait for a takeover. Check that those instances respond, and that they have enough CPU time, "
						+ "heap and disk space.", this.host.displayName(), handover.successors());
		}
		else if (action instanceof Action.AbandonWork work) {
			logger.warn("The last server of cluster '{}' stores its final backup {} s after the start of its shutdown, "
					+ "although {} did not finish shutting down. Their remaining calls to the cluster fail, and "
					+ "they lose their locks. To allow more time, increase both the grace period of your platform and "
					+ "spring.lifecycle.timeout-per-shutdown-phase.", this.host.displayName(),
					work.waited().toSeconds(), work.instances());
		}
		else if (action instanceof Action.ReportDataLoss report) {
			this.host.reportDataLoss(Messages.of(report.loss()));
		}
		else if (action instanceof Action.SwitchDataSet other) {
			this.host.switchDataSet(other.dataSet(), other.reason());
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

			case TAKE_OVER -> Objects.requireNonNull(this.database).requestTakeover();
			case RETIRE -> this.host.retire();
			case VOTE_WITH_LOGGED -> voteWithLogged();
			case STORE_IDENTITY -> this.host.storeIdentity(this.state.identity());
		}
	}

	private void show(Overview overview, Decision waitingFor) {
		VoterStep rules = rules();
		this.overviews.show(overview, waitingFor, rules, this.reports.configurationHints(rules.reportsAliases()));
	}

	public long dataSet() {
		return this.state.identity().dataSet();
	}

	/**
	 * Returns the IDs of the data sets that this server's data set has replaced in
	 * recoveries.
	 */
	public List<Long> replaces() {
		return this.state.identity().replaces();
	}

	/**
	 * Returns whether this server is a voter and the membership change that added it has
	 * completed. The server does not report readiness before then, because the loss of
	 * another disk during the change could make the cluster permanently unavailable.
	 */
	public boolean hasVote() {
		return this.state.hasVote();
	}

	/**
	 * Returns whether the bootstrap is complete, so that the cluster may accept writes. A
	 * new cluster rejects writes until all listed servers are voters, because writes
	 * stored only by the first voter would be lost with its disk. Called only on the
	 * leader.
	 */
	public boolean isBootstrapped() {
		return readVoters().all().size() > 1 || this.run.listed().size() == 1 || this.host.store().bootstrapped();
	}

	/**
	 * Returns, on the leader, the servers that are receiving a copy of the data in order
	 * to become voters.
	 */
	public List<PeerId> newcomers() {
		return this.state.newcomers();
	}

	/**
	 * Returns the addresses of the other servers that are voters or are being added as
	 * voters.
	 */
	public List<ServerAddress> otherVoters() {
		return this.state.otherVoters();
	}

	/**
	 * Builds the part of this server's report that describes its identity, its role and
	 * its leader.
	 */
	public ServerReport.Builder report() {
		VoterStep rules = rules();
		VoterState present = rules.before;
		IdentityFile identity = present.identity();
		VoterHost.Status status = this.host.status();
		VoterHost.Data data = this.host.data();
		ServerReport.Builder report = ServerReport.newBuilder()
			.setId(identity.id())
			.setDataSet(identity.dataSet())
			.addAllReplaces(identity.replaces())
			// During a restore, the backup is on disk shortly before the state contains
			// its data set ID. Do not report data without a data set.
			.setHasData(identity.dataSet() != 0 && present.hasData(data))
			.setHasVote(present.hasVote())
			// After a restart, the replicated state is empty until a leader is known, so
			// also derive the flag from the stored voters.
			.setBootstrapped(this.host.store().bootstrapped() || (data.stored() && identity.voters().size() > 1))
			.setRestores(this.run.restores())
			.setTerm(status.term())
			.addAllListed(VoterStep.texts(this.run.listed()))
			.addAllVoters(VoterStep.texts(identity.voters()));
		rules.describe(report, data, this.host.store());
		if (this.database != null) {
			RegistryPoller poller = this.database.poller();
			report.setProcessId(poller.processId()).setRenewsLease(poller.lease().isBeingRenewed(identity.dataSet()));
			report.setProbationMillis(this.database.probationMillis());
			report.setPaused(poller.lease().wasHeld(identity.dataSet()) && !poller.lease().isHeld(identity.dataSet()));
		}
		if (this.host.isLeader()) {
			report.setLeader(this.run.address().toString()).setOverview(this.overviews.current());
			// Report the voters only when the server is serving as leader. Until then,
			// the term and the voters may be left over from an earlier term in which it
			// was the leader.
			if (status.leading()) {
				VoterStep leader = rules();
				report.addAllConfirmedVoters(VoterStep.texts(leader.leadership.confirmed()))
					.addAllReleased(leader.released());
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

	/**
	 * Returns the servers of the cluster as the leader last reported them. Falls back to
	 * this server's own view if no overview from the leader applies.
	 */
	public VotersView view() {
		VoterStep rules = rules();
		if (rules.isAlone()) {
			return new VotersView(List
				.of(new VotersView.Server(this.run.address(), rules.identity().id(), true, true, 0L, false, null)),
					null);
		}
		ServerAddress leader = this.host.status().leader();
		Overview ofLeader = (leader != null && rules.hearsFromLeader()) ? this.reports.overviewOf(leader) : null;
		return Overviews.toView((ofLeader != null) ? ofLeader : this.overviews.current());
	}

	/**
	 * Checks whether this server may recover the cluster and continue as its only voter.
	 * Blocks until fresh reports have arrived or timed out.
	 * @return the reason why the recovery is rejected, or {@code null} if it is allowed
	 */
	public @Nullable String recoveryRefusal(Collection<ServerAddress> lost) {
		if (this.host.data().replaced()) {
			return Messages.of(ServerListStep.REPLACED);
		}
		String diskProblem = this.reports.disk().problem();
		if (diskProblem != null) {
			return Messages.of(Reason.NO_DISK_SPACE_FOR_RECOVERY.with(diskProblem));
		}
		Map<ServerAddress, ServerReport> recent = awaitNewReports();
		for (int round = 1; round < RECOVERY_ROUNDS && recent.values().stream().anyMatch(Recovery::lacksLog); round++) {
			LockSupport.parkNanos(POLL_NANOS);
			recent = awaitNewReports();
		}
		return recoveryRefusal(lost, recent);
	}

	@Nullable String recoveryRefusal(Collection<ServerAddress> lost, Map<ServerAddress, ServerReport> recent) {
		readVoters();
		Decision decision = rules().mayRecover(lost, recent, this.host.store());
		return (decision instanceof Wait refusal) ? Messages.of(refusal) : null;
	}

	/**
	 * Returns the IDs of the data sets that a recovery on this server would replace.
	 */
	public List<Long> dataSetsToReplace() {
		IdentityFile identity = this.state.identity();
		return Stream.concat(identity.replaces().stream(), Stream.of(identity.dataSet())).toList();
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
	 * The values that stay constant from the start of a server until it stops or
	 * restarts.
	 *
	 * @param address the address of the server, with the port that is actually in use
	 * @param listed the sorted server list
	 * @param hasFreePort whether the server binds to an arbitrary free port, in which
	 * case it always remains a single-server cluster
	 * @param restores whether the server is configured to restore a backup
	 * @param promotion the settings for database mode, or {@code null} with a server
	 * list. In database mode, {@code listed} contains only this server
	 */
	public record Run(ServerAddress address, List<ServerAddress> listed, boolean hasFreePort, boolean restores,
			Duration electionTimeout, long createdNanos, @Nullable PromotionSettings promotion) {

	}

}
