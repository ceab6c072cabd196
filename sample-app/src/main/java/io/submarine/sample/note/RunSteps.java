package io.submarine.sample.note;

import java.util.Optional;
import java.util.function.Function;

import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.workbench.NoteEvent;

/**
 * Records the status and output of runs in their paragraphs. This class is thread-safe
 * and its methods block.
 */
public final class RunSteps {

	private final NoteRepository repository;

	private final NoteWrites writes;

	RunSteps(NoteRepository repository, NoteWrites writes) {
		this.repository = repository;
		this.writes = writes;
	}

	/**
	 * Returns whether a paragraph still exists.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @return {@code false} if the paragraph or its note has been deleted
	 */
	public boolean exists(String noteId, String paragraphId) {
		return this.repository.findParagraph(noteId, paragraphId).isPresent();
	}

	/**
	 * Stores the next state transition of a run. The paragraph's text is not changed.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @param step a function that receives the current paragraph and returns the
	 * transition to store, or an empty {@code Optional} to store nothing. It is called
	 * again if the paragraph changes concurrently or another condition of the transaction
	 * fails
	 * @return the change, or an empty {@code Optional} if the function returned no
	 * transition
	 * @throws io.submarine.sample.web.NotFoundException if the paragraph does not exist
	 */
	public Optional<NoteChange> take(String noteId, String paragraphId, Function<Paragraph, Optional<RunStep>> step) {
		return Attempts.retry("updating the run of paragraph '%s'".formatted(paragraphId), () -> {
			MetadataEntry<StoredParagraph> entry = this.repository.requireParagraph(noteId, paragraphId);
			Optional<RunStep> next = step.apply(StoredParagraph.toParagraph(paragraphId, entry));
			if (next.isEmpty()) {
				return Optional.of(Optional.empty());
			}
			RunStep found = next.get();
			Optional<NoteChange> change = this.writes.commit(
					NoteWrites.and(found.with(), entry)
						.thenPut(entry.key(), StoredParagraph.withResult(entry, found.status(), found.result())),
					NoteEvent.ofParagraph(found.type(), noteId, paragraphId));
			return change.isPresent() ? Optional.of(change) : Optional.empty();
		});
	}

}
