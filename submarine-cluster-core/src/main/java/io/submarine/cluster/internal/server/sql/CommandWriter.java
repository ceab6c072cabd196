package io.submarine.cluster.internal.server.sql;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.Instrumentation;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.write.GroupCommit;

/**
 * Puts the batches of a {@link GroupCommit} into the rows of a {@link LogAppender}.
 *
 * @param appender the appender
 * @param replica the applied state
 * @param instrumentation the receiver of measurements
 */
record CommandWriter(LogAppender appender, Replica replica,
		Instrumentation instrumentation) implements GroupCommit.Host {

	@Override
	public boolean propose(GroupCommit.LogEntry entry, long term) {
		this.appender.submit((row) -> row.addAllCommands(entry.content().getCommandsList()),
				(row) -> entry.applied(row.applied().replies()), entry::failed);
		// A row has room for only one batch, whose replies are then those of the row.
		return false;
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

}
