package io.submarine.sample.note;

import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Restricts an operation on a folder or on the trash to what the user has seen.
 *
 * @param noteIds the IDs of the notes that the user has seen, or {@code null} for all
 * notes
 * @param revision the revision at which the user has seen the notes. A permanent deletion
 * is refused if one of the notes has changed since then. With {@code null}, notes are
 * deleted in their current state
 */
public record Selection(@Nullable Set<String> noteIds, @Nullable Long revision) {

	/**
	 * Selects all notes in their current state.
	 */
	public static final Selection ALL = new Selection(null, null);

	boolean includes(String headKey) {
		return this.noteIds == null || this.noteIds.contains(NoteKeys.lastSegment(headKey));
	}

}
