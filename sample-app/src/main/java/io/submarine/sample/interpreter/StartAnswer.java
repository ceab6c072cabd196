package io.submarine.sample.interpreter;

import io.submarine.cluster.event.ClusterEventType;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link StartInterpreter}, sent to the member that published it.
 *
 * @param startId the id of the start
 * @param processId the process
 * @param problem why the process was not started; {@code null} if it was
 */
@ClusterEventType("interpreter.start-answer")
record StartAnswer(@Nullable String startId, long processId, @Nullable String problem) {

}
