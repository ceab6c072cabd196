package io.submarine.cluster.internal.server.replicated;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseExpire;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.raft.Replicators;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.DataDirectory;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * Gives the {@link Watchdog} access to the other components of the server.
 */
record RuntimeWatchdogHost(RaftNode node, Replicators replicators, DataDirectory directory, Replica replica,
		ServerReports reports, StatusTracker status, GroupCommit commits,
		Supplier<@Nullable Thread> applyThread) implements Watchdog.Host {

	@Override
	public Watchdog.Progress progress() {
		if (!this.node.isActive()) {
			return Watchdog.Progress.NONE;
		}
		long last = this.node.lastIndex();
		long committed = this.node.lastCommitted();
		return new Watchdog.Progress(last, this.directory.durableIndex(), committed,
				Math.max(this.node.lastApplied(), this.replica.appliedIndex()),
				Math.max(committed, this.node.announcedCommitIndex()), this.node.leaderRequests(), this.node.isLocked(),
				this.node.isWritingVote(), this.node.isLeader() ? leader() : null);
	}

	private Watchdog.Leader leader() {
		List<PeerId> followers = this.replicators.all();
		Map<ServerAddress, ServerReport> recent = followers.isEmpty() ? Map.of()
				: this.reports.since(Clock.SYSTEM.nanoTime() - ServerReports.VALID_NANOS);
		List<ServerReport> reports = PeerIds.addresses(followers)
			.stream()
			.map(recent::get)
			.filter(Objects::nonNull)
			.toList();
		int stalled = (int) reports.stream().filter(ServerReport::getDiskStalled).count();
		List<Long> confirmed = this.replicators.confirmedIndexes(this.node.alive());
		return new Watchdog.Leader((followers.size() + 1) / 2 + 1, reports.size() - stalled, stalled,
				confirmed.stream().mapToLong(Long::longValue).sum(), this.commits.stats().waiting() > 0,
				canReplicate(confirmed));
	}

	/**
	 * Returns whether the leader can be expected to make progress with replication. That
	 * is not the case if a server is low on disk space or a follower needs a snapshot. A
	 * snapshot transfer shows no progress here, and restarting the leader would only
	 * start the transfer over.
	 */
	private boolean canReplicate(List<Long> followers) {
		long first = this.directory.firstIndex();
		return this.reports.allHaveDiskSpace()
				&& followers.stream().noneMatch((confirmed) -> confirmed >= 0 && confirmed < first && first > 1);
	}

	@Override
	public void proposeEmptyWrite() {
		// The outcome is not needed, because the watchdog observes the commit index.
		this.commits.submit(Command.newBuilder().setLeaseExpire(LeaseExpire.getDefaultInstance()).build(), (reply) -> {
		}, (refusal) -> {
		});
	}

	@Override
	public void rejectWrites(@Nullable String reason) {
		// The next tick of the server reevaluates the status.
		this.status.writesStalled(reason);
	}

	@Override
	public @Nullable Thread stateMachineThread() {
		return this.applyThread.get();
	}

	@Override
	public long cpuNanos(Thread thread) {
		ThreadMXBean threads = ManagementFactory.getThreadMXBean();
		return threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.threadId()) : 0;
	}

}
