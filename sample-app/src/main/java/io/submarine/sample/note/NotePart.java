package io.submarine.sample.note;

import java.util.List;

/**
 * A partial view of a note that includes at most one paragraph. It is sent to browsers
 * that already have the other paragraphs.
 *
 * @param id the note ID
 * @param name the full name of the note
 * @param trashed whether the note is in the trash
 * @param revision the revision of the most recent change to the note's head or the
 * included paragraph
 * @param partial always {@code true}, so that a browser can distinguish this JSON from a
 * complete {@link Note}
 * @param order the IDs of all paragraphs of the note, in display order
 * @param paragraphs a list that contains the included paragraph, or an empty list
 */
public record NotePart(String id, String name, boolean trashed, long revision, boolean partial, List<String> order,
		List<Paragraph> paragraphs) {

	public NotePart {
		order = List.copyOf(order);
		paragraphs = List.copyOf(paragraphs);
	}

}
