package io.submarine.cluster.internal.server.liveness;

import io.submarine.cluster.internal.protocol.Command;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the leader's own commands for the Raft log. */
@FunctionalInterface
public interface CommandLog {

	Logger logger = LoggerFactory.getLogger(CommandLog.class);

	/**
	 * Proposes a command.
	 * @param applied called when the command has been applied
	 * @param failed called when the command was not applied, or may not have been
	 */
	void propose(Command command, Runnable applied, Runnable failed);

	/** As {@link #propose}; an exception counts as a failure. */
	default void tryPropose(Command.Builder command, Runnable applied, Runnable failed) {
		try {
			propose(command.build(), applied, failed);
		}
		catch (RuntimeException ex) {
			logger.error("{} could not be proposed, trying again later", command.getOperationCase(), ex);
			failed.run();
		}
	}

}
