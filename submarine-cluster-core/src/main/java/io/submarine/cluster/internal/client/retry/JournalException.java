package io.submarine.cluster.internal.client.retry;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

/** A journal cannot be opened, and the client does not start. Says why and what to do. */
public final class JournalException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String action;

	private JournalException(String message, String action, @Nullable Throwable cause) {
		super(message, cause);
		this.action = action;
	}

	static JournalException damaged(Path file, long position, String why) {
		return new JournalException(
				"the journal of submissions %s is damaged at byte %s: %s".formatted(file, position, why),
				"Restore the file, or move it away to start without the submissions in it.", null);
	}

	static JournalException inUse(Path file) {
		return new JournalException("the journal of submissions %s is in use by another process".formatted(file),
				"Stop the other process, or give each process its own journal (submarine.cluster.retry-queue.journal).",
				null);
	}

	static JournalException unusable(Path file, Exception cause) {
		return new JournalException("the journal of submissions %s cannot be used: %s".formatted(file, cause),
				"Make its directory writable, or configure another one (submarine.cluster.retry-queue.journal).",
				cause);
	}

	/**
	 * What the operator can do.
	 * @return a sentence
	 */
	public String action() {
		return this.action;
	}

}
