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
 * All notes of a cluster, and the operations on whole notes. Each change is one
 * transaction, so no reader sees a part of it. Thread-safe. Methods block.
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
	 * The operations on paragraphs.
	 * @return the paragraphs of all notes
	 */
	public Paragraphs paragraphs() {
		return this.paragraphs;
	}

	/**
	 * The operations on several notes at once.
	 * @return the folders and the trash
	 */
	public Folders folders() {
		return this.folders;
	}

	/**
	 * The stored steps of runs.
	 * @return the runs of all paragraphs
	 */
	public RunSteps runSteps() {
		return this.runSteps;
	}

	/**
	 * Lists all notes.
	 * @param options how new the answer must be
	 * @return the notes, those in the trash among them
	 */
	public NoteList list(ReadOptions... options) {
		return this.repository.list(options);
	}

	/**
	 * Reads a note, all of it at one revision.
	 * @param noteId the note
	 * @param options how new the answer must be
	 * @return the note
	 * @throws io.submarine.sample.web.NotFoundException if there is no such note
	 */
	public Note get(String noteId, ReadOptions... options) {
		return this.repository.require(noteId, options).toNote();
	}

	/**
	 * Reads a note as a change left it, or newer.
	 * @param change the change
	 * @return the note
	 * @throws io.submarine.sample.web.NotFoundException if it was deleted since
	 * @throws OutcomeUnknownException if it cannot be read now; the change is made
	 */
	public Note get(NoteChange change) {
		return readAfter(change, () -> get(change.noteId(), ReadOptions.notBefore(change.revision())));
	}

	/**
	 * Reads a note with one of its paragraphs, as it is now.
	 * @param noteId the note
	 * @param paragraphId the paragraph
	 * @return that part of the note
	 * @throws io.submarine.sample.web.NotFoundException if there is no such note
	 */
	public NotePart get(String noteId, String paragraphId) {
		return this.repository.requirePart(noteId, paragraphId);
	}

	/**
	 * Reads a note without its paragraphs, or with one of them, as a change left it, or
	 * newer.
	 * @param change the change
	 * @param paragraphId the paragraph; null for none
	 * @return that part of the note
	 * @throws io.submarine.sample.web.NotFoundException if it was deleted since
	 * @throws OutcomeUnknownException if it cannot be read now; the change is made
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
			throw new OutcomeUnknownException("Note '%s' was changed at revision %s, but cannot be read now"
				.formatted(change.noteId(), change.revision()), null, ex);
		}
	}

	/**
	 * Creates a note, with one empty paragraph unless the draft has others. Paragraphs
	 * get new ids.
	 * @param draft its name and paragraphs
	 * @return the change, with the note's id
	 */
	public NoteChange create(NoteDraft draft) {
		return create(NoteKeys.newId(), draft, NoteEventType.NEW_NOTE);
	}

	/**
	 * Creates a note with an id that the caller has chosen. Does nothing if that note
	 * already exists, so the call can be repeated.
	 * @param noteId the note's id
	 * @param draft its name and paragraphs
	 * @param type how it is created: as a new note, a copy or an import
	 * @return the change
	 */
	public NoteChange create(String noteId, NoteDraft draft, NoteEventType type) {
		List<ParagraphDraft> drafts = (draft.paragraphs() != null) ? draft.paragraphs() : List.of(EMPTY);
		NoteRewrite rewrite = NoteRewrite.of(null, drafts);
		NoteHead head = new NoteHead(NoteNames.check(draft.name()), false, null, rewrite.order());
		return Attempts.make("creating a note", () -> this.writes
			.commit(rewrite
				.addTo(Transaction.when(NoteKeys.head(noteId)).isAbsent().thenPut(NoteKeys.head(noteId), head), noteId),
					NoteEvent.of(type, noteId))
			.or(() -> this.repository.findHead(noteId)
				.map((present) -> new NoteChange(noteId, present.modRevision()))));
	}

	/**
	 * Describes a note that is like another one.
	 * @param noteId the other one
	 * @param name the new note's name; null for one that says that it is a copy
	 * @return what to create
	 */
	public NoteDraft copyOf(String noteId, @Nullable String name) {
		Note note = get(noteId);
		List<ParagraphDraft> drafts = note.paragraphs()
			.stream()
			.map((one) -> new ParagraphDraft(null, one.text(), one.status(), one.result()))
			.toList();
		return new NoteDraft((name != null) ? name : note.name() + " (copy)", false, drafts);
	}

	/**
	 * Replaces the state of a note.
	 * @param noteId the note
	 * @param draft the state
	 * @param expected accepts the revisions of the note that the draft may replace; null
	 * for any
	 * @return the change
	 * @throws io.submarine.sample.web.ConflictException if the note has another revision
	 */
	public NoteChange replace(String noteId, NoteDraft draft, @Nullable LongPredicate expected) {
		return Attempts.make("replacing note '%s'".formatted(noteId), () -> {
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
	 * Renames a note; the name's folders need not exist.
	 * @param noteId the note
	 * @param name the new name
	 * @return the change
	 */
	public NoteChange rename(String noteId, @Nullable String name) {
		String clean = NoteNames.check(name);
		return this.writes.changeHead(noteId, NoteEventType.RENAME_NOTE, (head) -> head.withName(clean));
	}

	/**
	 * Moves a note to the trash, where it keeps its name.
	 * @param noteId the note
	 * @return the change
	 */
	public NoteChange moveToTrash(String noteId) {
		return this.writes.changeHead(noteId, NoteEventType.REMOVE_NOTE_TO_TRASH, (head) -> head.withTrashed(true));
	}

	/**
	 * Takes a note out of the trash.
	 * @param noteId the note
	 * @return the change
	 */
	public NoteChange restore(String noteId) {
		return this.writes.changeHead(noteId, NoteEventType.RESTORE_NOTE, (head) -> head.withTrashed(false));
	}

	/**
	 * Deletes a note permanently.
	 * @param noteId the note
	 * @param expected accepts the revisions that may be deleted; null for any
	 * @return the change
	 * @throws io.submarine.sample.web.ConflictException if the note has another revision
	 */
	public NoteChange delete(String noteId, @Nullable LongPredicate expected) {
		return Attempts.make("deleting note '%s'".formatted(noteId), () -> {
			StoredNote stored = requireAt(noteId, expected);
			Transaction when = (expected != null) ? NoteWrites.whenUnchanged(stored)
					: NoteWrites.whenUnchanged(stored.head());
			return this.writes.commit(deleting(stored, when), NoteEvent.of(NoteEventType.DEL_NOTE, noteId));
		});
	}

	/** Deletes a note unless its head has changed, for example by a restore. */
	Optional<NoteChange> deleteIfUnchanged(MetadataEntry<NoteHead> head, NoteEventType type, @Nullable String folder) {
		String noteId = NoteKeys.lastSegment(head.key());
		StoredNote stored = this.repository.require(noteId);
		return (stored.head().modRevision() == head.modRevision())
				? this.writes.commit(deleting(stored, NoteWrites.whenUnchanged(head)),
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
