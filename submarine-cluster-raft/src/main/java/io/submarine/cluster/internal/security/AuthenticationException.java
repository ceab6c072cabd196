package io.submarine.cluster.internal.security;

import java.io.IOException;

/**
 * Signals that one side of a connection failed to authenticate, and that a retry would
 * fail in the same way. Transient failures, such as a lost connection or a timeout, are
 * not reported with this exception.
 */
public final class AuthenticationException extends IOException {

	private static final long serialVersionUID = 1L;

	AuthenticationException(String message) {
		super(message);
	}

}
