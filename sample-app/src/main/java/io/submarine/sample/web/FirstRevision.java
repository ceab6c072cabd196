package io.submarine.sample.web;

import org.jspecify.annotations.Nullable;

/**
 * Determines the revision at which a stream of server-sent events starts.
 */
public final class FirstRevision {

	private FirstRevision() {
	}

	/**
	 * Returns the first revision to send, based on the request's parameter and header.
	 * @param from the {@code from} parameter, which is the first revision that the client
	 * wants, or {@code null} if absent
	 * @param lastEventId the {@code Last-Event-ID} header, which is the last revision
	 * that the client received, or {@code null} if absent. It takes precedence over
	 * {@code from}
	 * @return the first revision to send (at least 1), or {@code null} to send only
	 * future changes
	 * @throws BadRequestException if the value is not a valid revision
	 */
	public static @Nullable Long of(@Nullable Long from, @Nullable Long lastEventId) {
		if (lastEventId != null) {
			return revision("Last-Event-ID", lastEventId) + 1;
		}
		return (from != null) ? Math.max(1, revision("from", from)) : null;
	}

	private static long revision(String name, long revision) {
		if (revision < 0 || revision == Long.MAX_VALUE) {
			throw new BadRequestException("'%s' must be a valid revision, but was %s".formatted(name, revision), null);
		}
		return revision;
	}

}
