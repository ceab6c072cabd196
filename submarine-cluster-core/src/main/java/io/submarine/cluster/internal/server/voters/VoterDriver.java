package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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
import io.submarine.cluster.internal.database.DatabaseStatus;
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
 * <p>
 * Each mode has a subclass, which executes the actions that only the rules of that mode
 * request. {@link DatabaseVoterDriver} also overrides the methods that involve the
 * database. Their implementations in this class apply to a server list.
 */
public abstract sealed class VoterDriver permits ServerListVoterDriver, DatabaseVoterDriver {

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

	private final NodeAccess node;

	private final TransportAccess transport;

	private final StorageAccess storage;

	private final StatusAccess server;

	private final ServerReports reports;

	private final Executor loop;

	private final Executor blocking;

	private final Clock clock;

	private final RandomGenerator random;

	private final Overviews overviews;

	private final AtomicBoolean deciding = new AtomicBoolean();

	/**
	 * The servers that have been polled in reaction to their own request since the last
	 * tick. Each server is polled back at most once per tick. Otherwise two servers could
	 * trigger each other's requests endlessly.
	 */
	private final Set<ServerAddress> askedBack = ConcurrentHashMap.newKeySet();

	/**
	 * Whether {@link #start} has completed. Requests from other servers are already
	 * handled during startup, but no decision may run concurrently with it.
	 */
	private volatile boolean started;

	/**
	 * Whether a decision has been requested since the last decision started.
	 */
	private volatile boolean undecided;

	private volatile long decidedNanos;

	private long roundNanos;

	private long askedAllNanos;

	/**
	 * Creates a driver that has not been started yet.
	 * @param loop the executor for decisions, which write files and must run one at a
	 * time
	 * @param blocking the executor for tasks that may block until JRaft releases the lock
	 * of the Raft node
	 */
	<H extends NodeAccess & TransportAccess & StorageAccess & StatusAccess> VoterDriver(Run run, H host,
			ServerReports reports, Executor loop, Executor blocking, Clock clock, RandomGenerator random) {
		this.run = run;
		this.node = host;
		this.transport = host;
		this.storage = host;
		this.server = host;
		this.reports = reports;
		this.loop = loop;
		this.blocking = blocking;
		this.clock = clock;
		this.random = random;
		this.overviews = new Overviews("The instance of cluster '" + run.displayName() + "' at " + run.address(), host,
				host);
		this.roundNanos = run.createdNanos() - STABLE_NANOS;
		this.decidedNanos = run.createdNanos();
		this.askedAllNanos = run.createdNanos() - Duration.ofHours(1).toNanos();
	}

	/**
	 * Returns the holder of the state, which the subclass creates for its mode.
	 */
	abstract VoterMachine<?> machine();

	private VoterState<?> state() {
		return machine().state();
	}

	private VoterStep<?> rules() {
		return machine().rules(this.clock);
	}

