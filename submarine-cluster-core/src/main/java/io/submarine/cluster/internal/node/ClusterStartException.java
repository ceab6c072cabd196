package io.submarine.cluster.internal.node;

import org.jspecify.annotations.Nullable;

/** A cluster cannot start in this process: says why, and what to do about it. */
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
