package io.submarine.cluster.benchmark.footprint;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Starts three empty applications as a cluster, kills them and starts them again, and
 * prints the time from the start of the processes until each is available. Arguments: the
 * number of rounds, and one or more built checkouts, which take turns.
 */
public final class Restarts {

	private static final Path BUILT = Path.of("benchmarks/empty-application/target");

	private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

	private final Map<Integer, Process> running = new ConcurrentHashMap<>();

	/** The milliseconds of each round, by the kind of start. */
	private final Map<String, List<Long>> times = new LinkedHashMap<>();

	private final List<String> addresses;

	private final String checkout;

	private final String classPath;

	private Restarts(String checkout, List<String> addresses) throws IOException {
		this.addresses = addresses;
		this.checkout = checkout;
		this.classPath = BUILT.resolve("classes") + File.pathSeparator
				+ Files.readString(Path.of(checkout).resolve(BUILT).resolve("class-path.txt")).strip();
	}

	public static void main(String[] arguments) throws IOException, InterruptedException {
		List<String> addresses = freeAddresses();
		List<Restarts> checkouts = new ArrayList<>();
		for (int i = 1; i < arguments.length; i++) {
			checkouts.add(new Restarts(arguments[i], addresses));
		}
		Runtime.getRuntime().addShutdownHook(new Thread(() -> checkouts.forEach((each) -> each.kill(0, 1, 2))));
		List<Restarts> turns = new ArrayList<>(checkouts);
		for (int round = 1; round <= Integer.parseInt(arguments[0]); round++) {
			System.out.println("round " + round + " of " + arguments[0]);
			for (Restarts each : turns) {
				each.round();
			}
			Collections.reverse(turns);
		}
		checkouts.forEach(Restarts::print);
	}

	private static List<String> freeAddresses() throws IOException {
		InetAddress loopback = InetAddress.getLoopbackAddress();
		try (ServerSocket first = new ServerSocket(0, 1, loopback);
				ServerSocket second = new ServerSocket(0, 1, loopback);
				ServerSocket third = new ServerSocket(0, 1, loopback)) {
			return List.of(first, second, third).stream().map((each) -> "127.0.0.1:" + each.getLocalPort()).toList();
		}
	}

	private void round() throws IOException, InterruptedException {
		Path folder = Files.createTempDirectory("restarts");
		measure("first start", folder, 0, 1, 2);
		measure("restart of all", folder, 0, 1, 2);
		measure("restart of one", folder, 2);
		kill(2);
		measure("restart of two, one down", folder, 0, 1);
		kill(0, 1);
		Footprint.delete(folder);
	}

	private void measure(String kind, Path folder, int... servers) throws IOException, InterruptedException {
		kill(servers);
		long begin = System.nanoTime();
		for (int server : servers) {
			this.running.put(server, start(folder, server));
		}
		for (int server : servers) {
			while (!Files.readString(log(folder, server)).contains("is AVAILABLE")) {
				if (System.nanoTime() - begin > LIMIT_NANOS) {
					throw new IllegalStateException("a server is not available: see " + log(folder, server));
				}
				Thread.sleep(20);
			}
		}
		this.times.computeIfAbsent(kind, (key) -> new ArrayList<>())
			.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
	}

	private Process start(Path folder, int server) throws IOException {
		List<String> command = Footprint.java();
		// The application stays for as long as it measures.
		command.addAll(List.of("-D" + EmptyApplication.IDLE_SECONDS + "=600", "-cp", this.classPath,
				EmptyApplication.class.getName(), "--server.port=0", "--server.address=127.0.0.1",
				"--submarine.server.addr=" + String.join(",", this.addresses),
				"--submarine.cluster.self=" + this.addresses.get(server),
				"--submarine.cluster.data-dir=" + folder.resolve("data-" + server)));
		return new ProcessBuilder(command).redirectErrorStream(true)
			.redirectOutput(log(folder, server).toFile())
			.start();
	}

	private static Path log(Path folder, int server) {
		return folder.resolve(server + ".log");
	}

	private void kill(int... servers) {
		IntStream.of(servers)
			.filter(this.running::containsKey)
			.mapToObj((server) -> this.running.remove(server).destroyForcibly())
			.toList()
			.forEach((process) -> process.onExit().join());
	}

	private void print() {
		System.out.println(this.checkout + ": median ms, and each round");
		this.times.forEach((kind, rounds) -> System.out.println("  %-26s %6s  %s".formatted(kind,
				rounds.stream().sorted().toList().get((rounds.size() - 1) / 2), rounds)));
	}

}
