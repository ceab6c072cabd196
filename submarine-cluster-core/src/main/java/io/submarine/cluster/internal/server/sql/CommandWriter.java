package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.write.GroupCommit;
import io.submarine.cluster.internal.support.concurrent.Loop;

/**
 * Puts the batches of a {@link GroupCommit} into the rows of a {@link LogAppender}.
 *
 * @param appender the appender
 * @param replica the applied state
 * @param instances the running instances
 * @param pacing decides when a large batch is appended
 * @param timer submits the batches that had to wait
 * @param instrumentation the receiver of measurements
 */
record CommandWriter(LogAppender appender, Replica replica, Instances instances, BulkPacing pacing, Loop timer,
		Instrumentation instrumentation) implements GroupCommit.Host {

	@Override
	public boolean propose(GroupCommit.LogEntry entry, long term) {
		int bytes = entry.content().getSerializedSize();
		long delay = this.pacing.delayNanos(bytes, now());
		if (delay > 0 && !this.instances.isAlone()) {
			this.timer.schedule(() -> submit(entry, bytes), delay);
		}
		else {
			submit(entry, bytes);
		}
		// A row has room for only one batch, whose replies are then those of the row.
		return false;
	}

	private void submit(GroupCommit.LogEntry entry, int bytes) {
		long submitted = now();
		this.appender.submit((row) -> row.addAllCommands(entry.content().getCommandsList()), (row) -> {
			this.pacing.ended(bytes, submitted, now());
			entry.applied(row.applied().replies());
		}, (refusal) -> {
			this.pacing.ended(bytes, submitted, now());
			entry.failed(refusal);
		});
	}

	private long now() {
		return this.timer.clock().nanoTime();
	}

	/** The row's time replaces the time of the batch. */
	@Override
	public long logMillis() {
		return 0;
	}

	@Override
	public Refusal notLeader() {
		return RequestRefusals.notLeader(null);
	}

	@Override
	public boolean hasSessionEnded(long session) {
		return this.replica.state().hasLeaseEnded(session);
	}

	@Override
	public void proposed(int commands) {
		this.instrumentation.proposed(commands);
	}

	@Override
	public void idle() {
		// The other instances need no notice of a commit.
	}

	@Override
	public boolean gathersCallers() {
		return true;
	}

}
