package io.submarine.tutorial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.testing.PostgresServer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Takes the tutorial's shop through ordinary events, both with this library and with
 * ShedLock and Spring Session JDBC, and fails if the library makes the shop worse. Both
 * sides run at the same time so that the load on the machine affects them equally.
 * {@link Comparison} contains the verdict. The tables in {@code target/side-by-side} are
 * updated after each event.
 */
class SideBySideTests {

	private static final boolean LONG_FORM = Boolean.getBoolean("faults.long");

	static Stream<Integer> replicas() {
		return Stream.of(System.getProperty("side-by-side.replicas", LONG_FORM ? "1,2,3" : "1").split(","))
			.map(Integer::valueOf);
	}

	private static List<Event> events() {
		String selected = System.getProperty("side-by-side.events");
		if (selected != null) {
			return Stream.of(selected.split(",")).map(Event::valueOf).toList();
		}
		return LONG_FORM ? List.of(Event.values()) : List.of(Event.ROLLING_UPDATE, Event.CRASH);
	}

	@ParameterizedTest(name = "{0} replicas")
	@MethodSource("replicas")
	@Timeout(value = 40, unit = TimeUnit.MINUTES)
	void libraryIsNotWorseThanTheAlternative(int replicas, @TempDir Path directory) throws Exception {
		assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
		Path report = Files.createDirectories(Path.of("target/side-by-side")).resolve("replicas-" + replicas + ".md");
		Files.deleteIfExists(report);
		List<Comparison> comparisons = new ArrayList<>();
		try (PostgresServer first = PostgresServer.start(true);
				PostgresServer second = PostgresServer.start(true);
				Deployment library = new Deployment(Deployment.Side.LIBRARY, replicas, first, directory);
				Deployment alternative = new Deployment(Deployment.Side.ALTERNATIVE, replicas, second, directory)) {
			inParallel(Deployment::start, library, alternative);
			for (Event event : events()) {
				System.out
					.println(LocalTime.now(ZoneOffset.UTC) + " Starting " + event + " with " + replicas + " replicas");
				inParallel((deployment) -> deployment.undergo(event), library, alternative);
				Comparison comparison = new Comparison(event, library.measure(), alternative.measure());
				System.out.println(comparison + ", violations: " + comparison.violations());
				comparisons.add(comparison);
				Files.writeString(report, Report.summary(comparisons) + "\n" + Report.details(comparisons));
			}
		}
		assertThat(comparisons).flatMap(Comparison::violations).as("violations in %s", report).isEmpty();
	}

	private static void inParallel(Step step, Deployment... deployments) throws Exception {
		List<Callable<Deployment>> tasks = Stream.of(deployments).<Callable<Deployment>>map((deployment) -> () -> {
			step.perform(deployment);
			return deployment;
		}).toList();
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			for (Future<Deployment> result : threads.invokeAll(tasks)) {
				result.get();
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	private interface Step {

		void perform(Deployment deployment) throws Exception;

	}

}
