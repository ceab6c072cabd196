package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;

/**
 * Measures the idle CPU time of three servers, the failover after a crash, and the
 * transfer of a snapshot.
 */
public final class Failover {

	private Failover() {
	}

	public static void main(String[] arguments) throws IOException {
		Map<String, String> options = new HashMap<>(
				Map.of("systems", "product,jraft", "kills", "11", "idle", "120", "transfers", "5"));
		for (String argument : arguments) {
			String[] parts = argument.replaceFirst("^--", "").split("=", 2);
			if (parts.length < 2 || options.replace(parts[0], parts[1]) == null) {
				throw new IllegalArgumentException(
						"Unknown option '%s'. See benchmarks/README.md.".formatted(argument));
			}
		}
		Path folder = Path.of("benchmarks/target/failover-" + ProcessHandle.current().pid());
		Duration idle = Duration.ofSeconds(Long.parseLong(options.get("idle")));
		int kills = Integer.parseInt(options.get("kills"));
		int transfers = Integer.parseInt(options.get("transfers"));
		for (SystemUnderTest system : Stream.of(options.get("systems").split(",", -1))
			.map((name) -> SystemUnderTest.named(name, Path.of("benchmarks")))
			.toList()) {
			try (TestCluster cluster = TestCluster.start(system, folder)) {
				cluster.askClient(Message.of("settle"));
				if (idle.isPositive()) {
					System.out.println(system.name() + ": " + idle(cluster, idle));
				}
				if (kills > 0) {
					System.out.println(system.name() + ": " + failOver(cluster, kills));
				}
				if (transfers > 0 && system.isProduct()) {
					System.out.println(system.name() + ": " + new SnapshotTransfer(cluster).measure(transfers));
				}
			}
		}
	}

	private static String idle(TestCluster cluster, Duration idle) {
		TestCluster.sleep(idle);
		Duration before = processorTime(cluster);
		long start = System.nanoTime();
		TestCluster.sleep(idle.dividedBy(4));
		return String.format(Locale.ROOT, "idle servers use %.1f%% of a core",
				100.0 * processorTime(cluster).minus(before).toNanos() / (System.nanoTime() - start));
	}

	private static String failOver(TestCluster cluster, int kills) throws IOException {
		double[] millis = new double[kills];
		for (int i = 0; i < millis.length; i++) {
			millis[i] = cluster.failOver();
		}
		return String.format(Locale.ROOT, "a failover takes %.0f ms (median) and at most %.0f ms: %s",
				Numbers.median(millis), Numbers.max(millis), DoubleStream.of(millis).mapToObj(Math::round).toList());
	}

	private static Duration processorTime(TestCluster cluster) {
		return cluster.processorTimes().stream().reduce(Duration.ZERO, Duration::plus);
	}

}
