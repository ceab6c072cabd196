package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.Json;
import io.submarine.cluster.benchmark.run.Row.Api;
import io.submarine.cluster.benchmark.run.Row.Partner;

/**
 * Measures every feature through every interface, beside its peers. The systems run one
 * after the other, so that the JIT compilers and timers of one do not slow down another.
 */
public final class Features {

	private static final Duration COLD_INTERVAL = Duration.ofMillis(50);

	private final Map<String, String> options = new HashMap<>(Map.of("only", "", "seed", "1", "seconds", "0.5",
			"systems", String.join(",", Deployment.OURS) + "," + String.join(",", Deployment.PEERS), "other", "",
			"warm-up", "0", "folder",
			Path.of(System.getProperty("java.io.tmpdir"), "features-" + ProcessHandle.current().pid()).toString()));

	private final List<String> properties = new ArrayList<>();

	private final List<Result> results = new ArrayList<>();

	private final List<Row> rows;

	private final Path folder;

	private final long millis;

	/**
	 * The time for which each store runs with the optimizing compiler before it is
	 * measured. If it is zero, that compiler is off, because it would occupy the cores
	 * for minutes, and its progress would decide the figures.
	 */
	private final long warmUpMillis;

	private int trials;

	private boolean failed;

	private Features(String[] arguments) {
		for (String argument : arguments) {
			String[] parts = argument.replaceFirst("^--", "").split("=", 2);
			if (argument.startsWith("--submarine.")) {
				this.properties.add(argument);
			}
			else {
				require(parts.length == 2 && this.options.replace(parts[0], parts[1]) != null,
						"The option '%s' is unknown or has no value.".formatted(argument));
			}
		}
		Pattern only = Pattern.compile(this.options.get("only"));
		this.rows = Rows.all().stream().filter((row) -> only.matcher(row.name).find()).toList();
		require(!this.rows.isEmpty(), "No row matches '%s'. The rows are %s.".formatted(only,
				Rows.all().stream().map((row) -> row.name).toList()));
		this.folder = Path.of(this.options.get("folder")).toAbsolutePath();
		this.millis = Math.round(1000 * Double.parseDouble(this.options.get("seconds")));
		this.warmUpMillis = Math.round(1000 * Double.parseDouble(this.options.get("warm-up")));
	}

	public static void main(String[] arguments) throws IOException {
		Features features;
		try {
			features = new Features(arguments);
			features.run();
		}
		catch (IllegalArgumentException ex) {
			System.err.println(ex.getMessage() + " See benchmarks/README.md.");
			System.exit(2);
			return;
		}
		System.exit(features.failed ? 1 : 0);
	}

	private static void require(boolean condition, String problem) {
		if (!condition) {
			throw new IllegalArgumentException(problem);
		}
	}

	private void run() throws IOException {
		long seed = Long.parseLong(this.options.get("seed"));
		List<String> systems = List.of(this.options.get("systems").split(",", -1));
		systems.forEach((system) -> require(Deployment.OURS.contains(system) || Deployment.PEERS.contains(system),
				"The system '%s' is neither one of %s nor one of %s.".formatted(system, Deployment.OURS,
						Deployment.PEERS)));
		UnaryOperator<String> other = this.options.get("other").isEmpty() ? null : otherLibrary();
		require(!Files.exists(this.folder.resolve("results.json")),
				"The directory %s contains an earlier run.".formatted(this.folder));
		System.err.println("The logs are in " + Files.createDirectories(this.folder));
		for (String system : systems) {
			measure(system, false, UnaryOperator.identity());
			if (other != null && Deployment.OURS.contains(system)) {
				measure(system, true, other);
			}
		}
		System.out.printf(Locale.ROOT, "Seed %s, %s s per line, %s, %s cores, Java %s%n%n%s", seed, this.millis / 1e3,
				(this.warmUpMillis > 0) ? this.warmUpMillis / 1e3 + " s of warm-up" : "no optimizing compiler",
				Runtime.getRuntime().availableProcessors(), Runtime.version(),
				FeatureTable.format(this.rows, this.results));
	}

	/**
	 * The other checkout contributes only the library, so both face the same workloads.
	 */
	private UnaryOperator<String> otherLibrary() {
		Path checkout = Path.of(this.options.get("other")).toAbsolutePath();
		require(Files.isDirectory(checkout.resolve("submarine-cluster-autoconfigure/target/classes")),
				"%s is not a checkout in which 'mvn compile' has run.".formatted(checkout));
		return (classPath) -> classPath.replaceAll("[^:]*(/submarine-cluster-(core|autoconfigure)/target/)[^:]*",
				Matcher.quoteReplacement(checkout.toString()) + "$1classes");
	}

