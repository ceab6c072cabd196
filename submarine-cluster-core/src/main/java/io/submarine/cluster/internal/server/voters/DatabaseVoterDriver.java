package io.submarine.cluster.internal.server.voters;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

import com.alipay.sofa.jraft.entity.LogId;
import io.submarine.cluster.internal.database.DatabaseDriver;
import io.submarine.cluster.internal.database.DatabaseStatus;
import io.submarine.cluster.internal.database.LocalLog;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.ServerState;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * The {@link VoterDriver} for database mode. It runs the rules of {@link DatabaseStep},
 * and connects them to the {@link DatabaseDriver}.
 */
public final class DatabaseVoterDriver extends VoterDriver {

	private static final Logger logger = Loggers.get(DatabaseVoterDriver.class);

	private final VoterMachine<DatabaseState> machine;

	private final DatabaseDriver database;

	private final DatabaseModeHost host;

	private final ServerReports reports;

	private final Clock clock;

	/**
	 * The end of the Raft log when it could last be read.
	 */
	private volatile LogPosition logEnd = LogPosition.NONE;

	/**
	 * Creates a driver that has not been started yet.
	 */
	public DatabaseVoterDriver(Run run, IdentityFile identity, PromotionSettings settings, DatabaseDriver database,
			DatabaseModeHost host, ServerReports reports, Executor loop, Executor blocking, Clock clock,
			RandomGenerator random) {
		super(run, host, reports, loop, blocking, clock, random);
		this.machine = new VoterMachine<>(
				VoterState.initial(run, identity, DatabaseState.initial(settings, run.createdNanos())));
		this.database = database;
		this.host = host;
		this.reports = reports;
		this.clock = clock;
		// A system that was restored from a dump has the same secret, and one of its
		// instances can receive the address of a stopped instance.
		reports.acceptOnly((report) -> database.poller().isAdmitted(report.getProcessId()));
	}

	@Override
	VoterMachine<DatabaseState> machine() {
		return this.machine;
	}

	private DatabaseStep rules() {
		return new DatabaseStep(this.machine.state(), this.clock.now());
	}

	@Override
	boolean onTick() {
		if (hasVote() && !this.database.poller().lease().isHeld(dataSet())) {
			// A new voter may renew as soon as it has caught up, which causes no
			// decision.
			this.database.poller().serverChanged();
			return false;
		}
		// Only a poll of the database can reveal another instance, and each poll
		// triggers a decision.
		return true;
	}

	@Override
	void beforeSurvey() {
		step(new Observation.Admitted(this.database.poller().addresses(), this.clock.nanoTime()));
	}

	@Override
	DatabaseStatus databaseStatus() {
		return this.database.status(localLog());
	}

	@Override
	void afterDecision() {
		this.database.poller().serverChanged();
	}

	@Override
	void describeDatabase(ServerReport.Builder report, long dataSet) {
		RegistryPoller poller = this.database.poller();
		report.setProcessId(poller.processId()).setRenewsLease(poller.lease().isBeingRenewed(dataSet));
		report.setProbationMillis(this.database.probationMillis());
		report.setPaused(poller.lease().wasHeld(dataSet) && !poller.lease().isHeld(dataSet));
	}

	@Override
	public ServerState serverState() {
		VoterState<DatabaseState> present = this.machine.state();
		DatabaseState instance = present.mode();
		boolean nodeStarted = this.host.data().nodeStarted();
		ServerState.Role role = this.host.isLeader() ? ServerState.Role.LEADER
				: (present.hasVote() && this.host.status().leader() != null) ? ServerState.Role.FOLLOWER
						: (nodeStarted && instance.contact().led()) ? ServerState.Role.STANDBY
								: ServerState.Role.LEADERLESS;
		return new ServerState(present.identity().dataSet(), role, instance.lifecycle().application().isLeaving(),
				this.reports.disk().problem() == null && instance.progress().refusal() == null,
				this.host.store().revision(), localLog());
	}

	private LocalLog localLog() {
		VoterState<DatabaseState> present = this.machine.state();
		RegistryPoller poller = this.database.poller();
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

	@Override
	public void applicationReady() {
		step(new Observation.Progressed(DatabaseState.Application.READY, this.clock.nanoTime()));
	}

	@Override
	public void applicationStopping(long sinceNanos) {
		step(new Observation.Progressed(DatabaseState.Application.LEAVING, sinceNanos));
	}

	@Override
	public void applicationStopped(long leavingNanos) {
		step(new Observation.Progressed(DatabaseState.Application.STOPPED, leavingNanos));
	}

	@Override
	public boolean isLeaving() {
		return this.machine.state().mode().lifecycle().application().isLeaving();
	}

	@Override
	public boolean mayStop() {
		return rules().mayExit();
	}

	@Override
	public Duration remainingHandoverExtension() {
		DatabaseState.Lifecycle lifecycle = this.machine.state().mode().lifecycle();
		return lifecycle.handover().limit().minusNanos(this.clock.nanoTime() - lifecycle.sinceNanos());
	}

	@Override
	public boolean awaitsPromotion() {
		return rules().awaitsPromotion();
	}

	@Override
	public int formatLevelOfInstances(int present) {
		return rules().formatLevelOfInstances(present, this.reports.answers());
	}

	@Override
	void perform(Action action) {
		if (action instanceof Action.Locate locate) {
			this.host.locate(locate.addresses());
		}
		else if (action instanceof Action.CancelCopy cancel) {
			this.host.cancelCopy(cancel.newcomers());
		}
		else if (action instanceof Action.SwitchDataSet other) {
			this.host.switchDataSet(other.dataSet(), other.reason());
			step(new Observation.RestartBegun());
		}
		else if (action instanceof Action.AbandonHandover handover) {
			logger
				.warn("The last server of cluster '{}' is shutting down, and has no time left to copy its data to {}. "
						+ "The server stores a final backup instead, so the remaining instances lose their locks and must "
						+ "wait for a takeover. Check that those instances respond, and that they have enough CPU time, "
						+ "heap and disk space.", this.machine.state().run().displayName(), handover.successors());
		}
		else if (action instanceof Action.AbandonWork work) {
			logger.warn("The last server of cluster '{}' stores its final backup {} s after the start of its shutdown, "
					+ "although {} did not finish shutting down. Their remaining calls to the cluster fail, and "
					+ "they lose their locks. To allow more time, increase both the grace period of your platform and "
					+ "spring.lifecycle.timeout-per-shutdown-phase.", this.machine.state().run().displayName(),
					work.waited().toSeconds(), work.instances());
		}
		else if (action == Action.Plain.TAKE_OVER) {
			this.database.requestTakeover();
		}
		else {
			super.perform(action);
		}
	}

}
