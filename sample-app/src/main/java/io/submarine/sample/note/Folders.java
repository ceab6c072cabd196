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

import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.metadata.MetadataEntry;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import io.submarine.sample.web.NotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * Operations on all notes of a folder, or in the trash. A folder is the beginning of the
 * names of its notes, and exists as long as it contains a note. Thread-safe. Methods
 * block, and throw a {@link NotFoundException} if the folder contains no note.
 * <p>
 * Up to a hundred notes are changed in one transaction, more in several. If one fails, an
 * {@link OutcomeUnknownException} contains the number of changed notes. To change the
 * others, repeat the call.
 */
public final class Folders {

	/** A transaction has its limit. */
	private static final int PART = 100;

	private final Notes notes;

	private final NoteRepository repository;

	private final NoteWrites writes;

	Folders(Notes notes, NoteRepository repository, NoteWrites writes) {
		this.notes = notes;
		this.repository = repository;
		this.writes = writes;
	}

	/**
	 * Renames a folder with all its subfolders. If the new folder is inside the old one,
	 * notes that are already there keep their names.
	 * @param folder the folder
	 * @param name its new name
	 * @return the number of notes renamed
	 */
	public int rename(String folder, String name) {
		String from = NoteNames.check(folder);
		String to = NoteNames.check(name);
		Predicate<NoteHead> which = NoteNames.isIn(from, to) ? (head) -> !NoteNames.isIn(to, head.name())
				: (head) -> true;
		return change(from, to, NoteEventType.FOLDER_RENAME, which,
				(head) -> head.withName(NoteNames.check(to + head.name().substring(from.length()))));
	}

	/**
	 * Moves all notes of a folder to the trash.
	 * @param folder the folder
	 * @return the number of notes moved
	 */
	public int moveToTrash(String folder) {
		String name = NoteNames.check(folder);
		return change(name, name, NoteEventType.MOVE_FOLDER_TO_TRASH, (head) -> !head.trashed(),
				(head) -> head.withTrashed(true));
	}

	/**
	 * Takes all notes of a folder out of the trash.
	 * @param folder the folder
	 * @return the number of notes moved
	 */
	public int restore(String folder) {
		String name = NoteNames.check(folder);
		return change(name, name, NoteEventType.RESTORE_FOLDER, NoteHead::trashed, (head) -> head.withTrashed(false));
	}

	/**
	 * Deletes all notes of a folder that are in the trash, one after the other.
	 * @param folder the folder
	 * @return the number of notes deleted
	 */
	public int delete(String folder) {
		String checked = NoteNames.check(folder);
		return deleteAll(require(checked, NoteHead::trashed), NoteEventType.REMOVE_FOLDER, checked);
	}

	/**
	 * Deletes all notes in the trash, one after the other. Notes that are restored in the
	 * meantime are kept.
	 * @return the number of notes deleted
	 */
	public int emptyTrash() {
		return deleteAll(this.repository.heads(NoteHead::trashed), NoteEventType.EMPTY_TRASH, null);
	}

	/** As {@link #emptyTrash()}, for the notes that were moved there before a time. */
	int deleteTrashedBefore(Instant limit) {
		return deleteAll(this.repository.heads((head) -> head.trashedAt() != null && head.trashedAt().isBefore(limit)),
				NoteEventType.EMPTY_TRASH, null);
	}

	private int change(String folder, String folderAfter, NoteEventType type, Predicate<NoteHead> which,
			UnaryOperator<NoteHead> change) {
		List<MetadataEntry<NoteHead>> found = require(folder, which);
		// What cannot be done with one note is done with none.
		for (MetadataEntry<NoteHead> head : found) {
			var unused = change.apply(head.value());
		}
		List<Set<String>> parts = new ArrayList<>();
		for (int from = 0; from < found.size(); from += PART) {
			parts.add(found.subList(from, Math.min(found.size(), from + PART))
				.stream()
				.map(MetadataEntry::key)
				.collect(Collectors.toSet()));
		}
		return inTurn(parts, found.size(), "changed",
				(part) -> Attempts.make("changing folder '%s'".formatted(folder), () -> {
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

	private int deleteAll(List<MetadataEntry<NoteHead>> found, NoteEventType type, @Nullable String folder) {
		return inTurn(found, found.size(), "deleted", (head) -> {
			try {
				return this.notes.deleteIfUnchanged(head, type, folder).isPresent() ? 1 : 0;
			}
			catch (NotFoundException ex) {
				// Someone else has deleted it.
				return 0;
			}
		});
	}

	/** Changes the parts in turn. If one fails, the exception contains the progress. */
	private static <T> int inTurn(List<T> parts, int notes, String done, ToIntFunction<T> change) {
		int changed = 0;
		for (T part : parts) {
			try {
				changed += change.applyAsInt(part);
			}
			catch (RuntimeException ex) {
				if (changed == 0) {
					throw ex;
				}
				throw new OutcomeUnknownException(
						"Only %s of %s notes are %s: %s".formatted(changed, notes, done, ex.getMessage()), null, ex);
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
			throw new NotFoundException("There is no such note in a folder '%s'".formatted(folder));
		}
		return found;
	}

}
