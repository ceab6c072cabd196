package io.submarine.cluster.internal.state;

import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Reply;

/**
 * Applies the commands of the log to the state of the cluster. The same state and batch
 * give the same result on every server.
 */
public final class ClusterStateMachine {

	private ClusterStateMachine() {
	}

	/**
	 * Applies a batch in order. Each command is applied as a whole or not at all, and
	 * fails no other. Throws nothing but an {@link Error}.
	 * @param state the state before
	 * @param batch the batch, parsed from the bytes in the log: the object that was
	 * written there may differ from it where a text was not valid Unicode
	 * @return the state after, and one reply per command
	 */
	public static Applied apply(ClusterState state, CommandBatch batch) {
		Draft draft = new Draft(state);
		draft.timeMillis = Math.max(draft.timeMillis, batch.getTimeMillis());
		draft.wallOffsetMillis = batch.getWallOffsetMillis();
		List<Reply> replies = new ArrayList<>(batch.getCommandsCount());
		List<RuntimeException> faults = new ArrayList<>(0);
		for (Command command : batch.getCommandsList()) {
			// What the old limits drop must not stay because it came in this batch.
			if (command.hasConfigure()) {
				draft.updateFeed();
			}
			draft.begin(command.getOwner());
			try {
				replies.add(ExactlyOnce.apply(draft, command));
			}
			catch (RuntimeException ex) {
				faults.add(ex);
				// The reply must be the same on all servers: it says nothing of the
				// exception.
				replies.add(ExactlyOnce.refuse(draft, command,
						RefusedException.of(Failure.Code.INTERNAL, command.getOperationCase().name())));
			}
		}
		return new Applied(draft.toState(), replies, faults);
	}

	/**
	 * The result of a batch.
	 *
	 * @param state the state after the last command
	 * @param replies one per command, in order
	 * @param faults the causes of {@code INTERNAL} replies, to be logged: faults of this
	 * code, normally none
	 */
	public record Applied(ClusterState state, List<Reply> replies, List<RuntimeException> faults) {

	}

}
