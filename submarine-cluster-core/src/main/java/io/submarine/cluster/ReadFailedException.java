package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a read cannot be completed with the required consistency before the
 * timeout, or when a value cannot be deserialized to the requested type. This exception
 * never means that the key does not exist. A missing key is reported as an empty result.
 */
public final class ReadFailedException extends ClusterException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception for a failed read.
	 * @param message the detail message, which should describe the operation and why it
	 * failed
	 * @param cause the most recent underlying failure, or {@code null} if there is none
	 */
	public ReadFailedException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
