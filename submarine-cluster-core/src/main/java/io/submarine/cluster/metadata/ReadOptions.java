package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Query;
import org.jspecify.annotations.Nullable;

/**
 * Options that control the consistency and the pagination of a read. By default, a read
 * is linearizable, which means that it sees every write that was acknowledged to any
 * instance before the read started.
 * <p>
 * You can combine several options, for example
 * {@code list("notes/", Note.class, limit(10), after("notes/7"))}. Options are immutable
 * and are compared by value.
 */
public final class ReadOptions {

	private static final ReadOptions DEFAULT = new ReadOptions(false, null, 0, 0, "", false, false);

	final boolean local;

	final long minRevision;

	final int limit;

	final String after;

	final boolean skipUnreadable;

	final boolean descending;

	private final @Nullable Duration maxStaleness;

	private ReadOptions(boolean local, @Nullable Duration maxStaleness, long minRevision, int limit, String after,
			boolean skipUnreadable, boolean descending) {
		this.descending = descending;
		this.skipUnreadable = skipUnreadable;
		this.local = local;
		this.maxStaleness = maxStaleness;
		this.minRevision = minRevision;
		this.limit = limit;
		this.after = after;
	}

	/**
	 * Requests a local read, which returns the data that a single server has applied so
	 * far. A local read is fast and does not require a quorum, but it may return stale
	 * data. If this instance is a server, the read is an in-memory lookup.
	 * @return the option
	 */
	public static ReadOptions local() {
		return new ReadOptions(true, null, 0, 0, "", false, false);
	}

	/**
	 * Requests a {@linkplain #local() local read} with bounded staleness. The read fails
	 * with a {@link ReadFailedException} if the responding server has not been in contact
	 * with a Raft leader for longer than the given limit.
	 * @param limit the maximum time since the server's last contact with a Raft leader
	 * @return the option
	 * @throws IllegalArgumentException if the limit is not positive
	 */
	public static ReadOptions maxStaleness(Duration limit) {
		if (limit.isNegative() || limit.isZero()) {
			throw new IllegalArgumentException("The maximum staleness must be positive, but is %s".formatted(limit));
		}
		return new ReadOptions(true, limit, 0, 0, "", false, false);
	}

	/**
	 * Requests a {@linkplain #local() local read} that waits until the responding server
	 * has applied the given revision. If you pass the revision of a write, the read is
	 * guaranteed to see that write.
	 * @param revision the minimum revision
	 * @return the option
	 * @throws IllegalArgumentException if the revision is negative
	 */
	public static ReadOptions notBefore(long revision) {
		if (revision < 0) {
			throw new IllegalArgumentException("The revision must not be negative, but is %s".formatted(revision));
		}
		return new ReadOptions(true, null, revision, 0, "", false, false);
	}

	/**
	 * Limits a list operation to one page with at most the given number of entries. The
	 * page contains fewer entries if its size would exceed 1 MiB. Use
	 * {@link MetadataList#more()} to find out whether more entries follow.
	 * @param entries the maximum number of entries, from 1 to 1,000
	 * @return the option
	 * @throws IllegalArgumentException if the number is out of range
	 */
	public static ReadOptions limit(int entries) {
		if (entries < 1 || entries > 1_000) {
			throw new IllegalArgumentException(
					"The page limit must be between 1 and 1000 entries, but is %s".formatted(entries));
		}
		return new ReadOptions(false, null, 0, entries, "", false, false);
	}

	/**
	 * Requests the page of a list operation that starts after the given key. Each page is
	 * read separately, so different pages may reflect different revisions.
	 * @param key the {@linkplain MetadataList#lastKey() last key} of the previous page,
	 * or an empty string for the first page
	 * @return the option
	 * @throws IllegalArgumentException if the key is longer than any valid key
	 */
	public static ReadOptions after(String key) {
		if (key.length() > Keys.MAX_BYTES) {
			throw new IllegalArgumentException("A key must not be longer than %s bytes, but this key has %s characters"
				.formatted(Keys.MAX_BYTES, key.length()));
		}
		return new ReadOptions(false, null, 0, 0, key, false, false);
	}

	/**
	 * Lets a list operation skip the entries whose values cannot be deserialized, instead
	 * of failing. {@link MetadataList#unreadable()} contains the skipped keys. The option
	 * has no effect on a read of a single key.
	 * @return the option
	 */
	public static ReadOptions skipUnreadable() {
		return new ReadOptions(false, null, 0, 0, "", true, false);
	}

	/**
	 * Sorts a list by key in descending order. The next page then contains the keys that
	 * are smaller than the key passed to {@link #after}.
	 * @return the option
	 */
	public static ReadOptions descending() {
		return new ReadOptions(false, null, 0, 0, "", false, true);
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
					one.after.isEmpty() ? all.after : one.after, all.skipUnreadable || one.skipUnreadable,
					all.descending || one.descending);
		}
		return all;
	}

	boolean isPage() {
		return this.limit != 0 || !this.after.isEmpty();
	}

	void checkNoPage(String what) {
		if (isPage()) {
			throw new IllegalArgumentException(
					"ReadOptions.limit() and ReadOptions.after() can only be used to list a prefix, but " + what);
		}
	}

	void checkStaleness(Supplier<String> what, Duration staleness) {
		if (this.maxStaleness != null && staleness.compareTo(this.maxStaleness) > 0) {
			throw new ReadFailedException(
					("%s failed because the server's data may be too stale. The server was last in "
							+ "contact with a Raft leader %s ms ago, which exceeds the requested maximum staleness of "
							+ "%s.")
						.formatted(what.get(), staleness.toMillis(), this.maxStaleness),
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
				&& this.limit == that.limit && this.after.equals(that.after)
				&& this.skipUnreadable == that.skipUnreadable && this.descending == that.descending;
	}

	@Override
	public int hashCode() {
		return Objects.hash(this.local, this.maxStaleness, this.minRevision, this.limit, this.after,
				this.skipUnreadable, this.descending);
	}

	@Override
	public String toString() {
		return "ReadOptions[local=%s, maxStaleness=%s, notBefore=%s, limit=%s, after='%s'%s%s]".formatted(this.local,
				this.maxStaleness, this.minRevision, this.limit, this.after,
				this.skipUnreadable ? ", skipUnreadable" : "", this.descending ? ", descending" : "");
	}

}
