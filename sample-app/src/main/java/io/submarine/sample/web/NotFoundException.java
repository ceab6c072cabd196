package io.submarine.sample.web;

import org.springframework.http.HttpHeaders;

/** The requested object does not exist. Nothing was changed. */
public final class NotFoundException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient HttpHeaders headers;

	/**
	 * Reports a missing object.
	 * @param message what does not exist
	 */
	public NotFoundException(String message) {
		this(message, HttpHeaders.EMPTY);
	}

	/**
	 * Creates an exception with headers for the response.
	 * @param message what does not exist
	 * @param headers what to send with the answer
	 */
	public NotFoundException(String message, HttpHeaders headers) {
		super(message);
		this.headers = headers;
	}

	HttpHeaders headers() {
		return this.headers;
	}

}
