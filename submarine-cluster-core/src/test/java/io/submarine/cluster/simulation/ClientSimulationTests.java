package io.submarine.cluster.simulation;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.submarine.cluster.testing.LogOnlyInReplay;
import io.submarine.cluster.testing.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates clients and the state machine under random faults, with the selected
 * {@link Seeds}. A replay prints the trace and the logs of the clients.
 */
@Tag("simulation")
@ExtendWith(LogOnlyInReplay.class)
class ClientSimulationTests {

	@TempDir
	static Path directory;

	@Test
	void invariantsOfWritesLocksLeasesAndWatchesHoldUnderRandomFaults() {
		Seeds.forEach(Seeds.count(300), ClientSimulationTests::run);
	}

	@Test
	void shortReadsOfAClientStayLinearizableWhileTheLeaderIsReplaced() {
		AtomicInteger shortReads = new AtomicInteger();
		Seeds.forEach(Seeds.count(30),
				(seed) -> run(seed, (simulation) -> shortReads.addAndGet(simulation.runWithFrequentReads())));
		assertThat(shortReads).hasPositiveValue();
	}

	@Test
	void sameSeedProducesTheSameEvents() {
		for (long seed = 1; seed <= 8; seed++) {
			assertThat(run(seed)).as("seed " + seed).hasSizeGreaterThan(10).isEqualTo(run(seed));
		}
	}

	private static List<String> run(long seed) {
		return run(seed, Simulation::run);
	}

	private static List<String> run(long seed, Consumer<Simulation> scenario) {
		// Saving a position syncs a file, which is too slow to do in every run.
		Path positions = (seed % 4 == 0) ? directory.resolve("seed-" + seed) : null;
		Simulation simulation = new Simulation(seed, positions);
		try {
			scenario.accept(simulation);
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s".formatted(seed, ex), ex);
		}
		finally {
			FileSystemUtils.deleteRecursively((positions != null) ? positions.toFile() : null);
			if (Seeds.isReplay()) {
				simulation.history.trace().forEach(System.out::println);
			}
		}
		return simulation.history.trace();
	}

}
