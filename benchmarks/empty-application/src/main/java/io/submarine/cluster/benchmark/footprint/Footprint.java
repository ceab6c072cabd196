package io.submarine.cluster.benchmark.footprint;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;

/**
 * Starts the same application with different libraries in turn, and prints what each
 * library adds. The first argument is the build directory of this module. The options are
 * described in {@code benchmarks/README.md}.
 */
public final class Footprint {

	/** The options for a small container. */
	private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC");

	private final Path home;

	private final Path temporary;

	private final int redisPort = FreePorts.next();

	private final List<Variant> variants = new ArrayList<>();

	private Footprint(Path home, Path temporary) {
		this.home = home;
		this.temporary = temporary;
	}

	public static void main(String[] arguments) throws IOException, InterruptedException {
		Map<String, String> options = new HashMap<>();
		for (int i = 1; i < arguments.length; i++) {
			if (!arguments[i].matches("--((idle-)?rounds=\\d+|other=.+|smoke-test)")) {
				throw new IllegalArgumentException(
						"Unknown option %s. Use --rounds=N, --idle-rounds=N, --other=DIRECTORY or --smoke-test."
							.formatted(arguments[i]));
			}
			String[] parts = arguments[i].split("=", 2);
			options.put(parts[0], parts[parts.length - 1]);
		}
		Path temporary = Files.createTempDirectory("footprint");
		try {
			new Footprint(Path.of(arguments[0]), temporary).run(options);
		}
		finally {
			try (Stream<Path> files = Files.walk(temporary)) {
				for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
					Files.delete(file);
				}
			}
		}
	}

	private void run(Map<String, String> options) throws IOException, InterruptedException {
		for (String name : List.of("none", "unused", "used", "redis", "hazelcast")) {
			List<Path> jars = classPath(this.home, name);
			this.variants.add(new Variant(name, name, jars, new ArrayList<>()));
			if (name.equals("used")) {
				this.variants.add(new Variant("tenants", "used,tenants", jars, new ArrayList<>()));
			}
			String other = options.get("--other");
			if (other != null && name.endsWith("used")) {
				Path target = Path.of(other, "benchmarks", "empty-application", "target");
				this.variants.add(new Variant("other-" + name, name, classPath(target, name), new ArrayList<>()));
			}
		}
		Process redis = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port",
				Integer.toString(this.redisPort), "--save", "", "--loglevel", "warning")
			.directory(this.temporary.toFile())
			.inheritIO()
			.start();
		try {
			if (options.containsKey("--smoke-test")) {
				round(0, Duration.ZERO, Duration.ofSeconds(1));
			}
			else {
				int idleRounds = Integer.parseInt(options.getOrDefault("--idle-rounds", "2"));
				for (int i = 0; i < Integer.parseInt(options.getOrDefault("--rounds", "7")); i++) {
					boolean idle = i < idleRounds;
					round(i, Duration.ofSeconds(idle ? 30 : 4), Duration.ofSeconds(idle ? 15 : 0));
				}
			}
		}
		finally {
			redis.destroyForcibly().waitFor();
		}
		print();
	}

	private static List<Path> classPath(Path target, String variant) throws IOException {
		String classPath = Files.readString(target.resolve("class-path-" + variant + ".txt")).strip();
		return Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
	}

	private static Path mainJar(Path directory) throws IOException {
		try (Stream<Path> files = Files.list(directory)) {
			return files.filter((file) -> file.toString().matches(".*(\\d|SNAPSHOT)\\.jar"))
				.findFirst()
				.orElseThrow(() -> new IllegalStateException(directory + " contains no jar. Run 'mvn package' first."));
		}
	}

	private void round(int number, Duration settle, Duration window) throws IOException, InterruptedException {
		// Rotate the order, so that no variant is always the first of its round.
		List<Variant> order = new ArrayList<>(this.variants);
		Collections.rotate(order, number);
		for (Variant variant : order) {
			Map<Figure, Double> figures = launch(variant, settle, window);
			figures.put(Figure.JARS, variant.jars().stream().mapToLong((jar) -> jar.toFile().length()).sum() / 1e6);
			Path cache = this.temporary.resolve(variant.title() + ".aot");
			if (!Files.exists(cache)) {
				launch(variant, Duration.ZERO, Duration.ZERO, "-XX:AOTCacheOutput=" + cache);
			}
			figures.put(Figure.CACHED_STARTUP, Objects.requireNonNull(
					launch(variant, Duration.ZERO, Duration.ZERO, "-XX:AOTCache=" + cache).get(Figure.STARTUP)));
			variant.runs().add(figures);
			System.out.printf(Locale.ROOT, "Round %d: %s started in %.0f ms%n", number + 1, variant.title(),
					figures.get(Figure.STARTUP));
		}
	}

	private Map<Figure, Double> launch(Variant variant, Duration settle, Duration window, String... options)
			throws IOException, InterruptedException {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(JVM);
		command.addAll(List.of(options));
		// An AOT cache supports only jars, so the directory of classes is not used.
		List<String> jars = Stream.concat(Stream.of(mainJar(this.home)), variant.jars().stream())
			.map(Path::toString)
			.toList();
		command.addAll(List.of("-cp", String.join(File.pathSeparator, jars), EmptyApplication.class.getName(),
				"--spring.profiles.active=" + variant.profile(), "--server.port=0", "--server.address=127.0.0.1",
				"--spring.main.banner-mode=off", "--logging.pattern.console=LOG %p %replace(%m){'\\n',' '}%n",
				"--spring.data.redis.host=127.0.0.1", "--spring.data.redis.port=" + this.redisPort,
				"--submarine.server.addr=single-instance",
				"--submarine.cluster.data-dir=" + Files.createTempDirectory(this.temporary, "data")));
		try (Launch launch = new Launch(command)) {
			return launch.measure(settle, window);
		}
	}

	private void print() {
		System.out.printf(Locale.ROOT, "%n%-30s", "Medians");
		this.variants.forEach((variant) -> System.out.printf(Locale.ROOT, "%13s", variant.title()));
		for (Figure figure : Figure.values()) {
			double[] baseline = this.variants.get(0).values(figure);
			if (baseline.length > 0) {
				System.out.printf(Locale.ROOT, "%n%-30s%13." + figure.decimals + "f", figure.title, median(baseline));
				for (Variant variant : this.variants.subList(1, this.variants.size())) {
					// Subtract within each round, because the speed of a virtual machine
					// can drift by more than a library adds.
					double[] added = variant.values(figure);
					Arrays.setAll(added, (round) -> added[round] - baseline[round]);
					System.out.printf(Locale.ROOT, "%+13." + figure.decimals + "f", median(added));
				}
			}
		}
		System.out.println();
	}

	private static double median(double[] values) {
		double[] sorted = Arrays.stream(values).sorted().toArray();
		return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
	}

	private record Variant(String title, String profile, List<Path> jars, List<Map<Figure, Double>> runs) {

		/** Returns one value for each round in which the figure was measured. */
		double[] values(Figure figure) {
			return this.runs.stream()
				.flatMap((run) -> Stream.ofNullable(run.get(figure)))
				.mapToDouble(Double::doubleValue)
				.toArray();
		}

	}

}
