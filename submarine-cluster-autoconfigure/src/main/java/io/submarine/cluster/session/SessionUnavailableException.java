package io.submarine.cluster.session;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.OutcomeUnknownException;

/**
 * Thrown when the cluster fails to read, save or delete an HTTP session. The cause is
 * always a {@link ClusterException}. A change may have been applied only if the cause is
 * an {@link OutcomeUnknownException}. This exception never means that the session does
 * not exist.
 * <p>
 * The library responds to this exception with status 503, so your exception handlers
 * should rethrow it.
 */
public final class SessionUnavailableException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception, for example to simulate an outage in a test.
	 * @param message the detail message
	 * @param cause the failure of the cluster
	 */
	public SessionUnavailableException(String message, ClusterException cause) {
		super(message, cause);
	}

}
