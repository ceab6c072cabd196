package io.submarine.cluster.internal.server.write;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongPredicate;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commands of a session in order when the server refuses one of them. The
 * client has sent later commands in the same flow by then. If the server took those, they
 * would overtake the refused one. So it refuses the rest of the flow, in any term and
 * however late a command arrives. The client then sends all of them again, in order, in
 * its next flow.
 * <p>
 * Callers choose the numbers of sessions, also of those that never end because they never
 * existed. So the number of flows is limited, and the oldest refusal is forgotten first.
 * <p>
 * Guarded by the lock of {@link GroupCommit}.
 */
final class RefusedFlows {

	private static final int MIN_CLEANUP_SIZE = 64;

	/** About 2 % of the heap, and far more than the connections that it can serve. */
	private static final long MAX_SIZE = Runtime.getRuntime().maxMemory() / 8192;

	private static final Refusal EARLIER_REFUSED = RequestRefusals
		.noQuorum("an earlier change of the same caller was refused");

	private final LongPredicate sessionEnded;

	/** For each session the latest flow of which a command was refused. */
	private final Map<Sender, RefusedFlow> flows = new LinkedHashMap<>();

	private final long maxSize;

	/** Above this size, sessions that have ended are removed. */
	private int cleanupSize = MIN_CLEANUP_SIZE;

	RefusedFlows(LongPredicate sessionEnded) {
		this(sessionEnded, MAX_SIZE);
	}

	RefusedFlows(LongPredicate sessionEnded, long maxSize) {
		this.sessionEnded = sessionEnded;
		this.maxSize = maxSize;
	}

	void add(PendingCommand command, Refusal refusal) {
		if (command.flow() != 0 && !contains(command)) {
			Sender sender = Sender.of(command);
			this.flows.remove(sender);
			this.flows.put(sender, new RefusedFlow(command.flow(), forLaterCommands(refusal)));
			if (this.flows.size() > this.cleanupSize) {
				this.flows.keySet().removeIf((each) -> this.sessionEnded.test(each.session()));
				this.cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * this.flows.size());
			}
			if (this.flows.size() > this.maxSize) {
				this.flows.remove(this.flows.keySet().iterator().next());
			}
		}
	}

	/**
	 * The refusal of the commands behind a refused one. They are certainly not applied,
	 * even if the outcome of the first is unknown, and this server may lead by the time
	 * they arrive.
	 */
	static Refusal forLaterCommands(Refusal refusal) {
		return switch (refusal.getCode()) {
			case NO_QUORUM, UNAVAILABLE -> refusal;
			default -> EARLIER_REFUSED;
		};
	}

	/** Why a command is refused because of its flow; {@code null} if it may be taken. */
	@Nullable Refusal refusal(PendingCommand command) {
		if (command.flow() == 0 || this.flows.isEmpty()) {
			return null;
		}
		RefusedFlow refused = this.flows.get(Sender.of(command));
		return (refused != null && command.flow() <= refused.number()) ? refused.refusal() : null;
	}

	boolean contains(PendingCommand command) {
		return refusal(command) != null;
	}

	int size() {
		return this.flows.size();
	}

	/** With the owner, so that no caller ends the flows of another's session. */
	private record Sender(long session, long owner) {

		static Sender of(PendingCommand command) {
			return new Sender(command.command().getSession(), command.command().getOwner());
		}

	}

	private record RefusedFlow(long number, Refusal refusal) {

	}

}
