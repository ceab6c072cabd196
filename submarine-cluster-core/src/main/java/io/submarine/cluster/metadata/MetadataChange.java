package io.submarine.cluster.metadata;

import java.util.Optional;

import io.submarine.cluster.ReadFailedException;
import org.jspecify.annotations.Nullable;

/**
 * A change to an entry, as delivered to a {@link WatchListener}.
 * <p>
 * If the new value cannot be deserialized, {@link #value()} and {@link #entry()} throw a
 * {@link ReadFailedException}, so that the change cannot be mistaken for a deletion. To
 * handle such a change yourself, check {@link #unreadable()} first.
 *
 * @param key the key of the entry
 * @param entry the entry after the change, or {@code null} if the entry was deleted or
 * has expired
 * @param revision the revision that uniquely identifies the change. As an exception, if a
 * watch has missed changes and reloads the entries, all deletions that it detects carry
 * the revision of that reload
 * @param kind whether the entry was written, or why it was removed
 * @param unreadable the exception that explains why the new value cannot be deserialized
 * to the watched type, or {@code null} if the value was deserialized or the entry no
 * longer exists
 * @param <T> the value type
 */
public record MetadataChange<T>(String key, @Nullable MetadataEntry<T> entry, long revision, Kind kind,
		@Nullable ReadFailedException unreadable) {

	/**
	 * Creates a change without a deserialization error, that is, either a deletion or a
	 * write whose value was deserialized successfully.
	 */
	public MetadataChange(String key, @Nullable MetadataEntry<T> entry, long revision) {
		this(key, entry, revision, (entry != null) ? Kind.PUT : Kind.DELETED, null);
	}

	/**
	 * Returns the entry after the change.
	 * @return the entry, or {@code null} if it was deleted or has expired
	 * @throws ReadFailedException if the value cannot be deserialized
	 */
	@Override
	public @Nullable MetadataEntry<T> entry() {
		if (this.unreadable != null) {
			throw this.unreadable;
		}
		return this.entry;
	}

	/**
	 * Returns the value of the entry after the change.
	 * @return the new value, or an empty {@code Optional} if the entry was deleted or has
	 * expired
	 * @throws ReadFailedException if the value cannot be deserialized
	 */
	public Optional<T> value() {
		return Optional.ofNullable(entry()).map(MetadataEntry::value);
	}

	/**
	 * Returns whether the entry is known to have been removed because its time to live
	 * elapsed or its lease expired.
	 * @return {@code true} for {@link Kind#EXPIRED} and {@link Kind#LEASE_EXPIRED}
	 */
	public boolean expired() {
		return this.kind == Kind.EXPIRED || this.kind == Kind.LEASE_EXPIRED;
	}

	/**
	 * The kinds of change. The entry no longer exists after any kind except {@link #PUT}.
	 */
	public enum Kind {

		/**
		 * The entry was created or modified, or it existed when the watch started.
		 */
		PUT,

		/**
		 * The application or an operator deleted the entry.
		 */
		DELETED,

		/**
		 * The time to live of the entry elapsed.
		 */
		EXPIRED,

		/**
		 * The lease of the entry was not renewed in time.
		 */
		LEASE_EXPIRED,

		/**
		 * The lease of the entry was closed or revoked.
		 */
		LEASE_REVOKED,

		/**
		 * The entry was removed for an unknown reason, typically because the watch missed
		 * the change and noticed the removal only when it reloaded the entries.
		 */
		MISSING

	}

}
