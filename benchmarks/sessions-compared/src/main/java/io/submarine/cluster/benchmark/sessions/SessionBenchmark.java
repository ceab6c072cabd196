package io.submarine.cluster.benchmark.sessions;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.PostgresServer;

import org.springframework.util.FileSystemUtils;

/**
 * Runs the same application with Tomcat's sessions, Redis, PostgreSQL and a cluster of
 * three instances, which use a server list or database mode. One caller sends requests to
 * the applications in alternating rounds, so that changes in the machine's speed affect
 * all stores alike.
 */
public final class SessionBenchmark {

	private static final String REDIS = "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration";

	private static final String JDBC = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

	private static final String JDBC_SESSIONS = "org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration";

	private static final String NO_CLUSTER = "--submarine.cluster.enabled=false";

	private static final List<String> PATHS = List.of("/read", "/change");

	private static final int USERS = 100;

	private static final int ROUNDS = 5;

	private final List<Process> processes = new CopyOnWriteArrayList<>();

	// PostgreSQL also uses the temporary directory, so both systems use the same disk.
	private final Path data = Files.createTempDirectory("sessions");

	private final Path logs = Files.createDirectories(Path.of("benchmarks/target/sessions"));

	private SessionBenchmark() throws IOException {
	}

	public static void main(String[] args) throws Exception {
		List<String> numbers = new ArrayList<>(List.of(args));
		boolean databaseMode = numbers.remove("--database");
		int warmUp = !numbers.isEmpty() ? Integer.parseInt(numbers.get(0)) : 20_000;
		int requests = (numbers.size() > 1) ? Integer.parseInt(numbers.get(1)) : 1_000;
		SessionBenchmark benchmark = new SessionBenchmark();
		Runtime.getRuntime().addShutdownHook(new Thread(benchmark::stop));
		try (PostgresServer postgres = PostgresServer.start(true)) {
			benchmark.run(postgres, databaseMode, warmUp, requests);
		}
	}

	private void run(PostgresServer postgres, boolean databaseMode, int warmUp, int requests) throws Exception {
		Target tomcat = application("tomcat", REDIS + "," + JDBC, NO_CLUSTER);
		Target jdbc = application("jdbc", REDIS, NO_CLUSTER, "--spring.datasource.url=" + postgres.createDatabase(),
				"--spring.session.jdbc.initialize-schema=always");
		Map<String, Target> others = new TreeMap<>(Map.of("Spring Session JDBC", jdbc));
		if (!databaseMode) {
			others.put("Redis", withRedis());
		}
		List<Target> cluster = databaseMode ? inDatabaseMode(postgres.createDatabase()) : withServerList();
		List<Target> targets = Stream.of(List.of(tomcat), others.values(), cluster)
			.flatMap(Collection::stream)
			.toList();
		System.out.println("Starting the applications. Their logs are in " + this.logs);
		for (Target target : targets) {
			target.logIn();
		}
		for (int round = -ROUNDS; round < ROUNDS; round++) {
			System.out.println((round < 0) ? "Warming up" : "Measuring");
			for (Target target : targets) {
				for (String path : PATHS) {
					target.send(path, (round < 0) ? warmUp / ROUNDS : requests, round >= 0);
				}
			}
		}
		for (String path : PATHS) {
			double baseline = tomcat.millis(path, 0.5);
			System.out.printf(Locale.ROOT, "%n%-36s %9s %9s %9s%n", path, "p50 ms", "p99 ms", "added ms");
			for (Target target : targets) {
				System.out.printf(Locale.ROOT, "%-36s %9.3f %9.3f %9.3f%n", target.get("/store", "").body(),
						target.millis(path, 0.5), target.millis(path, 0.99), target.millis(path, 0.5) - baseline);
			}
			double added = cluster.stream().mapToDouble((target) -> target.millis(path, 0.5)).average().orElseThrow()
					- baseline;
			others.forEach(
					(name, other) -> System.out.printf(Locale.ROOT, "On average, an instance adds %.3f ms: %.2f x %s%n",
							added, added / (other.millis(path, 0.5) - baseline), name));
		}
	}

