package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Code;
import io.submarine.cluster.internal.protocol.Failure.Part;
import io.submarine.cluster.internal.protocol.Failure.Rule;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a command. The command is rolled back, and the failure in this exception
 * becomes the command's reply. The exception never leaves this package, and has no stack
 * trace because a rejection is a normal outcome.
 * <p>
 * Sessions cache the reply as part of the replicated state, so the failure contains only
 * codes, numbers and a short subject instead of a human-readable message.
 */
final class RejectedException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * The maximum length of the subject of a failure, which equals the maximum length of
	 * a valid key. Longer subjects are truncated, so that cached failures for malformed
	 * keys cannot fill the store.
	 */
	private static final int MAX_QUOTED = 512;

	private final transient Failure failure;

	private RejectedException(Failure.Builder failure) {
		super(failure.getCode().name(), null, false, false);
		this.failure = failure.build();
	}

	Failure failure() {
		return this.failure;
	}

	/**
	 * Returns a copy of this exception that identifies which comparison or operation of a
	 * transaction was rejected.
	 */
	RejectedException in(Part part, int number) {
		return new RejectedException(this.failure.toBuilder().setPart(part).setPartNumber(number));
	}

	static RejectedException of(Code code, String subject) {
		return of(code, Rule.NO_RULE, subject, 0, 0);
	}

	static RejectedException of(Code code, Rule rule, String subject, long actual, long limit) {
		return new RejectedException(failure(code, subject).setRule(rule).setActual(actual).setBound(limit));
	}

	/** Repeats a failure that a command carries, without anything of unbounded size. */
	static RejectedException of(Failure failure) {
		return new RejectedException(
				failure(failure.getCode(), failure.getSubject()).setRuleValue(failure.getRuleValue())
					.setActual(failure.getActual())
					.setBound(failure.getBound())
					.setPartValue(failure.getPartValue())
					.setPartNumber(failure.getPartNumber()));
	}

	static RejectedException invalid(Rule rule, String subject) {
		return invalid(rule, subject, 0, 0);
	}

	static RejectedException invalid(Rule rule, String subject, long actual, long limit) {
		return of(Code.INVALID, rule, subject, actual, limit);
	}

	static RejectedException tooLarge(Rule rule, String subject, long actual, long limit) {
		return of(Code.TOO_LARGE, rule, subject, actual, limit);
	}

	static RejectedException notOwner(Rule rule, String subject) {
		return of(Code.NOT_OWNER, rule, subject, 0, 0);
	}

	static RejectedException unsupported(String what) {
		return of(Code.UNSUPPORTED, what);
	}

	static RejectedException leaseNotFound(long id) {
		return of(Code.LEASE_NOT_FOUND, Long.toString(id));
	}

	static RejectedException conditionFailed(String key, long expected, @Nullable Entry found) {
		Failure.Builder failure = failure(Code.CONDITION_FAILED, key).setBound(expected);
		return new RejectedException((found != null) ? failure.setFound(found) : failure);
	}

	/**
	 * Truncates a subject to {@link #MAX_QUOTED} characters without splitting a surrogate
	 * pair.
	 */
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
