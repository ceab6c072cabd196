package io.submarine.cluster.integration.endtoend;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that a single instance with a job stays within its recorded budget. The tests
 * assert counts, because times depend on the machine. They share one process, in which
 * every lookup of a host name blocks forever.
 */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FootprintBudgetTests {

	/**
	 * The classes and lambdas that the application may load, except for those of the JDK,
	 * which depend on its version. The budget is about 1% above the measured count. If
	 * you have to raise it, measure the effect with {@code benchmarks/footprint}.
	 */
	private static final int CLASSES = 5830;

	/**
	 * The wake-ups per second of all Java threads of an idle instance, which needs about
	 * 27. The budget detects a new thread that polls.
	 */
	private static final int WAKE_UPS = 35;

	private static final int WINDOW_SECONDS = 10;

	/**
	 * The threads of the JVM itself, whose activity depends on its version and on the
	 * machine.
	 */
	private static final Pattern JVM_THREAD = Pattern
		.compile("Name:\\s+(VM |C[12] Compiler|G1 |GC |Monitor Defl|Service Thread|Sweeper)");

	private static final Pattern SWITCHES = Pattern.compile("\nvoluntary_ctxt_switches:\\s+(\\d+)");

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private static final String READY = "Ready on port ";

	private static OwnedProcess process;

	private static int port;

	private static List<String> loaded;

	@BeforeAll
	static void startInstance(@TempDir Path folder) throws IOException {
		Path log = folder.resolve("log");
		// Reading a named pipe blocks for as long as nothing writes to it.
		assertThat(OwnedProcess.start(List.of("mkfifo", "hosts"), folder, log).awaitEnd(LIMIT)).hasValue(0);
		List<String> command = Jvm.command(Application.class, "--submarine.cluster.data-dir=data");
		command.addAll(1, List.of("-Duser.home=" + folder, "-Djdk.net.hosts.file=hosts",
				"-Xlog:class+load:file=classes:none:filecount=0"));
		process = OwnedProcess.start(command, folder, log);
		String output = await("a startup that resolves no host name").atMost(LIMIT)
			.until(() -> Files.readString(log), (text) -> text.contains(READY) || !process.isAlive());
		Matcher ready = Pattern.compile(READY + "(\\d+)").matcher(output);
		assertThat(ready.find()).as("the application has started: %s", output).isTrue();
		port = Integer.parseInt(ready.group(1));
		loaded = Files.readAllLines(folder.resolve("classes"))
			.stream()
			.map((line) -> line.split(" ", 2)[0])
			.filter((name) -> !name.matches("(javax?|jdk|sun|com\\.sun)\\..*"))
			.toList();
		assertThat(loaded).contains("com.alipay.sofa.jraft.core.NodeImpl");
	}

	@AfterAll
	static void stopInstance() {
		if (process != null) {
			process.kill();
		}
	}

	@Test
	void loadedClassesStayWithinTheBudget() {
		Map<String, Integer> byPackage = new TreeMap<>();
		loaded.forEach(
				(name) -> byPackage.merge(name.replaceFirst("^(\\w+(\\.[a-z]\\w*){0,2}).*", "$1"), 1, Integer::sum));
		System.out.println("A single instance has loaded %s classes: %s".formatted(loaded.size(), byPackage));
		assertThat(loaded.size()).as("the loaded classes, %s", byPackage).isLessThanOrEqualTo(CLASSES);
	}

	@Test
	void nettyIsNotLoaded() {
		assertThat(loaded.stream().filter((name) -> name.startsWith("io.netty."))).isEmpty();
	}

	/**
	 * Waits for a quiet period, because a busy machine can delay the end of the startup.
	 * Polling exceeds the budget in every period. Preemptions by other processes are not
	 * counted.
	 */
	@Test
	void idleWakeUpsStayWithinTheBudget() {
		Map<String, Long> byThread = new TreeMap<>();
		List<Long> totals = new ArrayList<>();
		List<Long> nanos = new ArrayList<>();
		await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
			countWakeUps(byThread);
			totals.add(0, byThread.values().stream().mapToLong(Long::longValue).sum());
			nanos.add(0, System.nanoTime());
			assertThat(totals).hasSizeGreaterThan(WINDOW_SECONDS);
			double rate = 1e9 * (totals.get(0) - totals.get(WINDOW_SECONDS))
					/ (nanos.get(0) - nanos.get(WINDOW_SECONDS));
			System.out.println("Wake-ups per second: " + rate);
			assertThat(rate).as("the wake-ups per second, with these totals since startup: %s", byThread)
				.isPositive()
				.isLessThanOrEqualTo(WAKE_UPS);
		});
	}

	private static void countWakeUps(Map<String, Long> byThread) throws IOException {
		try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
			for (Path thread : threads) {
				try {
					String status = Files.readString(thread.resolve("status"));
					Matcher switches = SWITCHES.matcher(status);
					if (!JVM_THREAD.matcher(status).lookingAt() && switches.find()) {
						byThread.put(Files.readString(thread.resolve("comm")).strip() + "#" + thread.getFileName(),
								Long.valueOf(switches.group(1)));
					}
				}
				catch (IOException ex) {
					// The thread has exited, and keeps its last count.
				}
			}
		}
	}

	/** Runs last, because the connection starts the network threads. */
	@Test
	@Order(Integer.MAX_VALUE)
	void firstConnectionIsServed() throws IOException {
		try (SSLSocket first = (SSLSocket) SSLSocketFactory.getDefault().createSocket("127.0.0.1", port)) {
			first.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
			assertThatIOException().as("the server presents its self-signed certificate")
				.isThrownBy(first::startHandshake)
				.withCauseInstanceOf(CertificateException.class);
		}
	}

	@EnableAutoConfiguration
	@EnableScheduling
	static class Application {

		public static void main(String[] arguments) throws IOException, InterruptedException {
			try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, arguments)) {
				Cluster cluster = context.getBean(Cluster.class);
				while (cluster.self().isEmpty() || cluster.jobs().list().isEmpty()) {
					Thread.sleep(100);
				}
				System.out.println(READY + cluster.server().orElseThrow().address().port());
				System.in.readAllBytes();
			}
		}

		@Scheduled(cron = "0 0 3 29 2 *", scheduler = "clusterScheduler")
		void runOnLeapDays() {
		}

	}

}
