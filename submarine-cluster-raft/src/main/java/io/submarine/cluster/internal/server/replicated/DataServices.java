package io.submarine.cluster.internal.server.replicated;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Closure;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.server.ApplyEffects;
import io.submarine.cluster.internal.server.DataRequests;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.StateChecksums;
import io.submarine.cluster.internal.server.liveness.Liveness;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.CommitNotifier;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.read.TopicRelay;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.internal.server.storage.RaftMetaFile;
import io.submarine.cluster.internal.server.storage.SnapshotPolicy;
import io.submarine.cluster.internal.server.voters.VoterDriver;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Scheduler;
import io.submarine.cluster.internal.transport.raft.PeerIds;

/**
 * The components that serve reads, writes, heartbeats and topics, and compact the log.
 */
record DataServices(StateReader reader, StatusTracker status, LogClock clock, CommitNotifier followers,
		GroupCommit commits, Liveness liveness, TopicRelay relay, SnapshotPolicy snapshots) {

	private static final long BATCH_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private static final int BATCH_CHECKS = 500;

	private static final long READ_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/**
	 * The number of bytes reserved in a message between servers for everything other than
	 * the log entry.
	 */
	private static final int MESSAGE_OVERHEAD = 64 * 1024;

	/**
	 * Creates the components.
	 * @param recovering the reason why the instance acts as a client until this server
	 * has caught up, or {@code null} if this is not a restart after a failure
	 * @param server returns the whole server, and is not called before the start
	 */
	static DataServices create(ServerBase base, ServerFiles files, Replication replication, StatusListeners listeners,
			@Nullable String recovering, Supplier<ServerParts> server) {
		ServerSettings settings = base.settings();
		Threads threads = base.threads();
		Instrumentation instrumentation = base.context().instrumentation();
		Replica replica = replication.replica();
		RaftNode node = replication.node();
		StateReader reader = new StateReader(replica, () -> server.get().history(), node,
				(read) -> threads.timer().schedule(read, READ_RETRY_NANOS), threads.readers(), threads.streams(),
				settings.electionTimeout(), () -> server.get().hurry(), Clock.SYSTEM);
		IdentityFile identity = files.identity();
		List<ServerAddress> peers = base.hasFreePort() ? List.of(base.address())
				: identity.isVoter() ? PeerIds.addresses(identity.voters()) : base.listed();
		StatusTracker status = new StatusTracker(settings, base.address(), peers,
				RaftMetaFile.read(base.directory().metaDirectory()).term(), replica, node, replication.reports(),
				Clock.SYSTEM, listeners, recovering, reader::quorumLost);

		LogClock clock = new LogClock(Clock.SYSTEM::wallMillis, () -> Clock.SYSTEM.nanoTime() / 1_000_000);
		CommitNotifier followers = new CommitNotifier(identity.peer(), base.raft()::announceCommit);
		GroupCommit commits = new GroupCommit(settings.writes(), threads.timer(),
				new RuntimeCommitHost(node, status, replica, clock, followers, instrumentation));
		Liveness liveness = new Liveness(base.address(), settings.reportInterval(), replica, clock, reader,
				base.ticker(), instrumentation, Clock.SYSTEM, new RuntimeLivenessHost(status, commits, base.raft()));
		SnapshotPolicy snapshots = new SnapshotPolicy(settings.snapshots(), files.snapshots()::bytes,
				base.directory()::logBytes, (done) -> snapshot(replication, threads, done, BATCH_CHECKS),
				threads.background(), Clock.SYSTEM);
		replication.reports().disk().watchLog(snapshots::isLogFull);
		return new DataServices(reader, status, clock, followers, commits, liveness,
				new TopicRelay(settings.topicBufferBytes(), Scheduler.SYSTEM, threads.streams()), snapshots);
	}

	/**
	 * Requests a snapshot after JRaft has finished applying the current batch of log
	 * entries. JRaft advances its applied index only at the end of a batch, when clients
	 * may already have received their responses. If asked earlier, JRaft could report
	 * success without writing a snapshot. The number of checks is limited so that a
	 * failed node does not cause an endless wait.
	 */
	private static void snapshot(Replication replication, Threads threads, Closure done, int checks) {
		Runnable again = () -> threads.background().execute(() -> snapshot(replication, threads, done, checks - 1));
		boolean waits = checks > 0 && replication.node().lastApplied() < replication.replica().appliedIndex()
				&& !threads.timer().schedule(again, BATCH_CHECK_NANOS).isDropped();
		if (!waits) {
			replication.node().snapshot(done);
		}
	}

	RequestHandler handleRequests(ServerBase base, Replication replication, VoterDriver voters) {
		int maxCommandBytes = base.context().transport().limits().messageBytes() - MESSAGE_OVERHEAD
				- Math.toIntExact(base.settings().writes().maxBatchBytes());
		DataRequests data = new DataRequests(maxCommandBytes, replication.replica(), this.commits, this.reader,
				base.context().instrumentation(), Clock.SYSTEM);
		return new RequestHandler(base.settings(), data, this.status, base.failure(), voters, replication.reports(),
				replication.replica(), this.commits, this.snapshots, this.liveness, this.relay, replication.node());
	}

	ApplyListener followLog(StateChecksums checksums, Instrumentation instrumentation) {
		return new ApplyListener(this.status, checksums, this.reader, this.liveness, this.snapshots, this.followers,
				new ApplyEffects(this.relay, ClusterState::history, instrumentation));
	}

}
