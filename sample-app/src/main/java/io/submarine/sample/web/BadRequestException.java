package io.submarine.sample.web;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request is invalid. The request has not changed anything. The REST API
 * responds with status 400.
 */
public final class BadRequestException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception for an invalid request.
	 * @param message a description of what is wrong with the request
	 * @param cause the underlying exception, or {@code null} if there is none
	 */
	public BadRequestException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
