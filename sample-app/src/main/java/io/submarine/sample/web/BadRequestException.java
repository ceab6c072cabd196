package io.submarine.sample.web;

import org.jspecify.annotations.Nullable;

/** The request is invalid; the message contains the reason. Nothing was changed. */
public final class BadRequestException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Rejects an invalid request.
	 * @param message what is wrong with the request
	 * @param cause the failure met, if any
	 */
	public BadRequestException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
