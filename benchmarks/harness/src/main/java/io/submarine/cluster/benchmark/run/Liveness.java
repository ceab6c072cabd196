package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.Message;

/**
 * Measures what a large cluster costs its three servers. It adds members with the default
 * heartbeat interval, then watchers, then data. Then the leader fails twice, a thousand
 * members are killed at once, and the store is filled until it refuses.
 */
public final class Liveness {

	private static final Duration LIMIT = Duration.ofMinutes(6);

	private static final String KEY = "bench-watched/time";

	private static final int PUTS = 20;

	private static final long MEGABYTE = 1_000_000;

	/** In megabytes: a server's whole heap. */
	private static final int MORE_THAN_FITS = 1_000;

	private final LivenessPlan plan;

	private final List<Child> swarms = new ArrayList<>();

	private final long begun = System.nanoTime();

	/** The number of members in the last process. */
	private int killed;

	private Liveness(LivenessPlan plan) {
		this.plan = plan;
	}

	/**
	 * Runs the benchmark of a large cluster.
	 * @param arguments see {@code benchmarks/README.md}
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
		sayHeaps(cluster, "nothing");
		startMembers(cluster);
		measureMembers(cluster);
		measureWatches(cluster);
		measureIdle(cluster, "watchers");
		store(cluster, this.plan.megabytes());
		measureIdle(cluster, "data");
		loseLeaders(cluster);
		killMembers(cluster);
		store(cluster, MORE_THAN_FITS);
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
			System.err.println("%s members in %s".formatted(members, name));
		}
		say("members registered", "%s in %.1f s", registered(), seconds(start));
	}

	private void measureMembers(TestCluster cluster) {
		System.err.println("warming up for " + this.plan.warming());
		TestCluster.sleep(this.plan.warming());
		Message before = cluster.askLeader(Message.of("heartbeats"));
		long entriesBefore = cluster.askLeader(Message.of("status")).number("applied");
		long start = System.nanoTime();
		measureIdle(cluster, "members");
		Message counts = cluster.askLeader(Message.of("heartbeats"));
		long entries = cluster.askLeader(Message.of("status")).number("applied") - entriesBefore;
		double seconds = seconds(start);
		say("heartbeats at the leader", "%.0f/s",
				(counts.number("heartbeats") - before.number("heartbeats")) / seconds);
		say("log entries", "%.2f/s", entries / seconds);
	}

	private void measureIdle(TestCluster cluster, String added) {
		System.err.println("measuring for " + this.plan.quiet());
		List<Duration> before = cluster.processorTimes();
		long start = System.nanoTime();
		TestCluster.sleep(this.plan.quiet());
		double[] millis = millisSince(before, cluster);
		double percentPerMilli = 0.1 / seconds(start);
		say("processor with " + added, "leader %.1f %% of a core, followers %.1f and %.1f %%",
				millis[0] * percentPerMilli, millis[1] * percentPerMilli, millis[2] * percentPerMilli);
		sayHeaps(cluster, added);
	}

	/** The processor time of each server, the leader's first. */
	private static double[] millisSince(List<Duration> before, TestCluster cluster) {
		List<Duration> after = cluster.processorTimes();
		return IntStream.range(0, after.size())
			.mapToDouble((i) -> after.get(i).minus(before.get(i)).toMillis())
			.toArray();
	}

	private static void sayHeaps(TestCluster cluster, String added) {
		say("live heap with " + added, "leader %.0f MiB, followers %.0f and %.0f MiB",
				cluster.askServers(Message.of("heap"))
					.stream()
					.map((heap) -> heap.number("bytes") / 1048576.0)
					.toArray());
	}

	private void store(TestCluster cluster, int megabytes) {
		System.err.println("storing up to %s MB".formatted(megabytes));
		long lostBefore = cluster.askClient(Message.of("members")).number("lost");
		List<Duration> before = cluster.processorTimes();
		long start = System.nanoTime();
		long bytes = 0;
		String refusal = null;
		while (refusal == null && bytes < megabytes * MEGABYTE) {
			Message stored = cluster.askClient(Message.of("store").with("bytes", 10 * MEGABYTE));
			bytes += stored.number("bytes");
			refusal = stored.fields().get("refusal");
			System.err.println(bytes / MEGABYTE + " MB");
		}
		say("stored", "%s MB in %.1f s, with %.1f s of processor on all servers; %s members removed", bytes / MEGABYTE,
				seconds(start), Arrays.stream(millisSince(before, cluster)).sum() / 1000,
				cluster.askClient(Message.of("members")).number("lost") - lostBefore);
		if (refusal != null) {
			say("then refused", "%s", refusal);
		}
	}

	private void measureWatches(TestCluster cluster) {
		int each = this.plan.watchers() / this.swarms.size();
		for (Child swarm : this.swarms) {
			swarm.ask(Message.of("watch").with("key", KEY).with("watchers", each), LIMIT);
		}
		TestCluster.sleep(Duration.ofSeconds(3));
		List<Duration> before = cluster.processorTimes();
		cluster.askClient(Message.of("put").with("key", KEY).with("count", PUTS).with("pause", 250));
		await("watchers", () -> sum("seen") >= (long) PUTS * each * this.swarms.size());
		say("processor for a watched put", "%.0f ms on all servers, heartbeats included",
				Arrays.stream(millisSince(before, cluster)).sum() / PUTS);
		List<Message> states = this.swarms.stream().map(Liveness::state).toList();
		say("put sent until a watcher has it", "p50 %.1f ms, p99 %.1f ms (worst process; %s watchers)",
				states.stream().mapToDouble((state) -> state.decimal("median")).max().orElse(0),
				states.stream().mapToDouble((state) -> state.decimal("tail")).max().orElse(0),
				each * this.swarms.size());
	}

	private void loseLeaders(TestCluster cluster) throws IOException {
		Duration third = this.plan.unquiet().dividedBy(3);
		for (int i = 1; i <= 2; i++) {
			TestCluster.sleep(third);
			System.err.println("kill -9 of the leader, " + i);
			cluster.replaceLeader();
		}
		TestCluster.sleep(third);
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
		Child killed = this.swarms.removeLast();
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
		for (long end = System.nanoTime() + LIMIT.toNanos(); System.nanoTime() < end; TestCluster
			.sleep(Duration.ofMillis(200))) {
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

	@SuppressWarnings("AnnotateFormatMethod") // The annotation is unavailable here.
	static void say(String what, String format, Object... values) {
		System.out.printf(Locale.ROOT, "%-34s %s%n", what, String.format(Locale.ROOT, format, values));
	}

	private static double seconds(long start) {
		return (System.nanoTime() - start) / 1e9;
	}

}
