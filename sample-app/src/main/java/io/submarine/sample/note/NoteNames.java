package io.submarine.sample.note;

import io.submarine.sample.web.BadRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Validates the names of notes and folders. A name consists of one or more segments
 * separated by slashes.
 */
final class NoteNames {

	private static final int MAX_LENGTH = 200;

	private NoteNames() {
	}

	/**
	 * Validates the given name and returns it with the whitespace around each segment
	 * removed.
	 */
	static String check(@Nullable String name) {
		if (name == null || name.isBlank()) {
			throw new BadRequestException("The name must not be empty", null);
		}
		if (name.length() > MAX_LENGTH) {
			throw new BadRequestException("The name is %s characters long, which exceeds the limit of %s"
				.formatted(name.length(), MAX_LENGTH), null);
		}
		if (name.chars().anyMatch(Character::isISOControl)) {
			throw new BadRequestException("The name must not contain control characters", null);
		}
		StringBuilder clean = new StringBuilder();
		for (String segment : name.strip().split("/", -1)) {
			if (segment.isBlank()) {
				throw new BadRequestException(
						"The name '%s' is invalid because it has an empty segment before or after a slash"
							.formatted(name),
						null);
			}
			clean.append(clean.isEmpty() ? "" : "/").append(segment.strip());
		}
		return clean.toString();
	}

	/**
	 * Returns the name for a copy of a note. A long name is shortened to make room for
	 * the suffix.
	 */
	static String ofCopy(String name) {
		String suffix = " (copy)";
		int end = Math.min(name.length(), MAX_LENGTH - suffix.length());
		return name.substring(0, Character.isHighSurrogate(name.charAt(end - 1)) ? end - 1 : end) + suffix;
	}

	static boolean isIn(String folder, String name) {
		return name.startsWith(folder + "/");
	}

}
