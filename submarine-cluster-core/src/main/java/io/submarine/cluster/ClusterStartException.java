package io.submarine.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this instance cannot start its part of a cluster. The message describes the
 * cause, and {@link #action()} tells the user how to fix it.
 * <p>
 * Spring usually wraps this exception, so look for it among the causes of a failed
 * startup. Spring Boot prints the cause and the action instead of a stack trace.
 */
public class ClusterStartException extends IllegalStateException {

	private static final long serialVersionUID = 1L;

	private final String action;

	public ClusterStartException(String message, String action) {
		this(message, action, null);
	}

	public ClusterStartException(String message, String action, @Nullable Throwable cause) {
		super(message, cause);
		this.action = action;
	}

	/**
	 * Returns instructions for fixing the problem.
	 * @return the instructions, whose wording can change in any release
	 */
	public String action() {
		return this.action;
	}

}
