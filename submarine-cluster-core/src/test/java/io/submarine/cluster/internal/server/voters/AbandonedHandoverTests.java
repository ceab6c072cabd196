package io.submarine.cluster.internal.server.voters;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the warnings about a handover that is slow or is given up. */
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

	@Test
	void lastServerWarnsIfItsSuccessorCrashesDuringTheCopy(CapturedOutput output) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			DatabaseProcess server = cluster.start(1).get(0);
			cluster.copyTime = Duration.ofSeconds(30);
			DatabaseProcess successor = cluster.add();
			cluster.awaitCopy();
			server.stop();
			cluster.runSeconds(1);
			successor.crash();
			cluster.await(() -> !server.isRunning());
		});
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void lastServerWarnsIfItsSuccessorCanNoLongerBePromoted(CapturedOutput output) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			cluster.voters = 1;
			cluster.start(2);
			cluster.runSeconds(10);
			DatabaseProcess server = cluster.leader();
			cluster.storeBytes = 1;
			server.stop();
			cluster.await(() -> !server.isRunning());
		});
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@ParameterizedTest
	@CsvSource({ "20, false", "40, true" })
	void lastServerWarnsOnlyIfItCannotWaitForTheWorkOfAnotherInstance(int work, boolean warns, CapturedOutput output) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			cluster.start(3);
			cluster.followers().get(0).stopAfterWork(Duration.ofSeconds(work));
			cluster.processes.forEach(DatabaseProcess::stop);
			cluster.await(cluster.processes::isEmpty);
		});
		assertThat(output.toString().contains("did not finish shutting down")).isEqualTo(warns);
		assertThat(output).doesNotContain(WARNING);
	}

	@ParameterizedTest
	@CsvSource({ "8, false", "20, true" })
	void successorWarnsOnlyIfItsPromotionTakesLong(int copySeconds, boolean warns, CapturedOutput output) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			cluster.start(1);
			cluster.copyTime = Duration.ofSeconds(copySeconds);
			cluster.start(1);
		});
		assertThat(output.toString().lines().filter((line) -> line.matches(".*WARN.*It delays its readiness.*")))
			.hasSize(warns ? 1 : 0);
	}

	private static void replaceTheOnlyServer(Duration copyTime) {
		DatabaseSimulation.simulate(1, (cluster) -> {
			// With one voter, the copy starts only when the old server is shutting down.
			cluster.voters = 1;
			SimulatedDeployment deployment = new SimulatedDeployment(cluster, 1);
			deployment.settle();
			cluster.copyTime = copyTime;
			deployment.roll();
			deployment.settle();
			assertThat(cluster.lostWrites).as("lost writes").isZero();
		});
	}

}
