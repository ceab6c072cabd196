package io.submarine.cluster.internal.server.voters;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class ReasonLogTests {

	private static final long QUIET = 5;

	private final ReasonLog log = new ReasonLog("The test server");

	private long nanos;

	@Test
	void slowJoinLogsOneLineAndWarnsOnlyWhenItIsStuck(CapturedOutput output) {
		Decision copying = Reason.CHANGE_IN_PROGRESS.with(Reason.COPYING_DATA.with("b:1"), "noon");
		waitFor(Reason.NOT_A_VOTER_YET.with(), ReasonLog.STUCK_NANOS);
		waitFor(copying, ReasonLog.STUCK_NANOS);
		assertThat(lines(output)).singleElement().asString().contains("INFO");
		waitFor(copying, 1);
		waitFor(copying, 1);
		assertThat(lines(output)).hasSize(2).last().asString().contains("WARN", "copying the data");
	}

	@Test
	void problemNextToARoutineStepIsLoggedAsAWarning(CapturedOutput output) {
		Decision both = Decision.all(List.of(Reason.NOT_A_VOTER_YET.with(), Reason.STEP_FAILED.with("timeout")));
		waitFor(both, QUIET);
		assertThat(lines(output)).isEmpty();
		waitFor(both, 1);
		assertThat(lines(output)).singleElement().asString().contains("WARN", "timeout");
	}

	private void waitFor(Decision decision, long duration) {
		this.log.waiting(decision.message(), decision.isRoutine(), this.nanos, QUIET);
		this.nanos += duration;
		this.log.waiting(decision.message(), decision.isRoutine(), this.nanos, QUIET);
	}

	private static List<String> lines(CapturedOutput output) {
		return output.getOut().lines().filter((line) -> line.contains("The test server")).toList();
	}

}
