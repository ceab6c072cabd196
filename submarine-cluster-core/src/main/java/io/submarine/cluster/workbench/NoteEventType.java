package io.submarine.cluster.workbench;

/**
 * The kinds of changes that a {@link NoteEvent} can announce. They correspond to the
 * operations of the notebook protocol. A server that runs a newer version may send a type
 * that an older receiver does not know.
 */
public enum NoteEventType {

	/** A note was created. */
	NEW_NOTE,

	/** A note was deleted permanently. */
	DEL_NOTE,

	/** A note was moved to the trash. */
	REMOVE_NOTE_TO_TRASH,

	/** A note was restored from the trash. */
	RESTORE_NOTE,

	/** All notes in the trash were deleted permanently. */
	EMPTY_TRASH,

	/** A note was renamed or moved to another folder. */
	RENAME_NOTE,

	/**
	 * A note was created as a copy of another note.
	 */
	CLONE_NOTE,

	/** A note was imported. */
	IMPORT_NOTE,

	/**
	 * A note was updated. Any part of the note may have changed.
	 */
	NOTE_UPDATE,

	/** A folder and its notes were renamed. */
	FOLDER_RENAME,

	/** A folder in the trash was deleted permanently, with its notes. */
	REMOVE_FOLDER,

	/** All notes of a folder were moved to the trash. */
	MOVE_FOLDER_TO_TRASH,

	/** All notes of a folder were restored from the trash. */
	RESTORE_FOLDER,

	/** A paragraph was added. */
	INSERT_PARAGRAPH,

	/** A paragraph was moved within its note. */
	MOVE_PARAGRAPH,

	/** A paragraph was removed. */
	PARAGRAPH_REMOVE,

	/** The text of a paragraph was changed. */
	COMMIT_PARAGRAPH,

	/** The output of a paragraph was cleared. */
	PARAGRAPH_CLEAR_OUTPUT,

	/** The output of all paragraphs of a note was cleared. */
	PARAGRAPH_CLEAR_ALL_OUTPUT,

	/**
	 * The execution of a paragraph was requested.
	 */
	RUN_PARAGRAPH,

	/**
	 * A running paragraph has changed its status or produced more output.
	 */
	PARAGRAPH_UPDATE_OUTPUT,

	/**
	 * The cancellation of a running paragraph was requested.
	 */
	CANCEL_PARAGRAPH,

	/** A note was reset to an earlier revision. */
	SET_NOTE_REVISION,

	/** The permissions of a note were changed. */
	UPDATE_NOTE_PERMISSIONS,

	/** An interpreter setting was created. */
	CREATE_INTERPRETER_SETTING,

	/** An interpreter setting was changed. */
	UPDATE_INTERPRETER_SETTING,

	/** An interpreter setting was deleted. */
	DELETE_INTERPRETER_SETTING

}
