package io.submarine.sample.web;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request is invalid. The request has not changed anything. The REST API
 * responds with status 400.
 */
public final class BadRequestException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private static final int KEPT = 500;

	/**
	 * Creates an exception for an invalid request.
	 * @param message a description of what is wrong with the request
	 * @param cause the underlying exception, or {@code null} if there is none
	 */
	public BadRequestException(String message, @Nullable Throwable cause) {
		super(abbreviate(message), cause);
	}

	/**
	 * Omits the middle of a message that quotes an oversized input.
	 */
	private static String abbreviate(String message) {
		return (message.length() <= 2 * KEPT) ? message
				: message.substring(0, KEPT) + "..." + message.substring(message.length() - KEPT);
	}

}
