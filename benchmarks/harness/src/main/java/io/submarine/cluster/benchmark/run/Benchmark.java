package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.run.Extras.Kind;

/**
 * Compares this project with plain JRaft on one machine. The systems run at the same time
 * and get the same load in turn, so that other load of the machine affects both. Only
 * compare ratios within one run.
 */
public final class Benchmark {

	private final Results results = new Results();

	private final Options options;

	private Benchmark(Options options) {
		this.options = options;
	}

	/**
	 * Runs the comparison with plain JRaft.
	 * @param arguments see {@code benchmarks/README.md}
	 * @throws IOException if a file cannot be written
	 */
	public static void main(String[] arguments) throws IOException {
		Options options = Options.parse(arguments);
		Benchmark benchmark = new Benchmark(options);
		try {
			benchmark.run();
		}
		finally {
			// A late failure must not cost the figures of half an hour.
			System.out.print(new TextReport(options, benchmark.results).text());
		}
		if (options.json() != null) {
			Files.writeString(options.json(), new JsonReport(options, benchmark.results).text());
		}
	}

	private void run() throws IOException {
		Files.createDirectories(this.options.folder());
		Extras extras = new Extras(this.options.plan(), this.results);
		if (measures(Kind.COLD)) {
			// Each system runs alone, because its JIT compilers would slow down the
			// others.
			for (String name : this.options.systems()) {
				SystemUnderTest system = SystemUnderTest.named(name, this.options.benchmarks()).withDefaultHeap();
				progress("cold and light load of " + system.name());
				try (TestCluster cluster = TestCluster.start(system, this.options.folder())) {
					extras.coldAndLight(cluster);
				}
			}
		}
		if (!this.options.plan().cells().isEmpty() || measures(Kind.WATCH) || measures(Kind.LOCAL)) {
			withNewClusters((clusters) -> {
				runLoads(clusters);
				if (measures(Kind.WATCH)) {
					extras.watches(clusters);
				}
				if (measures(Kind.LOCAL)) {
					extras.localCalls(clusters);
				}
			});
		}
		if (measures(Kind.IDLE) || measures(Kind.FAILOVER)) {
			// Plain JRaft has no snapshots: a restart would replay all the loads.
			withNewClusters((clusters) -> {
				if (measures(Kind.IDLE)) {
					extras.idle(clusters);
				}
				if (measures(Kind.FAILOVER)) {
					extras.failOvers(clusters);
				}
			});
		}
	}

	private boolean measures(Kind extra) {
		return this.options.extras().contains(extra);
	}

	private void withNewClusters(Phase phase) throws IOException {
		List<TestCluster> clusters = new ArrayList<>();
		try {
			for (String name : this.options.systems()) {
				SystemUnderTest system = SystemUnderTest.named(name, this.options.benchmarks());
				progress("starting " + system.name());
				clusters.add(TestCluster.start(system, this.options.folder()));
			}
			phase.run(clusters);
		}
		finally {
			clusters.forEach(TestCluster::close);
		}
	}

	private void runLoads(List<TestCluster> clusters) {
		Plan plan = this.options.plan();
		for (TestCluster cluster : clusters) {
			progress("warming " + cluster.system().name());
			cluster.askClient(Message.of("fill").with("bytes", 128));
			for (Cell cell : plan.heating()) {
				if (cell.isFor(cluster.system().name())) {
					cluster.askClient(loadRequest(cell, plan.heatMillisPerLoad(), 0).with("pids", ""));
				}
			}
		}
		for (int round = 1; round <= plan.rounds(); round++) {
			for (Cell cell : plan.cells()) {
				progress("round %s: %s".formatted(round, cell));
				for (TestCluster cluster : clusters) {
					String system = cluster.system().name();
					if (cell.isFor(system)) {
						this.results.add(cell, system, measure(cluster, cell, plan));
					}
				}
			}
			Collections.reverse(clusters);
		}
	}

	private static Measurement measure(TestCluster cluster, Cell cell, Plan plan) {
		// A read gets what the last load has written, which may be larger.
		if (cell.isRead()) {
			cluster.askClient(Message.of("fill").with("bytes", cell.bytes()));
		}
		long before = cluster.allocated();
		Duration clientBefore = cluster.clientProcessorTime();
		Message done = cluster
			.askClient(loadRequest(cell, plan.warmMillis(), plan.measureMillis()).with("pids", cluster.pids()));
		return Measurement.of(done, cluster.clientProcessorTime().minus(clientBefore), cluster.allocated() - before);
	}

	static Message loadRequest(Cell cell, long warmMillis, long measureMillis) {
		return Message.of("load")
			.with("operation", cell.operation())
			.with("bytes", cell.bytes())
			.with("callers", cell.callers())
			.with("warm", warmMillis)
			.with("measure", measureMillis);
	}

	static void progress(String what) {
		System.err.println(what);
	}

	private interface Phase {

		void run(List<TestCluster> clusters) throws IOException;

	}

}
