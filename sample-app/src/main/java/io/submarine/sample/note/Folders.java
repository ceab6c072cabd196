package io.submarine.sample.note;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.web.ConflictException;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * Operations that affect all notes in a folder or in the trash. Folders are not stored
 * separately. A folder is a prefix of note names, so it exists only while it contains a
 * note.
 * <p>
 * This class is thread-safe and its methods block. Methods that take a folder throw a
 * {@link NotFoundException} if the folder contains no matching note.
 * <p>
 * Up to 100 notes are changed in a single transaction, and larger folders require several
 * transactions. If a transaction fails after some notes have been changed, the method
 * throws a {@link PartlyAppliedException} that reports how many. You can repeat the call
 * to change the remaining notes.
 */
public final class Folders {

	/**
	 * The maximum number of notes to change in one transaction, because the library
	 * limits the number of operations per transaction.
	 */
	private static final int BATCH_SIZE = 100;

	private final Notes notes;

	private final NoteRepository repository;

	private final NoteWrites writes;

	Folders(Notes notes, NoteRepository repository, NoteWrites writes) {
		this.notes = notes;
		this.repository = repository;
		this.writes = writes;
	}

	/**
	 * Renames a folder, including its subfolders. If the new folder is inside the old
	 * folder, notes that are already in the new folder keep their names.
	 * @param folder the current folder name
	 * @param name the new folder name
	 * @param selection the notes to which the operation is restricted
	 * @param merge whether the new folder may already contain other notes
	 * @return the number of notes renamed
	 * @throws ConflictException if the new folder contains other notes outside the trash,
	 * and {@code merge} is {@code false}
	 */
	public int rename(String folder, String name, Selection selection, boolean merge) {
		String from = NoteNames.check(folder);
		String to = NoteNames.check(name);
		Predicate<NoteHead> which = NoteNames.isIn(from, to) ? (head) -> !NoteNames.isIn(to, head.name())
				: (head) -> true;
		if (!merge) {
			Set<String> renamed = require(from, which).stream()
				.map(MetadataEntry::key)
				.filter(selection::includes)
				.collect(Collectors.toSet());
			if (!renamed.isEmpty()
					&& in(to, (head) -> !head.trashed()).stream().anyMatch((head) -> !renamed.contains(head.key()))) {
				throw new FolderExistsException(to);
			}
		}
		return change(from, to, NoteEventType.FOLDER_RENAME, selection, which,
				(head) -> head.withName(NoteNames.check(to + head.name().substring(from.length()))));
	}

	/**
	 * Moves all notes in a folder to the trash.
	 * @param folder the folder name
	 * @param selection the notes to which the operation is restricted
	 * @return the number of notes moved
	 */
	public int moveToTrash(String folder, Selection selection) {
		String name = NoteNames.check(folder);
		return change(name, name, NoteEventType.MOVE_FOLDER_TO_TRASH, selection, (head) -> !head.trashed(),
				(head) -> head.withTrashed(true));
	}

	/**
	 * Restores all of a folder's notes from the trash.
	 * @param folder the folder name
	 * @param selection the notes to which the operation is restricted
	 * @return the number of notes restored
	 */
	public int restore(String folder, Selection selection) {
		String name = NoteNames.check(folder);
		return change(name, name, NoteEventType.RESTORE_FOLDER, selection, NoteHead::trashed,
				(head) -> head.withTrashed(false));
	}

	/**
	 * Permanently deletes those notes of a folder that are in the trash. Each note is
	 * deleted in a separate transaction.
	 * @param folder the folder name
	 * @param selection the notes to which the operation is restricted
	 * @return the number of notes deleted
	 * @throws ConflictException if a selected note has changed after the selection's
	 * revision
	 */
	public int delete(String folder, Selection selection) {
		String checked = NoteNames.check(folder);
		Predicate<NoteHead> inFolder = (head) -> NoteNames.isIn(checked, head.name());
		if (selection.noteIds() == null) {
			var _ = require(checked, NoteHead::trashed);
		}
		return deleteAll(inFolder, selection, NoteEventType.REMOVE_FOLDER, checked);
	}

	/**
	 * Permanently deletes all notes in the trash. Each note is deleted in a separate
	 * transaction, and a note that is restored in the meantime is not deleted.
	 * @param selection the notes to which the operation is restricted
	 * @return the number of notes deleted
	 * @throws ConflictException if a selected note has changed after the selection's
	 * revision
	 */
	public int emptyTrash(Selection selection) {
		return deleteAll((head) -> true, selection, NoteEventType.EMPTY_TRASH, null);
	}

