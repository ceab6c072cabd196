package io.submarine.sample.interpreter;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.submarine.cluster.workbench.InterpreterStart;
import org.jspecify.annotations.Nullable;

/**
 * The location of an interpreter.
 *
 * @param groupId its group
 * @param server the server that started it; {@code null} if it was started by hand
 * @param state {@code STARTING}, or {@code UP}
 */
record InterpreterPlace(String groupId, @JsonInclude @Nullable String server, String state) {

	static InterpreterPlace starting(InterpreterStart start) {
		return new InterpreterPlace(start.groupId(), start.server(), "STARTING");
	}

}
