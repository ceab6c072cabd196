package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Applies a command once, however often it is sent. A retry has the session and the
 * number of the first attempt: it changes nothing and gets the first reply, byte for
 * byte, also if that was a failure.
 */
final class ExactlyOnce {

	private ExactlyOnce() {
	}

	static Outcome apply(ClusterState before, Command command) {
		Outcome known = (command.getSession() != 0) ? lookUp(before, command) : null;
		if (known != null) {
			return known;
		}
		try {
			Draft draft = new Draft(before);
			Reply reply = Operations.apply(draft, command).setRevision(draft.revision).build();
			return finish(before, draft, command, reply);
		}
		catch (RefusedException ex) {
			return refuse(before, command, ex);
		}
	}

	/** Changes nothing but the session, which keeps the reply. */
	static Outcome refuse(ClusterState before, Command command, RefusedException refusal) {
		Draft draft = new Draft(before);
		draft.needsSpace = refusal.failure().hasFound();
		try {
			return finish(before, draft, command, reply(before, refusal));
		}
		catch (RefusedException ex) {
			return finish(before, new Draft(before), command, reply(before, ex));
		}
	}

	/** Returns the outcome of a command that must not be applied, or null. */
	private static @Nullable Outcome lookUp(ClusterState before, Command command) {
		Session session = before.sessions.get(command.getSession());
		if (session == null) {
			return refused(before, RefusedException.of(Failure.Code.SESSION_NOT_FOUND,
					Long.toString(command.getSession()), "session " + command.getSession() + " not found"));
		}
		long number = command.getNumber();
		if (number < 1 || command.getAcknowledgedBelow() > number) {
			return refused(before, RefusedException.invalid(Long.toString(number), "request number " + number
					+ ": numbers count from 1 and are not acknowledged before they are answered"));
		}
		if (number < session.acknowledgedBelow()) {
			return refused(before,
					RefusedException.of(Failure.Code.RESULT_FORGOTTEN, Long.toString(number), "request number " + number
							+ ": all below " + session.acknowledgedBelow() + " were acknowledged and are forgotten"));
		}
		Reply first = session.reply(number);
		int limit = before.limits().getMaxSessionWindow();
		if (first == null && session.size() < limit) {
			return null;
		}
		Session left = session.acknowledge(command.getAcknowledgedBelow());
		if (first == null && left.size() < limit) {
			return null;
		}
		ClusterState after = before;
		if (left.acknowledgedBelow() != session.acknowledgedBelow()) {
			Draft draft = new Draft(before);
			draft.replace(command.getSession(), session, left);
			after = draft.toState();
		}
		return (first != null) ? new Outcome(after, first)
				: refused(after,
						RefusedException.aboveLimit(Failure.Code.WINDOW_FULL, Long.toString(command.getSession()),
								"session holds %s unacknowledged results", left.size(), limit,
								DefaultLimits.MAX_PENDING));
	}

	/** Keeps the reply in the session, unless that has ended, and checks the space. */
	private static Outcome finish(ClusterState before, Draft draft, Command command, Reply reply) {
		Session session = (command.getSession() != 0) ? draft.sessions.get(command.getSession()) : null;
		if (session != null) {
			draft.replace(command.getSession(), session,
					session.acknowledge(command.getAcknowledgedBelow()).remember(command.getNumber(), reply));
		}
		long limit = draft.limits.getMaxStoreBytes();
		long bytes = draft.storeBytes();
		if (draft.needsSpace && bytes > limit && bytes > before.storeBytes()) {
			throw RefusedException.storeFull(draft.formatLevel, bytes, limit);
		}
		return new Outcome(draft.toState(), reply);
	}

	private static Outcome refused(ClusterState state, RefusedException refusal) {
		return new Outcome(state, reply(state, refusal));
	}

	private static Reply reply(ClusterState state, RefusedException refusal) {
		return Reply.newBuilder().setRevision(state.revision()).setFailure(refusal.failure()).build();
	}

	/** The result of one command. */
	record Outcome(ClusterState state, Reply reply) {

	}

}
