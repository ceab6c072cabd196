package io.submarine.sample.note;

/**
 * The status of a paragraph's most recent run.
 */
public enum ParagraphStatus {

	/**
	 * The paragraph has never been run, or its output has been cleared.
	 */
	READY,

	/**
	 * A run has been requested and is waiting for an interpreter.
	 */
	PENDING,

	/**
	 * An interpreter is running the paragraph.
	 */
	RUNNING,

	/**
	 * The run completed successfully.
	 */
	FINISHED,

	/**
	 * The run failed. The paragraph's result contains the error.
	 */
	ERROR,

	/**
	 * A user canceled the run.
	 */
	ABORT

}
