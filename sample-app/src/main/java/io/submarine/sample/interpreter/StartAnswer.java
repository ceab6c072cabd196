package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * A server's reply to a {@link StartInterpreter} event. It is sent to the member that
 * requested the launch.
 *
 * @param startId the ID of the start attempt
 * @param processId the process ID of the launched interpreter, or 0 if no process was
 * launched
 * @param problem the reason why no process was launched, or {@code null} on success
 */
@ClusterEventType("interpreter.start-answer")
record StartAnswer(@Nullable String startId, long processId, @Nullable String problem) {

}
