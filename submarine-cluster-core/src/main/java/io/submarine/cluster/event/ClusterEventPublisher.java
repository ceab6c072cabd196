package io.submarine.cluster.event;

import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.metadata.Watch;
import io.submarine.cluster.metadata.WatchListener;
import io.submarine.cluster.metadata.WatchOptions;

/**
 * Publishes events to the members of one cluster, which receive them with
 * {@link ClusterEventListener} methods. Thread-safe. Tests can mock this interface.
 * <p>
 * When a method returns, a majority of the servers has the event on disk. All receivers
 * get the events and all other changes in the same order. The events of one thread keep
 * their order. A call blocks for at most the operation timeout. Until then it is retried,
 * but the event is published at most once.
 */
public interface ClusterEventPublisher {

	/**
	 * Publishes an event to every member, this one included.
	 * @param event an instance of a class with {@link ClusterEventType}
	 * @return its id and revision
	 * @throws io.submarine.cluster.NotAppliedException if the event was not published:
	 * its class is not an event type or would not be read back from its JSON as it is, a
	 * limit is exceeded, or there is no quorum
	 * @throws io.submarine.cluster.OutcomeUnknownException if no answer came in time: the
	 * event may be published, now or later
	 */
	PublishedEvent publish(Object event);

	/**
	 * Sends an event to one member.
	 * @param memberId the id of a server or client
	 * @param event an instance of a class with {@link ClusterEventType}
	 * @return its id and revision
	 * @throws io.submarine.cluster.NotAppliedException as for {@link #publish(Object)},
	 * and if there is no such member
	 * @throws io.submarine.cluster.OutcomeUnknownException as for
	 * {@link #publish(Object)}
	 */
	PublishedEvent send(String memberId, Object event);

	/**
	 * As {@link #publish}, without blocking.
	 * @param event an instance of a class with {@link ClusterEventType}
	 * @return completes within the operation timeout, or fails with the exception of
	 * {@link #publish}. Dependent stages may block. To cancel it does not cancel the
	 * event
	 */
	CompletableFuture<PublishedEvent> publishAsync(Object event);

	/**
	 * As {@link #send}, without blocking.
	 * @param memberId the id of a server or client
	 * @param event an instance of a class with {@link ClusterEventType}
	 * @return as for {@link #publishAsync}
	 */
	CompletableFuture<PublishedEvent> sendAsync(String memberId, Object event);

	/**
	 * Receives events while the watch is open, for example in a gateway that forwards
	 * them. To handle each event once, even across restarts, use a
	 * {@link ClusterEventListener} method instead.
	 * @param type an event class, for events of that type that are addressed to this
	 * member or to all; {@code byte[].class} for the JSON of all events, including those
	 * that are addressed to other members
	 * @param listener receives the events
	 * @param options where to begin, by default now, and the executor of the listener
	 * @param <T> the type of the events
	 * @return the watch, for the caller to close
	 */
	<T> Watch subscribe(Class<T> type, WatchListener<ClusterEvent<T>> listener, WatchOptions... options);

}
