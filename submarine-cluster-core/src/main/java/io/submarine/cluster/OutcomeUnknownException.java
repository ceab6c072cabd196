package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The change was sent, but no answer came in time. It is applied once, now or later, or
 * not at all. To find out, read the entry, or call
 * {@link io.submarine.cluster.metadata.ClusterMetadataOperations#retry retry} with the
 * {@link #request()}.
 */
public final class OutcomeUnknownException extends ClusterException {

	private static final long serialVersionUID = 1L;

	private final @Nullable RequestId request;

	/**
	 * Creates an exception for a change that got no answer.
	 * @param message the operation, and why its outcome is unknown
	 * @param request the id of the change; {@code null} if it cannot be repeated
	 * @param cause the last failure, if any
	 */
	public OutcomeUnknownException(String message, @Nullable RequestId request, @Nullable Throwable cause) {
		super(message, cause);
		this.request = request;
	}

	/**
	 * The id by which the change can be repeated without being applied twice.
	 * @return the id; {@code null} if the change cannot be repeated
	 */
	public @Nullable RequestId request() {
		return this.request;
	}

}
