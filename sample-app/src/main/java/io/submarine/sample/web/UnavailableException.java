package io.submarine.sample.web;

/**
 * Thrown when this instance is temporarily unable to handle a request. The request has
 * not changed anything and can be retried. The REST API responds with status 503.
 */
public final class UnavailableException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	public UnavailableException(String message) {
		super(message);
	}

}
