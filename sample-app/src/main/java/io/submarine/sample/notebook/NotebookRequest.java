package io.submarine.sample.notebook;

import java.util.List;
import java.util.Set;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.submarine.sample.note.NoteDraft;
import io.submarine.sample.note.Selection;
import io.submarine.sample.web.BadRequestException;
import io.submarine.sample.web.Consistency;
import org.jspecify.annotations.Nullable;

/**
 * The {@code data} field of a browser's WebSocket request. Each operation uses only the
 * fields that it needs.
 *
 * @param noteId the note ID
 * @param newId the ID for a new note or run. Retrying a request with the same ID creates
 * only one note or run
 * @param paragraphId the paragraph ID
 * @param name the new name of a note or folder
 * @param folder the name of the folder to change
 * @param text the text of a paragraph
 * @param index the zero-based position of a paragraph. If omitted, a new paragraph is
 * appended
 * @param revision the revision at which the browser read the note or paragraph that it
 * wants to change
 * @param note the note to import, or the new state of an existing note
 * @param consistency the read consistency, which defaults to {@code LINEARIZABLE}
 * @param previous the name that a rename replaces. If the note has another name, the
 * rename is refused
 * @param noteIds the notes to which an operation on a folder or on the trash is
 * restricted
 * @param after the IDs of all paragraphs above a new paragraph, in order, as the page
 * shows them. It replaces {@code index}, which becomes wrong if other paragraphs are
 * added first
 * @param merge {@code false} to refuse the renaming of a folder if the new folder exists
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record NotebookRequest(@JsonAlias("id") @Nullable String noteId, @Nullable String newId, @Nullable String paragraphId,
		@Nullable String name, @Nullable String folder, @Nullable String text, @Nullable Integer index,
		@Nullable Long revision, @Nullable NoteDraft note, @Nullable Consistency consistency, @Nullable String previous,
		@Nullable Set<String> noteIds, @Nullable List<String> after, @Nullable Boolean merge) {

	Selection selection() {
		return new Selection(this.noteIds, this.revision);
	}

	String requireNote() {
		return require("noteId", this.noteId);
	}

	String requireParagraph() {
		return require("paragraphId", this.paragraphId);
	}

	String requireFolder() {
		return require("folder", this.folder);
	}

	String newIdOrRandom() {
		return (this.newId != null) ? this.newId : UUID.randomUUID().toString();
	}

	/**
	 * Returns the index for a new paragraph in a note that has the given paragraphs. With
	 * {@code after}, that is directly below the nearest predecessor that the note has, so
	 * the order in which several new paragraphs arrive does not matter.
	 */
	int position(List<String> order) {
		if (this.after == null) {
			return (this.index != null) ? this.index : order.size();
		}
		return this.after.reversed()
			.stream()
			.mapToInt(order::indexOf)
			.filter((found) -> found >= 0)
			.findFirst()
			.orElse(-1) + 1;
	}

	static <T> T require(String field, @Nullable T value) {
		if (value == null) {
			throw new BadRequestException("The request's 'data' must contain '%s'".formatted(field), null);
		}
		return value;
	}

}
