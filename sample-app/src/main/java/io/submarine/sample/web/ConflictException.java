package io.submarine.sample.web;

import java.util.Map;

/**
 * The client has outdated data: another writer was faster. Nothing was changed.
 */
public class ConflictException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Reports what another writer has changed.
	 * @param message what has changed
	 */
	public ConflictException(String message) {
		super(message);
	}

	/**
	 * The data that the client needs to continue.
	 * @return fields of the answer
	 */
	public Map<String, Object> details() {
		return Map.of();
	}

}
