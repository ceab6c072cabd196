package io.submarine.sample.web;

/**
 * Thrown when a request body exceeds {@link RawJsonArgumentResolver#MAX_BYTES}. The
 * request has not changed anything. The REST API responds with status 413.
 */
final class BodyTooLargeException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	BodyTooLargeException(int limit) {
		super("The request body exceeds the limit of %s bytes".formatted(limit));
	}

}
