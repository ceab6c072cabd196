package io.submarine.sample.note;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import org.jspecify.annotations.Nullable;

/**
 * Operations on the paragraphs of notes. Edits use optimistic locking, which means that
 * the caller passes the revision at which it read the text, and the edit is rejected if
 * the text has changed since then.
 * <p>
 * This class is thread-safe and its methods block. They throw a
 * {@link io.submarine.sample.web.NotFoundException} if the note or paragraph does not
 * exist.
 */
public final class Paragraphs {

	private final NoteRepository repository;

	private final NoteWrites writes;

	Paragraphs(NoteRepository repository, NoteWrites writes) {
		this.repository = repository;
		this.writes = writes;
	}

	/**
	 * Replaces the text of a paragraph. Does nothing if the paragraph already has the new
	 * text, so an edit whose response was lost is safe to retry.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @param text the new text
	 * @param seenRevision the revision at which the caller read the old text. This can be
	 * the paragraph's revision or a later one, such as the note's revision
	 * @return the change
	 * @throws EditConflictException if the text was edited after {@code seenRevision}.
	 * The exception contains both texts
	 */
	public NoteChange edit(String noteId, String paragraphId, String text, long seenRevision) {
		return Attempts.retry("editing paragraph '%s'".formatted(paragraphId), () -> {
			MetadataEntry<StoredParagraph> entry = this.repository.requireParagraph(noteId, paragraphId);
			if (entry.value().text().equals(text)) {
				return Optional.of(new NoteChange(noteId, StoredParagraph.textRevision(entry)));
			}
			checkSeen(entry, paragraphId, text, seenRevision);
			return this.writes.commit(
					NoteWrites.whenUnchanged(entry).thenPut(entry.key(), StoredParagraph.withText(entry, text)),
					NoteEvent.ofParagraph(NoteEventType.COMMIT_PARAGRAPH, noteId, paragraphId));
		});
	}

	/**
	 * Adds a paragraph to a note. Does nothing if the note already has a paragraph with
	 * the given ID, so a call with an ID is safe to retry.
	 * @param noteId the note ID
	 * @param paragraphId the ID for the new paragraph, or {@code null} to generate one
	 * @param position computes the zero-based index from the IDs of the note's current
	 * paragraphs. An index beyond the last paragraph appends the new paragraph
	 * @param text the text of the new paragraph
	 * @return the change
	 */
	public NoteChange insert(String noteId, @Nullable String paragraphId, ToIntFunction<List<String>> position,
			String text) {
		String id = (paragraphId != null) ? NoteKeys.checkId(paragraphId) : NoteKeys.newId();
		return changeOrder(NoteEvent.ofParagraph(NoteEventType.INSERT_PARAGRAPH, noteId, id), (order, head) -> {
			if (order.contains(id)) {
				return Optional.empty();
			}
			order.add(Math.clamp(position.applyAsInt(order), 0, order.size()), id);
			NoteWrites.checkCount(order);
			return Optional.of(NoteWrites.whenUnchanged(head)
				.thenPut(NoteKeys.paragraph(noteId, id), new StoredParagraph(text, ParagraphStatus.READY, null, 0)));
		});
	}

	/**
	 * Moves a paragraph to another position within its note.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @param index the new zero-based position. An index beyond the last paragraph moves
	 * the paragraph to the end
	 * @return the change
	 */
	public NoteChange move(String noteId, String paragraphId, int index) {
		return changeOrder(NoteEvent.ofParagraph(NoteEventType.MOVE_PARAGRAPH, noteId, paragraphId), (order, head) -> {
			int from = order.indexOf(paragraphId);
			if (from < 0) {
				throw NoteRepository.noParagraph(noteId, paragraphId);
			}
			order.remove(from);
			int target = Math.clamp(index, 0, order.size());
			order.add(target, paragraphId);
			return (target != from) ? Optional.of(NoteWrites.whenUnchanged(head)) : Optional.empty();
		});
	}

