package io.submarine.cluster.internal.server.liveness;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * Proposes commands that originate on the leader itself, such as lease expirations, to
 * the Raft log.
 */
@FunctionalInterface
public interface CommandLog {

	Logger logger = Loggers.get(CommandLog.class);

	/**
	 * Proposes a command.
	 * @param applied called when the command has been applied
	 * @param failed called when the command was not applied or its outcome is unknown
	 */
	void propose(Command command, Runnable applied, Runnable failed);

	/**
	 * Like {@link #propose}, but logs any exception and reports it through the
	 * {@code failed} callback instead of throwing it.
	 */
	default void tryPropose(Command.Builder command, Runnable applied, Runnable failed) {
		try {
			propose(command.build(), applied, failed);
		}
		catch (RuntimeException ex) {
			logger.error(
					"The Raft leader failed to propose the internal command {}. The command will be retried later.",
					command.getOperationCase(), ex);
			failed.run();
		}
	}

}
