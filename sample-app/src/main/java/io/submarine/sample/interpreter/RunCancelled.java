package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;

/**
 * An event that asks an interpreter to cancel a run.
 *
 * @param noteId the note ID
 * @param paragraphId the paragraph ID
 * @param revision the modification revision of the run's entry. It identifies the run, so
 * that a delayed event cannot cancel a later run of the same paragraph
 */
@ClusterEventType("paragraph.run-cancelled")
record RunCancelled(String noteId, String paragraphId, long revision) {

}
