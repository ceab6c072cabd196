package io.submarine.cluster.simulation;

import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates database mode under random faults, with the selected {@link Seeds}. A replay
 * prints the trace and the logs of the instances.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class SqlLogSimulationTests {

	@Test
	void invariantsOfWritesReadsAndLocksHoldUnderRandomFaults() {
		Seeds.forEach(Seeds.count(100), SqlLogSimulationTests::run);
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		for (long seed = 1; seed <= 3; seed++) {
			assertThat(run(seed)).as("seed " + seed).hasSizeGreaterThan(10).isEqualTo(run(seed));
		}
	}

	private static List<String> run(long seed) {
		SqlLogSimulation simulation = new SqlLogSimulation(seed);
		try {
			simulation.run();
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s".formatted(seed, ex), ex);
		}
		finally {
			if (Seeds.isReplay()) {
				simulation.trace.forEach(System.out::println);
			}
		}
		return simulation.trace;
	}

}
