package io.submarine.cluster.internal.node;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this instance cannot start its part of a cluster. The message describes the
 * cause, and {@link #action()} tells the user how to fix it.
 */
public final class ClusterStartException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String action;

	public ClusterStartException(String message, String action) {
		this(message, action, null);
	}

	public ClusterStartException(String message, String action, @Nullable Throwable cause) {
		super(message, cause);
		this.action = action;
	}

	public String action() {
		return this.action;
	}

}
