package io.submarine.sample.web;

import java.util.Map;

/**
 * Thrown when a request is based on outdated data, because another writer changed the
 * data first. The request has not changed anything. The REST API responds with status
 * 412.
 */
public class ConflictException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception for a conflicting change.
	 * @param message a description of the conflict
	 */
	public ConflictException(String message) {
		super(message);
	}

	/**
	 * Returns the information that the caller needs to resolve the conflict, such as the
	 * current version.
	 * @return additional fields for the error response
	 */
	public Map<String, Object> details() {
		return Map.of();
	}

}
