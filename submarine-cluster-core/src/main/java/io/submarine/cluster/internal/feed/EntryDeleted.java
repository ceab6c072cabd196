package io.submarine.cluster.internal.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.Deletion;

/**
 * An entry was deleted.
 *
 * @param revision the revision of the deletion
 * @param time the time of the change
 * @param key the key of the entry
 * @param cause the reason, {@code UNRECOGNIZED} if only newer releases know it
 */
public record EntryDeleted(long revision, Instant time, String key, Deletion.Cause cause) implements FeedItem {

}
