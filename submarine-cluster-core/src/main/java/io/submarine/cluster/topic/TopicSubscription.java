package io.submarine.cluster.topic;

/**
 * A subscription to a topic. Implementations are thread-safe.
 */
public interface TopicSubscription extends AutoCloseable {

	/**
	 * Cancels the subscription and discards its queued messages. This method does not
	 * wait for a delivery that is already in progress. It may be called repeatedly, and
	 * from the listener.
	 */
	@Override
	void close();

}
