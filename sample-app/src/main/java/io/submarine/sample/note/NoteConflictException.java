package io.submarine.sample.note;

import java.util.Map;

import io.submarine.sample.web.ConflictException;

/** A note was not changed, because it has another revision than expected. */
public final class NoteConflictException extends ConflictException {

	private static final long serialVersionUID = 1L;

	private final long found;

	/**
	 * Reports the revision that the note has now.
	 * @param noteId the note
	 * @param found the present revision
	 */
	NoteConflictException(String noteId, long found) {
		super("Note '%s' not changed: it has revision %s, another one was expected".formatted(noteId, found));
		this.found = found;
	}

	/**
	 * The revision that is needed to change the present note.
	 * @return {@code revision}
	 */
	@Override
	public Map<String, Object> details() {
		return Map.of("revision", this.found);
	}

}
