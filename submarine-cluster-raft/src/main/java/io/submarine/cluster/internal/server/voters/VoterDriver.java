package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Overview;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.internal.transport.raft.PeerConnections;
import io.submarine.cluster.internal.transport.raft.PeerIds;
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

	private final Run run;

	private final VoterMachine machine;

	private final NodeAccess node;

	private final PeerConnections transport;

	private final StorageAccess storage;

	private final ServerAccess server;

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

	private long roundNanos;

	/**
	 * Creates a driver that has not been started yet.
	 * @param knowsData the value that {@link StorageAccess#rememberData} last stored
	 * @param loop the executor for decisions, which write files and must run one at a
	 * time
	 * @param blocking the executor for tasks that may block until JRaft releases the lock
	 * of the Raft node
	 */
	public VoterDriver(Run run, IdentityFile identity, boolean knowsData, NodeAccess node, PeerConnections transport,
			StorageAccess storage, ServerAccess server, ServerReports reports, Executor loop, Executor blocking,
			Clock clock, RandomGenerator random) {
		this.run = run;
		this.machine = new VoterMachine(VoterState.initial(run, identity, knowsData));
		this.node = node;
		this.transport = transport;
		this.storage = storage;
		this.server = server;
		this.reports = reports;
		this.loop = loop;
		this.blocking = blocking;
		this.clock = clock;
		this.random = random;
		this.overviews = new Overviews("The instance of cluster '" + run.displayName() + "' at " + run.address(),
				transport, server);
		this.roundNanos = run.createdNanos() - STABLE_NANOS;
	}

	VoterState state() {
		return this.machine.state();
	}

	/**
	 * Starts the driver. Also starts the Raft node, unless the reports of other servers
	 * must be checked first.
	 */
	public void start() {
		StorageAccess.Data data = this.storage.data();
		observe((step) -> step.start(data));
		this.started = true;
	}

	/**
	 * Polls the other servers and schedules a decision when a round is due. Must be
	 * called periodically, always by the same thread. A follower does not poll while it
	 * knows a leader, because the leader makes the membership decisions.
	 * @return the number of nanoseconds until the next call is needed
	 */
	public long tick() {
		VoterState state = state();
		if (this.run.hasFreePort() || (state.others().isEmpty() && state.confirmed().size() == 1)) {
			return Long.MAX_VALUE;
		}
		ServerAccess.Status status = this.server.status();
		boolean stable = state.isStable(status);
		long now = this.clock.nanoTime();
		this.askedBack.clear();
		if (now - this.roundNanos >= (stable ? STABLE_NANOS : WAITING_NANOS)) {
			this.roundNanos = now;
			// A leader must poll in every round, because a new server bootstraps a
			// cluster unless a leader calls it in time.
			if (!stable || status.leading() || !state.hasVote()
					|| !this.run.listed().contains(state.identity().server())) {
				askOthers();
			}
			decideSoon();
		}
		else if (needsDecision()) {
			decideSoon();
		}
		return stable ? this.roundNanos + STABLE_NANOS - now : 0;
	}

	private boolean needsDecision() {
		return this.undecided || this.clock.nanoTime() - state().changedNanos() < WAITING_NANOS;
	}

	void askOthers() {
		this.reports.ask(state().others(), this::decideSoon);
	}

	/**
	 * Handles a request from another server and returns this server's report. The report
	 * that the caller sent is not stored, because only responses are trusted. If that
	 * report shows progress, this server therefore polls the caller immediately.
	 */
	public ServerReport answer(ServerReport caller) {
		observe((step) -> step.asked(caller));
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
			this.deciding.set(false);
			if (needsDecision() || !state().isStable(this.server.status())) {
				this.server.tickSoon();
			}
		});
	}

	private void decide() {
		// Observe the leadership and the voters first, because this server's own report
		// in the survey is derived from them.
		boolean leading = this.node.isLeader();
		observe((step) -> step.leadership(leading));
		readVoters();
		// Read the clock before the reports, so that the survey contains every response
		// that had arrived by the time of the decision.
		Moment now = this.clock.now();
		List<ServerAddress> down = down();
		List<ServerAddress> absent = state().others().stream().filter(this.transport::isAbsent).toList();
		Survey survey = new Survey(down, absent, this.reports.answers(), this.storage.data(), this.storage.store(),
				this.server.status(), this.transport.connected(), this.reports.unlistedCaller(), this.random.nextInt());
		this.machine.step((step) -> step.decide(survey), now).forEach(this::perform);
	}

	List<ServerAddress> down() {
		VoterState present = state();
		return Stream.concat(present.others().stream(), present.otherVoters().stream())
			.filter(this.transport::isDown)
			.toList();
	}

	/**
	 * Reads the latest voters from the Raft log into the state and returns them.
	 * Synchronized so that a slow thread cannot overwrite newer voters with the older
	 * ones that it read earlier.
	 */
	synchronized Voters readVoters() {
		Voters logged = this.node.loggedVoters();
		if (logged != null) {
			observe((step) -> step.logged(logged));
		}
		return state().voters();
	}

	/**
	 * Passes the voters of the current state to the host. Another thread may have read
	 * newer voters since the decision, so this method uses the same monitor as
	 * {@link #readVoters} to avoid publishing outdated voters.
	 */
	private synchronized void voteWithLogged() {
		this.server.voteWith(PeerIds.addresses(state().voters().all()));
	}

	/** The observation runs under a lock, so it must only pass values to the step. */
	private void observe(Consumer<VoterStep> observation) {
		this.machine.step(observation, this.clock.now()).forEach(this::perform);
	}

	private void perform(Action action) {
		switch (action) {
			case Action.SetVoters set -> this.node.setVoters(set.voters());
			case Action.HoldElections elections -> this.node.suspendElections(elections.hold());
			case Action.StartNode start -> this.server.startNode(start.firstVoter());
			case Action.Join join -> {
				this.storage.storeIdentity(join.identity());
				this.server.startNode(null);
				observe((step) -> step.joined(join.identity()));
			}
			case Action.ChangeVoters change -> {
				observe((step) -> step.changeBegins(change));
				this.node.changeVoters(change.before(), change.after(),
						(failure) -> observe((step) -> step.changeEnded(change, failure)));
			}
			case Action.Announce announce -> {
				// Poll on another thread, because JRaft may be holding the lock of the
				// Raft node on this thread.
				this.blocking.execute(this::askOthers);
				logger.info("A membership change has completed. The servers of cluster '{}' are now {}.",
						this.run.displayName(), PeerIds.addresses(announce.voters()));
			}
			case Action.Bootstrap bootstrap -> {
				IdentityFile first = this.storage.bootstrap(bootstrap.identity());
				observe((step) -> step.bootstrapped(first));
			}
			case Action.RememberData data -> {
				this.storage.rememberData(data.known());
				observe((step) -> step.dataRemembered(data.known()));
			}
			case Action.ReportDataLoss report -> this.server.reportDataLoss(report.loss().message());
			case Action.Connect connect -> {
				this.transport.keepConnected(connect.others());
				this.server.tickSoon();
			}
			case Action.IgnoreBackup backup -> this.storage.ignoreBackup(backup.reason());
			case Action.VoteWith vote -> this.server.voteWith(vote.voters());
			case Action.BecomeClient client ->
				this.server.becomeClient(client.reason().message(), client.leader(), client.term(), client.voters());
			case Action.Show show ->
				show(Overviews.withLag(show.overview(), this.server.replicationLag(state().proposed())),
						Decision.all(List.of(this.reports.checkAddresses(), show.waitingFor())));
			case Action.Plain.ASK_OTHERS -> askOthers();
			case Action.Plain.DECIDE_AGAIN -> decideSoon();
			case Action.Plain.CHECK_BACKUP -> this.storage.checkBackup();
			case Action.Plain.REFUSE_EMPTY_START -> throw this.storage.dataIsKnown();
			case Action.Plain.RESTART_AS_NEW -> {
				logger.info("The cluster that this server was about to join no longer exists. The server is looking "
						+ "for another cluster to join.");
				this.storage.restartAsNew();
			}
			case Action.Plain.ELECT_NOW -> this.node.electNow();
			case Action.Plain.RETIRE -> this.storage.retire();
			case Action.Plain.TRANSFER_LEADERSHIP -> this.server.transferLeadership();
			case Action.Plain.VOTE_WITH_LOGGED -> voteWithLogged();
			case Action.Plain.STORE_IDENTITY -> this.storage.storeIdentity(state().identity());
		}
	}

	private void show(Overview overview, Decision waitingFor) {
		this.overviews.show(overview, waitingFor, state(), this.reports.configurationHints(), this.clock.nanoTime());
	}

	Overview overview() {
		return this.overviews.current();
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
	 * The values that stay constant from the start of a server until it stops or
	 * restarts.
	 *
	 * @param displayName the name that identifies the cluster in messages
	 * @param address the address of the server, with the port that is actually in use
	 * @param listed the sorted server list
	 * @param hasFreePort whether the server binds to an arbitrary free port, in which
	 * case it always remains a single-server cluster
	 * @param restores whether the server is configured to restore a backup
	 */
	public record Run(String displayName, ServerAddress address, List<ServerAddress> listed, boolean hasFreePort,
			boolean restores, Duration electionTimeout, long createdNanos) {

	}

}
