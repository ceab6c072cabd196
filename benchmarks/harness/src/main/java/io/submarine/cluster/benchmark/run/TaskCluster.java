package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.LatencyHistogram;
import io.submarine.cluster.testing.FreePorts;

/** The processes of one system in the benchmarks of tasks and of transactions. */
final class TaskCluster implements AutoCloseable {

	private static final String MAIN = "io.submarine.cluster.benchmark.tasks.TaskProcess";

	private static final Duration LIMIT = Duration.ofMinutes(3);

	private final List<Child> processes = new ArrayList<>();

	private final List<Child> workers = new ArrayList<>();

	/**
	 * Starts two or three workers. A server list always has three servers, so that it
	 * survives a crash.
	 */
	void start(String system, String url, Path folder, int count, List<String> jvmOptions) throws IOException {
		boolean serverList = system.equals("server-list");
		List<String> servers = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		for (int i = 0; i < (serverList ? 3 : count); i++) {
			String name = system + "-" + i;
			List<String> arguments = new ArrayList<>(List.of(system, url, "--benchmark.worker=" + (i < count),
					"--submarine.cluster.data-dir=" + folder.resolve(name + "-${benchmark.context}"),
					"--submarine.server.addr=" + (serverList ? String.join(",", servers) : "database:benchmark")));
			if (serverList) {
				// The connections to PostgreSQL are not encrypted either.
				arguments.addAll(
						List.of("--submarine.cluster.security.mode=none", "--submarine.cluster.self=" + servers.get(i),
								"--submarine.cluster.await-quorum=" + ((i < 2) ? "0s" : "50s")));
			}
			this.processes.add(Child
				.start(new SystemUnderTest(system, Path.of("benchmarks/tasks-compared"), MAIN, MAIN, jvmOptions)
					.command(MAIN, arguments), folder.resolve(name + ".log")));
		}
		this.workers.addAll(this.processes.subList(0, count));
	}

	Message ask(int worker, Message request) {
		return this.workers.get(worker).ask(request, LIMIT);
	}

	void tell(Message request) {
		this.workers.forEach((worker) -> worker.ask(request, LIMIT));
	}

	/** Returns one field of the progress of each worker. */
	LongStream progress(String field) {
		return this.workers.stream().mapToLong((worker) -> worker.ask(Message.of("progress"), LIMIT).number(field));
	}

	/** Kills the worker that has started a run. */
	void killBusyWorker() {
		await(LIMIT, () -> progress("started").sum() > 0);
		this.workers.remove((ask(0, Message.of("progress")).number("started") > 0) ? 0 : 1).close();
	}

	/** Waits until the condition holds or the limit has passed. */
	static void await(Duration limit, BooleanSupplier condition) {
		long deadline = System.nanoTime() + limit.toNanos();
		while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
			TestCluster.sleep(Duration.ofMillis(100));
		}
	}

	/**
	 * Waits for the given number of runs, and verifies that each task has run once.
	 * @return the times from enqueuing to start
	 */
	LatencyHistogram awaitRuns(int count) {
		await(Duration.ofSeconds(90), () -> progress("ended").sum() >= count);
		BitSet ids = new BitSet();
		LatencyHistogram delays = new LatencyHistogram();
		for (Run run : takeRuns()) {
			ids.set(run.id());
			delays.record(1_000 * run.delayMicros());
		}
		if (ids.nextClearBit(0) != count || delays.count() != count) {
			throw new IllegalStateException("Each of %s tasks should have run once, but %s tasks had %s runs"
				.formatted(count, ids.cardinality(), delays.count()));
		}
		return delays;
	}

	/** Returns the runs that have ended since the previous call. */
	List<Run> takeRuns() {
		List<Run> runs = new ArrayList<>();
		for (Child worker : this.workers) {
			StringTokenizer numbers = new StringTokenizer(worker.ask(Message.of("report"), LIMIT).text("runs"), " _");
			while (numbers.hasMoreTokens()) {
				runs.add(new Run(Integer.parseInt(numbers.nextToken()), Long.parseLong(numbers.nextToken())));
			}
		}
		return runs;
	}

	List<ProcessHandle> handles() {
		return this.processes.stream().map((process) -> ProcessHandle.of(process.pid()).orElseThrow()).toList();
	}

	/** Returns the seconds from the given system time to the end of the last run. */
	double secondsSince(long millis) {
		return progress("last").max().orElseThrow() / 1e6 - millis / 1e3;
	}

	@Override
	public void close() {
		this.processes.forEach(Child::close);
	}

	/** One run of a task, with the time from its enqueuing to its start. */
	record Run(int id, long delayMicros) {
	}

}
