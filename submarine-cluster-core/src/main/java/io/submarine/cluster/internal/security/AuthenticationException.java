package io.submarine.cluster.internal.security;

import java.io.IOException;

/**
 * One end of a connection could not authenticate itself, and another attempt would fail
 * in the same way. A lost connection or a timeout is not reported like this.
 */
public final class AuthenticationException extends IOException {

	private static final long serialVersionUID = 1L;

	AuthenticationException(String message) {
		super(message);
	}

}
