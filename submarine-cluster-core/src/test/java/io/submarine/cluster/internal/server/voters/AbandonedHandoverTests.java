package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** The last server shuts down while it is copying its data to a new instance. */
@ExtendWith(OutputCaptureExtension.class)
class AbandonedHandoverTests {

	private static final String WARNING = "has no time left to copy its data";

	@Test
	void lastServerWarnsOnceIfTheCopyTakesTooLong(CapturedOutput output) {
		replaceTheOnlyServer(Duration.ofSeconds(30));
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void lastServerDoesNotWarnIfTheCopyCompletesInTime(CapturedOutput output) {
		replaceTheOnlyServer(Duration.ofSeconds(3));
		assertThat(output).doesNotContain(WARNING);
	}

	private static void replaceTheOnlyServer(Duration copyTime) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			SimulatedDeployment deployment = new SimulatedDeployment(cluster, 1);
			deployment.settle();
			cluster.copyTime = copyTime;
			deployment.roll();
			deployment.settle();
			assertThat(cluster.lostWrites).as("lost writes").isZero();
		});
	}

}
