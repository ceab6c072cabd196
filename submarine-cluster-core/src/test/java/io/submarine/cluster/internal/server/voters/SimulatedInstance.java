package io.submarine.cluster.internal.server.voters;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.voters.SimulatedNetwork.Disk;
import io.submarine.cluster.internal.server.voters.SimulatedNetwork.Entry;
import org.jspecify.annotations.Nullable;

import static io.submarine.cluster.internal.server.voters.SimulatedNetwork.require;

/**
 * One run of a server that finds the others under a DNS name. Its Raft node reaches
 * another one only at the address that the rules have told the transport.
 */
final class SimulatedInstance extends SimulatedNode {

	/** For how long the transport fails a newcomer whose copy is cancelled. */
	private static final long SUSPENSION_MILLIS = 3_000;

	final SimulatedContainer container;

	/** The newcomers of the last change that this server has begun. */
	List<PeerId> newcomers = List.of();

	private final SimulatedPlatform platform;

	private Map<Integer, ServerAddress> located = Map.of();

	private long copiedMillis;

	private List<PeerId> suspended = List.of();

	private long suspendedUntilMillis;

	SimulatedInstance(SimulatedPlatform platform, SimulatedContainer container, ServerAddress address) {
		super(platform, address, container.disk, List.of(address), platform.settings(container));
		this.platform = platform;
		this.container = container;
	}

	@Override
	@Nullable ServerAddress addressOf(PeerId id) {
		return (this.platform.wallMillis() < this.suspendedUntilMillis && this.suspended.contains(id)) ? null
				: this.located.get(id.getIdx());
	}

	@Override
	void checkChange(List<PeerId> before, List<PeerId> after) {
		this.newcomers = after.stream().filter((voter) -> !before.contains(voter)).toList();
		long removed = before.stream().filter((voter) -> !after.contains(voter)).count();
		// Then each majority before the change has a voter of each majority after it.
		require(this.newcomers.size() + removed == 1 && !after.isEmpty(),
				() -> this + " changes " + names(before) + " to " + names(after));
		this.copiedMillis = this.platform.wallMillis() + this.platform.copyTime.toMillis();
		for (SimulatedContainer pod : this.platform.containers) {
			if (pod.isListedAsLastResort && !pod.listed && this.container.isStopping()
					&& this.newcomers.contains(pod.disk.identity.peer())) {
				note("promotes %s, which is added to DNS".formatted(pod));
				pod.listed = true;
			}
		}
	}

	@Override
	void acknowledge(Entry write, int disks) {
		this.platform.acknowledged(this, write);
	}

	@Override
	boolean delivers(SimulatedNode follower) {
		return (!this.newcomers.contains(follower.peer) || this.platform.wallMillis() >= this.copiedMillis)
				&& this.platform.delivers.test(this, follower);
	}

	@Override
	int formatLevel() {
		return this.container.release.formatLevel();
	}

	@Override
	public IdentityFile bootstrap(IdentityFile identity) {
		mayFail(10);
		this.platform.begin(this.container, identity, List.of());
		mayCrash(10);
		return this.disk.identity;
	}

	@Override
	public void storeIdentity(IdentityFile identity) {
		if (!identity.equals(this.disk.identity)) {
			mayCrash(50);
			mayFail(20);
		}
		if (identity.dataSet() != this.disk.identity.dataSet()) {
			note("joins data set " + SimulatedNetwork.number(identity.dataSet()) + " as " + names(List.of(this.peer)));
		}
		this.disk.identity = identity;
	}

	@Override
	public void lookUp(Consumer<List<ServerAddress>> found) {
		if (this.container.resolver != null && !this.container.resolver.isDone()) {
			var unused = this.container.resolver.thenRun(() -> lookUp(found));
			return;
		}
		List<ServerAddress> answer = (this.platform.mishap(20) || !this.container.reachesDns) ? List.of()
				: this.platform.lookUp(this.container);
		this.loop.add(() -> found.accept(answer));
	}

	@Override
	public void locate(Map<Integer, ServerAddress> addresses) {
		this.located = addresses;
	}

	@Override
	public void cancelCopy(List<PeerId> cancelled) {
		note("cancels the copy");
		this.suspended = cancelled;
		this.suspendedUntilMillis = this.platform.wallMillis() + SUSPENSION_MILLIS;
	}

	@Override
	public void recover(List<Long> replaces) {
		mayFail(3);
		this.container.restartServer(
				() -> this.platform.begin(this.container, this.platform.newIdentity(this.address), replaces));
	}

	@Override
	public void switchDataSet(long dataSet, List<Long> replaces, @Nullable String reason) {
		mayFail(3);
		this.container.restartServer(() -> {
			if (reason != null || this.disk.log.isEmpty()) {
				Disk old = new Disk(this.disk.newest().identity);
				old.log.addAll(this.disk.newest().log);
				this.disk.movedAside = (!old.log.isEmpty() && (old.identity.dataSet() == dataSet
						|| (replaces.contains(old.identity.dataSet()) && old.identity.dataSet() < dataSet))) ? old
								: null;
				this.disk.identity = this.platform.newIdentity(this.address).joining(dataSet, replaces);
				this.disk.log.clear();
				this.disk.term = 0;
				note("turns to data set %s as %s%s".formatted(SimulatedNetwork.number(dataSet),
						names(List.of(this.disk.identity.peer())), (reason != null) ? ", and gives up its data" : ""));
			}
		});
	}

	/** A connection ends at once only if the other machine still runs. */
	@Override
	public boolean isDown(ServerAddress server) {
		return !this.platform.reaches(this.address, server)
				&& (this.platform.noticesSilence || !this.platform.isRunning(server) || isPortClosed(server))
				&& !this.platform.mishap(2);
	}

	/** A connection to a paused process is only slow. */
	@Override
	public boolean isAbsent(ServerAddress server) {
		return super.isAbsent(server) && !(this.platform.isRunning(server) && this.platform.servers.get(server).paused);
	}

	/** A machine refuses connections while it is reachable and no server is listening. */
	@Override
	public boolean isPortClosed(ServerAddress server) {
		return this.container.hasLostProxy || (!this.platform.isRunning(server)
				&& this.platform.isConnected(this.address, server) && this.platform.containers.stream()
					.anyMatch((other) -> server.equals(other.address) && other.hasMachine));
	}

	@Override
	long lockTrustMillis() {
		// The fraction is repeated on purpose, so that the checks do not depend on the
		// code under test.
		return this.container.heartbeatTimeout.toMillis() * 2 / 3;
	}

	@Override
	public void waitFor(@Nullable String reason) {
		super.waitFor(reason);
		this.platform.noteReasons(this.driver.waitingFor());
	}

	@Override
	public void retire() {
		throw new UnsupportedOperationException("Only a server with a server list does that");
	}

	@Override
	public void restartAsNew() {
		throw new UnsupportedOperationException("Only a server with a server list does that");
	}

	@Override
	public void rememberData(boolean known) {
		throw new UnsupportedOperationException("Only a server with a server list does that");
	}

	@Override
	public String toString() {
		return this.container.toString();
	}

}
