package io.submarine.sample.interpreter;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.submarine.cluster.workbench.InterpreterStart;
import org.jspecify.annotations.Nullable;

/**
 * Describes where an interpreter runs and whether it has finished starting.
 *
 * @param groupId the interpreter group
 * @param server the server that launched the interpreter, or {@code null} if the
 * interpreter was started manually or the server is unknown
 * @param state {@code STARTING} or {@code UP}
 */
record InterpreterPlace(String groupId, @JsonInclude @Nullable String server, String state) {

	static InterpreterPlace starting(InterpreterStart start) {
		return new InterpreterPlace(start.groupId(), start.server(), "STARTING");
	}

}