	/**
	 * Works like {@link #emptyTrash}, but deletes only the notes that were moved to the
	 * trash before the given time.
	 */
	int deleteTrashedBefore(Instant limit) {
		return deleteAll((head) -> head.trashedAt() != null && head.trashedAt().isBefore(limit), Selection.ALL,
				NoteEventType.EMPTY_TRASH, null);
	}

	private int change(String folder, String folderAfter, NoteEventType type, Selection selection,
			Predicate<NoteHead> which, UnaryOperator<NoteHead> change) {
		List<MetadataEntry<NoteHead>> found = require(folder, which).stream()
			.filter((head) -> selection.includes(head.key()))
			.toList();
		// Validate the change for every note before writing anything, so that one
		// invalid name does not leave the folder partially changed.
		for (MetadataEntry<NoteHead> head : found) {
			var _ = change.apply(head.value());
		}
		List<Set<String>> parts = new ArrayList<>();
		for (int from = 0; from < found.size(); from += BATCH_SIZE) {
			parts.add(found.subList(from, Math.min(found.size(), from + BATCH_SIZE))
				.stream()
				.map(MetadataEntry::key)
				.collect(Collectors.toSet()));
		}
		return applyInBatches(parts, found.size(), "changed",
				(part) -> Attempts.retry("changing folder '%s'".formatted(folder), () -> {
					List<MetadataEntry<NoteHead>> heads = in(folder, which).stream()
						.filter((head) -> part.contains(head.key()))
						.toList();
					return heads.isEmpty() ? Optional.of(0) : change(heads, folderAfter, type, change);
				}));
	}

	private Optional<Integer> change(List<MetadataEntry<NoteHead>> heads, String folderAfter, NoteEventType type,
			UnaryOperator<NoteHead> change) {
		Transaction transaction = Transaction.create();
		for (MetadataEntry<NoteHead> head : heads) {
			NoteWrites.and(transaction, head).thenPut(head.key(), change.apply(head.value()));
		}
		List<String> noteIds = heads.stream().map((head) -> NoteKeys.lastSegment(head.key())).toList();
		return this.writes.commit(transaction, NoteEvent.ofFolder(type, folderAfter, noteIds))
			.map((done) -> heads.size());
	}

	private int deleteAll(Predicate<NoteHead> which, Selection selection, NoteEventType type, @Nullable String folder) {
		Long seen = selection.revision();
		List<MetadataEntry<NoteHead>> found = new ArrayList<>();
		for (MetadataEntry<NoteHead> head : this.repository.heads((any) -> true)) {
			boolean deletable = head.value().trashed() && which.test(head.value());
			if (selection.includes(head.key()) && (deletable || selection.noteIds() != null)) {
				String noteId = NoteKeys.lastSegment(head.key());
				if (!deletable || (seen != null && hasChanged(noteId, seen))) {
					throw new ConflictException(
							"Nothing was deleted because someone has changed or restored the note '%s'"
								.formatted(head.value().name()));
				}
				found.add(head);
			}
		}
		return applyInBatches(found, found.size(), "deleted", (head) -> {
			try {
				return this.notes.deleteIfUnchanged(head, seen, type, folder).isPresent() ? 1 : 0;
			}
			catch (NotFoundException ex) {
				// The note has already been deleted by someone else.
				return 0;
			}
		});
	}

	private boolean hasChanged(String noteId, long revision) {
		try {
			return this.repository.require(noteId).revision() > revision;
		}
		catch (NotFoundException ex) {
			return false;
		}
	}

	/**
	 * Applies the change to each batch of notes in turn, and returns the total number of
	 * notes changed. If a batch fails after some notes have been changed, throws a
	 * {@link PartlyAppliedException} that reports the progress so far.
	 */
	private static <T> int applyInBatches(List<T> parts, int notes, String done, ToIntFunction<T> change) {
		int changed = 0;
		for (T part : parts) {
			try {
				changed += change.applyAsInt(part);
			}
			catch (RuntimeException ex) {
				if (changed == 0) {
					throw ex;
				}
				throw new PartlyAppliedException(
						"The operation failed after %s of %s notes were %s. Repeat it to process the remaining notes."
							.formatted(changed, notes, done),
						ex);
			}
		}
		return changed;
	}

	private List<MetadataEntry<NoteHead>> in(String folder, Predicate<NoteHead> which) {
		return this.repository.heads(which.and((head) -> NoteNames.isIn(folder, head.name())));
	}

	private List<MetadataEntry<NoteHead>> require(String folder, Predicate<NoteHead> which) {
		List<MetadataEntry<NoteHead>> found = in(folder, which);
		if (found.isEmpty()) {
			throw new NotFoundException(
					"Folder '%s' contains no notes to which this operation applies".formatted(folder));
		}
		return found;
	}

}
