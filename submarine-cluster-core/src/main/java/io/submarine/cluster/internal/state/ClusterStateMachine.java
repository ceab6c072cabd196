package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Reply;

/**
 * Applies the commands in the Raft log or the SQL log to the cluster state. Applying is
 * deterministic, so the same state and the same batch of commands produce the same result
 * on every server.
 */
public final class ClusterStateMachine {

	/**
	 * How far the database's clock may differ from the log time before the difference is
	 * treated as a step of that clock. Running instances append a row every few seconds.
	 */
	private static final long MAX_CLOCK_STEP_MILLIS = 60_000;

	private ClusterStateMachine() {
	}

	/**
	 * Applies a batch of commands in order. Each command is atomic, and a failed command
	 * does not affect the other commands. This method never throws anything other than an
	 * {@link Error}.
	 * @param state the state before the batch
	 * @param batch the batch as parsed from the bytes in the log, which can differ from
	 * the object that was serialized if that object contained a string that is not valid
	 * Unicode
	 * @return the new state and one reply per command
	 */
	public static Applied apply(ClusterState state, CommandBatch batch) {
		Draft draft = new Draft(state);
		draft.timeMillis = Math.max(draft.timeMillis, batch.getTimeMillis());
		draft.wallOffsetMillis = batch.getWallOffsetMillis();
		return apply(draft, batch.getCommandsList());
	}

	/**
	 * Applies one row of the SQL log, with the same guarantees as
	 * {@link #apply(ClusterState, CommandBatch)}.
	 * <p>
	 * Revisions and lease IDs continue from the time in microseconds. A restore of the
	 * database removes the newest rows, and their numbers must not be issued again,
	 * because applications use them as fencing tokens.
	 * @param state the state before the row
	 * @param index the index of the row, which is at least 1
	 * @param rowTimeMillis the database's time at which the row was appended
	 * @param renewals the IDs of the leases to renew before the commands are applied.
	 * Leases that are marked or do not exist are ignored.
	 * @param commands the commands as parsed from the row
	 * @return the new state and one reply per command
	 */
	public static Applied applyRow(ClusterState state, long index, long rowTimeMillis, List<Long> renewals,
			List<Command> commands) {
		Draft draft = new Draft(state);
		draft.row = index;
		if (rowTimeMillis - draft.wallOffsetMillis < draft.timeMillis - MAX_CLOCK_STEP_MILLIS) {
			// Without a new offset, no entry would expire until the clock has caught up.
			draft.wallOffsetMillis = rowTimeMillis - draft.timeMillis;
		}
		draft.timeMillis = Math.max(draft.timeMillis, rowTimeMillis - draft.wallOffsetMillis);
		long gap = draft.timeMillis - state.timeMillis();
		if (gap > MAX_CLOCK_STEP_MILLIS && FormatLevel.SECOND.appliesAt(draft.formatLevel)) {
			TransientOperations.extendSessions(draft, gap);
		}
		// Imported data can have a log time that is behind the clock. Its revisions start
		// at the clock's time, and would not follow the log time until that catches up.
		draft.minRevision = Draft.micros(Math.max(draft.timeMillis, rowTimeMillis));
		draft.nextLeaseId = Math.max(draft.nextLeaseId, draft.minRevision);
		LeaseOperations.renew(draft, renewals);
		return apply(draft, commands);
	}

	private static Applied apply(Draft draft, List<Command> commands) {
		List<Reply> replies = new ArrayList<>(commands.size());
		List<RuntimeException> faults = new ArrayList<>(0);
		for (Command command : commands) {
			// Trim the change feed with the old limits before they change. Otherwise,
			// the retained items would depend on how the commands were grouped into
			// batches.
			if (command.hasConfigure()) {
				draft.updateFeed();
			}
			draft.begin(command.getOwner());
			try {
				replies.add(ExactlyOnce.apply(draft, command));
			}
			catch (RuntimeException ex) {
				faults.add(ex);
				// The reply must be identical on all servers, so it contains no details
				// of the exception.
				replies.add(ExactlyOnce.reject(draft, command,
						RejectedException.of(Failure.Code.INTERNAL, command.getOperationCase().name())));
			}
		}
		return new Applied(draft.toState(), replies, faults, draft.endedSessions);
	}

	/**
	 * The result of applying a batch of commands.
	 *
	 * @param state the state after the last command
	 * @param replies one reply per command, in order
	 * @param faults the exceptions that caused {@code INTERNAL} replies, which the caller
	 * should log. They indicate bugs in the state machine, so the list is normally empty.
	 * @param endedSessions the HTTP sessions that expired or were evicted, in order
	 */
	public record Applied(ClusterState state, List<Reply> replies, List<RuntimeException> faults,
			List<EndedSession> endedSessions) {

	}

}
