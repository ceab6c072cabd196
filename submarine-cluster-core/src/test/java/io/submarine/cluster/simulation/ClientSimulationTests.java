package io.submarine.cluster.simulation;

import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs {@code -Dsimulation.seeds} seeds from {@code -Dsimulation.first} on. To replay one
 * with its trace and the clients' logs, use {@code -Dsimulation.seed}.
 */
@Tag("simulation")
class ClientSimulationTests {

	private static final @Nullable Long SEED = Long.getLong("simulation.seed");

	private final Logger logger = (Logger) LoggerFactory.getLogger("io.submarine.cluster");

	private final @Nullable Level level = this.logger.getLevel();

	@BeforeEach
	void silence() {
		if (SEED == null) {
			this.logger.setLevel(Level.OFF);
		}
	}

	@AfterEach
	void restoreLogging() {
		this.logger.setLevel(this.level);
	}

	@Test
	void writesLocksLeasesAndWatchesKeepTheirPromisesUnderFaults() {
		if (SEED != null) {
			run(SEED);
			return;
		}
		long first = Long.getLong("simulation.first", 1);
		long count = Long.getLong("simulation.seeds", 1_000);
		for (long done = 1; done <= count; done++) {
			run(first + done - 1);
			if (done % 5_000 == 0) {
				System.out.println(done + " of " + count + " seeds");
			}
		}
	}

	@Test
	void seedReplaysItsRunExactly() {
		for (long seed = 1; seed <= 20; seed++) {
			assertThat(run(seed)).as("seed " + seed).hasSizeGreaterThan(10).isEqualTo(run(seed));
		}
	}

	private static List<String> run(long seed) {
		Simulation simulation = new Simulation(seed);
		try {
			simulation.run();
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("replay with -Dsimulation.seed=%s: %s".formatted(seed, ex), ex);
		}
		finally {
			if (SEED != null && SEED == seed) {
				simulation.trace().forEach(System.out::println);
			}
		}
		return simulation.trace();
	}

}
