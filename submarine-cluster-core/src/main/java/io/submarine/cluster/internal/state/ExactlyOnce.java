package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a command is applied only once, no matter how often it is sent. A retry
 * carries the same session ID and request number as the first attempt. The retry does not
 * change any data and receives the cached reply of the first attempt, byte for byte, even
 * if that reply was a failure.
 */
final class ExactlyOnce {

	private ExactlyOnce() {
	}

	/**
	 * Applies a command to the draft, unless the command is a retry. The caller must
	 * already have called {@link Draft#begin} for this command.
	 */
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
		catch (RejectedException ex) {
			return reject(draft, command, ex);
		}
	}

	/**
	 * Rolls back a rejected command and returns its failure reply. Only the session
	 * changes, because it caches that reply for retries, apart from the counter of a
	 * quota that has rejected the command.
	 */
	static Reply reject(Draft draft, Command command, RejectedException refusal) {
		draft.rollBack();
		long bytesBefore = draft.storeBytes();
		if (refusal.failure().getRule() == Rule.QUOTA_SIZE) {
			draft.transients = draft.transients.count(Quota.valueOf(refusal.failure().getSubject()), 0, 1);
		}
		if (refusal.failure().hasFound()) {
			draft.needSpaceForCopy(refusal.failure().getFound());
		}
		try {
			return finish(draft, bytesBefore, command, reply(draft, refusal));
		}
		catch (RejectedException ex) {
			draft.rollBack();
			return finish(draft, bytesBefore, command, reply(draft, ex));
		}
	}

	/**
	 * Checks the command against its session. Returns the cached reply if the command is
	 * a retry, a failure reply if the session cannot accept the command, or {@code null}
	 * if the command should be applied.
	 */
	private static @Nullable Reply lookUp(Draft draft, Command command) {
		Session session = draft.sessions.get(command.getSession());
		if (session == null) {
			return reply(draft,
					RejectedException.of(Failure.Code.SESSION_NOT_FOUND, Long.toString(command.getSession())));
		}
		if (!Ownership.owns(draft, command.getSession())) {
			return reply(draft, RejectedException.notOwner(Rule.OWN_SESSION, Long.toString(command.getSession())));
		}
		long number = command.getNumber();
		if (number < 1 || command.getAcknowledgedBelow() > number) {
			return reply(draft, RejectedException.invalid(Rule.REQUEST_NUMBER_RANGE, Long.toString(number)));
		}
		if (number < session.acknowledgedBelow()) {
			return reply(draft, RejectedException.of(Failure.Code.RESULT_FORGOTTEN, Rule.NO_RULE, Long.toString(number),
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
		return (first != null) ? first : reply(draft, RejectedException.of(Failure.Code.WINDOW_FULL, Rule.NO_RULE,
				Long.toString(command.getSession()), left.size(), limit));
	}

	/**
	 * Caches the reply in the command's session, if that session still exists, and then
	 * checks the store size limit.
	 */
	private static Reply finish(Draft draft, long bytesBefore, Command command, Reply reply) {
		Session session = (command.getSession() != 0) ? draft.sessions.get(command.getSession()) : null;
		if (session != null) {
			draft.replace(command.getSession(), session,
					session.acknowledge(command.getAcknowledgedBelow()).remember(command.getNumber(), reply));
		}
		Capacity.checkStore(draft, bytesBefore);
		return reply;
	}

	private static Reply reply(Draft draft, RejectedException refusal) {
		return Reply.newBuilder().setRevision(draft.revision).setFailure(refusal.failure()).build();
	}

}
