package io.submarine.cluster.internal.server.write;

import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Command;

/**
 * Lets {@link GroupCommit} replace queued commands just before they are proposed. Neither
 * method may block.
 */
public interface Screen {

	/**
	 * Returns whether the command must be checked. This method runs under a lock for each
	 * command, so it must be cheap.
	 * @param bytesAhead the size of the earlier commands in the same log entry
	 */
	boolean wants(Command command, long bytesAhead);

	/**
	 * Checks the first commands of the queue. No log entry is in flight or is proposed
	 * until the callback has been called, which must happen exactly once.
	 * @param done receives the commands to propose in place of the first given commands,
	 * which are at least one
	 */
	void check(List<Command> commands, Consumer<List<Command>> done);

}
