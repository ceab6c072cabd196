package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.testing.FreePorts;

/**
 * Compares topics with Redis pub/sub. Three instances subscribe. The publisher is either
 * one of them or a fourth instance, which is a client in the case of topics.
 */
public final class PubSub {

	private static final String MAIN = "io.submarine.cluster.benchmark.pubsub.PubSubInstance";

	private static final long PAUSE_NANOS = 1_000_000;

	private PubSub() {
	}

	/**
	 * Runs the benchmark.
	 * @param arguments optionally, the seconds per measurement and the number of rounds
	 * @throws IOException if a process cannot be started
	 */
	public static void main(String[] arguments) throws IOException {
		Duration time = Duration.ofSeconds((arguments.length > 0) ? Long.parseLong(arguments[0]) : 5);
		int rounds = (arguments.length > 1) ? Integer.parseInt(arguments[1]) : 3;
		Path directory = Files
			.createDirectories(Path.of("benchmarks/target/topics-" + ProcessHandle.current().pid()).toAbsolutePath());
		String port = String.valueOf(FreePorts.next());
		Process redis = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "")
			.directory(directory.toFile())
			.redirectErrorStream(true)
			.redirectOutput(directory.resolve("redis.log").toFile())
			.start();
		Runtime.getRuntime().addShutdownHook(new Thread(redis::destroy));
		List<String> servers = FreePorts.next(3).stream().map((free) -> "127.0.0.1:" + free).toList();
		List<Child> ofTopics = new ArrayList<>();
		List<Child> ofRedis = new ArrayList<>();
		try {
			for (int i = 0; i < 4; i++) {
				ofTopics.add(start(directory.resolve("topics-" + i + ".log"), String.valueOf(i),
						"--submarine.server.addr=" + String.join(",", servers),
						// The connections to Redis are not encrypted either.
						"--submarine.cluster.security.mode=none",
						"--submarine.cluster.data-dir=" + directory.resolve("data-" + i),
						(i < 3) ? "--submarine.cluster.self=" + servers.get(i) : "--submarine.cluster.role=client",
						"--submarine.cluster.await-quorum=" + ((i < 3) ? "0s" : "50s")));
				ofRedis.add(start(directory.resolve("redis-" + i + ".log"), String.valueOf(i),
						"redis://127.0.0.1:" + port));
			}
			compare("One of the three subscribers publishes", ofTopics, ofRedis, 0, time, rounds);
			compare("A fourth instance publishes", ofTopics, ofRedis, 3, time, rounds);
		}
		finally {
			ofTopics.forEach(Child::close);
			ofRedis.forEach(Child::close);
		}
	}

	private static Child start(Path log, String... arguments) throws IOException {
		return Child.start(new SystemUnderTest("topics", Path.of("benchmarks/pub-sub"), MAIN, MAIN, List.of())
			.command(MAIN, List.of(arguments)), log);
	}

	private static void compare(String title, List<Child> ofTopics, List<Child> ofRedis, int publisher, Duration time,
			int rounds) {
		Benchmark.progress("warming up");
		for (List<Child> instances : List.of(ofTopics, ofRedis)) {
			// Frequent single messages let the JVM compile the code that runs once per
			// batch.
			publish(instances, publisher, time.multipliedBy(4), 1000);
			measure(instances, publisher, time);
		}
		List<Result> topics = new ArrayList<>();
		List<Result> redis = new ArrayList<>();
		for (int round = 0; round < rounds; round++) {
			topics.add(measure(ofTopics, publisher, time));
			redis.add(measure(ofRedis, publisher, time));
		}
		System.out.printf("%n%-40s %10s %10s %7s%n", title, "Topics", "Redis", "Ratio");
		print("Median latency (microseconds)", topics, redis, Result::p50);
		print("99th percentile (microseconds)", topics, redis, Result::p99);
		print("Messages per second", topics, redis, Result::rate);
	}

	private static Result measure(List<Child> instances, int publisher, Duration time) {
		Result paced = publish(instances, publisher, time, PAUSE_NANOS);
		return new Result(paced.p50(), paced.p99(), publish(instances, publisher, time, 0).rate());
	}

	/** Returns the rate, and the latency of the slowest subscriber. */
	private static Result publish(List<Child> instances, int publisher, Duration time, long pause) {
		Duration limit = time.plusMinutes(1);
		Message sent = instances.get(publisher)
			.ask(Message.of("publish").with("nanos", time.toNanos()).with("pause", pause), limit);
		long p50 = 0;
		long p99 = 0;
		for (Child subscriber : instances.subList(0, 3)) {
			Message received = subscriber.ask(Message.of("received"), limit);
			if (received.number("count") != sent.number("count")) {
				throw new IllegalStateException("A subscriber received %s of %s messages"
					.formatted(received.number("count"), sent.number("count")));
			}
			p50 = Math.max(p50, received.number("p50"));
			p99 = Math.max(p99, received.number("p99"));
		}
		return new Result(p50 / 1e3, p99 / 1e3, sent.decimal("rate"));
	}

	private static void print(String name, List<Result> topics, List<Result> redis, ToDoubleFunction<Result> value) {
		double ours = topics.stream().mapToDouble(value).sorted().toArray()[topics.size() / 2];
		double theirs = redis.stream().mapToDouble(value).sorted().toArray()[redis.size() / 2];
		System.out.printf(Locale.ROOT, "%-40s %10.0f %10.0f %7.2f%n", name, ours, theirs, ours / theirs);
	}

	private record Result(double p50, double p99, double rate) {
	}

}
