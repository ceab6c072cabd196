package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.Failure.Code;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command that changes nothing, and becomes its reply. It never leaves this
 * package. It has no stack trace, because a refusal is an ordinary result.
 * <p>
 * A message follows the operation's name, as in {@code put 'notes/7' not applied: value
 * has 70112 bytes, limit 65536 (property)}. Sessions keep the messages, so they are part
 * of the replicated state: they depend on nothing but the command and the state, and
 * change only with the format level.
 */
final class RefusedException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/** The length of the longest valid key: a malformed one must not fill the store. */
	private static final int MAX_QUOTED = 512;

	private final transient Failure failure;

	private RefusedException(Failure.Builder failure) {
		super(failure.getMessage(), null, false, false);
		this.failure = failure.build();
	}

	Failure failure() {
		return this.failure;
	}

	/** Adds the part of the command that was refused, in front of the message. */
	RefusedException in(String part) {
		return new RefusedException(this.failure.toBuilder().setMessage(part + this.failure.getMessage()));
	}

	static RefusedException of(Code code, String subject, String message) {
		return new RefusedException(failure(code, subject, message));
	}

	static RefusedException invalid(String subject, String message) {
		return of(Code.INVALID, subject, message);
	}

	static RefusedException unsupported(String what) {
		return of(Code.UNSUPPORTED, what, "this server does not know the " + what + ", a newer one wrote it");
	}

	static RefusedException leaseNotFound(long id) {
		return of(Code.LEASE_NOT_FOUND, Long.toString(id), "lease " + id
				+ " not found: it has ended with all its entries, or never existed. Continue with a new lease");
	}

	static RefusedException tooLarge(String subject, String what, long actual, long limit, String property) {
		return aboveLimit(Code.TOO_LARGE, subject, what, actual, limit, property);
	}

	static RefusedException aboveLimit(Code code, String subject, String what, long actual, long limit,
			String property) {
		String where = property.isEmpty() ? "" : " (" + property + ")";
		return new RefusedException(
				failure(code, subject, what.formatted(actual) + ", limit " + limit + where).setActual(actual)
					.setBound(limit)
					.setProperty(property));
	}

	static RefusedException storeFull(long actual, long limit) {
		Failure full = aboveLimit(Code.STORE_FULL, "store", "the store would take %s bytes of memory", actual, limit,
				DefaultLimits.MAX_STORE)
			.failure();
		return new RefusedException(full.toBuilder()
			.setMessage(full.getMessage()
					+ ": delete what is not needed, or raise the limit, and the heap with it, on every server"));
	}

	static RefusedException conditionFailed(String key, long expected, @Nullable Entry found) {
		Failure.Builder failure = failure(Code.CONDITION_FAILED, key, "expected version " + expected + ", found "
				+ ((found != null) ? Long.toString(found.getVersion()) : "no entry"));
		return new RefusedException((found != null) ? failure.setFound(found) : failure);
	}

	/** Shortens a text for use in messages, between two characters. */
	static String quoted(String text) {
		if (text.length() <= MAX_QUOTED) {
			return text;
		}
		int end = Character.isHighSurrogate(text.charAt(MAX_QUOTED - 1)) ? MAX_QUOTED - 1 : MAX_QUOTED;
		return text.substring(0, end) + "...";
	}

	private static Failure.Builder failure(Code code, String subject, String message) {
		return Failure.newBuilder().setCode(code).setSubject(quoted(subject)).setMessage(message);
	}

}
