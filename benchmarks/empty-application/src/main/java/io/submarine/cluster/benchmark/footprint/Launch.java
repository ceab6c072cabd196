package io.submarine.cluster.benchmark.footprint;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One run of the {@link EmptyApplication}. The process is observed from the outside
 * through Linux's {@code /proc}, so that the measurement does not add to the idle cost.
 */
final class Launch implements AutoCloseable {

	private static final int TIMEOUT_MILLIS = 180_000;

	private static final Pattern JVM_THREAD = Pattern.compile("VM |C[12] Compiler|Monitor Defl|Service Thread|Sweeper");

	private final long launchedNanos = System.nanoTime();

	private final Map<Figure, Double> figures = new ConcurrentHashMap<>();

	private final CompletableFuture<String> port = new CompletableFuture<>();

	private final Process process;

	private final Path directory;

	private final Thread reader = new Thread(this::read);

	Launch(List<String> command) throws IOException {
		this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
		this.directory = Path.of("/proc", Long.toString(this.process.pid()));
	}

	/**
	 * Measures the startup, waits, measures the idle cost, and stops the application.
	 * @param settle the time between the startup and the idle measurement
	 * @param window the duration of the idle measurement, or zero to skip it
	 */
	Map<Figure, Double> measure(Duration settle, Duration window) throws IOException, InterruptedException {
		this.reader.start();
		awaitHealth();
		this.figures.put(Figure.STARTUP, elapsedMillis());
		this.figures.put(Figure.STARTUP_CPU, cpuMillis());
		Thread.sleep(settle.toMillis());
		if (!window.isZero()) {
			measureIdle(window);
		}
		this.figures.put(Figure.RESIDENT, status(this.directory, "VmRSS:") * 1024 / 1e6);
		this.process.getOutputStream().close();
		if (!this.process.waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) || this.process.exitValue() != 0) {
			throw new IllegalStateException("The application did not exit normally: " + this.process);
		}
		this.reader.join();
		return this.figures;
	}

	private void awaitHealth() throws IOException, InterruptedException {
		URI health = URI.create("http://127.0.0.1:%s/actuator/health"
			.formatted(this.port.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join()));
		while (elapsedMillis() < TIMEOUT_MILLIS) {
			HttpURLConnection connection = (HttpURLConnection) health.toURL().openConnection(Proxy.NO_PROXY);
			connection.setReadTimeout(TIMEOUT_MILLIS);
			int status = connection.getResponseCode();
			connection.disconnect();
			if (status == HttpURLConnection.HTTP_OK) {
				return;
			}
			Thread.sleep(20);
		}
		throw new IllegalStateException("The application did not become healthy within " + TIMEOUT_MILLIS + " ms");
	}

	private void measureIdle(Duration window) throws IOException, InterruptedException {
		Map<String, Long> before = wakeUps();
		double cpuBefore = cpuMillis();
		Thread.sleep(window.toMillis());
		this.figures.put(Figure.IDLE_CPU, 100 * (cpuMillis() - cpuBefore) / window.toMillis());
		wakeUps().forEach((thread, count) -> {
			double rate = 1000.0 * (count - before.getOrDefault(thread, 0L)) / window.toMillis();
			this.figures.merge(Figure.WAKE_UPS, rate, Double::sum);
			if (JVM_THREAD.matcher(thread).lookingAt()) {
				this.figures.merge(Figure.JVM_WAKE_UPS, rate, Double::sum);
			}
		});
	}

	/** Returns the wake-ups of each thread by the thread's name and ID. */
	private Map<String, Long> wakeUps() throws IOException {
		Map<String, Long> counts = new HashMap<>();
		try (Stream<Path> threads = Files.list(this.directory.resolve("task"))) {
			for (Path thread : threads.toList()) {
				try {
					counts.put(Files.readString(thread.resolve("comm")).strip() + "#" + thread.getFileName(),
							status(thread, "voluntary_ctxt_switches:"));
				}
				catch (IOException ex) {
					// A thread can exit after it has been listed.
					if (Files.exists(thread)) {
						throw ex;
					}
				}
			}
		}
		return counts;
	}

	private static long status(Path task, String field) throws IOException {
		return Files.readAllLines(task.resolve("status"))
			.stream()
			.filter((line) -> line.startsWith(field))
			.mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", "")))
			.findFirst()
			.orElseThrow();
	}

	private double elapsedMillis() {
		return (System.nanoTime() - this.launchedNanos) / 1e6;
	}

	private double cpuMillis() {
		return this.process.info().totalCpuDuration().orElseThrow().toNanos() / 1e6;
	}

	private void read() {
		try (BufferedReader output = this.process.inputReader(StandardCharsets.UTF_8)) {
			output.lines().forEach(this::interpret);
			this.port.completeExceptionally(new IllegalStateException("The application exited during its startup"));
		}
		catch (IOException ex) {
			this.port.completeExceptionally(ex);
		}
	}

	private void interpret(String line) {
		String[] words = line.split(" ", 3);
		switch (words[0]) {
			case "PORT" -> this.port.complete(words[1]);
			case "FIGURE" -> this.figures.put(Figure.valueOf(words[1]), Double.valueOf(words[2]));
			case "LOG" -> {
				this.figures.merge(Figure.LINES, 1.0, Double::sum);
				this.figures.merge(Figure.WARNINGS, words[1].equals("INFO") ? 0.0 : 1.0, Double::sum);
				if (words[1].equals("ERROR")) {
					System.err.println(line);
				}
			}
			default -> System.err.println(line);
		}
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
