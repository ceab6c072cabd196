package io.submarine.sample.interpreter;

import org.jspecify.annotations.Nullable;

/**
 * The stored record of a paragraph run that is waiting or in progress. The record is
 * deleted when the run ends.
 *
 * @param noteId the note ID
 * @param paragraphId the paragraph ID
 * @param groupId the interpreter group that executes the run
 * @param language the language of the code
 * @param code the paragraph's code at the time the run was requested
 * @param takenBy the unique ID of the interpreter process that has claimed the run, or
 * {@code null} while the run is waiting
 */
record Run(String noteId, String paragraphId, String groupId, Language language, String code,
		@Nullable String takenBy) {

	boolean isWaiting() {
		return this.takenBy == null;
	}

	Run taken(String by) {
		return new Run(this.noteId, this.paragraphId, this.groupId, this.language, this.code, by);
	}

}
