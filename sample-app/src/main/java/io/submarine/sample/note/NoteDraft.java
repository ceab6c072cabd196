package io.submarine.sample.note;

import java.util.List;
import java.util.Objects;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.web.BadRequestException;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a new or existing note. This is also the JSON format for exporting
 * and importing notes.
 *
 * @param name the name of the note, or {@code null} to keep the current name
 * @param trashed whether the note should be in the trash, or {@code null} to leave it
 * where it is
 * @param paragraphs all paragraphs in display order, or {@code null} to keep the current
 * paragraphs
 */
@JsonIgnoreProperties({ "id", "revision" })
public record NoteDraft(@Nullable String name, @Nullable Boolean trashed, @Nullable List<ParagraphDraft> paragraphs) {

	public NoteDraft {
		if (paragraphs != null && paragraphs.stream().anyMatch(Objects::isNull)) {
			throw new BadRequestException("'paragraphs' must not contain null elements", null);
		}
	}

	/**
	 * Returns the type of event to publish when this draft is applied to a note with the
	 * given head.
	 */
	NoteEventType changeOf(NoteHead present) {
		if (this.paragraphs != null || (this.name != null && this.trashed != null)) {
			return NoteEventType.NOTE_UPDATE;
		}
		if (this.trashed != null && this.trashed != present.trashed()) {
			return this.trashed ? NoteEventType.REMOVE_NOTE_TO_TRASH : NoteEventType.RESTORE_NOTE;
		}
		return (this.name != null) ? NoteEventType.RENAME_NOTE : NoteEventType.NOTE_UPDATE;
	}

	/**
	 * The desired state of a paragraph.
	 *
	 * @param id the ID of an existing paragraph. If the ID is {@code null} or unknown, a
	 * new paragraph is created
	 * @param text the paragraph text, or {@code null} to keep the current text
	 * @param status the status of the most recent run, which is used only for a new
	 * paragraph
	 * @param result the output of the most recent run, which is used only for a new
	 * paragraph
	 */
	@JsonIgnoreProperties("revision")
	public record ParagraphDraft(@Nullable String id, @Nullable String text, @Nullable ParagraphStatus status,
			@Nullable String result) {

		StoredParagraph create() {
			// A copied or imported paragraph has no run in progress, so PENDING and
			// RUNNING are reset to READY.
			boolean ended = this.status != ParagraphStatus.PENDING && this.status != ParagraphStatus.RUNNING;
			ParagraphStatus state = (this.status != null && ended) ? this.status : ParagraphStatus.READY;
			return new StoredParagraph((this.text != null) ? this.text : "", state, this.result, 0);
		}

	}

}
