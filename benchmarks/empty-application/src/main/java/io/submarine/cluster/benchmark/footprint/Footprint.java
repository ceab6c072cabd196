package io.submarine.cluster.benchmark.footprint;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts the same application with and without the starter in turn, and prints medians
 * and what the starter adds. Arguments: the folder with the built application, the number
 * of starts, and the seconds for which idle processor time is measured (0 for not at
 * all).
 */
public final class Footprint {

	private static final int ROUNDS = 5;

	private static final int IDLE_SECONDS = 60;

	/** The options for a small container. */
	private static final List<String> JVM = List.of("-Xmx256m", "-XX:+UseSerialGC");

	/** The first JDK that creates a cache in one run. */
	private static final int AOT_CACHE = 25;

	private final Path home;

	private final Path caches;

	private final List<Map<Figure, Long>> without = new ArrayList<>();

	private final List<Map<Figure, Long>> with = new ArrayList<>();

	private Footprint(Path home, Path caches) {
		this.home = home;
		this.caches = caches;
	}

	public static void main(String[] arguments) throws IOException, InterruptedException {
		Path caches = Files.createTempDirectory("footprint-caches");
		Footprint footprint = new Footprint(Path.of(arguments[0]), caches);
		int rounds = (arguments.length > 1) ? Integer.parseInt(arguments[1]) : ROUNDS;
		for (int round = 0; round < rounds; round++) {
			footprint.without.add(footprint.run("class-path-without.txt"));
			footprint.with.add(footprint.run("class-path.txt"));
		}
		int idleSeconds = (arguments.length > 2) ? Integer.parseInt(arguments[2]) : IDLE_SECONDS;
		if (idleSeconds > 0) {
			footprint.addIdle(footprint.without, "class-path-without.txt", idleSeconds);
			footprint.addIdle(footprint.with, "class-path.txt", idleSeconds);
		}
		delete(caches);
		footprint.print();
	}

	private Map<Figure, Long> run(String classPathFile) throws IOException, InterruptedException {
		Map<Figure, Long> figures = start(classPathFile, List.of());
		if (Runtime.version().feature() >= AOT_CACHE) {
			Path cache = this.caches.resolve(classPathFile);
			if (!Files.exists(cache)) {
				start(classPathFile, List.of("-XX:AOTCacheOutput=" + cache));
			}
			figures.put(Figure.CACHED_START,
					start(classPathFile, List.of("-XX:AOTCache=" + cache)).getOrDefault(Figure.START, 0L));
		}
		return figures;
	}

	/** Takes minutes, so one measurement counts for all runs. */
	private void addIdle(List<Map<Figure, Long>> runs, String classPathFile, int seconds)
			throws IOException, InterruptedException {
		long idle = start(classPathFile, List.of("-D%s=%s".formatted(EmptyApplication.IDLE_SECONDS, seconds)))
			.getOrDefault(Figure.IDLE, 0L);
		runs.forEach((run) -> run.put(Figure.IDLE, idle));
	}

	private Map<Figure, Long> start(String classPathFile, List<String> options)
			throws IOException, InterruptedException {
		String classPath = Files.readString(this.home.resolve(classPathFile)).strip();
		Path data = Files.createTempDirectory("footprint");
		List<String> command = java();
		command.addAll(options);
		command.addAll(List.of("-cp", application() + File.pathSeparator + classPath, EmptyApplication.class.getName(),
				"--server.port=0", "--server.address=127.0.0.1", "--spring.main.banner-mode=off",
				"--logging.pattern.console=LINE %p %m%n", "--submarine.cluster.data-dir=" + data));
		Map<Figure, Long> figures = new EnumMap<>(Figure.class);
		figures.put(Figure.JARS, megabytes(classPath));
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
			for (String line = output.readLine(); line != null; line = output.readLine()) {
				read(line, figures);
			}
		}
		if (process.waitFor() != 0) {
			throw new IllegalStateException("%s ended with %s".formatted(command, process.exitValue()));
		}
		delete(data);
		return figures;
	}

	/** The beginning of a command that runs the application. */
	static List<String> java() {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(JVM);
		return command;
	}

	/** A cache only supports jars. */
	private Path application() throws IOException {
		try (Stream<Path> files = Files.list(this.home)) {
			return files.filter((file) -> file.toString().endsWith(".jar")).findFirst().orElseThrow();
		}
	}

	private static void read(String line, Map<Figure, Long> figures) {
		String[] words = line.split(" ", 3);
		if (words[0].equals("figure")) {
			figures.put(Figure.valueOf(words[1].toUpperCase(Locale.ROOT)), Long.parseLong(words[2]));
		}
		else if (words[0].equals("LINE")) {
			figures.merge(Figure.LINES, 1L, Long::sum);
			figures.merge(Figure.WARNINGS, words[1].equals("INFO") ? 0L : 1L, Long::sum);
		}
		else {
			System.err.println(line);
		}
	}

	private static long megabytes(String classPath) {
		return Stream.of(classPath.split(File.pathSeparator)).mapToLong((jar) -> new File(jar).length()).sum()
				/ 1_000_000;
	}

	static void delete(Path folder) throws IOException {
		try (Stream<Path> files = Files.walk(folder)) {
			for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
				Files.delete(file);
			}
		}
	}

	private void print() {
		System.out.println("%-34s %10s %10s %10s".formatted("", "without", "with", "added"));
		for (Figure figure : Figure.values()) {
			long before = median(this.without, figure);
			long after = median(this.with, figure);
			System.out.println("%-34s %10s %10s %10s".formatted(figure.title(), before, after, after - before));
		}
	}

	private static long median(List<Map<Figure, Long>> runs, Figure figure) {
		return runs.stream()
			.map((run) -> run.getOrDefault(figure, 0L))
			.sorted()
			.skip((runs.size() - 1) / 2)
			.findFirst()
			.orElse(0L);
	}

}
