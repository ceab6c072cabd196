package io.submarine.cluster.internal.server.write;

import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that waits to be applied. Its outcome is reported once, on a thread that must
 * not block.
 *
 * @param command the command
 * @param term the term in which the caller takes this server for the leader; 0 for any
 * @param flow the caller's flow, within which commands stay in order; 0 for no order
 * @param deadlineNanos until when the caller waits, by {@link System#nanoTime}
 * @param onApplied receives the reply when the command was committed and applied
 * @param onRefused receives the reason when the command was not applied or, if the code
 * is {@code OUTCOME_UNKNOWN}, may be applied
 */
public record PendingCommand(Command command, long term, long flow, long deadlineNanos, Consumer<Reply> onApplied,
		Consumer<Refusal> onRefused) {

	private static final Logger logger = LoggerFactory.getLogger(PendingCommand.class);

	int bytes() {
		return this.command.getSerializedSize();
	}

	void complete(Reply reply) {
		report(this.onApplied, reply);
	}

	void refuse(Refusal refusal) {
		report(this.onRefused, refusal);
	}

	private static <T> void report(Consumer<T> receiver, T outcome) {
		try {
			receiver.accept(outcome);
		}
		catch (RuntimeException ex) {
			logger.error("The outcome of a command could not be reported to its caller", ex);
		}
	}

}
