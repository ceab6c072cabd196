package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * An event that asks a server to launch the interpreter process for a group. The server's
 * own configuration determines which program it runs. The server replies with a
 * {@link StartAnswer}.
 *
 * @param groupId the interpreter group
 * @param startId the ID of the start attempt
 */
@ClusterEventType("interpreter.start")
record StartInterpreter(String groupId, @Nullable String startId) {

}
