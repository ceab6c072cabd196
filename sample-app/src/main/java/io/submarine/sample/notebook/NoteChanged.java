package io.submarine.sample.notebook;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.submarine.sample.note.NoteChange;
import io.submarine.sample.note.Notes;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * The data of a message that tells a browser that a note has changed.
 *
 * @param noteId the note ID
 * @param revision the revision of the change
 * @param note the state of the note at that revision or later. This is either the
 * complete note or a {@linkplain io.submarine.sample.note.NotePart partial note} with the
 * changed data, or {@code null} if the note has been deleted
 * @param paragraphId the ID of the changed paragraph, if the change affected a single
 * paragraph
 * @param folder the name of the changed folder, if the change was a folder operation
 */
record NoteChanged(String noteId, long revision, @JsonInclude @Nullable Object note,
		@JsonInclude(Include.NON_NULL) @Nullable String paragraphId,
		@JsonInclude(Include.NON_NULL) @Nullable String folder) {

	static NoteChanged read(Notes notes, NoteChange change, @Nullable String paragraphId, @Nullable String folder) {
		return new NoteChanged(change.noteId(), change.revision(), note(notes, change, paragraphId, folder),
				paragraphId, folder);
	}

	private static @Nullable Object note(Notes notes, NoteChange change, @Nullable String paragraphId,
			@Nullable String folder) {
		try {
			boolean whole = paragraphId == null && folder == null;
			return whole ? notes.get(change) : notes.get(change, paragraphId);
		}
		catch (NotFoundException ex) {
			return null;
		}
	}

}
