package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.Path;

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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.liveness.LogClock;
import io.submarine.cluster.internal.server.raft.Proposal;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.ServerStartException;
import io.submarine.cluster.internal.server.storage.SnapshotFiles;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.ClusterStateMachine.Applied;
import io.submarine.cluster.internal.support.concurrent.Loggers;

/**
 * The state machine that JRaft drives. It applies the Raft log to the {@link Replica},
 * saves and loads snapshots, and passes changes of the state to the {@link ApplyListener}
 * and changes of the leader or the membership to {@link RoleChanges}. JRaft calls it on a
 * single thread, which must not block.
 * <p>
 * No exception is propagated to JRaft. If a log entry cannot be applied, the server stops
 * at the preceding entry, because skipping the entry would make its state diverge from
 * the other servers.
 */
final class RaftStateMachine extends StateMachineAdapter {

	private static final Logger logger = Loggers.get(RaftStateMachine.class);

	private final ServerParts parts;

	private final LogClock clock;

	private final ApplyListener applyListener;

	private final RoleChanges roles;

	private final Instrumentation instrumentation;

	private volatile @Nullable Thread thread;

	RaftStateMachine(ServerParts parts, LogClock clock, ApplyListener applyListener, RoleChanges roles,
			Instrumentation instrumentation) {
		this.parts = parts;
		this.clock = clock;
		this.applyListener = applyListener;
		this.roles = roles;
		this.instrumentation = instrumentation;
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
					this.parts.failure().report(ex);
				}
				String detail = "log entry %s could not be applied: %s".formatted(entries.getIndex(), ex);
				this.parts.failure().report(detail, ex, true);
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
		GroupCommit.LogEntry proposed = (entry.done() instanceof Proposal proposal) ? proposal.entry() : null;
		CommandBatch batch = (proposed != null) ? proposed.content()
				: CommandBatch.parseFrom(entry.getData().duplicate());
		ClusterState before = this.parts.replica().state();
		Applied applied = ClusterStateMachine.apply(before, batch);
		this.clock.applied(applied.state().timeMillis(), applied.state().wallOffsetMillis());
		applied.faults()
			.forEach((fault) -> logger
				.error("A command in log entry {} failed with an unexpected exception. The command fails in the "
						+ "same way on every server.", entry.getIndex(), fault));
		// Stop here, because from this log entry on, newer releases apply commands that
		// this release would reject.
		if (applied.state().formatLevel() > this.parts.settings().formatLevel()) {
			throw new IllegalStateException(
					"the cluster now uses format level %s, which requires a newer release than this server is running"
						.formatted(applied.state().formatLevel()));
		}
		this.parts.replica().publish(applied.state(), entry.getIndex());
		this.applyListener.applied(before, applied, entry.getIndex());
		if (proposed != null) {
			this.applyListener.appliedAsLeader(proposed.term(), entry.getIndex(), applied.replies());
			proposed.applied(applied.replies());
		}
		return Math.max(batch.getCommandsCount(), applied.state().changesAfter(before.revision()));
	}

	private void published(long entries, long commands, long bytes) {
		guarded(() -> this.applyListener.published(entries, commands, bytes));
	}

	@Override
	public void onSnapshotSave(SnapshotWriter writer, Closure done) {
		ClusterState state = this.parts.replica().state();
		this.parts.threads().background().execute(() -> {
			// JRaft cannot stop until the callback has run, so it also runs after an
			// Error.
			Status status = new Status(RaftError.EINTERNAL, "the snapshot was aborted");
			try {
				status = save(state, writer);
			}
			finally {
				done.run(status);
			}
		});
	}

	private Status save(ClusterState state, SnapshotWriter writer) {
		try {
			long begin = this.instrumentation.begin();
			this.parts.snapshotFiles()
				.write(state, Path.of(writer.getPath()), writer.getCurrentMeta(), this.parts.voters().dataSet());
			SnapshotFiles.NAMES.forEach(writer::addFile);
			this.instrumentation.snapshotWritten(begin);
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
			ClusterState loaded = this.parts.snapshotFiles()
				.read(folder, this.parts.voters().dataSet(), this.parts.replica().state());
			long index = snapshot.load().getLastIncludedIndex();
			this.parts.replica().publish(loaded, index);
			this.clock.loaded(loaded.timeMillis(), loaded.wallOffsetMillis());
			this.applyListener.loaded(loaded, index);

			published(0, 0, 0);
			return true;
		}
		catch (ServerStartException ex) {
			this.parts.failure().report(ex.messageWithAction());
			return false;
		}
		catch (Error ex) {
			this.parts.failure().report(ex);
			return false;
		}
	}

	@Override
	public void onLeaderStart(long term) {
		this.applyListener.countEventsAfter(this.parts.replica().state().revision());
		guarded(() -> this.roles.leaderStarted(term));
	}

	@Override
	public void onLeaderStop(Status reason) {
		guarded(() -> this.roles.leaderStopped(reason.getRaftError() == RaftError.ERAFTTIMEDOUT));
	}

	@Override
	public void onStartFollowing(LeaderChangeContext context) {
		PeerId leader = context.getLeaderId();
		if (leader != null && !leader.isEmpty()) {
			guarded(() -> this.roles.startedFollowing(leader, context.getTerm()));
		}
	}

	@Override
	public void onStopFollowing(LeaderChangeContext context) {
		guarded(this.roles::stoppedFollowing);
	}

	@Override
	public void onConfigurationCommitted(Configuration configuration) {
		guarded(this.roles::configurationCommitted);
	}

	@Override
	public void onError(RaftException error) {
		this.parts.failure().report("the Raft node stopped with the error " + error.getStatus());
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
			this.parts.failure().report(ex);
		}
		this.parts.ticker().tickSoon();
	}

}
