package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * Asks a server to start the process of a group. The server decides which program it
 * starts, and replies with a {@link StartAnswer}.
 *
 * @param groupId the group
 * @param startId the id of the start
 */
@ClusterEventType("interpreter.start")
record StartInterpreter(String groupId, @Nullable String startId) {

}
