package io.submarine.cluster.integration.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the chat example in three processes behind a round-robin proxy. */
@EnabledIf("io.submarine.cluster.integration.browser.Chromium#isThereOrMustBe")
class ChatTests {

	private static final Path JAR = Path.of("../../../examples/chat/target/chat.jar");

	private static final Pattern LEADER = Pattern.compile("is led by (\\S+) in term");

	private static final int LIMIT = 20;

	private final List<Integer> ports = FreePorts.next(3);

	private final List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();

	private final Map<Integer, Process> processes = new HashMap<>();

	private final Map<Integer, Path> logs = new HashMap<>();

	private int starts;

	@TempDir
	Path directory;

	@AfterEach
	void stop() {
		this.processes.values()
			.stream()
			.filter(Process::isAlive)
			.forEach((process) -> process.destroyForcibly().onExit().join());
	}

	@Test
	void usersKeepChattingWhileInstancesRestartAndCrash() throws Exception {
		start(0, 1, 2);
		try (ChatProxy proxy = new ChatProxy(this.ports); Chromium chromium = new Chromium()) {
			// The two host names have separate cookies.
			Window alice = new Window(chromium, "alice", "http://127.0.0.1:" + proxy.port()).logIn();
			Window bob = new Window(chromium, "bob", "http://localhost:" + proxy.port()).logIn();
			chat(alice, bob, "Hello <b>there</b>");
			for (int i = 0; i < 3; i++) {
				this.processes.get(i).destroy();
				this.processes.get(i).waitFor();
				chat(alice, bob, "Instance " + i + " is restarting");
				start(i);
			}
			String leader = LEADER.matcher(Files.readString(this.logs.get(0)))
				.results()
				.reduce((earlier, later) -> later)
				.orElseThrow()
				.group(1);
			this.processes.get(this.addresses.indexOf(leader)).destroyForcibly().waitFor();
			bob.driver().navigate().refresh();
			chat(alice, bob, "The leader has crashed");

			// The messages from before the restarts still count toward the limit.
			for (int i = 0; i < LIMIT - 3; i++) {
				alice.send("Spam");
			}
			await().until(() -> alice.text("#messages").contains("too fast"));
			chromium.takeScreenshot("chat");
			deliver(bob, alice, "I can still write");
			assertThat(bob.text("#messages")).doesNotContain("too fast");

			// A logout in another tab closes the socket, and the page returns to the
			// login.
			new Window(chromium, "alice", "http://127.0.0.1:" + proxy.port() + "/logout").driver()
				.findElement(By.tagName("button"))
				.click();
			await().until(() -> alice.driver().getCurrentUrl().contains("/login"));
		}
	}

	private static void chat(Window first, Window second, String text) {
		deliver(first, second, text);
		deliver(second, first, text);
	}

	/** Repeats a message if necessary, because a reconnecting browser misses messages. */
	private static void deliver(Window from, Window to, String text) {
		await().untilAsserted(() -> {
			to.awaitConnection();
			from.send(text);
			await().atMost(Duration.ofSeconds(5)).until(() -> to.text("#messages").contains(from.user + ": " + text));
		});
	}

	private void start(int... instances) throws IOException {
		for (int i : instances) {
			this.logs.put(i, Path.of("target", "chat-" + ++this.starts + ".log"));
			this.processes.put(i,
					new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
							"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", JAR.toString(),
							"--server.port=" + this.ports.get(i), "--chat.limit-period=1d",
							// Each request needs a new connection, and thus reaches the
							// next instance.
							"--server.tomcat.max-keep-alive-requests=1",
							"--submarine.server.addr=" + String.join(",", this.addresses),
							"--submarine.cluster.self=" + this.addresses.get(i),
							"--submarine.cluster.data-dir=" + this.directory.resolve("server" + i))
						.redirectErrorStream(true)
						.redirectOutput(this.logs.get(i).toFile())
						.start());
		}
		for (int i : instances) {
			await().atMost(Duration.ofMinutes(2))
				.failFast("See " + this.logs.get(i), () -> !this.processes.get(i).isAlive())
				.untilAsserted(() -> assertThat(Files.readString(this.logs.get(i))).contains("Started ChatApplication",
						"is AVAILABLE"));
		}
	}

	private static ConditionFactory await() {
		return Awaitility.await()
			.atMost(Duration.ofSeconds(40))
			.pollDelay(Duration.ZERO)
			.pollInSameThread()
			.ignoreExceptions();
	}

	private static final class Window {

		private final Chromium chromium;

		private final String handle;

		private final String user;

		Window(Chromium chromium, String user, String url) {
			this.chromium = chromium;
			this.handle = chromium.openWindow();
			this.user = user;
			driver().get(url);
		}

		ChromeDriver driver() {
			return this.chromium.driver(this.handle);
		}

		Window logIn() {
			driver().findElement(By.id("username")).sendKeys(this.user + Keys.TAB + "password" + Keys.ENTER);
			awaitConnection();
			return this;
		}

		void awaitConnection() {
			await().untilAsserted(() -> assertThat(text("body")).contains("Connected as " + this.user));
		}

		void send(String text) {
			awaitConnection();
			driver().findElement(By.id("text")).clear();
			driver().findElement(By.id("text")).sendKeys(text + Keys.ENTER);
		}

		String text(String selector) {
			return driver().findElement(By.cssSelector(selector)).getText();
		}

	}

}
