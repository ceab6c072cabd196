package io.submarine.sample.note;

import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.note.NoteDraft.ParagraphDraft;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for reading and changing the notes that are stored in a cluster. Each
 * change to a note is a single transaction, so readers never see a partially applied
 * change. This class is thread-safe and its methods block.
 */
public final class Notes {

	private static final ParagraphDraft EMPTY = new ParagraphDraft(null, "", null, null);

	private final NoteRepository repository;

	private final NoteWrites writes;

	private final Paragraphs paragraphs;

	private final Folders folders;

	private final RunSteps runSteps;

	public Notes(ClusterMetadataOperations metadata) {
		this.repository = new NoteRepository(metadata);
		this.writes = new NoteWrites(metadata, this.repository);
		this.paragraphs = new Paragraphs(this.repository, this.writes);
		this.folders = new Folders(this, this.repository, this.writes);
		this.runSteps = new RunSteps(this.repository, this.writes);
	}

	/**
	 * Returns the operations on individual paragraphs.
	 * @return the paragraph operations
	 */
	public Paragraphs paragraphs() {
		return this.paragraphs;
	}

	/**
	 * Returns the operations that affect all notes in a folder or in the trash.
	 * @return the folder operations
	 */
	public Folders folders() {
		return this.folders;
	}

	/**
	 * Returns the operations that record the progress of paragraph runs.
	 * @return the run operations
	 */
	public RunSteps runSteps() {
		return this.runSteps;
	}

	/**
	 * Lists all notes.
	 * @param options the read options, which determine the consistency of the read
	 * @return all notes, including those in the trash
	 */
	public NoteList list(ReadOptions... options) {
		return this.repository.list(options);
	}

	/**
	 * Reads a note and all of its paragraphs at a single revision.
	 * @param noteId the note ID
	 * @param options the read options, which determine the consistency of the read
	 * @return the note
	 * @throws io.submarine.sample.web.NotFoundException if the note does not exist
	 */
	public Note get(String noteId, ReadOptions... options) {
		return this.repository.require(noteId, options).toNote();
	}

	/**
	 * Reads a note after a change. The result reflects that change and possibly later
	 * changes.
	 * @param change the change that the result must reflect
	 * @return the note
	 * @throws io.submarine.sample.web.NotFoundException if the note has been deleted
	 * @throws OutcomeUnknownException if the read fails. The change itself has been
	 * applied
	 */
	public Note get(NoteChange change) {
		return readAfter(change, () -> get(change.noteId(), ReadOptions.notBefore(change.revision())));
	}

	/**
	 * Reads the current state of a note, including only one of its paragraphs.
	 * @param noteId the note ID
	 * @param paragraphId the ID of the paragraph to include
	 * @return the partial note
	 * @throws io.submarine.sample.web.NotFoundException if the note does not exist
	 */
	public NotePart get(String noteId, String paragraphId) {
		return this.repository.requirePart(noteId, paragraphId);
	}

	/**
	 * Reads a note after a change, including at most one of its paragraphs. The result
	 * reflects that change and possibly later changes.
	 * @param change the change that the result must reflect
	 * @param paragraphId the ID of the paragraph to include, or {@code null} to include
	 * none
	 * @return the partial note
	 * @throws io.submarine.sample.web.NotFoundException if the note has been deleted
	 * @throws OutcomeUnknownException if the read fails. The change itself has been
	 * applied
	 */
	public NotePart get(NoteChange change, @Nullable String paragraphId) {
		return readAfter(change, () -> this.repository.requirePart(change.noteId(), paragraphId,
				ReadOptions.notBefore(change.revision())));
	}

	private static <T> T readAfter(NoteChange change, Supplier<T> read) {
		try {
			return read.get();
		}
		catch (ReadFailedException ex) {
			throw new OutcomeUnknownException(
					"Note '%s' was changed at revision %s, but the updated note could not be read"
						.formatted(change.noteId(), change.revision()),
					null, ex);
		}
	}

	/**
	 * Creates a note with a generated ID. The paragraphs also get generated IDs. If the
	 * draft does not specify paragraphs, the note starts with one empty paragraph.
	 * @param draft the name and paragraphs of the new note
	 * @return the change, which contains the ID of the new note
	 */
	public NoteChange create(NoteDraft draft) {
		return create(NoteKeys.newId(), draft, NoteEventType.NEW_NOTE);
	}

	/**
	 * Creates a note with the given ID. Does nothing if a note with that ID already
	 * exists, so the call is safe to retry.
	 * @param noteId the ID for the new note
	 * @param draft the name and paragraphs of the new note
	 * @param type the type of event to publish, which indicates whether the note is new,
	 * copied or imported
	 * @return the change
	 */
	public NoteChange create(String noteId, NoteDraft draft, NoteEventType type) {
		List<ParagraphDraft> drafts = (draft.paragraphs() != null) ? draft.paragraphs() : List.of(EMPTY);
		NoteRewrite rewrite = NoteRewrite.of(null, drafts);
		NoteHead head = new NoteHead(NoteNames.check(draft.name()), false, null, rewrite.order());
		return Attempts.retry("creating a note", () -> this.writes
			.commit(rewrite
				.addTo(Transaction.when(NoteKeys.head(noteId)).isAbsent().thenPut(NoteKeys.head(noteId), head), noteId),
					NoteEvent.of(type, noteId))
			.or(() -> this.repository.findHead(noteId)
				.map((present) -> new NoteChange(noteId, present.modRevision()))));
	}

