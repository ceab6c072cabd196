package io.submarine.cluster.internal.actuator.endpoint;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if an endpoint request is rejected without having any effect. The exception
 * carries the HTTP status for the response.
 */
final class EndpointProblemException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final int status;

	EndpointProblemException(int status, String message) {
		this(status, message, null);
	}

	EndpointProblemException(int status, String message, @Nullable Throwable cause) {
		super(message, cause);
		this.status = status;
	}

	int status() {
		return this.status;
	}

}
