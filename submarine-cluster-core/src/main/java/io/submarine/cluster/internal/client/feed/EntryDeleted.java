package io.submarine.cluster.internal.client.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.Deletion;

/**
 * A change feed item that reports the deletion of an entry.
 *
 * @param revision the revision of the deletion
 * @param time the time of the deletion
 * @param key the key of the deleted entry
 * @param cause why the entry was deleted, or {@code UNRECOGNIZED} if the cause was
 * introduced by a newer release
 */
public record EntryDeleted(long revision, Instant time, String key, Deletion.Cause cause) implements FeedItem {

}
