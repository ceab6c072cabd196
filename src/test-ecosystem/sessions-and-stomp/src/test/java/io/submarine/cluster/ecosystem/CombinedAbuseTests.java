package io.submarine.cluster.ecosystem;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Abuses sessions, rate limits and topics simultaneously, and verifies that every request
 * of an honest user succeeds without a retry. Two servers belong to the application
 * "shop", and the third server belongs to "blog". A run of five minutes uses the default
 * quotas, and a shorter run reduces them in proportion.
 */
@EnabledIfSystemProperty(named = "abuse.seconds", matches = "[1-9]\\d*",
		disabledReason = "runs with -Pfull,long-faults or -Dabuse.seconds=30")
class CombinedAbuseTests {

	private static final int SECONDS = Integer.getInteger("abuse.seconds", 0);

	private static final int FULL_SECONDS = 300;

	private static final int BLOG = 2;

	private static final String LONG_URL = "/user?q=" + "x".repeat(7000);

	private static final Pattern CSRF_TOKEN = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)\"");

	private final List<Integer> ports = FreePorts.next(3);

	private final List<Process> processes = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final List<ExecutorService> attackers = new ArrayList<>();

	private final List<Future<?>> attacks = new ArrayList<>();

	private final LongSummaryStatistics attemptMillis = new LongSummaryStatistics();

	@TempDir
	Path directory;

	@AfterEach
	void stop() {
		this.attackers.forEach(ExecutorService::shutdownNow);
		this.processes.stream()
			.filter(Process::isAlive)
			.forEach((process) -> process.destroyForcibly().onExit().join());
	}

	@Test
	@Timeout(value = 25, unit = TimeUnit.MINUTES)
	void legitimateRequestsSucceedWhileSessionsRateLimitsAndTopicsAreFlooded() throws Exception {
		start();
		Browser idle = new Browser().logIn(0, "idle");
		Browser alice = new Browser().logIn(1, "alice");
		Browser slow = new Browser();
		String form = slow.openForm(0);
		Browser reader = new Browser();
		String blogForm = reader.openForm(BLOG);
		List<Tab> tabs = List.of(new Tab(0, alice), new Tab(1, alice));
		assertLimited("victim");

		long start = System.nanoTime();
		startAttacks();
		int round = 0;
		for (ExecutorService attacker : this.attackers) {
			do {
				use(round++, alice, tabs);
			}
			while (!attacker.awaitTermination(1, TimeUnit.SECONDS));
		}
		for (Future<?> attack : this.attacks) {
			attack.get();
		}
		System.out.printf("Measured: attacks for %s s took %s s, with %s rounds of honest requests%n", SECONDS,
				Duration.ofNanos(System.nanoTime() - start).toSeconds(), round);
		System.out.printf("Measured: an honest request with a rate limit took %s ms on average, and at most %s ms%n",
				Math.round(this.attemptMillis.getAverage()), this.attemptMillis.getMax());

		assertThat(idle.get(1, "/user")).isEqualTo("idle");
		assertThat(slow.submit(1, "slow", form).get(0, "/user")).isEqualTo("slow");
		assertThat(reader.submit(BLOG, "reader", blogForm).get(BLOG, "/user")).isEqualTo("reader");
		for (int instance = 0; instance < 3; instance++) {
			assertThat(attempt(instance, "victim")).as("limit that was used up before the attacks").isFalse();
			assertThat(Files.readString(log(instance))).doesNotContain("OutOfMemoryError", "missed STOMP messages");
		}
		assertThat(Files.readString(log(BLOG))).as("rejected logins of the attacker").contains("the quota is full");
		for (String quota : List.of("anonymous-sessions", "rate-limits")) {
			assertThat(new Browser().get(0, "/open/evictions?quota=" + quota)).as("evictions from %s", quota)
				.isNotEqualTo("0");
		}
	}

	private void startAttacks() {
		attack(10, 8, (i) -> new Browser().send(request(i % 2, LONG_URL)));
		attack(10, 8, (i) -> new Browser()
			.send(request(i % 2, "/open/attempt?tokens=" + AbusedApplication.ATTEMPTS + "&user=invented" + i)));
		attack(500, 1, (i) -> storeLargeSession(i % 2, "mallory"));
		attack(300, 1, (i) -> storeLargeSession(i % 2, "unlimited"));
		attack(300, 1, (i) -> storeLargeSession(BLOG, "account" + i));
		attack(3000, 1, (i) -> new Browser().get(i / 3 % 3, "/open/burst?round=" + i));
	}

	private void attack(int intervalMillis, int connections, ThrowingConsumer<Integer> step) {
		ScheduledExecutorService attacker = Executors.newScheduledThreadPool(connections);
		this.attackers.add(attacker);
		IntStream.range(0, SECONDS * 1000 / intervalMillis)
			.forEach((i) -> this.attacks
				.add(attacker.schedule(() -> step.accept(i), (long) i * intervalMillis, TimeUnit.MILLISECONDS)));
		attacker.shutdown();
	}

	/** Ignores the responses, because the cluster is allowed to reject an attacker. */
	private void storeLargeSession(int instance, String user) throws Exception {
		Browser browser = new Browser();
		browser.send(request(instance, LONG_URL));
		Matcher token = CSRF_TOKEN.matcher(browser.send(request(instance, "/login")).body());
		if (token.find()) {
			browser.submit(instance, user, token.group(1)).send(request(instance, "/draft?bytes=40000"));
		}
	}

	private void use(int round, Browser alice, List<Tab> tabs) throws Exception {
		int here = round % 2;
		alice.get(here, "/draft?bytes=" + (5000 + round));
		assertThat(alice.get(1 - here, "/user")).isEqualTo("alice");
		String user = "customer" + round;
		assertThat(new Browser().logIn(here, user).get(1 - here, "/user")).isEqualTo(user);
		assertLimited(user);
		for (String destination : List.of("/topic/news", "/user/alice/queue/inbox")) {
			alice.get(here, "/open/send?to=" + destination + "&text=" + round);
			for (Tab tab : tabs) {
				assertThat(tab.next()).startsWith("MESSAGE").endsWith("\n\n" + round + "\0");
			}
		}
	}

	/** Uses the two applications in turn, each of which must allow the exact limit. */
	private void assertLimited(String user) throws Exception {
		for (int i = 0; i <= AbusedApplication.ATTEMPTS; i++) {
			assertThat(List.of(attempt(i % 2, user), attempt(BLOG, user))).as("attempt %s of %s", i + 1, user)
				.containsOnly(i < AbusedApplication.ATTEMPTS);
		}
	}

	private boolean attempt(int instance, String user) throws Exception {
		long start = System.nanoTime();
		String allowed = new Browser().get(instance, "/open/attempt?tokens=1&user=" + user);
		this.attemptMillis.accept(Duration.ofNanos(System.nanoTime() - start).toMillis());
		return Boolean.parseBoolean(allowed);
	}

	private HttpRequest.Builder request(int instance, String path) {
		return HttpRequest.newBuilder(uri("http", instance, path))
			.header("Accept", "text/html,*/*")
			.timeout(Duration.ofSeconds(30));
	}

	private URI uri(String scheme, int instance, String path) {
		return URI.create(scheme + "://127.0.0.1:" + this.ports.get(instance) + path);
	}

	private void start() throws IOException {
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		for (int i = 0; i < 3; i++) {
			List<String> command = new ArrayList<>(List.of(
					Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
					"-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp",
					System.getProperty("java.class.path"), AbusedApplication.class.getName(),
					"--spring.application.name=" + ((i == BLOG) ? "blog" : "shop"), "--server.address=127.0.0.1",
					"--server.port=" + this.ports.get(i), "--server.tomcat.keep-alive-timeout=1h",
					"--submarine.server.addr=" + String.join(",", addresses),
					"--submarine.cluster.self=" + addresses.get(i),
					"--submarine.cluster.data-dir=" + this.directory.resolve("server" + i)));
			if (SECONDS < FULL_SECONDS) {
				Map.of("sessions.max-size", 32, "sessions.anonymous-max-size", 24, "rate-limits.max-size", 8)
					.forEach((property, megabytes) -> command.add("--submarine.cluster." + property + "="
							+ Math.max(1024, megabytes * 1024 * SECONDS / FULL_SECONDS) + "KB"));
			}
			this.processes
				.add(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log(i).toFile()).start());
		}
		for (int i : List.of(0, 1, 2)) {
			Awaitility.await()
				.atMost(Duration.ofMinutes(3))
				.failFast("See " + log(i), () -> !this.processes.get(i).isAlive())
				.untilAsserted(() -> assertThat(Files.readString(log(i))).contains("Started AbusedApplication",
						"is AVAILABLE"));
		}
	}

	private static Path log(int instance) {
		return Path.of("target", "abuse-" + instance + ".log");
	}

	private final class Browser {

		private String cookie;

		Browser logIn(int instance, String user) throws Exception {
			return submit(instance, user, openForm(instance));
		}

		/** Visits a protected page, and returns the CSRF token of the login form. */
		String openForm(int instance) throws Exception {
			assertThat(send(request(instance, "/user")).statusCode()).isEqualTo(302);
			return CSRF_TOKEN.matcher(get(instance, "/login")).results().findFirst().orElseThrow().group(1);
		}

		Browser submit(int instance, String user, String token) throws Exception {
			send(request(instance, "/login").header("Content-Type", "application/x-www-form-urlencoded")
				.POST(HttpRequest.BodyPublishers.ofString("password=password&username=" + user + "&_csrf=" + token)));
			return this;
		}

		String get(int instance, String path) throws Exception {
			HttpResponse<String> response = send(request(instance, path));
			assertThat(response.statusCode()).as("GET %s (see %s)", path, log(instance)).isEqualTo(200);
			return response.body();
		}

		HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
			if (this.cookie != null) {
				request.header("Cookie", this.cookie);
			}
			HttpResponse<String> response = CombinedAbuseTests.this.http.send(request.build(),
					HttpResponse.BodyHandlers.ofString());
			response.headers().firstValue("Set-Cookie").ifPresent((value) -> this.cookie = value.split(";", 2)[0]);
			return response;
		}

	}

	/** A STOMP connection that has subscribed to a broadcast and to its user's queue. */
	private final class Tab implements WebSocket.Listener {

		private final BlockingQueue<String> frames = new LinkedBlockingQueue<>();

		private final StringBuilder partial = new StringBuilder();

		Tab(int instance, Browser browser) throws InterruptedException {
			WebSocket socket = CombinedAbuseTests.this.http.newWebSocketBuilder()
				.header("Cookie", browser.cookie)
				.buildAsync(uri("ws", instance, "/stomp"), this)
				.join();
			socket.sendText("CONNECT\naccept-version:1.2\n\n\0", true).join();
			assertThat(next()).startsWith("CONNECTED");
			String echo = "/topic/echo" + instance;
			for (String destination : List.of("/topic/news", "/user/queue/inbox", echo)) {
				socket.sendText("SUBSCRIBE\nid:" + destination + "\ndestination:" + destination + "\n\n\0", true)
					.join();
			}
			socket.sendText("SEND\ndestination:" + echo + "\n\nsubscribed\0", true).join();
			assertThat(next()).contains("subscribed");
		}

		String next() throws InterruptedException {
			return Objects.requireNonNull(this.frames.poll(30, TimeUnit.SECONDS), "No frame was received");
		}

		@Override
		public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
			this.partial.append(text);
			if (last) {
				this.frames.add(this.partial.toString());
				this.partial.setLength(0);
			}
			socket.request(1);
			return null;
		}

		@Override
		public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
			this.frames.add("Closed with status " + status + ": " + reason);
			return null;
		}

	}

}
