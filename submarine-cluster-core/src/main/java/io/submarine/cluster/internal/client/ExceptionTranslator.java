package io.submarine.cluster.internal.client;

import java.time.Duration;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.internal.protocol.Failure;
import io.submarine.cluster.internal.protocol.FailureText;
import io.submarine.cluster.internal.protocol.Refusal;
import org.jspecify.annotations.Nullable;

/** Turns the answers of servers into the exceptions that users see. */
final class ExceptionTranslator {

	private ExceptionTranslator() {
	}

	/** The state machine rejected a command. */
	static ClusterException ofCommand(String what, Failure failure, @Nullable RequestId id) {
		String message = "%s not applied: %s".formatted(what, FailureText.of(failure));
		return switch (failure.getCode()) {
			case CONDITION_FAILED -> conditionFailed(message, failure);
			case TOO_LARGE -> new NotAppliedException(Reason.LIMIT_EXCEEDED, message, null);
			case STORE_FULL -> new NotAppliedException(Reason.STORE_FULL, message, null);
			case LEASE_NOT_FOUND -> new NotAppliedException(Reason.LEASE_NOT_FOUND, message, null);
			case TARGET_NOT_FOUND -> new NotAppliedException(Reason.MEMBER_NOT_FOUND, message, null);
			case WINDOW_FULL -> new NotAppliedException(Reason.QUEUE_FULL, message, null);
			case INTERNAL -> new NotAppliedException(Reason.APPLY_FAILED, message, null);
			case SESSION_NOT_FOUND, RESULT_FORGOTTEN -> new OutcomeUnknownException(
					"%s may have been applied: %s".formatted(what, FailureText.of(failure)), id, null);
			case UNSPECIFIED, INVALID, RESERVED_KEY, NOT_OWNER, UNSUPPORTED, UNRECOGNIZED ->
				new NotAppliedException(Reason.INVALID_REQUEST, message, null);
		};
	}

	/** The state machine rejected a query. */
	static ClusterException ofQuery(String what, Failure failure) {
		return switch (failure.getCode()) {
			case INVALID, RESERVED_KEY, UNSUPPORTED -> new NotAppliedException(Reason.INVALID_REQUEST,
					"%s rejected: %s".formatted(what, FailureText.of(failure)), null);
			default -> new ReadFailedException("%s failed: %s".formatted(what, FailureText.of(failure)), null);
		};
	}

	private static ConditionFailedException conditionFailed(String message, Failure failure) {
		byte[] value = failure.hasFound() ? failure.getFound().getValue().toByteArray() : null;
		return new ConditionFailedException(message, failure.getSubject(), failure.getFound().getVersion(),
				(value != null) ? (type) -> value : null);
	}

	/** The leader rejected a write, and no attempt is in doubt. */
	static ClusterException ofRefusal(String what, Refusal refusal) {
		return rejected("%s not applied: %s".formatted(what, describe(refusal)), refusal, null);
	}

	/** No leader accepted a write within its time limit, and no attempt is in doubt. */
	static ClusterException notAccepted(String what, String limit, @Nullable Refusal refusal,
			@Nullable Throwable cause) {
		String message = "%s not applied within %s: ".formatted(what, limit);
		if (refusal != null) {
			return rejected(message + describe(refusal), refusal, cause);
		}
		return new NotAppliedException(Reason.NO_QUORUM,
				message + ((cause != null) ? cause.getMessage() : "no leader was found"), cause);
	}

	private static ClusterException rejected(String message, Refusal refusal, @Nullable Throwable cause) {
		return switch (refusal.getCode()) {
			case QUEUE_FULL -> new NotAppliedException(Reason.QUEUE_FULL, message, cause);
			case UNAVAILABLE -> new NotAppliedException(Reason.SERVER_UNAVAILABLE, message, cause);
			case INVALID -> new NotAppliedException(Reason.INVALID_REQUEST, message, cause);
			default -> new NotAppliedException(Reason.NO_QUORUM, message, cause);
		};
	}

	/** A write was not sent, because there is no quorum. */
	static NotAppliedException noQuorum(String what, String loss) {
		return new NotAppliedException(Reason.NO_QUORUM, "%s not applied: %s".formatted(what, loss), null);
	}

	/** A leader may have received the write, and its outcome is not known. */
	static OutcomeUnknownException unknown(String what, String why, @Nullable RequestId id, @Nullable Throwable cause) {
		return new OutcomeUnknownException("%s may be applied, now or later: %s%s".formatted(what, why,
				(id != null) ? " (request %s)".formatted(id) : ""), id, cause);
	}

	static String describe(Refusal refusal) {
		return refusal.getMessage().isEmpty() ? refusal.getCode().toString()
				: "%s: %s".formatted(refusal.getCode(), refusal.getMessage());
	}

	/** In the largest unit that is exact, as {@code 250 ms} or {@code 5 s}. */
	static String describe(Duration duration) {
		return (duration.toMillis() % 1_000 == 0) ? duration.toSeconds() + " s" : duration.toMillis() + " ms";
	}

}
