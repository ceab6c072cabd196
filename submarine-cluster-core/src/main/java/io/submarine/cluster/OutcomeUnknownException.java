package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a change was sent to the cluster but no response arrived in time. The
 * change may have been applied, may be applied later, or may never be applied. It is not
 * applied more than once, and it is not applied after a later change of the same thread.
 * <p>
 * To determine the outcome, you can read the entry, or pass the {@linkplain #request()
 * request ID} to {@link io.submarine.cluster.metadata.ClusterMetadataOperations#retry
 * retry}.
 */
public final class OutcomeUnknownException extends ClusterException {

	private static final long serialVersionUID = 1L;

	private final @Nullable RequestId request;

	/**
	 * Creates an exception for a change whose outcome is unknown.
	 * @param message the detail message, which should describe the operation and why its
	 * outcome is unknown
	 * @param request the ID of the request, or {@code null} if the request cannot be
	 * retried
	 * @param cause the most recent underlying failure, or {@code null} if there is none
	 */
	public OutcomeUnknownException(String message, @Nullable RequestId request, @Nullable Throwable cause) {
		super(message, cause);
		this.request = request;
	}

	/**
	 * Returns the request ID, which allows you to retry the change without the risk of
	 * applying it twice.
	 * @return the request ID, or {@code null} if the request cannot be retried
	 */
	public @Nullable RequestId request() {
		return this.request;
	}

}
