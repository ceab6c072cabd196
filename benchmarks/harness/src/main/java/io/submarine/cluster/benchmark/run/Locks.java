package io.submarine.cluster.benchmark.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.submarine.cluster.benchmark.Message;

/**
 * Compares locks with those of Curator on ZooKeeper and of jetcd on etcd. All systems run
 * the whole time, and are measured in turn.
 */
public final class Locks {

	private static final String HAND_OVER = "--hand-over";

	private static final int PROCESSES = 10;

	private static final int ROUNDS = 5;

	private static final int ENDS = 3;

	private static final Duration ROUND = Duration.ofSeconds(3);

	private static final Duration LIMIT = Duration.ofSeconds(90);

	private final TestCluster cluster;

	private final List<Child> clients = new ArrayList<>();

	private Locks(TestCluster cluster) {
		this.cluster = cluster;
	}

	public static void main(String[] arguments) throws IOException {
		boolean onlyHandOver = List.of(arguments).contains(HAND_OVER);
		Options options = Options
			.parse(Stream.concat(Stream.of("--systems=product,zookeeper,etcd"), Stream.of(arguments))
				.filter((argument) -> !argument.equals(HAND_OVER))
				.toArray(String[]::new));
		List<Locks> systems = new ArrayList<>();
		try {
			for (String name : options.systems()) {
				SystemUnderTest system = SystemUnderTest.withLocks(name, options.benchmarks());
				Benchmark.progress("starting and warming " + system.name());
				Locks started = new Locks(TestCluster.start(system, options.folder()));
				systems.add(started);
				started.load(64, Duration.ofSeconds(onlyHandOver ? 25 : 50));
				started.load(1, Duration.ofSeconds(onlyHandOver ? 15 : 40));
			}
			if (!onlyHandOver) {
				compare("1 caller, locks/s", systems, ROUNDS, (system) -> system.load(1, ROUND));
				compare("64 callers, locks/s", systems, ROUNDS, (system) -> system.load(64, ROUND));
			}
			for (Locks system : systems) {
				system.startClients();
			}
			compare("hand-over, ms", systems, ROUNDS, (system) -> system.handOver(ROUND));
			compare("next holder after close, ms", systems, ROUNDS,
					(system) -> system.nextHolder((holder) -> holder.ask(Message.of("release"), LIMIT).number("at")));
			if (onlyHandOver) {
				return;
			}
			compare("next holder after SIGTERM, ms", systems, ENDS,
					(system) -> system.nextHolder((holder) -> system.end(holder, ProcessHandle::destroy)));
			compare("next holder after kill -9, ms", systems, ENDS,
					(system) -> system.nextHolder((holder) -> system.end(holder, ProcessHandle::destroyForcibly)));
		}
		finally {
			for (Locks system : systems) {
				system.clients.forEach(Child::close);
				system.cluster.close();
			}
		}
	}

	/** Prints medians and ranges, and the ratio of the first system to each. */
	private static void compare(String what, List<Locks> systems, int rounds, ToDoubleFunction<Locks> measure) {
		System.out.println(what);
		double[][] figures = new double[systems.size()][rounds];
		for (int round = 0; round < rounds; round++) {
			for (int i = 0; i < systems.size(); i++) {
				figures[i][round] = measure.applyAsDouble(systems.get(i));
			}
		}
		for (int i = 0; i < systems.size(); i++) {
			Arrays.sort(figures[i]);
			double median = Numbers.median(figures[i]);
			Liveness.say("  " + systems.get(i).cluster.system().name(),
					"%,9.1f (%,.1f to %,.1f); product / this = %.2f", median, figures[i][0], figures[i][rounds - 1],
					Numbers.median(figures[0]) / median);
		}
	}

	private double load(int callers, Duration time) {
		return this.cluster
			.askClient(Message.of("load").with("callers", callers).with("until", System.nanoTime() + time.toNanos()))
			.decimal("rate");
	}

	private void startClients() throws IOException {
		SystemUnderTest system = this.cluster.system();
		Benchmark.progress("starting and warming %s clients of %s".formatted(PROCESSES, system.name()));
		for (int i = 0; i < PROCESSES; i++) {
			List<String> command = system.command(system.clientMain(), List.of(this.cluster.allAddresses()));
			// Ten optimizing compilers would take more processor time than the locks.
			command.addAll(1, List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
			this.clients.add(Child.start(command, this.cluster.folder().resolve("client-" + i + ".log")));
		}
		handOver(Duration.ofSeconds(45));
	}

	/** The median time from one holder to the next, while all processes want the lock. */
	private double handOver(Duration time) {
		Message request = Message.of("contend").with("until", System.nanoTime() + time.toNanos());
		List<CompletableFuture<Message>> answers = this.clients.stream()
			.map((client) -> send(client, request))
			.toList();
		long[] times = answers.stream()
			.flatMap((answer) -> Stream.of(answer.join().text("times").split(",")))
			.mapToLong(Long::parseLong)
			.sorted()
			.toArray();
		return Numbers
			.median(IntStream.range(1, times.length).mapToDouble((i) -> (times[i] - times[i - 1]) / 1e6).toArray());
	}

	/** The time from an action on the holder until a waiting process has the lock. */
	private double nextHolder(ToLongFunction<Child> action) {
		Child holder = this.clients.get(0);
		Child waiter = this.clients.get(1);
		Message acquire = Message.of("acquire").with("name", "passed");
		holder.ask(acquire, LIMIT);
		CompletableFuture<Message> next = send(waiter, acquire);
		TestCluster.sleep(Duration.ofMillis(500));
		if (next.isDone()) {
			throw new IllegalStateException("The lock has two holders: " + next.join());
		}
		long at = action.applyAsLong(holder);
		double millis = (next.join().number("at") - at) / 1e6;
		waiter.ask(Message.of("release"), LIMIT);
		return millis;
	}

	private long end(Child holder, Consumer<ProcessHandle> signal) {
		this.clients.remove(holder);
		ProcessHandle process = ProcessHandle.of(holder.pid()).orElseThrow();
		long at = System.nanoTime();
		signal.accept(process);
		holder.awaitExit();
		return at;
	}

	private static CompletableFuture<Message> send(Child client, Message request) {
		return CompletableFuture.supplyAsync(() -> client.ask(request, LIMIT), (task) -> new Thread(task).start());
	}

}
