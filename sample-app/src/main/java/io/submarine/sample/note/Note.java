package io.submarine.sample.note;

import java.util.List;

/**
 * A consistent view of a note and its paragraphs at a single revision of the key-value
 * store.
 *
 * @param id the note ID
 * @param name the full name of the note, in which slashes separate folder names
 * @param trashed whether the note is in the trash
 * @param revision the revision of the most recent change to the note or any of its
 * paragraphs
 * @param paragraphs the paragraphs, in display order
 */
public record Note(String id, String name, boolean trashed, long revision, List<Paragraph> paragraphs) {

	public Note {
		paragraphs = List.copyOf(paragraphs);
	}

}
