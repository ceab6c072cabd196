package io.submarine.cluster.internal.client.retry;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the retry queue's journal cannot be opened, which prevents the client from
 * starting. The message describes the problem, and {@link #action()} describes the
 * remedy.
 */
public final class JournalException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String action;

	private JournalException(String message, String action, @Nullable Throwable cause) {
		super(message, cause);
		this.action = action;
	}

	static JournalException corrupt(Path file, long position, String why) {
		return new JournalException(
				"the retry queue journal %s is corrupt at byte offset %s: %s".formatted(file, position, why),
				"Restore the file from a backup. Alternatively, rename the file to start with an empty "
						+ "journal, in which case the submissions in the file will not be committed.",
				null);
	}

	static JournalException inUse(Path file) {
		return new JournalException("the retry queue journal %s is in use by another process".formatted(file),
				"Stop the other process, or set submarine.cluster.retry-queue.journal to a different "
						+ "directory for each instance.",
				null);
	}

	static JournalException unusable(Path file, Exception cause) {
		return new JournalException("the retry queue journal %s cannot be opened: %s".formatted(file, cause),
				"Make the journal's directory writable, or set submarine.cluster.retry-queue.journal to "
						+ "a different directory.",
				cause);
	}

	/**
	 * Returns what the operator can do to fix the problem.
	 * @return the suggested action, as one or more complete sentences
	 */
	public String action() {
		return this.action;
	}

}
