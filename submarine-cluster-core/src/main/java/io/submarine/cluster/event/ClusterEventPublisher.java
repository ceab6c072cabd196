package io.submarine.cluster.event;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;

/**
 * Publishes events to the instances of one cluster, which receive them through
 * {@link ClusterEventListener} methods. Implementations are thread-safe. You can mock
 * this interface in tests.
 * <p>
 * When a blocking method returns outside a transaction, a majority of the servers have
 * written the event to disk. All receivers see events and all other changes in the same
 * order, and events that are published by one thread keep their order. A call blocks for
 * no longer than the operation timeout. Within that time, the library retries failed
 * requests, but it publishes the event at most once.
 * <p>
 * <b>Database transactions.</b> If the calling thread is in a Spring transaction, the
 * event is serialized immediately, published after the commit, and discarded after a
 * rollback. The call returns a {@link PublishedEvent} with revision 0, and the futures of
 * the asynchronous methods complete without waiting for the commit. A failure after the
 * commit is logged, and no exception is thrown.
 * <p>
 * In a writable JDBC or JPA transaction, the event is inserted into the table
 * {@code submarine_outbox}. If the insert fails, all methods throw Spring's
 * {@code DataAccessException}. If the transaction commits, the event is published once,
 * even if the process crashes or the cluster is unavailable at that time. The commit does
 * not wait for the publication. Instead, the later events and lock releases of this
 * instance do, which can delay them by up to another operation timeout.
 * <p>
 * In any other transaction, the event is kept in memory and retried after the commit. It
 * can arrive twice if this instance is disconnected while other instances publish 10,000
 * such events. If the event is lost, for example in a crash, listeners receive a
 * {@link io.submarine.cluster.FeedGap}. If the cluster has been unreachable for six
 * seconds, that gap cannot be guaranteed, so the commit fails with a
 * {@link io.submarine.cluster.NotAppliedException}.
 * <p>
 * An ordinary method cannot tell which reactive transaction it belongs to. On a
 * non-blocking thread, the event is therefore kept in memory until all open reactive
 * transactions have ended, for up to the operation timeout, and the call returns revision
 * 0. <b>A rollback does not discard such an event.</b> Use {@link #immediately()} to
 * publish regardless of any transaction.
 */
public interface ClusterEventPublisher {

	/**
	 * Publishes an event to all instances, including this one.
	 * @param event an object whose class is annotated with {@link ClusterEventType}
	 * @return the ID and the revision of the published event
	 * @throws io.submarine.cluster.NotAppliedException if the event was definitely not
	 * published, because its class is not an event type, it would not survive a JSON
	 * round trip unchanged, a limit is exceeded, or the cluster has no quorum
	 * @throws io.submarine.cluster.OutcomeUnknownException if the cluster did not respond
	 * in time. The event may have been published, or may still be published later.
	 */
	PublishedEvent publish(Object event);

	/**
	 * Sends an event to a single instance.
	 * @param memberId the member ID of the receiving server or client
	 * @param event an object whose class is annotated with {@link ClusterEventType}
	 * @return the ID and the revision of the published event
	 * @throws io.submarine.cluster.NotAppliedException in the same cases as
	 * {@link #publish(Object)}, or if no member has the given ID
	 * @throws io.submarine.cluster.OutcomeUnknownException in the same cases as
	 * {@link #publish(Object)}
	 */
	PublishedEvent send(String memberId, Object event);

	/**
	 * Publishes an event to all instances without blocking. This is the asynchronous
	 * variant of {@link #publish}.
	 * @param event an object whose class is annotated with {@link ClusterEventType}
	 * @return a future that completes within the operation timeout, or fails with the
	 * exception that {@link #publish} would throw. Dependent stages are allowed to block.
	 * Canceling the future does not prevent the event from being published.
	 */
	CompletableFuture<PublishedEvent> publishAsync(Object event);

	/**
	 * Sends an event to a single instance without blocking. This is the asynchronous
	 * variant of {@link #send}.
	 * @param memberId the member ID of the receiving server or client
	 * @param event an object whose class is annotated with {@link ClusterEventType}
	 * @return a future that behaves like the future returned by {@link #publishAsync}
	 */
	CompletableFuture<PublishedEvent> sendAsync(String memberId, Object event);

	/**
	 * Returns a publisher that ignores the caller's database transaction. Listeners can
	 * receive its events before the commit, and a rollback does not withdraw them. All
	 * failures are reported to the caller.
	 * @return a thread-safe publisher for the same cluster
	 */
	ClusterEventPublisher immediately();

	/**
	 * Subscribes to events until the returned watch is closed. This is useful in a
	 * gateway that forwards events, for example. If you need to handle every event, even
	 * across restarts, use a {@link ClusterEventListener} method instead.
	 * @param type the event class to receive. The listener gets the events of that type
	 * that are addressed to this instance or to all instances. Pass {@code byte[].class}
	 * to receive all events as raw JSON, including events that are addressed to other
	 * instances.
	 * @param listener the listener that receives the events
	 * @param options the revision to start from (by default, only new events are
	 * received) and the executor on which the listener is called
	 * @param <T> the type of the event payloads
	 * @return the watch, which the caller must close
	 */
	<T> Watch subscribe(Class<T> type, WatchListener<ClusterEvent<T>> listener, WatchOptions... options);

}
