package io.submarine.sample.note;

import org.jspecify.annotations.Nullable;

/**
 * A paragraph of a note, as read at a single revision of the key-value store.
 *
 * @param id the paragraph ID, which is unique within the note
 * @param text the text that the user wrote
 * @param status the status of the most recent run
 * @param result the output of the most recent run, or {@code null} if there is none
 * @param revision the revision at which the text was last changed. An edit is accepted
 * only if it passes this revision or a later one
 */
public record Paragraph(String id, String text, ParagraphStatus status, @Nullable String result, long revision) {

}
