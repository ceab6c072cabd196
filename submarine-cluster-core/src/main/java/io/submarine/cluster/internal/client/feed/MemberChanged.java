package io.submarine.cluster.internal.client.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.MemberChange;

/**
 * A change feed item that reports that a member has joined or left, or that its
 * heartbeats have stopped or resumed. If the member's entry changed as well, this item
 * follows the item for the entry.
 *
 * @param revision the revision of the change
 * @param time the time of the change
 * @param key the key of the member's entry
 * @param kind what happened to the member
 * @param leaseId the ID of the lease that identifies the member's incarnation (one
 * registration of the member)
 */
public record MemberChanged(long revision, Instant time, String key, MemberChange.Kind kind,
		long leaseId) implements FeedItem {

}
