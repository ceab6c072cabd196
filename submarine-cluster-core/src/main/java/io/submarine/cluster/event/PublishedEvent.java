package io.submarine.cluster.event;

/**
 * The ID and the revision of an event that has been published.
 *
 * @param id the event ID, which receivers see as {@link ClusterEvent#id()}
 * @param revision the position of the event in the sequence of all changes in the
 * cluster. A read at this revision or a later one sees all changes that were made before
 * the event. The revision is 0 if the event is deferred until the caller's database
 * transaction commits.
 */
public record PublishedEvent(String id, long revision) {

}
