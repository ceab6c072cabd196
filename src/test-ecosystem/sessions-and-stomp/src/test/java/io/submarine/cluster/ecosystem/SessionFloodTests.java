package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.submarine.cluster.ecosystem.FloodedApplication.Report;
import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Floods three processes with requests that have no cookies. Spring Security creates an
 * anonymous session for each request, in order to return to that request after a login.
 * The processes use the default quotas and timeouts.
 */
@EnabledIfSystemProperty(named = "flood.requests", matches = "[1-9]\\d*",
		disabledReason = "runs with -Pfull,long-faults or -Dflood.requests=100000")
class SessionFloodTests {

	private static final int REQUESTS = Integer.getInteger("flood.requests", 0);

	/**
	 * Exceeds the number of concurrent writes that the three processes allow in total.
	 */
	private static final int CONNECTIONS = 256;

	/**
	 * The connections for the first tenth of the requests. Hundreds of busy threads would
	 * leave no CPU time for the JIT compilers of four new JVMs on one machine.
	 */
	private static final int WARM_UP_CONNECTIONS = 8;

	private final CountDownLatch warmUp = new CountDownLatch(REQUESTS / 10);

	private final List<Integer> ports = FreePorts.next(3);

	private final List<Process> processes = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ExecutorService attackers = Executors.newFixedThreadPool(CONNECTIONS);

	private final AtomicInteger sent = new AtomicInteger();

	private final AtomicInteger created = new AtomicInteger();

	@TempDir
	Path directory;

	@AfterEach
	void stop() {
		this.attackers.shutdownNow();
		this.processes.stream()
			.filter(Process::isAlive)
			.forEach((process) -> process.destroyForcibly().onExit().join());
	}

