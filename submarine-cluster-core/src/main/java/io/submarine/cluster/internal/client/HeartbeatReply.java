package io.submarine.cluster.internal.client;

/**
 * The leader's answer to a member's heartbeat.
 *
 * @param ttlMillis the remaining time to live of the member's lease; 0 if it has ended
 * @param holder the lease of the member's entry: another than its own if another process
 * has registered under the same key, 0 if there is no entry
 */
public record HeartbeatReply(long ttlMillis, long holder) {

}
