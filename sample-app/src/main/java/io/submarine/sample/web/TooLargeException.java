package io.submarine.sample.web;

/**
 * Thrown when a request exceeds a limit of the sample. The request has not changed
 * anything. The REST API responds with status 413.
 */
public final class TooLargeException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception for an oversized request.
	 * @param message a description that names the limit
	 */
	public TooLargeException(String message) {
		super(message);
	}

}
