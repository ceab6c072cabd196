package io.submarine.sample.interpreter;

import org.jspecify.annotations.Nullable;

/**
 * A run that is requested or in progress.
 *
 * @param noteId the note
 * @param paragraphId its paragraph
 * @param groupId the interpreter group that runs it
 * @param language the language of the code
 * @param code the code at the time of the request
 * @param takenBy the process that runs it; {@code null} while it waits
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
