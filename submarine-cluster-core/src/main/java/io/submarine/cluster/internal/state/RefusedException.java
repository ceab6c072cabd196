package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Part;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command that changes nothing, and becomes its reply. It never leaves this
 * package. It has no stack trace, because a refusal is an ordinary result. Sessions keep
 * the reply, so it has codes and numbers, and no sentence.
 */
final class RefusedException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/** The length of the longest valid key: a malformed one must not fill the store. */
	private static final int MAX_QUOTED = 512;

	private final transient Failure failure;

	private RefusedException(Failure.Builder failure) {
		super(failure.getCode().name(), null, false, false);
		this.failure = failure.build();
	}

	Failure failure() {
		return this.failure;
	}

	/** Names the part of a transaction that was refused. */
	RefusedException in(Part part, int number) {
		return new RefusedException(this.failure.toBuilder().setPart(part).setPartNumber(number));
	}

	static RefusedException of(Code code, String subject) {
		return of(code, Rule.NO_RULE, subject, 0, 0);
	}

	static RefusedException of(Code code, Rule rule, String subject, long actual, long limit) {
		return new RefusedException(failure(code, subject).setRule(rule).setActual(actual).setBound(limit));
	}

	static RefusedException invalid(Rule rule, String subject) {
		return invalid(rule, subject, 0, 0);
	}

	static RefusedException invalid(Rule rule, String subject, long actual, long limit) {
		return of(Code.INVALID, rule, subject, actual, limit);
	}

	static RefusedException tooLarge(Rule rule, String subject, long actual, long limit) {
		return of(Code.TOO_LARGE, rule, subject, actual, limit);
	}

	static RefusedException notOwner(Rule rule, String subject) {
		return of(Code.NOT_OWNER, rule, subject, 0, 0);
	}

	static RefusedException unsupported(String what) {
		return of(Code.UNSUPPORTED, what);
	}

	static RefusedException leaseNotFound(long id) {
		return of(Code.LEASE_NOT_FOUND, Long.toString(id));
	}

	static RefusedException conditionFailed(String key, long expected, @Nullable Entry found) {
		Failure.Builder failure = failure(Code.CONDITION_FAILED, key).setBound(expected);
		return new RefusedException((found != null) ? failure.setFound(found) : failure);
	}

	/** Shortens a subject, between two characters. */
	private static String quoted(String text) {
		if (text.length() <= MAX_QUOTED) {
			return text;
		}
		int end = Character.isHighSurrogate(text.charAt(MAX_QUOTED - 1)) ? MAX_QUOTED - 1 : MAX_QUOTED;
		return text.substring(0, end) + "...";
	}

	private static Failure.Builder failure(Code code, String subject) {
		return Failure.newBuilder().setCode(code).setSubject(quoted(subject));
	}

}
