package io.submarine.cluster.internal.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Cancel;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Query;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.read.StateReader;
import io.submarine.cluster.internal.server.write.Screen;
import io.submarine.cluster.internal.state.DryRun;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the data of writes that exceed a limit out of the log, which would otherwise grow
 * as fast as callers can retry. This class is thread-safe.
 * <p>
 * Such a write is replaced by a {@link Cancel} command that carries its failure, and is
 * not simply refused. The session thus stores the outcome, so an attempt that is applied
 * earlier keeps its result, and a later attempt cannot overtake newer writes.
 *
 * @param replica the applied state
 * @param reader the reader that confirms that the state is current
 * @param clock the clock of the deadlines
 */
record LimitScreen(Replica replica, StateReader reader, Clock clock) implements Screen {

	/** All writes wait for the read. After this time, the state machine decides. */
	private static final long READ_NANOS = Duration.ofSeconds(1).toNanos();

	private static final Logger logger = Loggers.get(LimitScreen.class);

	@Override
	public boolean wants(Command command, long bytesAhead) {
		return DryRun.isNearLimit(this.replica.state(), command, bytesAhead);
	}

	@Override
	public void check(List<Command> commands, Consumer<List<Command>> done) {
		List<Command> expected = screened(commands);
		if (expected.equals(commands.subList(0, expected.size()))) {
			done.accept(expected);
			return;
		}
		// Another instance or a newer leader may have made room that this state lacks.
		this.reader.await(Query.Consistency.LINEARIZABLE, 0, null, new PendingRead(this.clock.nanoTime() + READ_NANOS,
				() -> done.accept(screened(commands)), (refusal) -> done.accept(commands)));
	}

	private List<Command> screened(List<Command> commands) {
		try {
			List<Command> screened = new ArrayList<>();
			for (Failure failure : DryRun.failures(this.replica.state(), commands)) {
				screened.add(replaced(commands.get(screened.size()), failure));
			}
			return screened;
		}
		catch (RuntimeException ex) {
			logger.debug("A dry run has failed. The state machine reports the cause when it applies the write.", ex);
			return commands;
		}
	}

	private static Command replaced(Command command, @Nullable Failure failure) {
		return (failure != null) ? command.toBuilder().setCancel(Cancel.newBuilder().setFailure(failure)).build()
				: command;
	}

}
