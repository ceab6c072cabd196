package io.submarine.cluster.internal.client.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.Entry;

/**
 * A change feed item that reports the creation or update of an entry.
 *
 * @param time the time of the change
 * @param entry the entry as stored after the change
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
	 * Returns the version of the entry, which is the number of times it has been written
	 * since it was created, including the creation.
	 * @return the version, starting at 1
	 */
	public long version() {
		return this.entry.getVersion();
	}

	/**
	 * Returns a description that omits the value, so that stored data does not end up in
	 * logs.
	 */
	@Override
	public String toString() {
		return "%s PUT '%s' version=%s".formatted(revision(), key(), version());
	}

}
