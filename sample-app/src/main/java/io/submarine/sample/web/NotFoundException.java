package io.submarine.sample.web;

import org.springframework.http.HttpHeaders;

/**
 * Thrown when the requested resource does not exist. The request has not changed
 * anything. The REST API responds with status 404.
 */
public final class NotFoundException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final transient HttpHeaders headers;

	/**
	 * Creates an exception for a missing resource.
	 * @param message a message that names the missing resource
	 */
	public NotFoundException(String message) {
		this(message, HttpHeaders.EMPTY);
	}

	/**
	 * Creates an exception for a missing resource, with additional response headers.
	 * @param message a message that names the missing resource
	 * @param headers the headers to add to the error response
	 */
	public NotFoundException(String message, HttpHeaders headers) {
		super(message);
		this.headers = headers;
	}

	HttpHeaders headers() {
		return this.headers;
	}

}
