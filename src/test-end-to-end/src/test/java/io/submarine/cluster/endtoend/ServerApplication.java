package io.submarine.cluster.endtoend;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterException;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.task.TaskContext;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application with one job. It reads one command per line from its standard input,
 * writes one response per line to its standard output, and logs to its standard error.
 */
@EnableScheduling
@SpringBootApplication
class ServerApplication {

	/** The start of the response to a command that the cluster could not execute. */
	static final String FAILED = "failed: ";

	private final Cluster cluster;

	private final List<String> runs = new CopyOnWriteArrayList<>();

	ServerApplication(Cluster cluster) {
		this.cluster = cluster;
	}

	@Scheduled(cron = "* * * * * *", scheduler = "clusterScheduler")
	void job() {
		this.runs.add(TaskContext.current().orElseThrow().planned().toString());
	}

	private Object execute(String... command) {
		try {
			return switch (command[0]) {
				case "role" -> this.cluster.view().role();
				case "voters" -> this.cluster.view().servers().size();
				case "runs" -> String.join(" ", this.runs);
				case "put" -> this.cluster.metadata().put(command[1], command[2]);
				case "get" -> this.cluster.metadata().get(command[1], String.class).orElse("absent");
				case "lock" -> {
					// The lock is held until the process ends.
					ClusterLock lock = this.cluster.locks().tryAcquire(command[1], Duration.ZERO);
					yield (lock != null) ? lock.token() : "busy";
				}
				default -> throw new IllegalArgumentException("Unknown command: " + command[0]);
			};
		}
		catch (ClusterException ex) {
			return FAILED + ex.toString().replaceAll("\\R", " ");
		}
	}

	public static void main(String[] arguments) throws IOException {
		PrintStream responses = System.out;
		System.setOut(System.err);
		ServerApplication application = SpringApplication.run(ServerApplication.class, arguments)
			.getBean(ServerApplication.class);
		try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
			commands.lines().forEach((command) -> responses.println(application.execute(command.split(" "))));
		}
		finally {
			// The input ends if the test's JVM dies, and this process must not outlive
			// it.
			Runtime.getRuntime().halt(1);
		}
	}

}
