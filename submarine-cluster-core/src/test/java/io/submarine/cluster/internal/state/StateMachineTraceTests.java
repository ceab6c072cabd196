package io.submarine.cluster.internal.state;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.submarine.cluster.testing.TraceFiles;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the traces under {@code traces/} and compares the actual output with the recorded
 * output. {@link TraceFiles} explains how to regenerate them.
 */
class StateMachineTraceTests {

	private static final TraceFiles TRACES = TraceFiles.of(StateMachineTraceTests.class);

	static List<String> names() throws IOException {
		return TRACES.names();
	}

	@ParameterizedTest
	@MethodSource("names")
	void stateMachineProducesTheOutputRecordedInTheTraceFile(String name) throws Exception {
		List<String> lines = TRACES.read(name);
		List<String> played = Trace.play(lines, UnaryOperator.identity());
		TRACES.verify(name, played);
	}

	@ParameterizedTest
	@MethodSource("names")
	void outputIsTheSameIfTheStateIsReloadedFromASnapshotAfterEachCommand(String name) throws Exception {
		List<String> lines = TRACES.read(name);
		assertThat(Trace.play(lines, Snapshots::reloaded)).isEqualTo(Trace.play(lines, UnaryOperator.identity()));
	}

	@Test
	void atLeastTwentyFiveTraceFilesExist() throws IOException {
		assertThat(names()).hasSizeGreaterThanOrEqualTo(25);
	}

}
