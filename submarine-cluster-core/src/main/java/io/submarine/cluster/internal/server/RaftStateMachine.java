package io.submarine.cluster.internal.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.InvalidProtocolBufferException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.protocol.ServerReport;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.ServerStartException;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's state machine: applies the Raft log to the {@link Replica}, writes and reads
 * snapshots, and informs the parts of the server of each change of the state, the leader
 * and the list of servers. JRaft calls it on one thread, which must not wait.
 * <p>
 * No exception reaches JRaft. When an entry cannot be applied, this server stops before
 * it. Otherwise it would continue with another state than its peers.
 */
final class RaftStateMachine extends StateMachineAdapter {

	private static final Logger logger = LoggerFactory.getLogger(RaftStateMachine.class);

	/** The ratio in the limits that a new cluster has. */
	private static final int STORE_PER_FEED = 4;

	private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final ServerRuntime server;

	private final AtomicBoolean catchingUp = new AtomicBoolean();

	/**
	 * The term in which this server leads, but has to wait until the cluster is
	 * bootstrapped; 0 if it does not wait.
	 */
	private long waitingTerm;

	/** Published events are counted up to this revision. */
	private long countedRevision;

	RaftStateMachine(ServerRuntime server) {
		this.server = server;
	}

	@Override
	public void onApply(Iterator entries) {
		long count = 0;
		long bytes = 0;
		for (; entries.hasNext(); entries.next()) {
			count++;
			bytes += entries.getData().remaining();
			try {
				apply(entries);
			}
			catch (Throwable ex) {
				// An error depends on the moment. Anything else would happen again.
				if (ex instanceof Error) {
					this.server.failure.report(ex);
				}
				String detail = "log entry %s could not be applied: %s".formatted(entries.getIndex(), ex);
				this.server.failure.report(detail, ex, true);
				entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", detail));
				return;
			}
		}
		published(count, bytes);
	}

	private void apply(Iterator entry) throws InvalidProtocolBufferException {
		GroupCommit.LogEntry proposed = (GroupCommit.LogEntry) entry.done();
		CommandBatch batch = (proposed != null) ? proposed.content()
				: CommandBatch.parseFrom(entry.getData().duplicate());
		Applied applied = ClusterStateMachine.apply(this.server.replica.state(), batch);
		this.server.clock.applied(applied.state().timeMillis(), applied.state().wallOffsetMillis());
		applied.faults()
			.forEach((fault) -> logger.error("A command of log entry {} failed unexpectedly, on every server",
					entry.getIndex(), fault));
		// From here on, newer releases apply commands that this one would reject.
		if (applied.state().formatLevel() > this.server.settings.formatLevel()) {
			throw new IllegalStateException(
					"the cluster now uses format level %s, for which this server needs a newer release"
						.formatted(applied.state().formatLevel()));
		}
		this.server.replica.publish(applied.state(), entry.getIndex());
		this.server.corruption.applied(applied.state(), entry.getIndex());
		if (proposed != null) {
			appliedAsLeader(applied.replies());
			proposed.applied(applied.replies());
		}
	}

	private void appliedAsLeader(List<Reply> replies) {
		int events = 0;
		for (Reply reply : replies) {
			if (reply.hasLease()) {
				this.server.liveness.granted(reply.getLease().getId());
			}
			// A command that was applied before has its first reply, with an older
			// revision.
			if (reply.getRevision() > this.countedRevision) {
				this.countedRevision = reply.getRevision();
				if (reply.hasPublish()) {
					events++;
				}
				else if (reply.hasTransaction()) {
					events += (int) reply.getTransaction()
						.getResultsList()
						.stream()
						.filter(OperationResult::hasPublish)
						.count();
				}
			}
		}
		if (events > 0) {
			this.server.instrumentation.published(events);
		}
	}

	private void published(long entries, long bytes) {
		guarded(() -> {
			this.server.reader.published();
			this.server.snapshots.applied(entries, bytes);
		});
	}

	@Override
	public void onSnapshotSave(SnapshotWriter writer, Closure done) {
		ClusterState state = this.server.replica.state();
		this.server.threads.background.execute(() -> done.run(save(state, writer)));
	}

	private Status save(ClusterState state, SnapshotWriter writer) {
		try {
			long begin = this.server.instrumentation.begin();
			this.server.snapshotFiles.write(state, Path.of(writer.getPath()), writer.getCurrentMeta(),
					this.server.voters.dataSet());
			SnapshotFiles.NAMES.forEach(writer::addFile);
			this.server.instrumentation.snapshotWritten(begin);
			return Status.OK();
		}
		catch (IOException | RuntimeException ex) {
			// EIO would stop the node, although the log still has everything.
			return new Status(RaftError.EINTERNAL, "%s", ex);
		}
	}

	@Override
	public boolean onSnapshotLoad(SnapshotReader snapshot) {
		Path folder = Path.of(snapshot.getPath());
		try {

			this.server.replica.publish(this.server.snapshotFiles.read(folder, this.server.voters.dataSet()),
					snapshot.load().getLastIncludedIndex());

			ClusterState loaded = this.server.replica.state();
			this.server.corruption.loaded(loaded, this.server.replica.appliedIndex());
			this.server.clock.loaded(loaded.timeMillis(), loaded.wallOffsetMillis());

			published(0, 0);
			return true;
		}
		catch (ServerStartException ex) {
			this.server.fail("%s. %s".formatted(ex.getMessage(), ex.action()));
			return false;
		}
		catch (Error ex) {
			this.server.failure.report(ex);
			return false;
		}
	}

