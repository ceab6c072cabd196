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

	/** Applies a command to a draft on which it has {@linkplain Draft#begin begun}. */
	static Reply apply(Draft draft, Command command) {
		Reply known = (command.getSession() != 0) ? lookUp(draft, command) : null;
		if (known != null) {
			return known;
		}
		long bytesBefore = draft.storeBytes();
		try {
			Reply reply = Operations.apply(draft, command).setRevision(draft.revision).build();
			draft.endPiece();
			return finish(draft, bytesBefore, command, reply);
		}
		catch (RefusedException ex) {
			return refuse(draft, command, ex);
		}
	}

	/** Undoes a command. Only the session changes, which keeps the reply. */
	static Reply refuse(Draft draft, Command command, RefusedException refusal) {
		draft.rollBack();
		long bytesBefore = draft.storeBytes();
		draft.needsSpace = refusal.failure().hasFound();
		try {
			return finish(draft, bytesBefore, command, reply(draft, refusal));
		}
		catch (RefusedException ex) {
			draft.rollBack();
			return finish(draft, bytesBefore, command, reply(draft, ex));
		}
	}

	/** Returns the reply to a command that must not be applied, or null. */
	private static @Nullable Reply lookUp(Draft draft, Command command) {
		Session session = draft.session(command.getSession());
		if (session == null) {
			return reply(draft, RefusedException.of(Failure.Code.SESSION_NOT_FOUND, Long.toString(command.getSession()),
					"session " + command.getSession() + " not found"));
		}
		long number = command.getNumber();
		if (number < 1 || command.getAcknowledgedBelow() > number) {
			return reply(draft, RefusedException.invalid(Long.toString(number), "request number " + number
					+ ": numbers count from 1 and are not acknowledged before they are answered"));
		}
		if (number < session.acknowledgedBelow()) {
			return reply(draft,
					RefusedException.of(Failure.Code.RESULT_FORGOTTEN, Long.toString(number), "request number " + number
							+ ": all below " + session.acknowledgedBelow() + " were acknowledged and are forgotten"));
		}
		Reply first = session.reply(number);
		int limit = draft.limits.getMaxSessionWindow();
		if (first == null && session.size() < limit) {
			return null;
		}
		Session left = session.acknowledge(command.getAcknowledgedBelow());
		if (first == null && left.size() < limit) {
			return null;
		}
		draft.replace(command.getSession(), session, left);
		return (first != null) ? first
				: reply(draft,
						RefusedException.aboveLimit(Failure.Code.WINDOW_FULL, Long.toString(command.getSession()),
								"session holds %s unacknowledged results", left.size(), limit,
								DefaultLimits.MAX_PENDING));
	}

	/** Keeps the reply in the session, unless that has ended, and checks the space. */
	private static Reply finish(Draft draft, long bytesBefore, Command command, Reply reply) {
		Session session = (command.getSession() != 0) ? draft.session(command.getSession()) : null;
		if (session != null) {
			draft.replace(command.getSession(), session,
					session.acknowledge(command.getAcknowledgedBelow()).remember(command.getNumber(), reply));
		}
		long limit = draft.limits.getMaxStoreBytes();
		long bytes = draft.storeBytes();
		if (draft.needsSpace && bytes > limit && bytes > bytesBefore) {
			throw RefusedException.storeFull(bytes, limit);
		}
		return reply;
	}

	private static Reply reply(Draft draft, RefusedException refusal) {
		return Reply.newBuilder().setRevision(draft.revision).setFailure(refusal.failure()).build();
	}

}
