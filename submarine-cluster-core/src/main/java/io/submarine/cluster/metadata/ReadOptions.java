package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Objects;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Query;
import org.jspecify.annotations.Nullable;

/**
 * How a read is answered. Without options, a read is linearizable: it sees every change
 * that was acknowledged anywhere before the read began. Options can be combined:
 * {@code list("notes/", Note.class, limit(10), after("notes/7"))}. Immutable, and equal
 * by content.
 */
public final class ReadOptions {

	private static final ReadOptions DEFAULT = new ReadOptions(false, null, 0, 0, "");

	final boolean local;

	final long minRevision;

	final int limit;

	final String after;

	private final @Nullable Duration maxStaleness;

	private ReadOptions(boolean local, @Nullable Duration maxStaleness, long minRevision, int limit, String after) {
		this.local = local;
		this.maxStaleness = maxStaleness;
		this.minRevision = minRevision;
		this.limit = limit;
		this.after = after;
	}

	/**
	 * Reads what one server has applied: fast, possibly old, and without a quorum. In the
	 * process of a server, this is a look-up in memory.
	 * @return the option
	 */
	public static ReadOptions local() {
		return new ReadOptions(true, null, 0, 0, "");
	}

	/**
	 * Reads locally, but fails if the server has been without contact to a leader for too
	 * long.
	 * @param limit the maximum time since the last contact, positive
	 * @return the option
	 */
	public static ReadOptions maxStaleness(Duration limit) {
		if (limit.isNegative() || limit.isZero()) {
			throw new IllegalArgumentException("a staleness of %s is not positive".formatted(limit));
		}
		return new ReadOptions(true, limit, 0, 0, "");
	}

	/**
	 * Reads locally, but waits until the server has applied a revision. A reader that
	 * knows the revision of a write sees that write.
	 * @param revision the revision, not negative
	 * @return the option
	 */
	public static ReadOptions notBefore(long revision) {
		if (revision < 0) {
			throw new IllegalArgumentException("revision %s is negative".formatted(revision));
		}
		return new ReadOptions(true, null, revision, 0, "");
	}

	/**
	 * Lists a page instead of all entries. A page ends earlier if it exceeds 1 MiB.
	 * @param entries the maximum number of entries, from 1 to 1,000
	 * @return the option
	 */
	public static ReadOptions limit(int entries) {
		if (entries < 1 || entries > 1_000) {
			throw new IllegalArgumentException("a limit of %s entries is not between 1 and 1000".formatted(entries));
		}
		return new ReadOptions(false, null, 0, entries, "");
	}

	/**
	 * Lists the page that follows a key. Two pages may have been read at different
	 * revisions.
	 * @param key the last key of the previous page; empty for the first page
	 * @return the option
	 */
	public static ReadOptions after(String key) {
		return new ReadOptions(false, null, 0, 0, key);
	}

	static ReadOptions of(ReadOptions... options) {
		if (options.length == 1) {
			return options[0];
		}
		ReadOptions all = DEFAULT;
		for (ReadOptions one : options) {
			all = new ReadOptions(all.local || one.local,
					(one.maxStaleness != null) ? one.maxStaleness : all.maxStaleness,
					Math.max(all.minRevision, one.minRevision), (one.limit != 0) ? one.limit : all.limit,
					one.after.isEmpty() ? all.after : one.after);
		}
		return all;
	}

	boolean isPage() {
		return this.limit != 0 || !this.after.isEmpty();
	}

	void checkStaleness(String operation, String key, Duration staleness) {
		if (this.maxStaleness != null && staleness.compareTo(this.maxStaleness) > 0) {
			throw new ReadFailedException(
					"%s '%s' failed: the last contact of the server with a leader was %s ms ago, the limit is %s"
						.formatted(operation, key, staleness.toMillis(), this.maxStaleness),
					null);
		}
	}

	Query.Builder query() {
		return Query.newBuilder().setConsistency(consistency()).setMinRevision(this.minRevision);
	}

	private Query.Consistency consistency() {
		return this.local ? Query.Consistency.LOCAL : Query.Consistency.LINEARIZABLE;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ReadOptions that && this.local == that.local
				&& Objects.equals(this.maxStaleness, that.maxStaleness) && this.minRevision == that.minRevision
				&& this.limit == that.limit && this.after.equals(that.after);
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.local, this.maxStaleness, this.minRevision, this.limit, this.after);
	}

	@Override
	public String toString() {
		return "ReadOptions[local=%s, maxStaleness=%s, notBefore=%s, limit=%s, after='%s']".formatted(this.local,
				this.maxStaleness, this.minRevision, this.limit, this.after);
	}

}
