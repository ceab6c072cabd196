package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Base class for the exceptions that are thrown when a cluster operation fails. The
 * subclass tells you whether data may have been changed:
 * <ul>
 * <li>{@link NotAppliedException}: the change was not applied.</li>
 * <li>{@link OutcomeUnknownException}: the change may have been applied, or may be
 * applied later.</li>
 * <li>{@link ReadFailedException}: a read failed, so nothing was changed.</li>
 * </ul>
 */
public abstract sealed class ClusterException extends RuntimeException
		permits NotAppliedException, OutcomeUnknownException, ReadFailedException {

	private static final long serialVersionUID = 1L;

	ClusterException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