	/**
	 * Removes a paragraph from a note.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @param seenRevision the revision at which the caller read the paragraph's text, or
	 * {@code null} to remove the paragraph unconditionally
	 * @return the change
	 * @throws EditConflictException if the text was edited after {@code seenRevision}
	 */
	public NoteChange remove(String noteId, String paragraphId, @Nullable Long seenRevision) {
		return changeOrder(NoteEvent.ofParagraph(NoteEventType.PARAGRAPH_REMOVE, noteId, paragraphId),
				(order, head) -> {
					if (!order.remove(paragraphId)) {
						throw NoteRepository.noParagraph(noteId, paragraphId);
					}
					MetadataEntry<StoredParagraph> entry = this.repository.requireParagraph(noteId, paragraphId);
					Transaction when = NoteWrites.whenUnchanged(head);
					if (seenRevision != null) {
						checkSeen(entry, paragraphId, "", seenRevision);
						when = NoteWrites.and(when, entry);
					}
					return Optional.of(when.thenDelete(entry.key()));
				});
	}

	/**
	 * Clears the output of a paragraph.
	 * @param noteId the note ID
	 * @param paragraphId the paragraph ID
	 * @return the change
	 */
	public NoteChange clearOutput(String noteId, String paragraphId) {
		return Attempts.retry("clearing the output of paragraph '%s'".formatted(paragraphId), () -> {
			MetadataEntry<StoredParagraph> entry = this.repository.requireParagraph(noteId, paragraphId);
			return isCleared(entry) ? Optional.of(new NoteChange(noteId, entry.modRevision()))
					: this.writes.commit(clearing(NoteWrites.whenUnchanged(entry), entry),
							NoteEvent.ofParagraph(NoteEventType.PARAGRAPH_CLEAR_OUTPUT, noteId, paragraphId));
		});
	}

	/**
	 * Clears the output of all paragraphs in a note.
	 * @param noteId the note ID
	 * @return the change
	 */
	public NoteChange clearAllOutput(String noteId) {
		return Attempts.retry("clearing the output of note '%s'".formatted(noteId), () -> {
			StoredNote note = this.repository.require(noteId);
			Transaction transaction = NoteWrites.whenUnchanged(note);
			boolean cleared = true;
			for (MetadataEntry<StoredParagraph> entry : note.paragraphs().values()) {
				if (!isCleared(entry)) {
					transaction = clearing(transaction, entry);
					cleared = false;
				}
			}
			return cleared ? Optional.of(new NoteChange(noteId, note.revision()))
					: this.writes.commit(transaction, NoteEvent.of(NoteEventType.PARAGRAPH_CLEAR_ALL_OUTPUT, noteId));
		});
	}

	private static boolean isCleared(MetadataEntry<StoredParagraph> entry) {
		return entry.value().result() == null && entry.value().status() == clearedStatus(entry);
	}

	private static Transaction clearing(Transaction transaction, MetadataEntry<StoredParagraph> entry) {
		return transaction.thenPut(entry.key(), StoredParagraph.withResult(entry, clearedStatus(entry), null));
	}

	/**
	 * Clearing the output does not end a run, so the paragraph keeps the status of a run
	 * that is waiting or in progress.
	 */
	private static ParagraphStatus clearedStatus(MetadataEntry<StoredParagraph> entry) {
		ParagraphStatus status = entry.value().status();
		return (status == ParagraphStatus.PENDING || status == ParagraphStatus.RUNNING) ? status
				: ParagraphStatus.READY;
	}

	private static void checkSeen(MetadataEntry<StoredParagraph> entry, String paragraphId, String text,
			long seenRevision) {
		long revision = StoredParagraph.textRevision(entry);
		if (seenRevision < revision) {
			throw new EditConflictException("paragraph '%s'".formatted(paragraphId), text, entry.value().text(),
					revision);
		}
	}

	private NoteChange changeOrder(NoteEvent event, OrderChange change) {
		String noteId = event.noteIds().get(0);
		return Attempts.retry("changing note '%s'".formatted(noteId), () -> {
			MetadataEntry<NoteHead> head = this.repository.requireHead(noteId);
			List<String> order = new ArrayList<>(head.value().paragraphs());
			Optional<Transaction> transaction = change.apply(order, head);
			return transaction.isPresent() ? this.writes
				.commit(transaction.get().thenPut(head.key(), head.value().withParagraphs(order)), event)
					: Optional.of(new NoteChange(noteId, head.modRevision()));
		});
	}

	/**
	 * A callback that modifies the list of paragraph IDs in place. It returns a
	 * transaction with the conditions and paragraph writes for the change, to which the
	 * caller adds the updated head. An empty result means that nothing has to be written.
	 */
	private interface OrderChange {

		Optional<Transaction> apply(List<String> order, MetadataEntry<NoteHead> head);

	}

}
