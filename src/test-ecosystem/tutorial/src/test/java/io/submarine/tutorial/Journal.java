package io.submarine.tutorial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.submarine.tutorial.Platform.Pod;
import io.submarine.tutorial.RunCounts.Run;
import io.submarine.tutorial.additions.RecordedWork;

import org.springframework.jdbc.core.JdbcTemplate;

/** Reads what {@link RecordedWork} has recorded. */
final class Journal {

	private final Path file;

	private final JdbcTemplate jdbc;

	private final Platform platform;

	Journal(Path home, JdbcTemplate jdbc, Platform platform) throws IOException {
		this.file = Files.createFile(home.resolve(RecordedWork.JOURNAL));
		this.jdbc = jdbc;
		this.platform = platform;
		jdbc.execute("create table committed_run (id text primary key)");
	}

	/**
	 * Waits for the start of a long run, so that an event does not hit a run only by
	 * chance, and returns its pod.
	 */
	Pod startLongRun() throws IOException {
		int before = longRuns().size();
		Files.createFile(this.file.resolveSibling(RecordedWork.LONG_RUN_REQUEST));
		return pod(Platform.await("a long run").until(this::longRuns, (runs) -> runs.size() > before).get(before));
	}

	private List<String> longRuns() throws IOException {
		return Tutorial.find("(\\d+) true\n", Files.readString(this.file));
	}

	void awaitNewCommit() {
		long now = System.currentTimeMillis();
		Platform.await("a committed run")
			.pollInterval(Duration.ofSeconds(1))
			.until(() -> runs(RecordedWork.FREQUENT).stream().anyMatch((run) -> run.start() >= now && run.committed()));
	}

	/**
	 * Counts only repetitions of the rare job, because an event hits its runs by chance.
	 */
	RunCounts count(long from, long to) {
		RunCounts frequent = count(RecordedWork.FREQUENT, from, to);
		long repeated = frequent.repeated() + count(RecordedWork.RARE, from, to).repeated();
		return new RunCounts(frequent.missed(), repeated, frequent.rolledBackOnHealthy(),
				frequent.rolledBackOnKilled());
	}

	private RunCounts count(int period, long from, long to) {
		List<Run> ended = Platform.await("the end of all runs")
			.until(() -> runs(period),
					(runs) -> runs.stream().noneMatch((run) -> run.start() < to && run.end() == Run.IN_PROGRESS));
		return RunCounts.of(ended, period * 1000L, from, to);
	}

	private List<Run> runs(int period) throws IOException {
		// The file is read first, so that the commit of each ended run is visible.
		String text = Files.readString(this.file);
		Set<String> commits = Set.copyOf(this.jdbc.queryForList("select id from committed_run", String.class));
		Map<String, Long> ends = Pattern.compile("end (\\S+) (\\d+)\n")
			.matcher(text)
			.results()
			.collect(Collectors.toMap((line) -> line.group(1), (line) -> Long.valueOf(line.group(2))));
		return Pattern.compile("start (\\S+) (\\d+) " + period + " (\\d+) \\w+\n")
			.matcher(text)
			.results()
			.map((line) -> {
				String id = line.group(1);
				long start = Long.parseLong(line.group(2));
				Pod pod = pod(line.group(3));
				if (!ends.containsKey(id) && pod.wasKilled()) {
					return new Run(start, pod.killedAt, commits.contains(id), true);
				}
				return new Run(start, ends.getOrDefault(id, pod.isAlive() ? Run.IN_PROGRESS : start),
						commits.contains(id), false);
			})
			.toList();
	}

	private Pod pod(String pid) {
		return this.platform.history()
			.stream()
			.filter((pod) -> pod.instance.process().pid() == Long.parseLong(pid))
			.reduce((older, newer) -> newer)
			.orElseThrow();
	}

}
