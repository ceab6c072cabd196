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
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.HttpSessionEvent;
import io.submarine.cluster.internal.protocol.Limits;
import io.submarine.cluster.internal.protocol.OperationResult;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Quotas;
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
import io.submarine.cluster.internal.state.EndedSession;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state machine that JRaft drives. It applies the Raft log to the {@link Replica},
 * saves and loads snapshots, and notifies the other server components when the state, the
 * leader or the membership changes. JRaft calls it on a single thread, which must not
 * block.
 * <p>
 * No exception is propagated to JRaft. If a log entry cannot be applied, the server stops
 * at the preceding entry, because skipping the entry would make its state diverge from
 * the other servers.
 */
final class RaftStateMachine extends StateMachineAdapter {

	private static final Logger logger = Loggers.get(RaftStateMachine.class);

	/**
	 * The ratio between the size limit of the key-value store and the size limit of the
	 * change feed, as in the default limits of a new cluster.
	 */
	private static final int STORE_PER_FEED = 4;

	private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final ServerRuntime server;

	private final EvictionWarnings evictionWarnings = new EvictionWarnings(logger::warn);

	private final AtomicBoolean catchingUp = new AtomicBoolean();

	/**
	 * The term in which this server was elected leader but is still waiting for the
	 * cluster to be bootstrapped, or 0 if it is not waiting.
	 */
	private long waitingTerm;

	/**
	 * The revision up to which published events have been counted for metrics.
	 */
	private long countedRevision;

	private volatile @Nullable Thread thread;

	RaftStateMachine(ServerRuntime server) {
		this.server = server;
	}

	/**
	 * Returns the thread that applies the log and loads snapshots, or {@code null} if it
	 * has done neither yet.
	 */
	@Nullable Thread thread() {
		return this.thread;
	}

	@Override
	public void onApply(Iterator entries) {
		this.thread = Thread.currentThread();
		long count = 0;
		long commands = 0;
		long bytes = 0;
		for (; entries.hasNext(); entries.next()) {
			count++;
			bytes += entries.getData().remaining();
			try {
				commands += apply(entries);
			}
			catch (Throwable ex) {
				// An Error, such as OutOfMemoryError, may be transient, so report it
				// first as a failure that allows a restart. Any other exception would
				// recur when the log is replayed, so it is permanent.
				if (ex instanceof Error) {
					this.server.failure.report(ex);
				}
				String detail = "log entry %s could not be applied: %s".formatted(entries.getIndex(), ex);
				this.server.failure.report(detail, ex, true);
				entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", detail));
				return;
			}
		}
		published(count, commands, bytes);
	}

	/**
	 * Applies a log entry, and returns the number of its commands. If the commands make
	 * more changes than that, as transactions and expiring leases can, the number of
	 * changes is returned instead.
	 */
	private long apply(Iterator entry) throws InvalidProtocolBufferException {
		GroupCommit.LogEntry proposed = (GroupCommit.LogEntry) entry.done();
		CommandBatch batch = (proposed != null) ? proposed.content()
				: CommandBatch.parseFrom(entry.getData().duplicate());
		ClusterState before = this.server.replica.state();
		Applied applied = ClusterStateMachine.apply(before, batch);
		this.server.clock.applied(applied.state().timeMillis(), applied.state().wallOffsetMillis());
		applied.faults()
			.forEach((fault) -> logger
				.error("A command in log entry {} failed with an unexpected exception. The command fails in the "
						+ "same way on every server.", entry.getIndex(), fault));
		// Stop here, because from this log entry on, newer releases apply commands that
		// this release would reject.
		if (applied.state().formatLevel() > this.server.settings.formatLevel()) {
			throw new IllegalStateException(
					"the cluster now uses format level %s, which requires a newer release than this server is running"
						.formatted(applied.state().formatLevel()));
		}
		this.server.replica.publish(applied.state(), entry.getIndex());
		this.server.corruption.applied(applied.state(), entry.getIndex());
		announceEndedSessions(applied);
		if (this.server.status.hasCaughtUp()) {
			this.evictionWarnings.applied(before, applied.state());
		}
		if (proposed != null) {
			appliedAsLeader(applied.replies());
			proposed.applied(applied.replies());
		}
		return Math.max(batch.getCommandsCount(), applied.state().revision() - before.revision());
	}

