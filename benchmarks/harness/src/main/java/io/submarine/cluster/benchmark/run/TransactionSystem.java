package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.Message;

/** The three instances of one system in the benchmark of transactions. */
final class TransactionSystem implements AutoCloseable {

	static final int INSTANCES = 3;

	/** The baseline, whose transactions insert a row instead of enqueuing a task. */
	static final String INSERT = "insert";

	static final String PEER = "db-scheduler";

	private static final Duration DRAIN_LIMIT = Duration.ofMinutes(2);

	/** The time in which all instances must have received the request for a round. */
	private static final Duration LEAD_TIME = Duration.ofMillis(100);

	private final TaskCluster cluster = new TaskCluster();

	private final String name;

	private final DistantPostgres postgres;

	private final DistantPostgres.Link database;

	private final Path folder;

	/**
	 * IDs are never reused, so that a late repetition fails the next round. The ID 0
	 * belongs to the tasks that are rolled back.
	 */
	private int nextId = 1;

	TransactionSystem(String name, DistantPostgres postgres, Path folder) throws IOException {
		this.name = name;
		this.postgres = postgres;
		this.database = postgres.createDatabase();
		this.folder = folder;
	}

	/**
	 * Starts the instances. Each of them rolls back a task, so that the first round fails
	 * if the system does not take part in the caller's transaction.
	 */
	void start(int maxCallers, boolean optimizing) throws IOException {
		// A compiler thread that ends would take its CPU time into the process's total.
		this.cluster.start(this.name, this.database.url(), this.folder, INSTANCES,
				List.of("-Dbenchmark.callers=" + Math.ceilDiv(maxCallers, INSTANCES),
						"-XX:-UseDynamicNumberOfCompilerThreads", "-XX:TieredStopAtLevel=" + (optimizing ? 4 : 1)));
		this.cluster.tell(Message.of("open"));
		this.cluster.tell(Message.of("roll-back"));
	}

	String name() {
		return this.name;
	}

	boolean runsTasks() {
		return !this.name.equals(INSERT);
	}

	DistantPostgres.Link database() {
		return this.database;
	}

	/**
	 * Commits transactions for a period, and waits until the system has run their tasks
	 * and deleted their rows.
	 * @param callers the callers of all instances together
	 * @param turn selects the instance of the first caller
	 */
	Measurement measure(int callers, Duration length, int turn) throws IOException, SQLException {
		Costs before = costs();
		long begin = 1_000 * (System.currentTimeMillis() + LEAD_TIME.toMillis());
		for (int i = 0; i < INSTANCES; i++) {
			this.cluster.ask((turn + i) % INSTANCES,
					Message.of("begin-transactions")
						.with("callers", Math.ceilDiv(callers - i, INSTANCES))
						.with("first", this.nextId + i)
						.with("step", INSTANCES)
						.with("begin", begin)
						.with("end", begin + length.toNanos() / 1_000));
		}
		TestCluster.sleep(LEAD_TIME.plus(length));
		TransactionRound round = new TransactionRound(begin,
				IntStream.range(0, INSTANCES)
					.mapToObj((i) -> this.cluster.ask(i, Message.of("await-transactions")).text("commits"))
					.collect(Collectors.joining(" ")));
		this.nextId = round.highestId() + 1;
		if (runsTasks()) {
			drain(round);
		}
		return new Measurement(round, costs().minus(before));
	}

	private void drain(TransactionRound round) {
		TaskCluster.await(DRAIN_LIMIT, () -> this.cluster.progress("ended").sum() >= round.count());
		String table = this.name.equals(PEER) ? "scheduled_tasks" : "submarine_outbox";
		TaskCluster.await(DRAIN_LIMIT, () -> this.database.rows(table) == 0);
		round.match(this.cluster.takeRuns());
		long rows = this.database.rows(table);
		if (rows > 0) {
			throw new IllegalStateException("All tasks have run, but %s rows remain in %s".formatted(rows, table));
		}
	}

	private Costs costs() throws IOException, SQLException {
		return new Costs(this.database.roundTrips(), this.postgres.flushes(), cpuNanos(this.cluster.handles()),
				cpuNanos(List.of(this.postgres.mainProcess())),
				ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos());
	}

	private long cpuNanos(List<ProcessHandle> processes) throws IOException {
		return Usage.of(processes, 0, this.folder).cpuNanos();
	}

	@Override
	public void close() {
		this.cluster.close();
	}

	record Measurement(TransactionRound round, Costs costs) {
	}

	/**
	 * The resources of the transactions and of their tasks. The proxy's CPU time is that
	 * of this whole process.
	 */
	record Costs(long roundTrips, long flushes, long instanceNanos, long databaseNanos, long proxyNanos) {

		Costs minus(Costs earlier) {
			return new Costs(this.roundTrips - earlier.roundTrips, this.flushes - earlier.flushes,
					this.instanceNanos - earlier.instanceNanos, this.databaseNanos - earlier.databaseNanos,
					this.proxyNanos - earlier.proxyNanos);
		}

	}

}
