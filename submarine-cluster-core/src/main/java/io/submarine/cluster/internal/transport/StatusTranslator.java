package io.submarine.cluster.internal.transport;

import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.security.AuthenticationException;
import org.jspecify.annotations.Nullable;

/** Translates gRPC's status of a call into exceptions and messages. */
public final class StatusTranslator {

	private StatusTranslator() {
	}

	/**
	 * Returns the failure of a client's request.
	 * @param sent whether the request may have arrived
	 */
	static LinkException link(ServerAddress address, Status status, boolean sent) {
		for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
			if (cause instanceof AuthenticationException) {
				return LinkException.refused(String.valueOf(cause.getMessage()), cause);
			}
		}
		String message = describe(address, status);
		return isRefusal(status) ? LinkException.refused(message, status.getCause())
				: new LinkException(message, sent, status.getCause());
	}

	/** Whether the server rejected the call before it read a message. */
	private static boolean isRefusal(Status status) {
		return switch (status.getCode()) {
			case FAILED_PRECONDITION, UNAUTHENTICATED, PERMISSION_DENIED, UNIMPLEMENTED -> true;
			default -> false;
		};
	}

	/**
	 * Describes a failure for a log message or an exception.
	 * @param address the address of the server
	 * @param status the status of the call
	 * @return one line of text
	 */
	public static String describe(ServerAddress address, Status status) {
		Throwable cause = status.getCause();
		String description = status.getDescription();
		String first = (description != null) ? description.lines().findFirst().orElse("") : "";
		if (cause != null && cause.getMessage() != null) {
			first = first.isEmpty() ? cause.getMessage() : first + ": " + cause.getMessage();
		}
		return "%s: %s".formatted(address, first.isEmpty() ? status.getCode() : first);
	}

	/**
	 * Describes a failure that the settings of either end cause.
	 * @return {@code null} for other failures, such as a server that is down
	 */
	public static @Nullable String refusal(ServerAddress address, Status status) {
		LinkException failure = link(address, status, false);
		return failure.refused() ? failure.getMessage() : null;
	}

}
