package io.submarine.sample.note;

import java.util.List;

/**
 * A list of all notes at a single revision.
 *
 * @param revision the revision at which the list was read
 * @param notes the notes, sorted by name
 */
public record NoteList(long revision, List<NoteSummary> notes) {

	public NoteList {
		notes = List.copyOf(notes);
	}

}
