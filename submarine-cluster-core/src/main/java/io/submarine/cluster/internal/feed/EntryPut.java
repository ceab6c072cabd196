package io.submarine.cluster.internal.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.Entry;

/**
 * An entry was created, or got a new value.
 *
 * @param time the time of the change
 * @param entry the entry as stored
 */
public record EntryPut(Instant time, Entry entry) implements FeedItem {

	@Override
	public long revision() {
		return this.entry.getModRevision();
	}

	/**
	 * Returns the key of the entry.
	 * @return the key
	 */
	public String key() {
		return this.entry.getKey();
	}

	/**
	 * Returns how often the entry was stored since it was created.
	 * @return the version, from 1
	 */
	public long version() {
		return this.entry.getVersion();
	}

	/** Values do not belong in logs. */
	@Override
	public String toString() {
		return "%s PUT '%s' version=%s".formatted(revision(), key(), version());
	}

}