	/**
	 * Returns a draft for creating a copy of an existing note.
	 * @param noteId the ID of the note to copy
	 * @param name the name for the copy, or {@code null} to append "(copy)" to the
	 * original name
	 * @return the draft to pass to {@code create}
	 */
	public NoteDraft copyOf(String noteId, @Nullable String name) {
		Note note = get(noteId);
		List<ParagraphDraft> drafts = note.paragraphs()
			.stream()
			.map((one) -> new ParagraphDraft(null, one.text(), one.status(), one.result()))
			.toList();
		return new NoteDraft((name != null) ? name : NoteNames.ofCopy(note.name()), false, drafts);
	}

	/**
	 * Updates a note to match the given draft.
	 * @param noteId the note ID
	 * @param draft the desired state of the note
	 * @param expected a condition that the note's current revision must satisfy, or
	 * {@code null} to update the note unconditionally
	 * @return the change
	 * @throws io.submarine.sample.web.ConflictException if the current revision does not
	 * satisfy the condition
	 */
	public NoteChange replace(String noteId, NoteDraft draft, @Nullable LongPredicate expected) {
		return Attempts.retry("replacing note '%s'".formatted(noteId), () -> {
			StoredNote stored = requireAt(noteId, expected);
			NoteHead present = stored.head().value();
			Transaction transaction = NoteWrites.whenUnchanged(stored);
			NoteHead next = present.withName((draft.name() != null) ? NoteNames.check(draft.name()) : present.name())
				.withTrashed((draft.trashed() != null) ? draft.trashed() : present.trashed());
			if (draft.paragraphs() != null) {
				NoteRewrite rewrite = NoteRewrite.of(stored, draft.paragraphs());
				next = next.withParagraphs(rewrite.order());
				transaction = rewrite.addTo(transaction, noteId);
			}
			return this.writes.commit(transaction.thenPut(stored.head().key(), next),
					NoteEvent.of(draft.changeOf(present), noteId));
		});
	}

	/**
	 * Renames a note. The folders in the new name do not have to exist yet.
	 * @param noteId the note ID
	 * @param name the new name
	 * @param previous the name that the caller wants to replace, or {@code null} to
	 * rename the note unconditionally
	 * @return the change
	 * @throws EditConflictException if the note has neither the previous nor the new name
	 */
	public NoteChange rename(String noteId, @Nullable String name, @Nullable String previous) {
		String clean = NoteNames.check(name);
		return this.writes.changeHead(noteId, NoteEventType.RENAME_NOTE, (head) -> {
			String present = head.value().name();
			if (previous != null && !present.equals(previous) && !present.equals(clean)) {
				throw new EditConflictException("the name of the note", clean, present, head.modRevision());
			}
			return head.value().withName(clean);
		});
	}

	/**
	 * Moves a note to the trash. The note keeps its name.
	 * @param noteId the note ID
	 * @return the change
	 */
	public NoteChange moveToTrash(String noteId) {
		return this.writes.changeHead(noteId, NoteEventType.REMOVE_NOTE_TO_TRASH,
				(head) -> head.value().withTrashed(true));
	}

	/**
	 * Restores a note from the trash.
	 * @param noteId the note ID
	 * @return the change
	 */
	public NoteChange restore(String noteId) {
		return this.writes.changeHead(noteId, NoteEventType.RESTORE_NOTE, (head) -> head.value().withTrashed(false));
	}

	/**
	 * Deletes a note permanently.
	 * @param noteId the note ID
	 * @param expected a condition that the note's current revision must satisfy, or
	 * {@code null} to delete the note unconditionally
	 * @return the change
	 * @throws io.submarine.sample.web.ConflictException if the current revision does not
	 * satisfy the condition
	 */
	public NoteChange delete(String noteId, @Nullable LongPredicate expected) {
		return Attempts.retry("deleting note '%s'".formatted(noteId), () -> {
			StoredNote stored = requireAt(noteId, expected);
			Transaction when = (expected != null) ? NoteWrites.whenUnchanged(stored)
					: NoteWrites.whenUnchanged(stored.head());
			return this.writes.commit(deleting(stored, when), NoteEvent.of(NoteEventType.DEL_NOTE, noteId));
		});
	}

	/**
	 * Deletes a note, unless its head has changed since it was read, for example because
	 * the note was restored from the trash, or a paragraph has changed after the given
	 * revision. The result is empty if the note was not deleted.
	 */
	Optional<NoteChange> deleteIfUnchanged(MetadataEntry<NoteHead> head, @Nullable Long seenRevision,
			NoteEventType type, @Nullable String folder) {
		String noteId = NoteKeys.lastSegment(head.key());
		StoredNote stored = this.repository.require(noteId);
		boolean seen = seenRevision == null || stored.revision() <= seenRevision;
		return (seen && stored.head().modRevision() == head.modRevision())
				? this.writes.commit(deleting(stored, NoteWrites.whenUnchanged(stored)),
						new NoteEvent(type, List.of(noteId), null, folder))
				: Optional.empty();
	}

	private static Transaction deleting(StoredNote stored, Transaction when) {
		Transaction transaction = when.thenDelete(stored.head().key());
		for (MetadataEntry<StoredParagraph> paragraph : stored.paragraphs().values()) {
			transaction = transaction.thenDelete(paragraph.key());
		}
		return transaction;
	}

	private StoredNote requireAt(String noteId, @Nullable LongPredicate expected) {
		StoredNote stored = this.repository.require(noteId);
		if (expected != null && !expected.test(stored.revision())) {
			throw new NoteConflictException(noteId, stored.revision());
		}
		return stored;
	}

}
