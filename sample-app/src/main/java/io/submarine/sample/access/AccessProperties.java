package io.submarine.sample.access;

import java.util.Map;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for the users of the {@code secured} profile. There is at most
 * one user per role, and the user name is the role name in lower case.
 *
 * @param passwords the password for each role, prefixed with the ID of its encoder, such
 * as {@code {bcrypt}$2a$10$...}. No user is created for a role that has no password
 */
@ConfigurationProperties("sample.access")
record AccessProperties(Map<Role, String> passwords) {

	AccessProperties {
		if (passwords == null || passwords.isEmpty()) {
			throw new IllegalArgumentException(
					"The 'secured' profile requires a password for at least one of the roles reader, writer "
							+ "and operator. For example, set sample.access.passwords.writer={bcrypt}<hash>.");
		}
	}

}
