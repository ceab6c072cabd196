package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.submarine.cluster.benchmark.Message;

/**
 * Measures the cost of monitoring many members: a cluster of three servers, members with
 * the default heartbeat interval, watchers, two failures of the leader, and a thousand
 * members that are killed at once.
 */
public final class Liveness {

	private static final Duration LIMIT = Duration.ofMinutes(6);

	private static final String KEY = "bench-watched/time";

	private static final int PUTS = 20;

	private final LivenessPlan plan;

	private final List<Child> swarms = new ArrayList<>();

	private final long begun = System.nanoTime();

	/** The number of members in the last process. */
	private int killed;

	private Liveness(LivenessPlan plan) {
		this.plan = plan;
	}

	/**
	 * Runs it.
	 * @param arguments see {@code docs/benchmarks.md}
	 * @throws IOException if a file cannot be written
	 */
	public static void main(String[] arguments) throws IOException {
		LivenessPlan plan = LivenessPlan.parse(arguments);
		Files.createDirectories(plan.folder());
		Liveness liveness = new Liveness(plan);
		try (TestCluster cluster = TestCluster.start(SystemUnderTest.observedProduct(plan.benchmarks()),
				plan.folder())) {
			liveness.run(cluster);
		}
		finally {
			liveness.swarms.forEach(Child::close);
		}
	}

	private void run(TestCluster cluster) throws IOException {
		startMembers(cluster);
		measureQuiet(cluster);
		measureWatches(cluster);
		loseLeaders(cluster);
		killMembers(cluster);
	}

	private void startMembers(TestCluster cluster) throws IOException {
		long start = System.nanoTime();
		for (int members : this.plan.processes()) {
			String name = "swarm-" + this.swarms.size();
			Child swarm = Child.start(
					cluster.system()
						.command("io.submarine.cluster.benchmark.product.MemberSwarm",
								List.of(cluster.allAddresses(), name, Integer.toString(this.plan.clients()),
										Integer.toString(this.plan.perConnection()))),
					cluster.folder().resolve(name + ".log"));
			this.swarms.add(swarm);
			swarm.ask(Message.of("join").with("members", members), LIMIT);
			this.killed = members;
			Benchmark.progress("%s members in %s".formatted(members, name));
		}
		say("members registered", "%s in %.1f s", registered(), seconds(start));
	}

	private void measureQuiet(TestCluster cluster) {
		Benchmark.progress("measuring for " + this.plan.quiet());
		cluster.askLeader(Message.of("heartbeats"));
		pause(this.plan.warming());
		List<Duration> before = cluster.processorTimes();
		Message countsBefore = cluster.askLeader(Message.of("heartbeats"));
		long entriesBefore = cluster.askLeader(Message.of("status")).number("applied");
		long start = System.nanoTime();
		pause(this.plan.quiet());
		double seconds = seconds(start);
		List<Duration> after = cluster.processorTimes();
		Message counts = cluster.askLeader(Message.of("heartbeats"));
		long entries = cluster.askLeader(Message.of("status")).number("applied") - entriesBefore;
		for (int i = 0; i < after.size(); i++) {
			say((i == 0) ? "processor of the leader" : "processor of a follower", "%.1f %% of a core",
					(after.get(i).toNanos() - before.get(i).toNanos()) / 1e7 / seconds);
		}
		say("messages to the leader", "%.0f/s with %.0f heartbeats/s",
				(counts.number("messages") - countsBefore.number("messages")) / seconds,
				(counts.number("heartbeats") - countsBefore.number("heartbeats")) / seconds);
		say("log entries", "%.2f/s", entries / seconds);
		for (Message heap : cluster.askServers(Message.of("heap"))) {
			say("live heap of a server", "%.0f MiB", heap.number("bytes") / 1048576.0);
		}
	}

	private void measureWatches(TestCluster cluster) {
		int each = this.plan.watchers() / this.swarms.size();
		for (Child swarm : this.swarms) {
			swarm.ask(Message.of("watch").with("key", KEY).with("watchers", each), LIMIT);
		}
		pause(Duration.ofSeconds(3));
		cluster.askClient(Message.of("put").with("key", KEY).with("count", PUTS).with("pause", 250));
		await("watchers", () -> sum("seen") >= (long) PUTS * each * this.swarms.size());
		List<Message> states = this.swarms.stream().map(Liveness::state).toList();
		say("put sent until a watcher has it", "p50 %.1f ms, p99 %.1f ms (worst process; %s watchers)",
				states.stream().mapToDouble((state) -> state.decimal("median")).max().orElse(0),
				states.stream().mapToDouble((state) -> state.decimal("tail")).max().orElse(0),
				each * this.swarms.size());
	}

	private void loseLeaders(TestCluster cluster) throws IOException {
		Duration third = this.plan.unquiet().dividedBy(3);
		for (int i = 1; i <= 2; i++) {
			pause(third);
			Benchmark.progress("kill -9 of the leader, " + i);
			cluster.replaceLeader();
		}
		pause(third);
		Message seen = cluster.askClient(Message.of("members"));
		say("since the first member joined", "%s min", Math.round(seconds(this.begun) / 60));
		say("two failures of the leader", "%s members removed wrongly, %s suspected; %s registered",
				seen.number("lost"), seen.number("suspect"), registered());
		if (seen.number("missed") > 0) {
			say("WARNING", "%s revisions were missed", seen.number("missed"));
		}
	}

	private void killMembers(TestCluster cluster) {
		long lostBefore = cluster.askClient(Message.of("members")).number("lost");
		Child killed = this.swarms.remove(this.swarms.size() - 1);
		long start = System.nanoTime();
		killed.close();
		Message seen = await("removals", cluster, (members) -> members.number("lost") - lostBefore >= this.killed);
		say("%s members killed".formatted(this.killed), "last removal after %.1f s; %s of the others removed",
				(seen.number("lastLostAt") - start) / 1e9, seen.number("lost") - lostBefore - this.killed);
	}

	private long registered() {
		return sum("registered");
	}

	private long sum(String field) {
		return this.swarms.stream().mapToLong((swarm) -> state(swarm).number(field)).sum();
	}

	private static Message state(Child swarm) {
		return swarm.ask(Message.of("state"), LIMIT);
	}

	static void await(String what, BooleanSupplier condition) {
		for (long end = System.nanoTime() + LIMIT.toNanos(); System.nanoTime() < end; pause(Duration.ofMillis(200))) {
			if (condition.getAsBoolean()) {
				return;
			}
		}
		throw new IllegalStateException("No %s within %s".formatted(what, LIMIT));
	}

	private static Message await(String what, TestCluster cluster, Predicate<Message> condition) {
		await(what, () -> condition.test(cluster.askClient(Message.of("members"))));
		return cluster.askClient(Message.of("members"));
	}

	static void say(String what, String format, Object... values) {
		System.out.printf(Locale.ROOT, "%-34s %s%n", what, String.format(Locale.ROOT, format, values));
	}

	private static double seconds(long start) {
		return (System.nanoTime() - start) / 1e9;
	}

	/** The time in which something is measured, or before it is asked again. */
	static void pause(Duration time) {
		try {
			TimeUnit.NANOSECONDS.sleep(time.toNanos());
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException("Interrupted", ex);
		}
	}

}