	@Test
	@Timeout(value = 90, unit = TimeUnit.MINUTES)
	void floodDoesNotAffectLoginsLocksJobsEventsOrTopics() throws Exception {
		start();
		String idle = logIn(0, "idle");
		String alice = logIn(1, "alice");
		for (int i = 0; i < 3; i++) {
			call(i, "POST", "/prepare?lock=held-" + i, alice);
		}
		await().until(() -> !runs(alice).isEmpty());

		long firstPeriod = FloodedApplication.currentJobPeriod() + 1;
		int rounds = useDuringFlood(alice);
		long lastPeriod = FloodedApplication.currentJobPeriod();

		List<Integer> orders = IntStream.range(0, rounds).boxed().toList();
		for (int instance : List.of(0, 1, 2)) {
			assertThat(call(instance, "GET", "/user", idle)).startsWith("idle ");
			assertThat(report(instance, alice).resumedEvents()).isEmpty();
			call(instance, "POST", "/resume", alice);
			await().untilAsserted(() -> {
				Report report = report(instance, alice);
				assertThat(report.lockHeld()).as("lock held since before the flood").isTrue();
				assertThat(report.events()).as("events of the running listener").isEqualTo(orders);
				assertThat(report.resumedEvents()).as("events of the paused listener").isEqualTo(orders);
				assertThat(report.messages()).as("topic messages and gaps").containsExactlyInAnyOrderElementsOf(orders);
				assertThat(report.evictions()).as("evicted sessions").isGreaterThan(REQUESTS / 2);
			});
			assertThat(Files.readString(log(instance))).doesNotContain("OutOfMemoryError", " ERROR ");
		}
		await().untilAsserted(() -> assertThat(runs(alice)).filteredOn((run) -> run >= firstPeriod && run <= lastPeriod)
			.as("periods in which the job ran")
			.containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(firstPeriod, lastPeriod).boxed().toList()));
		System.out.printf("Measured: %s sessions created, %s evicted%n", this.created, report(0, alice).evictions());
	}

	/** Runs the flood, and returns how often the application was used meanwhile. */
	private int useDuringFlood(String alice) throws Exception {
		long start = System.nanoTime();
		List<Future<Void>> floods = IntStream.range(0, CONNECTIONS)
			.mapToObj((i) -> this.attackers.submit(() -> flood(i)))
			.toList();
		this.attackers.shutdown();
		int rounds = 0;
		do {
			// If the first connections fail, the other connections wait for the warm-up
			// forever.
			rethrowFailures(floods);
			long roundStart = System.nanoTime();
			use(rounds++, alice);
			System.out.printf("Measured: %s requests after %s s, and seven requests of users took %s ms%n",
					Math.min(this.sent.get(), REQUESTS), Duration.ofNanos(System.nanoTime() - start).toSeconds(),
					Duration.ofNanos(System.nanoTime() - roundStart).toMillis());
		}
		while (!this.attackers.awaitTermination(2, TimeUnit.SECONDS));
		rethrowFailures(floods);
		return rounds;
	}

	private static void rethrowFailures(List<Future<Void>> floods) throws Exception {
		for (Future<Void> flood : floods) {
			if (flood.isDone()) {
				flood.get();
			}
		}
	}

	private Void flood(int connection) throws Exception {
		if (connection >= WARM_UP_CONNECTIONS) {
			this.warmUp.await();
		}
		for (int i = this.sent.getAndIncrement(); i < REQUESTS; i = this.sent.getAndIncrement()) {
			this.warmUp.countDown();
			HttpResponse<String> response = send(request(i, "/products/" + i).header("Accept", "text/html"));
			// The cluster may reject anonymous sessions to protect itself.
			assertThat(response.statusCode()).isIn(302, 503);
			if (response.headers().firstValue("Set-Cookie").isPresent()) {
				this.created.incrementAndGet();
			}
		}
		return null;
	}

	/** Sends requests of real users, each of which must succeed without a retry. */
	private void use(int round, String alice) throws Exception {
		call(round, "POST", "/order?number=" + round, alice);
		assertThat(call(round + 1, "GET", "/user", alice)).isEqualTo("alice " + round);
		assertThat(call(round + 2, "GET", "/user", alice)).isEqualTo("alice " + round);
		String bob = logIn(round, "bob");
		assertThat(call(round + 1, "GET", "/user", bob)).startsWith("bob ");
		assertThat(send(request(round + 2, "/logout").header("Cookie", bob)).statusCode()).isEqualTo(302);
		// Spring Security does not create an anonymous session for a JSON request.
		assertThat(send(request(round, "/user").headers("Cookie", bob, "Accept", "application/json")).statusCode())
			.isEqualTo(302);
	}

	private String logIn(int instance, String user) throws Exception {
		HttpResponse<String> response = send(
				request(instance, "/login").header("Content-Type", "application/x-www-form-urlencoded")
					.POST(HttpRequest.BodyPublishers.ofString("password=password&username=" + user)));
		assertThat(response.statusCode()).as("login of %s", user).isEqualTo(302);
		return response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
	}

	private List<Long> runs(String cookie) throws Exception {
		List<Long> runs = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			runs.addAll(report(i, cookie).runs());
		}
		return runs;
	}

	private Report report(int instance, String cookie) throws Exception {
		return JsonMapper.shared().readValue(call(instance, "GET", "/report", cookie), Report.class);
	}

	private String call(int instance, String method, String path, String cookie) throws Exception {
		HttpResponse<String> response = send(
				request(instance, path).header("Cookie", cookie).method(method, HttpRequest.BodyPublishers.noBody()));
		assertThat(response.statusCode()).as("%s %s (see %s)", method, path, log(instance % 3)).isEqualTo(200);
		return response.body();
	}

	private HttpRequest.Builder request(int instance, String path) {
		return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.ports.get(instance % 3) + path));
	}

	private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
		return this.http.send(request.timeout(Duration.ofSeconds(30)).build(), HttpResponse.BodyHandlers.ofString());
	}

	private void start() throws IOException {
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		for (int i = 0; i < 3; i++) {
			this.processes
				.add(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						"-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
						FloodedApplication.class.getName(), "--spring.application.name=shop",
						"--server.address=127.0.0.1", "--server.port=" + this.ports.get(i),
						// Idle sessions and pooled connections must outlast the flood.
						"--spring.session.timeout=2h", "--server.tomcat.keep-alive-timeout=2h",
						"--submarine.server.addr=" + String.join(",", addresses),
						"--submarine.cluster.self=" + addresses.get(i),
						"--submarine.cluster.data-dir=" + this.directory.resolve("server" + i))
					.redirectErrorStream(true)
					.redirectOutput(log(i).toFile())
					.start());
		}
		for (int i : List.of(0, 1, 2)) {
			await().atMost(Duration.ofMinutes(3))
				.failFast("See " + log(i), () -> !this.processes.get(i).isAlive())
				.untilAsserted(() -> assertThat(Files.readString(log(i))).contains("Started FloodedApplication",
						"is AVAILABLE"));
		}
	}

	private static Path log(int instance) {
		return Path.of("target", "flood-" + instance + ".log");
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(40)).pollInSameThread();
	}

}
