package io.submarine.cluster.lock;

/**
 * A Spring application event that reports whether this instance is the leader of an
 * election. The event is published once after startup, and again whenever this instance
 * gains or loses the leadership.
 * <p>
 * The events of one election are published one at a time and in order. A listener that
 * blocks delays the next event, so use a separate thread to perform long-running work or
 * to close the application context. When the application shuts down or is drained, the
 * next leader is elected only after all listeners have finished handling the event with
 * {@code leader = false}.
 * <p>
 * If a listener throws an exception for an event with {@code leader = true}, this
 * instance resigns and becomes a candidate again after a delay. If an
 * {@code @EventListener} method throws an exception for an event with
 * {@code leader = false}, the remaining listeners still receive the event.
 *
 * @param election the name of the election
 * @param leader whether this instance is the election leader
 * @param token the {@linkplain ClusterLock#token() fencing token} of the leadership, or 0
 * if this instance is not the election leader
 */
public record LeadershipEvent(String election, boolean leader, long token) {
}
