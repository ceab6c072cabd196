package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A call to the cluster failed. The subclass says that the change was not applied, that
 * it may have been, or that the call was a read.
 */
public abstract sealed class ClusterException extends RuntimeException
		permits NotAppliedException, OutcomeUnknownException, ReadFailedException {

	private static final long serialVersionUID = 1L;

	ClusterException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
