package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.client.Json;

/**
 * Measures every feature through every interface, beside its peers. Each of this
 * library's systems has a separate <em>pass</em>, in which it takes turns with its peers
 * and with the other checkout. Systems that are not compared with each other thus do not
 * compete for memory and CPU time.
 */
public final class Features {

	private static final int QUICK_WARM_UP_TURNS = 20;

	private static final int QUICK_WARM_UP_CALLS = 2_000;

	private final FeatureOptions options;

	private final List<Result> results = new ArrayList<>();

	private final List<String> notes = new ArrayList<>();

	private Features(FeatureOptions options) {
		this.options = options;
	}

	public static void main(String[] arguments) throws IOException {
		Features features;
		try {
			features = new Features(new FeatureOptions(arguments));
			features.run();
		}
		catch (IllegalArgumentException ex) {
			System.err.println(ex.getMessage() + " See benchmarks/README.md.");
			System.exit(2);
			return;
		}
		System.exit(features.results.stream().anyMatch((each) -> each.problem().startsWith(Line.FAILED)) ? 1 : 0);
	}

	private void run() throws IOException {
		Path file = this.options.folder.resolve("results.json");
		FeatureOptions.require(!Files.exists(file),
				"The directory %s contains an earlier run.".formatted(this.options.folder));
		System.err.println("The logs are in " + Files.createDirectories(this.options.folder));
		for (String pass : this.options.passes()) {
			runPass(pass, file);
		}
		print();
	}

	/** A peer runs only from the first to the last row that it is compared in. */
	private void runPass(String pass, Path file) throws IOException {
		List<Contestant> running = new ArrayList<>();
		try {
			if (this.options.other.isPresent()) {
				running.add(Contestant.start(pass, pass, true, this.options));
			}
			running.add(Contestant.start(pass, pass, false, this.options));
			List<Row> rows = this.options.rowsOf(pass);
			for (Row row : rows) {
				List<String> rivals = this.options.rivalsOf(pass, row);
				for (String rival : rivals) {
					if (running.stream().noneMatch((each) -> each.system().equals(rival))) {
						running.add(Contestant.start(pass, rival, false, this.options));
					}
				}
				compare(row,
						running.stream().filter((each) -> each.isOurs() || rivals.contains(each.system())).toList(),
						running);
				Files.write(file, Json.write(this.results));
				List<String> needed = rows.stream()
					.skip(rows.indexOf(row) + 1L)
					.flatMap((later) -> this.options.rivalsOf(pass, later).stream())
					.toList();
				for (Contestant contestant : List.copyOf(running)) {
					if (!contestant.isOurs() && !needed.contains(contestant.system())) {
						running.remove(contestant);
						contestant.close();
					}
				}
			}
		}
		finally {
			running.forEach(Contestant::close);
		}
	}

	private void compare(Row row, List<Contestant> compared, List<Contestant> running) {
		if (!row.cold) {
			compared.forEach(Contestant::warmUpStore);
		}
		for (int size : row.sizes) {
			List<Line> lines = compared.stream()
				.flatMap((each) -> row.apisOf(each.system()).stream().map((api) -> each.line(row, size, api)))
				.toList();
			System.err.printf("%s, size %s: %s%n", row.name, size,
					lines.stream().map((line) -> line.result().label()).toList());
			for (Line line : row.cold ? List.<Line>of() : lines) {
				warmUp(line, running);
			}
			for (int round = 0; round < this.options.rounds; round++) {
				for (Line line : Rounds.order(lines, round)) {
					line.run((row.cold ? 5 : 1) * this.options.millis, running).ifPresent(line::add);
				}
			}
			compared.forEach(Contestant::endTrial);
			lines.forEach((line) -> this.results.add(line.result()));
		}
	}

	private void warmUp(Line line, List<Contestant> running) {
		if (!this.options.optimizing()) {
			warmUpQuickly(line, running);
			return;
		}
		CompilerProgress progress = new CompilerProgress();
		long start = System.nanoTime();
		while (line.result().isMeasured() && !progress.isFinished()) {
			if (System.nanoTime() - start >= this.options.compilerLimit.toNanos()) {
				this.notes.add("The compilers had not finished after %s s: %s"
					.formatted(this.options.compilerLimit.toSeconds(), line));
				break;
			}
			line.run(CompilerProgress.TURN_MILLIS, running).ifPresent(progress::add);
		}
		System.err.printf(Locale.ROOT, "Warmed up for %.0f s: %s%n", (System.nanoTime() - start) / 1e9, line);
	}

	/**
	 * A slow machine needs several turns even for the quick compiler. That compiler also
	 * looks idle while too few calls have been made to trigger it, and each writer has
	 * its own compiler.
	 */
	private void warmUpQuickly(Line line, List<Contestant> running) {
		long missingCalls = this.options.main ? (long) QUICK_WARM_UP_CALLS * line.row().writers : 0;
		for (int i = 0; i < QUICK_WARM_UP_TURNS * line.row().writers; i++) {
			Optional<Turn> turn = line.run(2 * this.options.millis, running);
			missingCalls -= turn.map(Turn::calls).orElse(0L);
			if (missingCalls <= 0 && turn.filter(CompilerProgress::isBusy).isEmpty()) {
				return;
			}
		}
	}

	private void print() {
		List<String> systems = this.results.stream().map(Result::system).distinct().toList();
		List<String> plain = systems.stream().filter((system) -> !Deployment.WITH_TLS.contains(system)).toList();
		String tls = plain.isEmpty() ? "TLS" : "TLS except for " + String.join(" and ", plain);
		System.out.printf(Locale.ROOT, "Seed %s, %s rounds of %s s, %s compiler, %s, %s cores, Java %s%n",
				this.options.seed, this.options.rounds, this.options.millis / 1e3,
				this.options.optimizing() ? "optimizing" : "quick", this.options.tls ? tls : "no TLS",
				Runtime.getRuntime().availableProcessors(), Runtime.version());
		Stream
			.of(this.options.other.map("The other checkout is %s"::formatted).stream(),
					this.options.properties.stream(), this.notes.stream())
			.flatMap((lines) -> lines)
			.forEach(System.out::println);
		System.out.print("\n" + FeatureTable.format(this.options.rows, this.results));
		if (this.options.main) {
			systems.stream()
				.filter(Deployment.PEERS::contains)
				.forEach((peer) -> System.out.print("\n" + PeerTable.format(peer, this.results)));
		}
	}

}
