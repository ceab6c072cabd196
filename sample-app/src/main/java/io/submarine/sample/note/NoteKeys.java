package io.submarine.sample.note;

import java.util.UUID;
import java.util.regex.Pattern;

import io.submarine.sample.web.BadRequestException;

/**
 * Builds the keys under which notes are stored, and validates the IDs of notes and
 * paragraphs.
 */
final class NoteKeys {

	/**
	 * The key prefix for {@link NoteHead} entries. Paragraphs use a different prefix, so
	 * listing all notes reads only one entry per note.
	 */
	static final String HEADS = "notes/heads/";

	private static final String PARAGRAPHS = "notes/paragraphs/";

	private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

	private NoteKeys() {
	}

	static String head(String noteId) {
		return HEADS + checkId(noteId);
	}

	static String paragraphs(String noteId) {
		return PARAGRAPHS + checkId(noteId) + "/";
	}

	static String paragraph(String noteId, String paragraphId) {
		return paragraphs(noteId) + checkId(paragraphId);
	}

	static String lastSegment(String key) {
		return key.substring(key.lastIndexOf('/') + 1);
	}

	static String newId() {
		return UUID.randomUUID().toString();
	}

	static String checkId(String id) {
		if (!ID.matcher(id).matches()) {
			throw new BadRequestException(
					"'%s' is not a valid ID. An ID must consist of 1 to 64 letters, digits, '-' or '_'.".formatted(id),
					null);
		}
		return id;
	}

}
