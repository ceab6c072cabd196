package io.submarine.sample.access;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the login with a token.
 *
 * @param login whether callers have to log in
 * @param token the token that all servers accept. By default, each server generates a
 * token when it starts
 */
@ConfigurationProperties("sample")
record LoginProperties(@DefaultValue("token") Login login, @Nullable String token) {

	/**
	 * Matches tokens that need no encoding in a URL or a cookie.
	 */
	private static final String FORMAT = "[A-Za-z0-9_-]{16,200}";

	LoginProperties {
		token = (token != null) ? token.strip() : null;
		if (token != null && !token.matches(FORMAT)) {
			throw new IllegalArgumentException("The value of sample.token must consist of 16 to 200 letters, "
					+ "digits, '-' or '_'. You can generate a token with 'openssl rand -hex 24'.");
		}
	}

	enum Login {

		TOKEN, NONE

	}

}
