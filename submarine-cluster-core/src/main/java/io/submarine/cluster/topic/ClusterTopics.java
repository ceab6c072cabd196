package io.submarine.cluster.topic;

/**
 * Publishes messages to the subscribers on all instances, including this instance. Use
 * topics for frequent, short-lived messages, such as updates for browsers. Use cluster
 * events if a listener must also receive what was published while it was stopped.
 * <p>
 * Each subscription receives a message <em>at most once</em>, and receives the messages
 * of one instance in the order in which they were published. There is no order between
 * instances or between subscriptions. A subscription that has missed messages is notified
 * through {@link TopicListener#onGap()}, unless the publishing instance crashed or exited
 * before a surviving server had received them.
 * <p>
 * A message's class is recognized by its simple name or by its field names. Two classes
 * with the same field names therefore count as one renamed class, unless they implement
 * the same sealed interface.
 * <p>
 * With a server list, messages bypass the Raft log and do not require a quorum. However,
 * a new instance publishes only to its own server until it has reached a server that has
 * finished starting. A shutdown waits up to one second for the last messages. Every
 * instance of the cluster may use every topic. Implementations are thread-safe.
 */
public interface ClusterTopics {

	/**
	 * Publishes a message without blocking. A normal return does not mean that the
	 * message has been delivered. If a server is unreachable, delivery to that server is
	 * retried for ten seconds, or until newer messages fill the buffer.
	 * <p>
	 * Inside a Spring-managed database transaction, the message is serialized
	 * immediately, published after the commit, and discarded after a rollback. In the
	 * callbacks after a commit or rollback, the message is published immediately.
	 * <p>
	 * On a non-blocking thread of Reactor, the message waits until all reactive
	 * transactions that are open have ended, at most for
	 * {@code submarine.cluster.operation-timeout}. It is then published <em>even after a
	 * rollback</em>. Later messages of this instance wait behind it.
	 * @param topic the topic name, which has 1 to 255 characters other than U+0000 and
	 * does not start with {@code _cluster/}
	 * @param message the message, which is serialized like a value of the key-value
	 * store. A {@code byte[]} is sent unchanged
	 * @throws IllegalArgumentException if the topic name is invalid
	 * @throws io.submarine.cluster.NotAppliedException if the message cannot be
	 * serialized ({@code INVALID_REQUEST}), if it exceeds 4 MB or a quarter of
	 * {@code submarine.cluster.topics.buffer-size} or the limit for messages that wait
	 * for transactions ({@code LIMIT_EXCEEDED}), or if this instance has been stopped
	 * ({@code SERVER_UNAVAILABLE}). No subscriber receives the message in these cases
	 */
	void publish(String topic, Object message);

	/**
	 * Subscribes to a topic without blocking. The subscription covers every message that
	 * is published after this method returns, even if no server is connected yet. It may
	 * also receive messages that were in transit at that time.
	 * @param <T> the message type
	 * @param topic the exact topic name; wildcards are not supported
	 * @param type the class to which messages are deserialized. A message of an unrelated
	 * class is not delivered, but reported as a gap
	 * @param listener the listener that receives the messages
	 * @return the subscription, which stays active until it is closed
	 * @throws IllegalArgumentException if the topic name is invalid
	 * @throws io.submarine.cluster.NotAppliedException if this instance already has
	 * 50,000 subscriptions
	 */
	<T> TopicSubscription subscribe(String topic, Class<T> type, TopicListener<T> listener);

	/**
	 * Returns a variant that does not wait for any transaction, for example to report the
	 * progress of that transaction. Its messages can overtake waiting messages.
	 * @return a view of the same topics that ignores transactions
	 */
	ClusterTopics immediately();

}
