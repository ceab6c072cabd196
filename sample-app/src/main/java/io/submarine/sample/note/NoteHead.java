package io.submarine.sample.note;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The stored data of a note, except its paragraphs. Each change of the number or order of
 * paragraphs also changes this entry. So a reader can detect whether note and paragraphs
 * were read at one revision.
 *
 * @param name its name
 * @param trashed whether it is in the trash
 * @param trashedAt when it was moved there, if that is known
 * @param paragraphs the ids of its paragraphs in their order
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
