package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;

/**
 * An event that notifies the interpreter of a group that a run is waiting.
 *
 * @param groupId the interpreter group that should execute the run
 */
@ClusterEventType("paragraph.run-requested")
record RunRequested(String groupId) {

}