	/** This server leads, and has applied all entries of earlier terms. */
	@Override
	public void onLeaderStart(long term) {
		this.waitingTerm = term;
		this.server.voters.decideSoon();
		guarded(this::lead);
	}

	private void lead() {
		long term = this.waitingTerm;
		if (term != 0 && this.server.voters.isBootstrapped()) {
			this.waitingTerm = 0;
			this.countedRevision = this.server.replica.state().revision();
			this.server.clock.caughtUp();
			this.server.liveness.startLeading(term);
			this.server.commits.startLeading(term);
			this.server.status.leads(term);
			this.server.reader.advanced();
			configure();
		}
	}

	/**
	 * Proposes the limits and the format level for all servers, if they have changed, and
	 * first the data set of a new cluster. The format level is the newest that each
	 * server knows: a server that does not know it would have to stop. If no limit is
	 * configured for the store and the feed, the smallest heap decides. The leader calls
	 * this periodically, because servers are replaced.
	 */
	void configure() {
		ClusterState state = this.server.replica.state();
		ServerReports reports = this.server.reports;
		List<ServerAddress> servers = this.server.voters.otherVoters();
		Limits.Builder limits = state.limits().toBuilder();
		Limits configured = this.server.settings.limits();
		if (configured != null) {
			// A limit that is not configured is 0, which mergeFrom skips.
			limits.mergeFrom(configured);
			if (configured.getMaxStoreBytes() == 0) {
				limits
					.setMaxStoreBytes(reports.minimum(servers, ServerReport::getStoreBytes, limits.getMaxStoreBytes()));
			}
			if (configured.getFeedMaxBytes() == 0) {
				limits.setFeedMaxBytes(reports.minimum(servers, (report) -> report.getStoreBytes() / STORE_PER_FEED,
						limits.getFeedMaxBytes()));
			}
		}
		int level = Math.max(state.formatLevel(),
				Math.min((int) reports.minimum(servers, ServerReport::getFormatLevel, state.formatLevel()),
						this.server.voters.formatLevelOfInstances(state.formatLevel())));
		if (!limits.build().equals(state.limits()) || level != state.formatLevel() || state.dataSet() == 0) {
			Configure change = Configure.newBuilder()
				.setLimits(limits)
				.setFormatLevel(level)
				.setDataSet(this.server.voters.dataSet())
				.build();
			this.server.commits.submit(Command.newBuilder().setConfigure(change).build(), (reply) -> {
				if (reply.hasFailure()) {
					logger.error("The limits of the cluster were not changed: {}", FailureText.of(reply.getFailure()));
				}
				else if (level != state.formatLevel() && state.dataSet() != 0) {
					logger.info(
							"All voters of {} are upgraded, so it now uses format level {}. From now on, going back to an older release needs a backup",
							this.server.settings.cluster(), level);
				}
			}, (refusal) -> logger.debug("The limits were not changed yet, trying again later: {}",
					refusal.getMessage()));
		}
	}

	@Override
	public void onLeaderStop(Status reason) {
		this.waitingTerm = 0;
		guarded(() -> {
			if (reason.getRaftError() == RaftError.ERAFTTIMEDOUT) {
				this.server.node.quorumLost();
			}
			this.server.status.leaderLost();
			this.server.liveness.stopLeading();
			this.server.reader.leadershipLost(RequestRefusals.notLeader(null));
			this.server.commits.stopLeading();
			this.server.voters.decideSoon();
		});
	}

	@Override
	public void onStartFollowing(LeaderChangeContext context) {
		PeerId leader = context.getLeaderId();
		if (leader != null && !leader.isEmpty()) {
			guarded(() -> {
				this.server.status.follows(leader, context.getTerm());
				this.server.transfer.succeeded();
				catchUp();
			});
		}
	}

	/**
	 * After a start, or a time without disk space, a linearizable read shows when this
	 * server has applied what it missed. Called periodically.
	 */
	void catchUp() {
		StatusTracker status = this.server.status;
		if (status.canCatchUp() && this.server.voters.hasVote() && status.leader() != null
				&& this.catchingUp.compareAndSet(false, true)) {
			this.server.reader.await(Query.Consistency.LINEARIZABLE, 0, null,
					new PendingRead(Clock.SYSTEM.nanoTime() + CATCH_UP_NANOS, () -> {
						this.server.clock.caughtUp();
						status.caughtUp();
						this.catchingUp.set(false);
					}, (refusal) -> this.catchingUp.set(false)));
		}
	}

	@Override
	public void onStopFollowing(LeaderChangeContext context) {
		guarded(this.server.status::leaderLost);
	}

	@Override
	public void onConfigurationCommitted(Configuration configuration) {
		// While the node starts, this is about its snapshot.
		if (this.server.node.isStarted()) {
			this.server.voters.decideSoon();
			guarded(this::lead);
		}
	}

	@Override
	public void onError(RaftException error) {
		this.server.fail("its Raft node stopped: " + error.getStatus());
	}

	/**
	 * A failure of what follows a change must not stop the Raft node. Any change may make
	 * something due.
	 */
	private void guarded(Runnable reaction) {
		try {
			reaction.run();
		}
		catch (RuntimeException ex) {
			logger.error("The server could not react to a change of its Raft node", ex);
		}
		catch (Error ex) {
			this.server.failure.report(ex);
		}
		this.server.ticker.tickSoon();
	}

}
