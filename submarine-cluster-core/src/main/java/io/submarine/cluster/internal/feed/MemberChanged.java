package io.submarine.cluster.internal.feed;

import java.time.Instant;

import io.submarine.cluster.internal.protocol.MemberChange;

/**
 * A member joined or left, or its heartbeats failed to arrive or arrived again. Follows
 * the change of the member's entry, if the entry changed.
 *
 * @param revision the revision of the change
 * @param time the time of the change
 * @param key the key of the member's entry
 * @param kind what happened to the member
 * @param leaseId the lease that identifies the incarnation of the member
 */
public record MemberChanged(long revision, Instant time, String key, MemberChange.Kind kind,
		long leaseId) implements FeedItem {

}
