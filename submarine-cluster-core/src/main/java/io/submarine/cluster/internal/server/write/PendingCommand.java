package io.submarine.cluster.internal.server.write;

import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A command that is waiting to be applied. The outcome is reported exactly once, through
 * callbacks that must not block.
 *
 * @param command the command to apply
 * @param term the term in which the caller believes this server to be the leader, or 0 to
 * accept any term
 * @param flow the number of the caller's flow, which is a sequence of commands that must
 * stay in order, or 0 if order does not matter
 * @param deadlineNanos the time at which the caller stops waiting, in terms of
 * {@link System#nanoTime}
 * @param onApplied receives the reply after the command has been committed and applied
 * @param onRefused receives the reason if the command is rejected. A rejected command was
 * not applied, unless the code is {@code OUTCOME_UNKNOWN}, in which case it may have been
 * applied or may still be applied.
 * @param screen the screen that the command has yet to pass, if any
 */
public record PendingCommand(Command command, long term, long flow, long deadlineNanos, Consumer<Reply> onApplied,
		Consumer<Refusal> onRefused, @Nullable Screen screen) {

	private static final Logger logger = Loggers.get(PendingCommand.class);

	public PendingCommand(Command command, long term, long flow, long deadlineNanos, Consumer<Reply> onApplied,
			Consumer<Refusal> onRefused) {
		this(command, term, flow, deadlineNanos, onApplied, onRefused, null);
	}

	boolean needsScreening(long bytesAhead) {
		return this.screen != null && this.screen.wants(this.command, bytesAhead);
	}

	PendingCommand screenedAs(Command screened) {
		return new PendingCommand(screened, this.term, this.flow, this.deadlineNanos, this.onApplied, this.onRefused);
	}

	int bytes() {
		return this.command.getSerializedSize();
	}

	/**
	 * Returns whether the leader may drop this command because its deadline has passed.
	 * <p>
	 * A command that belongs to a flow is never dropped. The client may have sent another
	 * attempt of the same write, which has a later deadline on the leader and would be
	 * applied after the rest of the flow. Ending the flow would also preserve the order,
	 * but a slow leader would then reject most of its queue before each log entry.
	 */
	boolean mayBeDropped(long nowNanos) {
		return this.flow == 0 && this.deadlineNanos - nowNanos < 0;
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
			logger.error("Failed to deliver the result of a write command to its caller", ex);
		}
	}

}
