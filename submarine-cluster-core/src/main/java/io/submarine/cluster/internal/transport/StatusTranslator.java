package io.submarine.cluster.internal.transport;

import io.grpc.Status;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.security.AuthenticationException;
import io.submarine.cluster.internal.transport.guard.EarlierRelease;
import org.jspecify.annotations.Nullable;

/**
 * Translates the gRPC status of a failed call into an exception or a message.
 */
public final class StatusTranslator {

	private StatusTranslator() {
	}

	/**
	 * Creates the exception for a failed client request.
	 * @param sent whether the request may have reached the server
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

	/**
	 * Returns whether the status means that the server rejected the call before reading
	 * any message, so that the request was definitely not processed.
	 */
	private static boolean isRefusal(Status status) {
		return switch (status.getCode()) {
			case FAILED_PRECONDITION, UNAUTHENTICATED, PERMISSION_DENIED, UNIMPLEMENTED -> true;
			default -> false;
		};
	}

	/**
	 * Describes a failed call for use in a log message or an exception.
	 * @param address the address of the server
	 * @param status the status of the call
	 * @return a single line that contains the address and the reason
	 */
	public static String describe(ServerAddress address, Status status) {
		Throwable cause = status.getCause();
		String description = EarlierRelease.explain(status).getDescription();
		String first = (description != null) ? description.lines().findFirst().orElse("") : "";
		if (cause != null && cause.getMessage() != null) {
			first = first.isEmpty() ? cause.getMessage() : first + ": " + cause.getMessage();
		}
		return "%s: %s".formatted(address, first.isEmpty() ? status.getCode() : first);
	}

	/**
	 * Describes a failure that is caused by a configuration mismatch between the two
	 * sides, such as different secrets or cluster names.
	 * @return the description, or {@code null} for any other failure, such as a server
	 * that is down
	 */
	public static @Nullable String refusal(ServerAddress address, Status status) {
		LinkException failure = link(address, status, false);
		return failure.refused() ? failure.getMessage() : null;
	}

}
