package io.submarine.sample.web;

import org.jspecify.annotations.Nullable;

/** The first revision that a client requests from a stream. */
public final class FirstRevision {

	private FirstRevision() {
	}

	/**
	 * Reads the parameters of a request.
	 * @param from the first requested revision, if given
	 * @param lastEventId the last received revision, which takes precedence
	 * @return the first revision wanted, from 1; {@code null} for "from now"
	 * @throws BadRequestException if it is no revision
	 */
	public static @Nullable Long of(@Nullable Long from, @Nullable Long lastEventId) {
		if (lastEventId != null) {
			return revision("Last-Event-ID", lastEventId) + 1;
		}
		return (from != null) ? Math.max(1, revision("from", from)) : null;
	}

	private static long revision(String name, long revision) {
		if (revision < 0 || revision == Long.MAX_VALUE) {
			throw new BadRequestException("%s: %s is no revision".formatted(name, revision), null);
		}
		return revision;
	}

}
