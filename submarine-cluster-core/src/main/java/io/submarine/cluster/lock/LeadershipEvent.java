package io.submarine.cluster.lock;

/**
 * A Spring application event that says whether this process leads an election: once after
 * the start, and then at each change.
 * <p>
 * The events of one election are published one at a time, in order. A listener that
 * blocks delays the next event, so use another thread for long work, and to close the
 * application. When the application stops or is drained, the next leader is elected only
 * after the listeners have returned from {@code leader = false}.
 * <p>
 * If a listener throws at {@code leader = true}, this process resigns, and is a candidate
 * again after a pause. If an {@code @EventListener} method throws at
 * {@code leader = false}, the others still receive the event.
 *
 * @param election the name of the election
 * @param leader whether this process leads
 * @param token the {@linkplain ClusterLock#token() fencing token} of the leadership; 0 if
 * this process does not lead
 */
public record LeadershipEvent(String election, boolean leader, long token) {
}
