package io.submarine.cluster.internal.setup;

import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a shared secret from text that was not meant to be one. A single secret
 * is enough to join the cluster as a server, so one stray line, such as a file header or
 * an error message, would admit everyone who can guess that line.
 * <p>
 * A list of forbidden forms could never cover the syntax of every template engine, secret
 * manager and file format. A secret must therefore use the Base64 alphabet, and the
 * remaining rules reject only the mistakes that can be written in that alphabet.
 */
final class SecretFormat {

	/**
	 * The length of 128 bits in hexadecimal notation. Passwords that people choose are
	 * rarely this long, and connection attempts are not limited.
	 */
	private static final int MIN_LENGTH = 32;

	/**
	 * Low enough that a random secret practically never violates the rule, even if it is
	 * short and hexadecimal.
	 */
	private static final int MIN_DISTINCT_CHARACTERS = 5;

	/**
	 * Matches standard and URL-safe Base64, which includes hexadecimal numbers and UUIDs.
	 */
	private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/_-]+={0,2}");

	private static final Pattern PATH = Pattern.compile("/[a-z0-9_-]+/[a-z0-9/_-]+");

	private static final Pattern VARIABLE_NAME = Pattern.compile("[A-Z0-9]*_[A-Z0-9_]*=?");

	private static final Pattern PLACEHOLDER = Pattern
		.compile("(?i)(change|replace)[_-]?(me|this|with)|placeholder|your[_-].*secret");

	private SecretFormat() {
	}

	/**
	 * Checks whether a text is acceptable as a secret.
	 * @param text the text, without surrounding whitespace
	 * @return a phrase without a subject that describes the violated rule and does not
	 * quote the text, or {@code null} if the text is acceptable
	 */
	static @Nullable String problem(String text) {
		if (!BASE64.matcher(text).matches()) {
			return "contains a space or another character that is not allowed, so it may be a comment, an "
					+ "unresolved variable or other text that is not a secret. A secret may contain only the "
					+ "letters A-Z and a-z, digits, '+', '/', '-' and '_', followed by up to two '='";
		}
		if (text.length() < MIN_LENGTH) {
			return "has fewer than %s characters and could be guessed".formatted(MIN_LENGTH);
		}
		if (text.chars().distinct().count() < MIN_DISTINCT_CHARACTERS) {
			return "has fewer than %s different characters and could be guessed".formatted(MIN_DISTINCT_CHARACTERS);
		}
		// Random Base64 can start with two slashes, but its length is a multiple of four.
		if (text.contains("-----") || (text.startsWith("//") && text.length() % 4 != 0)) {
			return "looks like a separator or a comment. Only a line of the secret file that starts with '#' "
					+ "is a comment";
		}
		if (PATH.matcher(text).matches()) {
			return "looks like the path of a file instead of the content of that file";
		}
		if (VARIABLE_NAME.matcher(text).matches() || PLACEHOLDER.matcher(text).find()) {
			return "looks like a placeholder or the name of a variable, and could be guessed";
		}
		return null;
	}

}
