package io.submarine.cluster.internal.client;

/**
 * The leader's response to a member's heartbeat.
 *
 * @param ttlMillis the remaining time to live of the member's lease in milliseconds, or 0
 * if the lease has expired or was revoked
 * @param holder the ID of the lease to which the member's entry is attached, or 0 if the
 * entry does not exist. It differs from the sender's lease ID if another instance has
 * registered under the same key
 */
public record HeartbeatReply(long ttlMillis, long holder) {

}
