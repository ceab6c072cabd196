package io.submarine.cluster.internal.server.voters;

import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.ServerStartException.Problem;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Disk;
import io.submarine.cluster.internal.server.voters.VoterNetwork.Entry;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.internal.server.voters.VoterNetwork.require;

/** Simulates a server with a fixed server list, from startup to shutdown. */
final class ServerListNode extends VoterNode {

	final List<ServerAddress> listed;

	private final ServerListCluster cluster;

	private boolean learnedRemoval;

	/**
	 * Whether a server with data has reported either the same server list, or a set of
	 * voters of which a majority is on this server's list.
	 */
	private boolean sawOwnCluster;

	ServerListNode(ServerListCluster cluster, ServerAddress address, List<ServerAddress> listed) {
		super(cluster, address, cluster.disk(address), listed);
		this.cluster = cluster;
		this.listed = listed;
		this.driver = new VoterDriver(this.run, this.disk.identity, this.disk.knowsDataNanos != null, this, this, this,
				this, this.reports, this.loop::add, this.loop::add, cluster, cluster.random);
	}

	@Override
	void start() {
		require(!this.disk.knowsRemoval || !this.driver.hasVote(), () -> this + " has forgotten its removal");
		super.start();
	}

	@Override
	void received(ServerReport report) {
		if (!this.sawOwnCluster && report.getHasData()) {
			List<ServerAddress> voters = report.getVotersList()
				.stream()
				.map((voter) -> PeerIds.address(PeerId.parsePeer(voter)))
				.distinct()
				.toList();
			this.sawOwnCluster = report.getListedList().equals(VoterStep.texts(this.listed))
					|| 2 * voters.stream().filter(this.listed::contains).count() > voters.size();
		}
	}

	@Override
	void checkElection() {
		for (ServerListNode other : this.cluster.running()) {
			boolean couldKnow = this.listed.contains(other.address) && this.createdNanos - other.createdNanos > 0
					&& this.cluster.hasBeenReliableSince(this.createdNanos);
			require(!couldKnow || !other.stored
					|| !this.cluster.descendsFrom(other.disk.identity.dataSet(), this.disk.identity.dataSet()),
					() -> this + " leads with data that " + other + " has replaced");
		}
	}

	@Override
	void checkChange(List<PeerId> before, List<PeerId> after) {
		List<PeerId> removed = before.stream().filter((voter) -> !after.contains(voter)).toList();
		long added = after.stream().filter((voter) -> !before.contains(voter)).count();
		require((before.size() == 1) ? added > 1 : added + removed.size() == 1,
				() -> this + " changes " + names(before) + " to " + names(after));
		for (PeerId voter : removed) {
			ServerAddress at = PeerIds.address(voter);
			require(!this.listed.contains(at) || !this.cluster.disk(at).identity.peer().equals(voter),
					() -> this + " removes the listed voter " + at + ", which has its disk");
		}
	}

	@Override
	void acknowledge(Entry write, int disks) {
		require(disks > 1 || this.cluster.dataSet(this.disk).recovered,
				() -> this + " acknowledges a write that is on one disk only");
	}

	@Override
	public void voteWith(List<ServerAddress> voters) {
		super.voteWith(voters);
		this.learnedRemoval = false;
		this.disk.knowsRemoval = false;
	}

	@Override
	public void becomeClient(String reason, @Nullable ServerAddress reported, long term, List<ServerAddress> voters) {
		super.becomeClient(reason, reported, term, voters);
		this.learnedRemoval |= reported != null && !this.listed.contains(this.address);
	}

	@Override
	public IdentityFile bootstrap(IdentityFile identity) {
		long now = this.cluster.nanoTime();
		for (ServerAddress server : this.listed) {
			Disk other = this.cluster.disk(server);
			require(other.log.stream()
				.noneMatch((entry) -> entry.voters == null && this.cluster.dataSet(other).committed.contains(entry)),
					() -> this + " bootstraps, although " + server + " has acknowledged writes");
			require(other.knowsDataNanos == null || now - other.knowsDataNanos < ServerReports.VALID_NANOS,
					() -> this + " bootstraps, although " + server + " remembers data");
		}
		this.disk.identity = this.cluster.newDataSet(identity, List.of());
		note("bootstraps data set " + this.disk.identity.dataSet());
		mayCrash(10);
		return this.disk.identity;
	}

	@Override
	public void storeIdentity(IdentityFile identity) {
		if (!identity.equals(this.disk.identity)) {
			mayCrash(20);
			mayFail(20);
		}
		boolean joins = identity.dataSet() != this.disk.identity.dataSet();
		this.disk.identity = identity;
		this.disk.knowsRemoval |= this.learnedRemoval;
		if (joins) {
			require(this.sawOwnCluster, () -> this + " joins a cluster that its list does not mean");
			this.disk.owed = this.cluster.dataSet(this.disk).committed.size();
			note("joins data set " + identity.dataSet());
		}
	}

	@Override
	public void retire() {
		if (!this.disk.replaced) {
			note("retires");
			this.disk.replaced = true;
			stepDown();
		}
	}

	@Override
	public void restartAsNew() {
		note("starts again under a new id");
		this.loop.add(() -> this.cluster.restartAsNew(this));
	}

	@Override
	public void rememberData(boolean known) {
		this.disk.knowsDataNanos = known ? this.cluster.nanoTime() : null;
	}

	@Override
	public boolean isDown(ServerAddress server) {
		return !this.cluster.reaches(this.address, server) && !this.cluster.mishap(2);
	}

	@Override
	public void reportDataLoss(String message) {
		note("logs the error: " + message);
	}

	@Override
	public ServerStartException dataIsKnown() {
		return new ServerStartException(Problem.DATA_KNOWN, "data is known", null);
	}

	@Override
	public void electNow() {
		// The model has no election timeout.
	}

	@Override
	public String toString() {
		return this.address.host();
	}

}
