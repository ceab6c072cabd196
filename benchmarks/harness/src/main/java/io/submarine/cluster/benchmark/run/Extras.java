package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;

/** The measurements that are taken separately from the throughput loads. */
final class Extras {

	private static final int MANY = 100;

	private static final int LIGHT_RATE = 20;

	private static final int COLD_SECONDS = 60;

	private final Plan plan;

	private final Results results;

	Extras(Plan plan, Results results) {
		this.plan = plan;
		this.results = results;
	}

	/** Measures a light load on a cluster that has just started. */
	void coldAndLight(TestCluster cluster) {
		Message done = cluster.askClient(Message.of("light")
			.with("servers", cluster.allAddresses())
			.with("pids", cluster.pids())
			.with("readers", MANY)
			.with("rate", LIGHT_RATE)
			.with("count", LIGHT_RATE * COLD_SECONDS));
		add("cold and light: writes/s", cluster, done.decimal("rate"));
		add("cold and light: three servers, % of a core", cluster, done.decimal("cpu"));
		add("cold and light: client, % of a core", cluster, done.decimal("client-cpu"));
		for (String latency : List.of("write", "watch")) {
			add("cold and light: %s p50 ms".formatted(latency), cluster, done.decimal(latency + "-median"));
			add("cold and light: %s p99 ms".formatted(latency), cluster, done.decimal(latency + "-tail"));
		}
	}

	void watches(List<TestCluster> clusters) {
		for (TestCluster cluster : clusters) {
			Benchmark.progress("watches of " + cluster.system().name());
			watch(cluster, "follower", cluster.followerAddress());
			watch(cluster, "leader", cluster.leaderAddress());
		}
	}

	void localCalls(List<TestCluster> clusters) {
		for (TestCluster cluster : clusters) {
			if (cluster.system().name().equals("product")) {
				Benchmark.progress("inside the leader");
				insideLeader(cluster);
			}
		}
	}

	/** Processor time of servers that have just been started and get no request. */
	void idle(List<TestCluster> clusters) {
		Duration wait = Duration.ofMillis(this.plan.idleMillis());
		Benchmark.progress("idle for %s s".formatted(wait.toSeconds()));
		TestCluster.sleep(wait);
		Duration measured = wait.dividedBy(4);
		List<Duration> before = clusters.stream().map(Extras::processorTime).toList();
		TestCluster.sleep(measured);
		for (int i = 0; i < clusters.size(); i++) {
			Duration used = processorTime(clusters.get(i)).minus(before.get(i));
			add("three idle servers after %s s, %% of a core".formatted(wait.toSeconds()), clusters.get(i),
					100.0 * used.toNanos() / measured.toNanos());
		}
	}

	private static Duration processorTime(TestCluster cluster) {
		return cluster.processorTimes().stream().reduce(Duration.ZERO, Duration::plus);
	}

	void failOvers(List<TestCluster> clusters) throws IOException {
		for (int kill = 1; kill <= this.plan.kills(); kill++) {
			for (TestCluster cluster : clusters) {
				Benchmark.progress("kill %s of the leader of %s".formatted(kill, cluster.system().name()));
				add("fail-over ms", cluster, cluster.failOver());
			}
		}
	}

	private void watch(TestCluster cluster, String where, String address) {
		for (int readers : new int[] { 1, MANY }) {
			Message done = cluster.askClient(Message.of("watch")
				.with("server", address)
				.with("readers", readers)
				.with("count", this.plan.puts()));
			String name = "watch on the %s, last of %s, ".formatted(where, readers);
			add(name + "p50 ms", cluster, done.decimal("median") / 1e3);
			add(name + "p99 ms", cluster, done.decimal("tail") / 1e3);
		}
	}

	private void insideLeader(TestCluster cluster) {
		for (int threads : new int[] { 1, 2 }) {
			Message done = cluster.askLeader(
					Message.of("local-reads").with("threads", threads).with("millis", this.plan.measureMillis()));
			add("inside a server: local reads of %s threads, million/s per thread".formatted(threads), cluster,
					done.decimal("rate") / 1e6 / threads);
		}
		for (Cell cell : Stream.of(1, 64, 256).flatMap(Extras::writesAndReads).toList()) {
			Message done = cluster.askLeader(
					Benchmark.loadRequest(cell, this.plan.warmMillis(), this.plan.measureMillis()).with("pids", ""));
			add("inside the leader: %s, operations/s".formatted(cell), cluster, done.decimal("rate"));
			add("inside the leader: %s, p50 ms".formatted(cell), cluster, done.decimal("median") / 1e3);
		}
	}

	private static Stream<Cell> writesAndReads(int callers) {
		return Stream.of(new Cell("PUT", 128, callers), new Cell("READ", 128, callers));
	}

	private void add(String name, TestCluster cluster, double value) {
		this.results.addFigure(name, cluster.system().name(), value);
	}

	/** The values of the {@code --extras} option. */
	enum Kind {

		COLD, WATCH, LOCAL, IDLE, FAILOVER

	}

}
