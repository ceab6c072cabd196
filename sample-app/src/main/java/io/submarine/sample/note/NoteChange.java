package io.submarine.sample.note;

/**
 * The result of changing a note.
 *
 * @param noteId the ID of the changed note
 * @param revision the revision of the change. A read at this revision or later is
 * guaranteed to see the change
 */
public record NoteChange(String noteId, long revision) {

}
