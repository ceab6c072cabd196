package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.ClusterRow;
import io.submarine.cluster.internal.database.DatabaseHost;
import io.submarine.cluster.internal.database.LogPosition;
import io.submarine.cluster.internal.server.lifecycle.ManagedRuntime;
import io.submarine.cluster.internal.server.lifecycle.ServerFailure;
import io.submarine.cluster.internal.server.lifecycle.ServerFiles;
import io.submarine.cluster.internal.server.lifecycle.Supervisor;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Entry;
import io.submarine.cluster.internal.state.ClusterState;
import org.jspecify.annotations.Nullable;

/**
 * The server of a {@link DatabaseProcess}. The process creates a new node each time it
 * restarts its server.
 */
final class DatabaseNode extends VoterNode implements DatabaseModeHost, ManagedRuntime {

	/** How long the transport rejects a new voter after its copy was canceled. */
	private static final long SUSPENSION_MILLIS = 3_000;

	private final DatabaseSimulation simulation;

	private final DatabaseProcess process;

	private final ServerFailure failure = new ServerFailure();

	private Map<Integer, ServerAddress> located = Map.of();

	private long writtenMillis;

	private List<PeerId> newcomers = List.of();

	private long copiedMillis;

	private List<PeerId> suspended = List.of();

	private long suspendedUntilMillis;

	DatabaseNode(DatabaseSimulation simulation, DatabaseProcess process, PromotionSettings settings) {
		super(simulation, process.address, process.disk, List.of(process.address));
		this.simulation = simulation;
		this.process = process;
		this.driver = new DatabaseVoterDriver(this.run, this.disk.identity, settings, process.database, this,
				this.reports, this.loop::add, this.loop::add, simulation, simulation.random);
	}

	/** Returns what a readiness probe that includes the cluster's health reports. */
	boolean isReady() {
		return !this.paused && status().leader() != null && (this.driver.hasVote() || isClient())
				&& this.driver.report().getReady() && !this.driver.awaitsPromotion();
	}

	private boolean isCopying() {
		return this.simulation.wallMillis() < this.copiedMillis;
	}

	ClusterState state() {
		return this.simulation.state(this.disk, appliedIndex());
	}

	/**
	 * Serves the clients, which write once per second and trust locks for as long as they
	 * may.
	 */
	@Override
	void confirmed() {
		if (this.process.serves() && this.process.tables == this.simulation.tables) {
			ClusterRow row = this.process.poller.tables().row();
			long dataSet = this.driver.dataSet();
			this.simulation.serves(dataSet, state(), (row.dataSet() == dataSet) ? row.lockMillis() : 0);
			this.simulation.runsJobs(this.process);
			if (this.simulation.writes && this.simulation.wallMillis() - this.writtenMillis >= 1_000) {
				this.writtenMillis = this.simulation.wallMillis();
				this.loop.add(() -> {
					if (this.process.serves() && write()) {
						this.simulation.accepted(this.disk.log.get(this.disk.log.size() - 1));
					}
				});
			}
		}
	}

	@Override
	boolean hasLease() {
		return this.process.poller.lease().isHeld(this.driver.dataSet());
	}

	@Override
	void acknowledge(Entry write, int disks) {
		if (hasLease()) {
			this.simulation.acknowledged(this.disk, write);
		}
	}

	@Override
	boolean delivers(VoterNode follower) {
		return !((DatabaseNode) follower).process.lags && this.simulation.delivers.test(this, follower)
				&& !(isCopying() && this.newcomers.contains(follower.peer));
	}

	@Override
	@Nullable ServerAddress addressOf(PeerId id) {
		return (this.simulation.wallMillis() < this.suspendedUntilMillis && this.suspended.contains(id)) ? null
				: this.located.get(id.getIdx());
	}

	@Override
	void checkChange(List<PeerId> before, List<PeerId> after) {
		this.newcomers = after.stream().filter((voter) -> !before.contains(voter)).toList();
		this.copiedMillis = this.simulation.wallMillis() + this.simulation.copyTime.toMillis();
		long removed = before.stream().filter((voter) -> !after.contains(voter)).count();
		// Only then does every old majority overlap every new majority.
		VoterNetwork.require(this.newcomers.size() + removed == 1 && !after.isEmpty(),
				() -> this + " changes " + names(before) + " to " + names(after));
	}

	@Override
	int formatLevel() {
		return this.process.formatLevel;
	}

	@Override
	public LogId lastLogId() {
		return this.process.logIsBusy ? new LogId() : super.lastLogId();
	}

	@Override
	public Store store() {
		return (appliedIndex() == 0) ? super.store()
				: new Store(true, state().formatLevel(), this.simulation.storeBytes, state().revision(),
						this.simulation.dataBytes, this.simulation.clients, this.simulation.leavingClients);
	}

	@Override
	public void storeIdentity(IdentityFile identity) {
		if (this.simulation.hasUnreliableDisks && !identity.equals(this.disk.identity)) {
			mayCrash(50);
			mayFail(20);
		}
		this.disk.identity = identity;
	}

	@Override
	public void keepConnected(List<ServerAddress> servers) {
		this.process.contacted.addAll(servers);
		super.keepConnected(servers);
	}

	@Override
	public void locate(Map<Integer, ServerAddress> addresses) {
		this.located = addresses;
	}

	@Override
	public void cancelCopy(List<PeerId> newcomers) {
		note("cancels the copy");
		if (isCopying()) {
			this.suspended = newcomers;
			this.suspendedUntilMillis = this.simulation.wallMillis() + SUSPENSION_MILLIS;
		}
	}

	@Override
	public void switchDataSet(long dataSet, @Nullable String reason) {
		this.process.lifecycle.switchDataSet(this, dataSet, reason);
	}

	@Override
	public VoterDriver voters() {
		return this.driver;
	}

	@Override
	public boolean isSettled() {
		throw new UnsupportedOperationException("The simulation has no logins to save");
	}

	@Override
	public DatabaseHost.@Nullable Snapshot leaderSnapshot() {
		return !status().leading() ? null : new DatabaseHost.Snapshot(
				new LogPosition(this.driver.dataSet(), status().term(), appliedIndex()), state());
	}

	@Override
	public ServerFiles openFiles() {
		return this.process.openFiles(this);
	}

	@Override
	public String description() {
		return this.process.description();
	}

	@Override
	public ServerFailure failure() {
		return this.failure;
	}

	@Override
	public @Nullable String checkForStall() {
		return null;
	}

	@Override
	public long nanosUntilStallCheck() {
		return Supervisor.STALL_CHECK_NANOS;
	}

	@Override
	public void takeOutOfService(String detail) {
		this.process.closeNode();
	}

	@Override
	public boolean isClosed() {
		return !this.running;
	}

	@Override
	public void restartFailed(String detail) {
		note(detail);
	}

	@Override
	public void stop() {
		this.process.stopNode();
	}

	@Override
	public void waitFor(@Nullable String reason) {
		super.waitFor(reason);
		if (reason != null) {
			this.simulation.messages.add(reason);
		}
	}

	@Override
	public boolean isPortClosed(ServerAddress server) {
		return this.simulation.closesPorts && isDown(server) && this.simulation.isConnected(this.address, server);
	}

	@Override
	public boolean isDown(ServerAddress server) {
		return !this.simulation.isRunning(server);
	}

	@Override
	public boolean hasCaughtUp() {
		return this.caughtUp;
	}

	@Override
	public long abandonedChangeTerm() {
		return this.abandonedChangeTerm;
	}

	@Override
	public String toString() {
		return this.process.toString();
	}

}