	private Target withRedis() throws IOException {
		String port = Integer.toString(FreePorts.next());
		start("redis-server", List.of("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", "--dir",
				this.data.toString()));
		return application("redis", JDBC, NO_CLUSTER, "--spring.data.redis.host=127.0.0.1",
				"--spring.data.redis.port=" + port);
	}

	private List<Target> inDatabaseMode(String url) throws IOException {
		List<Target> cluster = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			cluster.add(application("instance" + i, REDIS + "," + JDBC_SESSIONS,
					"--submarine.server.addr=database:sessions", "--spring.datasource.url=" + url,
					"--submarine.cluster.data-dir=" + this.data.resolve("instance" + i)));
		}
		return cluster;
	}

	private List<Target> withServerList() throws IOException {
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		List<Target> cluster = new ArrayList<>();
		for (String self : addresses) {
			String name = "server" + cluster.size();
			cluster.add(application(name, REDIS + "," + JDBC, "--submarine.server.addr=" + String.join(",", addresses),
					"--submarine.cluster.security.mode=none", "--submarine.cluster.self=" + self,
					"--submarine.cluster.data-dir=" + this.data.resolve(name)));
		}
		return cluster;
	}

	private Target application(String name, String excluded, String... arguments) throws IOException {
		int port = FreePorts.next();
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xms256m", "-Xmx256m",
						"-cp", System.getProperty("java.class.path"), SessionApplication.class.getName(),
						"--server.address=127.0.0.1", "--server.port=" + port,
						"--server.tomcat.max-keep-alive-requests=-1", "--spring.autoconfigure.exclude=" + excluded));
		command.addAll(List.of(arguments));
		return new Target(start(name, command), port);
	}

	private Process start(String name, List<String> command) throws IOException {
		Process process = new ProcessBuilder(command).redirectErrorStream(true)
			.redirectOutput(this.logs.resolve(name + ".log").toFile())
			.start();
		this.processes.add(process);
		return process;
	}

	private void stop() {
		// onExit() waits for a process ID, which may have been reused after an early
		// exit.
		for (Process process : this.processes) {
			if (process.isAlive()) {
				var exit = process.onExit();
				process.destroyForcibly();
				exit.join();
			}
		}
		FileSystemUtils.deleteRecursively(this.data.toFile());
	}

	private record Response(String body, String cookie) {
	}

	private static final class Target {

		private final List<String> cookies = new ArrayList<>();

		private final Map<String, List<Long>> latencies = new HashMap<>();

		private final Process process;

		private final int port;

		Target(Process process, int port) {
			this.process = process;
			this.port = port;
		}

		void logIn() throws IOException, InterruptedException {
			long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
			while (this.cookies.size() < USERS) {
				try {
					this.cookies.add(get("/login", "").cookie());
				}
				catch (IOException ex) {
					if (!this.process.isAlive() || System.nanoTime() - deadline > 0) {
						throw ex;
					}
					Thread.sleep(200);
				}
			}
		}

		void send(String path, int requests, boolean measured) throws IOException {
			for (int i = 0; i < requests; i++) {
				long begin = System.nanoTime();
				get(path, this.cookies.get(i % USERS));
				long nanos = System.nanoTime() - begin;
				if (measured) {
					this.latencies.computeIfAbsent(path, (key) -> new ArrayList<>()).add(nanos);
				}
			}
		}

		double millis(String path, double quantile) {
			List<Long> sorted = this.latencies.getOrDefault(path, List.of()).stream().sorted().toList();
			return sorted.get((int) (sorted.size() * quantile)) / 1e6;
		}

		/** Sends a request on a persistent connection, and fails for an error status. */
		Response get(String path, String cookie) throws IOException {
			URLConnection connection = URI.create("http://127.0.0.1:" + this.port + path)
				.toURL()
				.openConnection(Proxy.NO_PROXY);
			connection.setRequestProperty("Cookie", cookie);
			try (InputStream body = connection.getInputStream()) {
				return new Response(new String(body.readAllBytes(), StandardCharsets.UTF_8),
						Objects.toString(connection.getHeaderField("Set-Cookie"), "").split(";", 2)[0]);
			}
		}

	}

}