	private void measure(String system, boolean other, UnaryOperator<String> library) throws IOException {
		List<Row> own = this.rows.stream().filter((row) -> !row.apisOf(system).isEmpty()).toList();
		if (own.isEmpty()) {
			return;
		}
		try (Deployment deployment = new Deployment(this.folder.resolve(other ? "other-" + system : system), library,
				this.properties, this.warmUpMillis > 0)) {
			String problem = Deployment.missingProgram(system)
				.map("Not measured, because %s is not installed"::formatted)
				.orElseGet(() -> start(deployment, system));
			boolean warm = false;
			for (Row row : own) {
				if (problem.isEmpty() && !row.cold && !warm) {
					warmUp(deployment, system);
					warm = true;
				}
				for (int size : row.sizes) {
					for (Api api : row.apisOf(system)) {
						Result line = Result.without(row, size, system, api, other, problem);
						this.results.add(problem.isEmpty() ? measure(deployment, row, line, this.millis) : line);
					}
				}
				Files.write(this.folder.resolve("results.json"), Json.write(this.results));
			}
		}
	}

	private String start(Deployment deployment, String system) {
		System.err.println("Starting " + system);
		try {
			deployment.start(system);
			return "";
		}
		catch (IOException | SQLException | RuntimeException ex) {
			return failure(ex);
		}
	}

	/**
	 * Compiles the code for reads and writes, which most rows share. Each of the four
	 * lines runs for one and a half times the given length.
	 */
	private void warmUp(Deployment deployment, String system) {
		for (Row row : Rows.all()) {
			if (row.name.matches("(put|get) x(1|16)") && !row.apisOf(system).isEmpty()) {
				measure(deployment, row, Result.without(row, Rows.LINES, system, Api.BLOCKING, false, ""),
						(this.warmUpMillis > 0) ? this.warmUpMillis / 6 : 1000);
			}
		}
	}

	@SuppressWarnings("try") // A check that fails at the end must replace the result.
	private Result measure(Deployment deployment, Row row, Result line, long length) {
		System.err.printf(Locale.ROOT, "%s%s: %s, size %s%n", line.system(), line.api().suffix, row.name, line.size());
		Optional<Child> partner = deployment.partner().filter((process) -> row.partner != Partner.IDLE);
		List<Child> prepared = Stream.concat(Stream.of(deployment.caller()), partner.stream()).toList();
		List<Child> calling = (row.partner == Partner.CONTENDS) ? prepared : List.of(deployment.caller());
		Message prepare = Message.of("prepare")
			.with("workload", row.workload + line.api().suffix)
			.with("name", "trial" + this.trials++)
			.with("seed", this.options.get("seed"))
			.with("input", row.input)
			.with("size", line.size())
			.with("value-size", row.sizesValue ? line.size() : Rows.LINES)
			.with("callers", row.callers)
			.with("folder", deployment.folder());
		Message run = Message.of("run").with("interval", row.cold ? COLD_INTERVAL.toMillis() : 0);
		List<Child> begun = new ArrayList<>();
		try (AutoCloseable _ = () -> ask(begun, Message.of("end"))) {
			begun.add(deployment.caller());
			String port = ask(deployment.caller(), prepare.with("listens", partner.isEmpty())).text("port");
			partner.ifPresent(begun::add);
			partner.ifPresent((process) -> ask(process, prepare.with("listens", true).with("port", port)));
			ask(calling, run.with("millis", row.cold ? 0 : length / 2));
			Usage before = deployment.usage();
			List<Message> slices = ask(calling, run.with("millis", row.cold ? 10 * length : length));
			Usage used = deployment.usage().minus(before);
			double count = slices.stream().mapToLong((slice) -> slice.number("count")).sum();
			long nanos = slices.stream().mapToLong((slice) -> slice.number("nanos")).max().orElseThrow();
			return new Result(row.name, line.size(), line.system(), line.api(), line.other(), "", count * 1e9 / nanos,
					slices.get(0).decimal("median"), slices.get(0).decimal("tail"), used.cpuNanos() / count,
					used.allocated() / count, used.written() / count);
		}
		catch (Exception ex) {
			return Result.without(row, line.size(), line.system(), line.api(), line.other(), failure(ex));
		}
	}

	private String failure(Exception ex) {
		this.failed = true;
		String problem = "FAILED: " + String.valueOf(ex.getMessage()).replaceAll("\\s+", " ");
		System.err.println(problem);
		return problem;
	}

	/**
	 * Sends a request to several processes at the same time, and waits for all of them.
	 */
	private static List<Message> ask(List<Child> processes, Message request) {
		List<CompletableFuture<Message>> answers = processes.stream()
			.map((process) -> CompletableFuture.supplyAsync(() -> ask(process, request),
					(task) -> new Thread(task).start()))
			.toList();
		CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)).join();
		return answers.stream().map(CompletableFuture::join).toList();
	}

	private static Message ask(Child process, Message request) {
		Message answer = process.ask(request, Deployment.LIMIT);
		if (answer.fields().containsKey("error")) {
			throw new IllegalStateException(answer.text("error"));
		}
		return answer;
	}

}
