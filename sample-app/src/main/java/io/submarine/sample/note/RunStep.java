package io.submarine.sample.note;

import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEventType;
import org.jspecify.annotations.Nullable;

/**
 * A state transition of a paragraph run, which is stored by {@link RunSteps}.
 *
 * @param type the type of event to publish
 * @param status the new status of the paragraph
 * @param result the output of the run so far
 * @param with additional conditions and writes to commit in the same transaction
 */
public record RunStep(NoteEventType type, ParagraphStatus status, @Nullable String result, Transaction with) {

}
