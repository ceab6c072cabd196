package io.submarine.cluster.internal.state;

import io.submarine.cluster.internal.protocol.Entry;

/**
 * An HTTP session that the state machine has removed on its own initiative.
 *
 * @param number the position among all ended sessions of the history, which starts at 1
 * and is the same on every server
 * @param entry the last version of the session's entry
 * @param evicted {@code true} if the session was evicted from a full quota, or
 * {@code false} if it expired
 */
public record EndedSession(long number, Entry entry, boolean evicted) {

}
