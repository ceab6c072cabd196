package io.submarine.cluster.internal.server.write;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the order of a session's commands when the server rejects one of them. A
 * client pipelines its commands in a numbered sequence called a <em>flow</em>, so it may
 * already have sent later commands when one is rejected. If the server accepted those
 * commands, they would overtake the rejected one. The server therefore rejects the rest
 * of the flow, in any term and no matter how late a command arrives. The client then
 * resends all of these commands in order in a new flow.
 * <p>
 * Accepting a command also ends the earlier flows of its session. A connection that the
 * client has closed can still deliver their commands, which would otherwise overwrite
 * newer writes.
 * <p>
 * Callers can send arbitrary session IDs, including IDs of sessions that never existed
 * and therefore never expire. To bound memory use, the number of tracked flows is
 * limited, and the oldest rejection is evicted first.
 * <p>
 * This class is guarded by the lock of {@link GroupCommit}.
 */
final class RejectedFlows {

	private static final int MIN_CLEANUP_SIZE = 64;

	/**
	 * The maximum number of tracked flows. That many flows use about 2% of the heap, and
	 * far exceed the number of connections that a server with this heap can handle.
	 */
	private static final long MAX_SIZE = Runtime.getRuntime().maxMemory() / 8192;

	private static final Refusal EARLIER_REJECTED = RequestRefusals
		.noQuorum("the write was rejected to preserve ordering, because an earlier write from the same "
				+ "caller was rejected");

	private static final Refusal SUPERSEDED = RequestRefusals
		.noQuorum("the write was rejected to preserve ordering, because it arrived after a newer write from the "
				+ "same caller");

	private final LongPredicate sessionEnded;

	/**
	 * The most recent flow of each session that has been rejected, ordered from the
	 * oldest rejection to the newest.
	 */
	private final SequencedMap<Sender, RejectedFlow> flows = new LinkedHashMap<>();

	private final long maxSize;

	/**
	 * The map size above which the flows of expired or closed sessions are removed.
	 */
	private int cleanupSize = MIN_CLEANUP_SIZE;

	RejectedFlows(LongPredicate sessionEnded) {
		this(sessionEnded, MAX_SIZE);
	}

	RejectedFlows(LongPredicate sessionEnded, long maxSize) {
		this.sessionEnded = sessionEnded;
		this.maxSize = maxSize;
	}

	void add(PendingCommand command, Refusal refusal) {
		rejectUpTo(command.flow(), command, forLaterCommands(refusal));
	}

	/**
	 * Rejects the flows that precede the flow of an accepted command.
	 */
	void accepted(PendingCommand command) {
		rejectUpTo(command.flow() - 1, command, SUPERSEDED);
	}

	private void rejectUpTo(long flow, PendingCommand command, Refusal refusal) {
		if (flow <= 0) {
			return;
		}
		Sender sender = Sender.of(command);
		RejectedFlow known = this.flows.get(sender);
		if (known == null || known.number() < flow) {
			this.flows.remove(sender);
			this.flows.put(sender, new RejectedFlow(flow, refusal));
			if (this.flows.size() > this.cleanupSize) {
				this.flows.keySet().removeIf((each) -> this.sessionEnded.test(each.session()));
				this.cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * this.flows.size());
			}
			if (this.flows.size() > this.maxSize) {
				this.flows.pollFirstEntry();
			}
		}
	}

	/**
	 * Returns the rejection for the commands that follow a rejected command in the same
	 * flow. The original rejection cannot always be reused, because the later commands
	 * are definitely not applied even if the outcome of the first command is unknown, and
	 * because this server may have become the leader by the time they arrive.
	 */
	static Refusal forLaterCommands(Refusal refusal) {
		return switch (refusal.getCode()) {
			case NO_QUORUM, UNAVAILABLE -> refusal;
			default -> EARLIER_REJECTED;
		};
	}

	/**
	 * Returns the rejection for a command whose flow has already been rejected, or
	 * {@code null} if the command may be accepted.
	 */
	@Nullable Refusal refusal(PendingCommand command) {
		if (command.flow() == 0 || this.flows.isEmpty()) {
			return null;
		}
		RejectedFlow refused = this.flows.get(Sender.of(command));
		return (refused != null && command.flow() <= refused.number()) ? refused.refusal() : null;
	}

	boolean contains(PendingCommand command) {
		return refusal(command) != null;
	}

	int size() {
		return this.flows.size();
	}

	/**
	 * Identifies the sender of a flow. The key includes the secret owner ID, so that a
	 * caller cannot cause the flows of another client's session to be rejected.
	 */
	private record Sender(long session, long owner) {

		static Sender of(PendingCommand command) {
			return new Sender(command.command().getSession(), command.command().getOwner());
		}

	}

	private record RejectedFlow(long number, Refusal refusal) {

	}

}