	/**
	 * Passes expired and evicted HTTP sessions to this server's relay. A server that is
	 * replaying its log passes only their count, so that old events are not delivered
	 * again.
	 */
	private void announceEndedSessions(Applied applied) {
		if (applied.endedSessions().isEmpty()) {
			return;
		}
		if (!this.server.status.hasCaughtUp()) {
			skipEndedSessions(applied.state());
			return;
		}
		for (EndedSession session : applied.endedSessions()) {
			this.server.relay.addPermanent(applied.state().history(), session.number(),
					HttpSessionEvent.topic(session.entry().getKey()),
					HttpSessionEvent.destination(session.entry().getQuota(), session.entry().getUse().getOwner()),
					HttpSessionEvent.EXPIRED.message(session.entry().getValue()));
		}
	}

	private void skipEndedSessions(ClusterState state) {
		if (state.endedSessionCount() > 0) {
			this.server.relay.skipPermanent(state.history(), state.endedSessionCount(),
					state.timeMillis() + state.wallOffsetMillis());
		}
	}

	private void appliedAsLeader(List<Reply> replies) {
		int events = 0;
		for (Reply reply : replies) {
			if (reply.hasLease()) {
				this.server.liveness.granted(reply.getLease().getId());
			}
			// A retried command that was already applied returns its original reply,
			// which has an older revision. Do not count its events twice.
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

	private void published(long entries, long commands, long bytes) {
		guarded(() -> {
			this.server.reader.published();
			this.server.snapshots.applied(entries, commands, bytes);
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
			// Report EINTERNAL instead of EIO. EIO would make JRaft stop the node,
			// although the log still contains all the data.
			return new Status(RaftError.EINTERNAL, "%s", ex);
		}
	}

	@Override
	public boolean onSnapshotLoad(SnapshotReader snapshot) {
		this.thread = Thread.currentThread();
		Path folder = Path.of(snapshot.getPath());
		try {

			this.server.replica.publish(this.server.snapshotFiles.read(folder, this.server.voters.dataSet()),
					snapshot.load().getLastIncludedIndex());

			ClusterState loaded = this.server.replica.state();
			this.server.corruption.loaded(loaded, this.server.replica.appliedIndex());
			this.server.clock.loaded(loaded.timeMillis(), loaded.wallOffsetMillis());
			skipEndedSessions(loaded);

			published(0, 0, 0);
			return true;
		}
		catch (ServerStartException ex) {
			this.server.fail(ex.messageWithAction());
			return false;
		}
		catch (Error ex) {
			this.server.failure.report(ex);
			return false;
		}
	}

	/**
	 * Called when this server has become the Raft leader and has applied all log entries
	 * of earlier terms.
	 */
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
			this.server.node.leaderStarted(term);
			this.server.commits.startLeading(term);
			this.server.status.becameLeader(term);
			this.server.reader.advanced();
			configure();
		}
	}

	/**
	 * Proposes new cluster-wide limits and a new format level if they have changed. For a
	 * new cluster, the first proposal also sets the history ID.
	 * <p>
	 * The format level is the highest level that all servers support, because a server
	 * would have to stop if it did not support the level. If no size limit is configured
	 * for the key-value store or the change feed, the limit is derived from the server
	 * with the smallest heap. The leader calls this method periodically, because servers
	 * can be replaced at any time.
	 */
	void configure() {
		ClusterState state = this.server.replica.state();
		ServerReports reports = this.server.reports;
		List<ServerAddress> servers = this.server.voters.otherVoters();
		Limits.Builder limits = state.limits().toBuilder();
		Limits configured = this.server.settings.limits();
		if (configured != null) {
			// A limit that is not configured has the value 0, so mergeFrom keeps the
			// current value.
			limits.mergeFrom(configured);
			if (configured.getMaxStoreBytes() == 0) {
				limits
					.setMaxStoreBytes(reports.minimum(servers, ServerReport::getStoreBytes, limits.getMaxStoreBytes()));
			}
			if (configured.getFeedMaxBytes() == 0) {
				limits.setFeedMaxBytes(reports.minimum(servers, (report) -> report.getStoreBytes() / STORE_PER_FEED,
						limits.getFeedMaxBytes()));
			}
			// Set every quota, so that it returns to its default when its property is
			// removed.
			Limits quotas = configured.toBuilder().setMaxStoreBytes(limits.getMaxStoreBytes()).build();
			limits.setSessionsBytes(Quotas.maxBytes(Quota.SESSIONS, quotas))
				.setAnonymousSessionsBytes(Quotas.maxBytes(Quota.ANONYMOUS_SESSIONS, quotas))
				.setRateLimitsBytes(Quotas.maxBytes(Quota.RATE_LIMITS, quotas));
		}
		int level = Math.max(state.formatLevel(),
				Math.min((int) reports.minimum(servers, ServerReport::getFormatLevel, state.formatLevel()),
						this.server.voters.formatLevelOfInstances(state.formatLevel())));
		if (!limits.build().equals(state.limits()) || level != state.formatLevel() || state.history() == 0) {
			Configure change = Configure.newBuilder()
				.setLimits(limits)
				.setFormatLevel(level)
				.setHistory(this.server.voters.dataSet())
				.build();
			this.server.commits.submit(Command.newBuilder().setConfigure(change).build(), (reply) -> {
				if (reply.hasFailure()) {
					logger.error("Failed to update the limits of the cluster: {}", FailureText.of(reply.getFailure()));
				}
				else if (level != state.formatLevel() && state.history() != 0) {
					logger.info(
							"All servers of cluster '{}' have been upgraded, so the cluster now uses format level {}. "
									+ "From now on, you can downgrade to an older release only by restoring a backup.",
							this.server.settings.displayName(), level);
				}
			}, (refusal) -> logger.debug(
					"The limits of the cluster could not be updated yet. The leader will retry. Cause: {}",
					refusal.getMessage()));
		}
	}

	@Override
	public void onLeaderStop(Status reason) {
		this.waitingTerm = 0;
		guarded(() -> {
			if (reason.getRaftError() == RaftError.ERAFTTIMEDOUT) {
				this.server.node.quorumLost();
				this.server.status.quorumTimedOut();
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
	 * Issues a linearizable read to detect when this server has applied the log entries
	 * that it missed, for example after startup or after its disk was full. Called
	 * periodically.
	 */
	void catchUp() {
		StatusTracker status = this.server.status;
		if (status.canCatchUp() && this.server.voters.hasVote() && status.leader() != null && !this.server.lacksLease()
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
		// Ignore this callback during node startup, when it only reports the
		// configuration stored in the snapshot.
		if (this.server.node.isStarted()) {
			this.server.voters.decideSoon();
			guarded(this::lead);
		}
	}

	@Override
	public void onError(RaftException error) {
		this.server.fail("the Raft node stopped with the error " + error.getStatus());
	}

	/**
	 * Runs the server's reaction to a Raft event and catches any failure, so that the
	 * failure does not stop the Raft node. Afterward it wakes the ticker, because any
	 * event can make a periodic task due.
	 */
	private void guarded(Runnable reaction) {
		try {
			reaction.run();
		}
		catch (RuntimeException ex) {
			logger.error("The server failed to handle an event from its Raft node", ex);
		}
		catch (Error ex) {
			this.server.failure.report(ex);
		}
		this.server.ticker.tickSoon();
	}

}
