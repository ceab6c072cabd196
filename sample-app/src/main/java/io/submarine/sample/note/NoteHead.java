package io.submarine.sample.note;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The head of a note, which is the stored entry that holds everything except the content
 * of the paragraphs. Each paragraph is stored in a separate entry.
 * <p>
 * Every transaction that adds, removes or reorders paragraphs also updates the head. A
 * reader can therefore use the head's revision to detect whether the paragraphs that it
 * read are consistent with the head.
 *
 * @param name the full name of the note
 * @param trashed whether the note is in the trash
 * @param trashedAt when the note was moved to the trash, or {@code null} if the note is
 * not in the trash or the time is unknown
 * @param paragraphs the paragraph IDs, in display order
 */
record NoteHead(String name, boolean trashed, @Nullable Instant trashedAt, List<String> paragraphs) {

	NoteHead {
		paragraphs = List.copyOf(paragraphs);
	}

	NoteHead withName(String newName) {
		return new NoteHead(newName, this.trashed, this.trashedAt, this.paragraphs);
	}

	NoteHead withTrashed(boolean newTrashed) {
		return (newTrashed == this.trashed) ? this
				: new NoteHead(this.name, newTrashed, newTrashed ? Instant.now() : null, this.paragraphs);
	}

	NoteHead withParagraphs(List<String> newParagraphs) {
		return new NoteHead(this.name, this.trashed, this.trashedAt, newParagraphs);
	}

}
