package io.submarine.cluster.internal.protocol;

import java.time.Instant;
import java.util.Optional;

/**
 * Provides the expiration time of an entry as a system time. Entries expire by the log
 * time, which cannot be shown to users because it can differ from the system time by any
 * amount.
 */
public final class ExpiryTime {

	private ExpiryTime() {
	}

	public static Optional<Instant> of(Entry entry) {
		return of(wallMillis(entry));
	}

	public static Optional<Instant> of(PutResult result) {
		return of(result.getExpiresAtWallMillis());
	}

	private static Optional<Instant> of(long wallMillis) {
		return (wallMillis != 0) ? Optional.of(Instant.ofEpochMilli(wallMillis)) : Optional.empty();
	}

	/**
	 * Returns the expiration time in milliseconds since the epoch, or 0 if there is none.
	 */
	public static long wallMillis(Entry entry) {
		return entry.getExpiresAtMillis() + entry.getExpiryWallOffsetMillis();
	}

}
