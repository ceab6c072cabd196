package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A read got no answer with the required consistency in time, or the value is not of the
 * requested type. This never means that the key does not exist.
 */
public final class ReadFailedException extends ClusterException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception for a read that has no result.
	 * @param message the operation, and why it failed
	 * @param cause the last failure, if any
	 */
	public ReadFailedException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
