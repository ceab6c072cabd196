package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Rule;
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
			draft.endFeedBatch();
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
		if (refusal.failure().hasFound()) {
			draft.needSpaceForCopy(refusal.failure().getFound());
		}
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
			return reply(draft,
					RefusedException.of(Failure.Code.SESSION_NOT_FOUND, Long.toString(command.getSession())));
		}
		if (!Ownership.owns(draft, command.getSession())) {
			return reply(draft, RefusedException.notOwner(Rule.OWN_SESSION, Long.toString(command.getSession())));
		}
		long number = command.getNumber();
		if (number < 1 || command.getAcknowledgedBelow() > number) {
			return reply(draft, RefusedException.invalid(Rule.REQUEST_NUMBER_RANGE, Long.toString(number)));
		}
		if (number < session.acknowledgedBelow()) {
			return reply(draft, RefusedException.of(Failure.Code.RESULT_FORGOTTEN, Rule.NO_RULE, Long.toString(number),
					0, session.acknowledgedBelow()));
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
		return (first != null) ? first : reply(draft, RefusedException.of(Failure.Code.WINDOW_FULL, Rule.NO_RULE,
				Long.toString(command.getSession()), left.size(), limit));
	}

	/** Keeps the reply in the session, unless that has ended, and checks the space. */
	private static Reply finish(Draft draft, long bytesBefore, Command command, Reply reply) {
		Session session = (command.getSession() != 0) ? draft.session(command.getSession()) : null;
		if (session != null) {
			draft.replace(command.getSession(), session,
					session.acknowledge(command.getAcknowledgedBelow()).remember(command.getNumber(), reply));
		}
		Capacity.checkStore(draft, bytesBefore);
		return reply;
	}

	private static Reply reply(Draft draft, RefusedException refusal) {
		return Reply.newBuilder().setRevision(draft.revision).setFailure(refusal.failure()).build();
	}

}
