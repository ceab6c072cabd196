package io.submarine.sample.note;

import java.util.Map;

import io.submarine.sample.web.ConflictException;

/**
 * Thrown when a change to a note is rejected because the note's current revision is not
 * the revision that the caller expected.
 */
public final class NoteConflictException extends ConflictException {

	private static final long serialVersionUID = 1L;

	private final long found;

	/**
	 * Creates an exception that reports the note's current revision.
	 * @param noteId the note ID
	 * @param found the current revision of the note
	 */
	NoteConflictException(String noteId, long found) {
		super(("Note '%s' was not changed because its current revision is %s, which is not the revision "
				+ "that the request expected")
			.formatted(noteId, found));
		this.found = found;
	}

	/**
	 * Returns the note's current revision, which the caller must pass to retry the
	 * change.
	 * @return the field {@code revision}
	 */
	@Override
	public Map<String, Object> details() {
		return Map.of("revision", this.found);
	}

}
