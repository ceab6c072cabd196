package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.task.TaskContext;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A Spring Boot client that acquires locks according to the commands on its standard
 * input. Its reports carry timestamps from the monotonic clock, which all processes on a
 * machine share. The arguments are the server list, followed by properties. The process
 * exits when the test's JVM exits.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(FencedTasks.class)
public class LockingMain {

	/**
	 * The prefix of a report line, which is followed by the event, a name, a token and a
	 * timestamp.
	 */
	public static final String REPORT = "report: ";

	/** The time in milliseconds that the next run of a task takes. */
	private static final AtomicLong nextRun = new AtomicLong();

	private static volatile boolean finishing;

	public static void main(String[] arguments) throws IOException {
		Cluster cluster = new SpringApplicationBuilder(LockingMain.class).web(WebApplicationType.NONE)
			.properties("submarine.server.addr=" + arguments[0], "submarine.cluster.role=client",
					"submarine.cluster.security.mode=none", "submarine.cluster.operation-timeout=30s",
					"spring.task.scheduling.pool.size=2")
			.run(arguments)
			.getBean(Cluster.class);
		report("ready", "clock", System.currentTimeMillis() - System.nanoTime() / 1_000_000);
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = in.readLine(); line != null; line = in.readLine()) {
			String[] words = line.split(" ", -1);
			switch (words[0]) {
				case "hold" -> new Thread(() -> holdUntilLost(cluster, words[1])).start();
				case "once" -> new Thread(() -> holdFor(cluster, words[1], 0)).start();
				case "repeat" -> new Thread(() -> repeat(cluster, words[1])).start();
				case "finish" -> finishing = true;
				case "next-run" -> nextRun.set(Long.parseLong(words[1]));
				default -> throw new IllegalArgumentException(line);
			}
		}
		Runtime.getRuntime().halt(1);
	}

	private static void holdUntilLost(Cluster cluster, String name) {
		ClusterLock lock = cluster.locks().acquire(name);
		lock.onLost(() -> report("told", name, lock.token()));
		watch(lock, name, Long.MAX_VALUE);
		try {
			cluster.metadata().commit(Transaction.when(lock.key()).isPresent().thenPut("written-under/" + name, 1));
		}
		catch (ConditionFailedException ex) {
			report("refused", name, lock.token());
		}
	}

	private static void repeat(Cluster cluster, String name) {
		while (!finishing) {
			try {
				holdFor(cluster, name, ThreadLocalRandom.current().nextLong(300));
			}
			catch (NotAppliedException ex) {
				sleep(100);
			}
		}
		report("finished", name, 0);
	}

	/**
	 * Holds the lock for a number of samples instead of a fixed time, so that the holder
	 * checks the lock again after a process pause.
	 */
	public static void holdFor(Cluster cluster, String name, long millis) {
		try (ClusterLock lock = cluster.locks().acquire(name)) {
			watch(lock, name, millis / 20);
		}
	}

	/**
	 * Reports while the lock is held. The timestamp is read before each check, so the
	 * lock was certainly held at the reported time.
	 */
	private static void watch(ClusterLock lock, String name, long moreSamples) {
		for (long at = System.nanoTime(), left = moreSamples; lock.isHeld(); at = System.nanoTime()) {
			System.out.println(REPORT + "held " + name + " " + lock.token() + " " + at + " .");
			if (left-- == 0) {
				return;
			}
			sleep(20);
		}
	}

	private static long plannedSecond() {
		return TaskContext.current().orElseThrow().planned().getEpochSecond();
	}

	static void report(String what, String name, long token) {
		System.out.println(REPORT + what + " " + name + " " + token + " " + System.nanoTime() + " .");
	}

	/**
	 * Simulates work, and paces samples and retries. Tests wait for reports instead of
	 * relying on these delays.
	 */
	private static void sleep(long millis) {
		try {
			Thread.sleep(millis);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty("tasks")
	@EnableScheduling
	static class Tasks {

		@Scheduled(fixedDelay = 100, scheduler = "clusterScheduler")
		void delayed() {
			long millis = nextRun.getAndSet(0);
			String name = (millis > 0) ? "long" : "delayed";
			report("begun", name, 0);
			sleep(millis);
			report("ended", name, 0);
		}

		@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
		void cron() {
			report("begun", "cron", plannedSecond());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBooleanProperty("job")
	@EnableScheduling
	static class Job {

		@Scheduled(cron = "*/2 * * * * *", scheduler = "clusterScheduler")
		void run() {
			report("begun", "job", plannedSecond());
			sleep(300);
		}

	}

}