	/**
	 * Starts the driver. Also starts the Raft node, unless the reports of other servers
	 * must be checked first.
	 */
	public void start() {
		step(new Observation.Started(this.storage.data()));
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
		VoterStep<?> rules = rules();
		if (this.run.hasFreePort() || (rules.isAlone() && rules.leadership.confirmed().size() == 1)) {
			return Long.MAX_VALUE;
		}
		StatusAccess.Status status = this.server.status();
		boolean stable = rules.isStable(status);
		long now = this.clock.nanoTime();
		this.askedBack.clear();
		if (onTick() && stable && state().others().isEmpty() && !needsDecision()) {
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
	 * Performs the mode's part of a tick, and returns whether the ticks may pause while
	 * this server is stable and knows of no other server.
	 */
	boolean onTick() {
		return false;
	}

	/**
	 * Exchanges the reports that are due, and schedules a decision if one is needed.
	 * @param leader the Raft leader, or {@code null} if this server is not stable
	 */
	private void round(VoterStep.Polling polling, @Nullable ServerAddress leader, long now) {
		List<ServerAddress> voters = polling.voters() ? state().otherVoters() : List.of();
		List<ServerAddress> due = voters;
		if (now - this.askedAllNanos >= polling.allNanos()) {
			this.askedAllNanos = now;
			due = state().others();
		}
		boolean quiet = false;
		// A standby needs each decision to notice the loss of its leader.
		if (polling.onChange() && leader != null && state().hasVote()) {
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
			if (this.transport.isDown(voter) || !this.reports.hasRespondedWithin(voter, 2 * CONFIRM_NANOS)) {
				return false;
			}
		}
		return this.reports.haveSettled() && state().leadership().attempt() == null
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
	 * Notifies the driver that the application has finished starting. In database mode,
	 * that makes this instance eligible for promotion to voter.
	 */
	public void applicationReady() {
	}

	/**
	 * Notifies the driver that a graceful shutdown started at the given time, which may
	 * be earlier than the last internal restart of the server. In database mode, the
	 * instance remains a voter until other instances have taken over.
	 */
	public void applicationStopping(long sinceNanos) {
	}

	/**
	 * Notifies the driver, in database mode, that the application no longer uses the
	 * cluster.
	 */
	public void applicationStopped(long leavingNanos) {
	}

	/**
	 * Describes this server to the {@link DatabaseDriver}. Never blocks.
	 * @throws IllegalStateException if the server uses a server list
	 */
	public ServerState serverState() {
		throw new IllegalStateException("A server with a server list has no database");
	}

	/** Returns, in database mode, whether a graceful shutdown has started. */
	public boolean isLeaving() {
		return false;
	}

	/**
	 * Returns whether the process may exit after {@link #applicationStopping} has been
	 * called. Always {@code true} with a server list.
	 */
	public boolean mayStop() {
		return true;
	}

	/**
	 * Returns for how much longer the last voter must be allowed to wait for other
	 * instances, even if the usual timeout of a handover has elapsed. The result is
	 * negative or zero if there is no such need.
	 */
	public Duration remainingHandoverExtension() {
		return Duration.ZERO;
	}

	/**
	 * Returns whether this instance must not report readiness yet, because the Raft
	 * leader is about to promote it. Always {@code false} with a server list.
	 */
	public boolean awaitsPromotion() {
		return false;
	}

	/**
	 * Returns the highest format level that all instances support, including the
	 * standbys, because a standby that runs an older release must remain able to take
	 * over. Returns the given current level if an instance is not responding or is not
	 * ready. With a server list, returns {@link Integer#MAX_VALUE}.
	 */
	public int formatLevelOfInstances(int present) {
		return Integer.MAX_VALUE;
	}

	private boolean needsDecision() {
		return this.undecided || this.clock.nanoTime() - state().leadership().changedNanos() < WAITING_NANOS;
	}

	void askOthers() {
		this.reports.ask(state().others(), this::decideSoon);
	}

	/**
	 * Handles a request from another server and returns this server's report. The report
	 * that the caller sent is generally not stored, because only responses are trusted.
	 * If that report shows progress, this server therefore polls the caller immediately.
	 */
	public ServerReport answer(ServerReport caller) {
		if (!this.reports.accepts(caller)) {
			return this.reports.own();
		}
		step(new Observation.Asked(caller));
		if (rules().storesRequestOf(caller) && this.reports.receiveQuestion(caller)) {
			decideSoon();
		}
		for (ServerAddress other : state().others()) {
			if (other.toString().equals(caller.getAddress()) && this.reports.isNews(other, caller)
					&& this.askedBack.add(other)) {
				this.reports.ask(List.of(other), this::decideSoon);
				this.server.tickSoon();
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
				this.server.fail("the server could not finish starting: " + ex.messageWithAction());
				return;
			}
			catch (RuntimeException ex) {
				logger.debug("Failed to evaluate or apply the cluster membership. The next round will retry.", ex);
				show(this.overviews.current(),
						Reason.STEP_FAILED.with(String.valueOf((ex.getCause() != null) ? ex.getCause() : ex)));
			}
			this.decidedNanos = this.clock.nanoTime();
			this.deciding.set(false);
			afterDecision();
			if (needsDecision() || !state().isStable(this.server.status())) {
				this.server.tickSoon();
			}
		});
	}

	private void decide() {
		// Observe the leadership and the voters first, because this server's own report
		// in the survey is derived from them.
		step(new Observation.Leadership(this.node.isLeader()));
		readVoters();
		beforeSurvey();
		// Read the clock before the reports, so that the survey contains every response
		// that had arrived by the time of the decision.
		Moment now = this.clock.now();
		List<ServerAddress> down = down();
		List<ServerAddress> absent = state().others().stream().filter(this.transport::isAbsent).toList();
		List<ServerAddress> closed = absent.stream().filter(this.transport::isPortClosed).toList();
		step(new Observation.Survey(down, absent, closed, this.reports.answers(), this.storage.data(),
				this.storage.store(), this.server.status(), this.transport.connected(), this.reports.unlistedCaller(),
				Duration.ofMillis(this.server.leaderlessMillis()), this.node.timeoutExtension(), this.random.nextInt(),
				databaseStatus()), now);
	}

	/**
	 * Passes the observations of the mode to the rules, before the reports are read.
	 */
	void beforeSurvey() {
	}

	/**
	 * Returns what is known about the database, or {@code null} with a server list.
	 */
	@Nullable DatabaseStatus databaseStatus() {
		return null;
	}

	/**
	 * Called after each decision, unless the decision has made the server fail.
	 */
	void afterDecision() {
	}

	private List<ServerAddress> down() {
		VoterState<?> present = state();
		return Stream.concat(present.others().stream(), present.otherVoters().stream())
			.filter(this.transport::isDown)
			.toList();
	}

	/**
	 * Reads the latest voters from the Raft log into the state and returns them.
	 * Synchronized so that a slow thread cannot overwrite newer voters with the older
	 * ones that it read earlier.
	 */
	private synchronized Voters readVoters() {
		Voters logged = this.node.loggedVoters();
		if (logged != null) {
			step(new Observation.Logged(logged));
		}
		return state().voters();
	}

	/**
	 * Passes the voters of the current state to the host. Another thread may have read
	 * newer voters since the decision, so this method uses the same monitor as
	 * {@link #readVoters} to avoid publishing outdated voters.
	 */
	private synchronized void voteWithLogged() {
		VoterState<?> present = state();
		this.server.voteWith(present.addresses(present.voters().all()));
	}

	final void step(Observation observation) {
		step(observation, this.clock.now());
	}

	private void step(Observation observation, Moment now) {
		for (Action action : machine().step(observation, now)) {
			perform(action);
		}
	}

	/**
	 * Executes an action that both modes use. Subclasses handle their own actions first.
	 */
	void perform(Action action) {
		if (action instanceof Action.SetVoters set) {
			this.node.setVoters(set.voters());
		}
		else if (action instanceof Action.HoldElections elections) {
			this.node.suspendElections(elections.hold());
		}
		else if (action instanceof Action.StartNode start) {
			this.node.startNode(start.firstVoter());
		}
		else if (action instanceof Action.Join join) {
			this.storage.storeIdentity(join.identity());
			this.node.startNode(null);
			step(new Observation.Joined(join.identity()));
		}
		else if (action instanceof Action.ChangeVoters change) {
			step(new Observation.ChangeBegins(change));
			this.node.changeVoters(change.before(), change.after(),
					(failure) -> step(new Observation.ChangeEnded(change, failure)));
		}
		else if (action instanceof Action.Announce announce) {
			// Poll on another thread, because JRaft may be holding the lock of the Raft
			// node on this thread.
			this.blocking.execute(this::askOthers);
			logger.info("A membership change has completed. The servers of cluster '{}' are now {}.",
					this.run.displayName(), state().addresses(announce.voters()));
		}
		else if (action instanceof Action.TransferLeadership transfer) {
			this.node.transferLeadership(transfer.successor());
		}
		else if (action instanceof Action.Connect connect) {
			this.transport.keepConnected(connect.others());
			this.server.tickSoon();
		}
		else if (action instanceof Action.IgnoreBackup backup) {
			this.storage.ignoreBackup(backup.reason());
		}
		else if (action instanceof Action.VoteWith vote) {
			this.server.voteWith(vote.voters());
		}
		else if (action instanceof Action.BecomeClient client) {
			this.server.becomeClient(Messages.of(client.reason()), client.leader(), client.term(), client.voters());
		}
		else if (action instanceof Action.Show show) {
			show(Overviews.withLag(show.overview(), this.node.replicationLag(state().leadership().proposed())),
					Decision.all(List.of(this.reports.checkAddresses(), show.waitingFor())));
		}
		else if (action == Action.Plain.ASK_OTHERS) {
			askOthers();
		}
		else if (action == Action.Plain.DECIDE_AGAIN) {
			decideSoon();
		}
		else if (action == Action.Plain.CHECK_BACKUP) {
			this.storage.checkBackup();
		}
		else if (action == Action.Plain.VOTE_WITH_LOGGED) {
			voteWithLogged();
		}
		else if (action == Action.Plain.STORE_IDENTITY) {
			this.storage.storeIdentity(state().identity());
		}
		else {
			throw new IllegalStateException("This mode does not support the action " + action);
		}
	}

	private void show(Overview overview, Decision waitingFor) {
		VoterStep<?> rules = rules();
		this.overviews.show(overview, waitingFor, rules, this.reports.configurationHints(rules.reportsAliases()));
	}

	public long dataSet() {
		return state().identity().dataSet();
	}

	/**
	 * Returns the IDs of the data sets that this server's data set has replaced in
	 * recoveries.
	 */
	public List<Long> replaces() {
		return state().identity().replaces();
	}

	/**
	 * Returns whether this server is a voter and the membership change that added it has
	 * completed. The server does not report readiness before then, because the loss of
	 * another disk during the change could make the cluster permanently unavailable.
	 */
	public boolean hasVote() {
		return state().hasVote();
	}

	/**
	 * Returns whether the bootstrap is complete, so that the cluster may accept writes. A
	 * new cluster rejects writes until all listed servers are voters, because writes
	 * stored only by the first voter would be lost with its disk. Called only on the
	 * leader.
	 */
	public boolean isBootstrapped() {
		return readVoters().all().size() > 1 || this.run.listed().size() == 1 || this.storage.store().bootstrapped();
	}

	/**
	 * Returns, on the leader, the servers that are receiving a copy of the data in order
	 * to become voters.
	 */
	public List<PeerId> newcomers() {
		return state().newcomers();
	}

	/**
	 * Returns the addresses of the other servers that are voters or are being added as
	 * voters.
	 */
	public List<ServerAddress> otherVoters() {
		return state().otherVoters();
	}

	/**
	 * Builds the part of this server's report that describes its identity, its role and
	 * its leader.
	 */
	public ServerReport.Builder report() {
		VoterStep<?> rules = rules();
		VoterState<?> present = rules.before;
		IdentityFile identity = present.identity();
		StatusAccess.Status status = this.server.status();
		StorageAccess.Data data = this.storage.data();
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
			.setBootstrapped(this.storage.store().bootstrapped() || (data.stored() && identity.voters().size() > 1))
			.setRestores(this.run.restores())
			.setTerm(status.term())
			.addAllListed(VoterStep.texts(this.run.listed()))
			.addAllVoters(VoterStep.texts(identity.voters()));
		rules.describe(report, data, this.storage.store());
		describeDatabase(report, identity.dataSet());
		if (this.node.isLeader()) {
			report.setLeader(this.run.address().toString()).setOverview(this.overviews.current());
			// Report the voters only when the server is serving as leader. Until then,
			// the term and the voters may be left over from an earlier term in which it
			// was the leader.
			if (status.leading()) {
				VoterStep<?> leader = rules();
				report.addAllConfirmedVoters(VoterStep.texts(leader.leadership.confirmed()))
					.addAllReleased(leader.released());
			}
		}
		else if (status.leader() != null) {
			report.setLeader(status.leader().toString());
		}
		else {
			LogId last = this.node.lastLogId();
			report.setLastLogTerm(last.getTerm()).setLastLogIndex(last.getIndex());
		}
		return report;
	}

	/**
	 * Adds the fields to this server's report that come from its database connection.
	 */
	void describeDatabase(ServerReport.Builder report, long dataSet) {
	}

	/**
	 * Returns the servers of the cluster as the leader last reported them. Falls back to
	 * this server's own view if no overview from the leader applies.
	 */
	public VotersView view() {
		VoterStep<?> rules = rules();
		if (rules.isAlone()) {
			return new VotersView(
					List.of(new VotersView.Server(this.run.address(), rules.identity().id(), true, true, 0L)), null);
		}
		ServerAddress leader = this.server.status().leader();
		Overview ofLeader = (leader != null && rules.hearsFromLeader()) ? this.reports.overviewOf(leader) : null;
		return Overviews.toView((ofLeader != null) ? ofLeader : this.overviews.current());
	}

	/**
	 * Checks whether this server may recover the cluster and continue as its only voter.
	 * Blocks until fresh reports have arrived or timed out.
	 * @return the reason why the recovery is rejected, or {@code null} if it is allowed
	 */
	public @Nullable String recoveryRefusal(Collection<ServerAddress> lost) {
		if (this.storage.data().replaced()) {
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
		Decision decision = rules().mayRecover(lost, recent, this.storage.store());
		return (decision instanceof Wait refusal) ? Messages.of(refusal) : null;
	}

	/**
	 * Returns the IDs of the data sets that a recovery on this server would replace.
	 */
	public List<Long> dataSetsToReplace() {
		IdentityFile identity = state().identity();
		return Stream.concat(identity.replaces().stream(), Stream.of(identity.dataSet())).toList();
	}

	private Map<ServerAddress, ServerReport> awaitNewReports() {
		long begin = this.clock.nanoTime();
		askOthers();
		while (!this.reports.answers().areComplete(state().others(), down(), begin, this.clock.nanoTime())) {
			LockSupport.parkNanos(POLL_NANOS);
		}
		return this.reports.since(this.run.createdNanos());
	}

	/**
	 * The values that stay constant from the start of a server until it stops or
	 * restarts.
	 *
	 * @param displayName the name that identifies the cluster in messages
	 * @param address the address of the server, with the port that is actually in use
	 * @param listed the sorted server list. In database mode, it contains only this
	 * server
	 * @param hasFreePort whether the server binds to an arbitrary free port, in which
	 * case it always remains a single-server cluster
	 * @param restores whether the server is configured to restore a backup
	 */
	public record Run(String displayName, ServerAddress address, List<ServerAddress> listed, boolean hasFreePort,
			boolean restores, Duration electionTimeout, long createdNanos) {

	}

}
