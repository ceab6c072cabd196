package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Measures the idle CPU time of three servers, and the failover after a crash. */
public final class Failover {

	private Failover() {
	}

	public static void main(String[] arguments) throws IOException {
		Map<String, String> options = new HashMap<>(Map.of("systems", "product,jraft", "kills", "11", "idle", "120"));
		for (String argument : arguments) {
			String[] parts = argument.replaceFirst("^--", "").split("=", 2);
			if (parts.length < 2 || options.replace(parts[0], parts[1]) == null) {
				throw new IllegalArgumentException(
						"Unknown option '%s'. See benchmarks/README.md.".formatted(argument));
			}
		}
		Path folder = Path.of("benchmarks/target/failover-" + ProcessHandle.current().pid());
		Duration idle = Duration.ofSeconds(Long.parseLong(options.get("idle")));
		for (String name : options.get("systems").split(",", -1)) {
			try (TestCluster cluster = TestCluster.start(SystemUnderTest.named(name, Path.of("benchmarks")), folder)) {
				TestCluster.sleep(idle);
				Duration before = processorTime(cluster);
				long start = System.nanoTime();
				TestCluster.sleep(idle.dividedBy(4));
				double percent = 100.0 * processorTime(cluster).minus(before).toNanos() / (System.nanoTime() - start);
				double[] millis = new double[Integer.parseInt(options.get("kills"))];
				for (int i = 0; i < millis.length; i++) {
					millis[i] = cluster.failOver();
				}
				System.out.printf(Locale.ROOT,
						"%s: idle servers use %.1f%% of a core, and a failover takes %.0f ms (median) and at most %.0f ms%n",
						name, percent, Numbers.median(millis), Numbers.max(millis));
			}
		}
	}

	private static Duration processorTime(TestCluster cluster) {
		return cluster.processorTimes().stream().reduce(Duration.ZERO, Duration::plus);
	}

}
