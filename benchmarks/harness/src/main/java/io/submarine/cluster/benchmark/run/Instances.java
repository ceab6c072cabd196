package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.testing.FreePorts;

/**
 * Measures instances under a DNS name: how soon they take a write, and what a standby
 * costs itself and the leader. A hosts file stands for the DNS.
 */
public final class Instances implements AutoCloseable {

	private static final String NAME = "instances.test";

	private static final int VOTERS = 3;

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private static final Duration IDLE = Duration.ofSeconds(20);

	private final int port = FreePorts.next();

	private final List<Child> processes = new ArrayList<>();

	private final Path folder;

	private Instances(Path folder) throws IOException {
		this.folder = Files.createDirectories(folder);
	}

	/**
	 * Runs the benchmark of instances.
	 * @param arguments the number of instances, by default 100
	 * @throws IOException if a file cannot be written
	 */
	public static void main(String[] arguments) throws IOException {
		int count = (arguments.length > 0) ? Integer.parseInt(arguments[0]) : 100;
		if (count < VOTERS + 2 || count > 254) {
			throw new IllegalArgumentException("The number of instances is %s, must be from 5 to 254".formatted(count));
		}
		Path folder = Path.of("benchmarks/target/instances-" + ProcessHandle.current().pid()).toAbsolutePath();
		for (String kind : List.of("client", "standby")) {
			try (Instances instances = new Instances(folder.resolve(kind))) {
				instances.add(kind, count - VOTERS, instances.begin());
			}
		}
	}

	/** Starts three instances at once, and returns the process of the leader. */
	private Child begin() throws IOException {
		Benchmark.progress("starting three instances");
		list(VOTERS);
		List<Child> voters = List.of(process(), process(), process());
		long begun = System.nanoTime();
		List<CompletableFuture<Long>> written = IntStream.range(0, VOTERS)
			.mapToObj((i) -> CompletableFuture.supplyAsync(() -> {
				start(voters.get(i), host(i + 1));
				return System.nanoTime();
			}, (task) -> new Thread(task).start()))
			.toList();
		Liveness.say("start of Boot to first write", "%.1f s",
				(written.stream().mapToLong(CompletableFuture::join).min().orElseThrow() - begun) / 1e9);
		TestCluster.sleep(IDLE);
		return voters.stream()
			.filter((voter) -> Boolean.parseBoolean(voter.ask(Message.of("size"), LIMIT).text("leads")))
			.findAny()
			.orElseThrow();
	}

	/** The first of them pays for classes and shared threads, and so does not count. */
	private void add(String kind, int count, Child leader) throws IOException {
		Child shared = process();
		List<Usage> before = List.of();
		for (int i = 1; i <= count; i++) {
			if (kind.equals("standby")) {
				list(VOTERS + i);
			}
			start(shared, kind.equals("standby") ? host(VOTERS + i) : "");
			if (i == 1) {
				before = idle(shared, leader);
			}
			if (i % 20 == 0) {
				Benchmark.progress("%s of %s have started as a %s".formatted(i, count, kind));
			}
		}
		TestCluster.sleep(IDLE);
		List<Usage> after = idle(shared, leader);
		say("each further " + kind, after.get(0).minus(before.get(0), count - 1));
		say("leader with one " + kind, before.get(1));
		say("leader with %s of them".formatted(count), after.get(1));
	}

	private static List<Usage> idle(Child... processes) {
		List<Long> before = List.of(processes).stream().map(Instances::processorNanos).toList();
		TestCluster.sleep(IDLE);
		List<Long> after = List.of(processes).stream().map(Instances::processorNanos).toList();
		return IntStream.range(0, processes.length).mapToObj((i) -> {
			Message size = processes[i].ask(Message.of("size"), LIMIT);
			return new Usage(size.number("threads"), size.number("heap") / 1048576.0,
					100.0 * (after.get(i) - before.get(i)) / IDLE.toNanos());
		}).toList();
	}

	private static long processorNanos(Child process) {
		return process.ask(Message.of("processor-time"), LIMIT).number("threads");
	}

	private static void say(String what, Usage usage) {
		Liveness.say(what, "%.1f threads, %.1f MiB of heap, %.2f %% of a core", usage.threads(), usage.heap(),
				usage.percent());
	}

	private static void start(Child process, String host) {
		process.ask(Message.of("start").with("host", host), LIMIT);
	}

	private Child process() throws IOException {
		SystemUnderTest system = SystemUnderTest.productUnderAName(Path.of("benchmarks"), this.folder.resolve("hosts"));
		Child process = Child.start(
				system.command(system.serverMain(), List.of(NAME + ":" + this.port, this.folder.toString())),
				this.folder.resolve("process-%s.log".formatted(this.processes.size())));
		this.processes.add(process);
		return process;
	}

	private void list(int count) throws IOException {
		Files.move(
				Files.write(this.folder.resolve("hosts.new"),
						IntStream.rangeClosed(1, count).mapToObj((i) -> host(i) + " " + NAME).toList()),
				this.folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
	}

	private static String host(int instance) {
		return "127.0.1." + instance;
	}

	@Override
	public void close() {
		this.processes.forEach(Child::close);
	}

	/**
	 * What an idle process uses; the processor without compilers and garbage collection.
	 */
	private record Usage(double threads, double heap, double percent) {

		Usage minus(Usage other, int divisor) {
			return new Usage((this.threads - other.threads) / divisor, (this.heap - other.heap) / divisor,
					(this.percent - other.percent) / divisor);
		}

	}

}
