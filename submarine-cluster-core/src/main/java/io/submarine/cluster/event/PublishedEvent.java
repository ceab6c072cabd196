package io.submarine.cluster.event;

/**
 * The id and position of a published event.
 *
 * @param id the id that its receivers see
 * @param revision its position among all changes of the cluster: a read at this revision
 * or later sees all changes that were made before the event
 */
public record PublishedEvent(String id, long revision) {

}
