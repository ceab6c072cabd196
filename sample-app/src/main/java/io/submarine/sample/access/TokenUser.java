package io.submarine.sample.access;

import java.security.Principal;

/**
 * A caller who has logged in with a token.
 *
 * @param token the token that the caller has presented
 */
public record TokenUser(String token) implements Principal {

	@Override
	public String getName() {
		return "token";
	}

	@Override
	public String toString() {
		return getName();
	}

}
