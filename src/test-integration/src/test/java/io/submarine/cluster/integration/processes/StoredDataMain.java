package io.submarine.cluster.integration.processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.job.JobInfo;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.session.ClusterSessionRepository;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;

/**
 * Runs the sample application of any release, and stores or describes each kind of data
 * that an upgrade must keep. This class may use only the public API that all releases
 * have. Each line of the standard input names a command, and the process answers in a
 * text file of that name.
 */
public final class StoredDataMain {

	private static final String JOB = "submarine-workbench/trashCleaner.deleteOldNotes";

	private final Cluster cluster;

	private final ClusterSessionRepository sessions;

	private StoredDataMain(ConfigurableApplicationContext context) {
		this.cluster = context.getBean(Cluster.class);
		this.sessions = context.getBean(ClusterSessionRepository.class);
	}

	public static void main(String[] args) throws Exception {
		StoredDataMain main = new StoredDataMain(
				SpringApplication.run(Class.forName("io.submarine.sample.SampleApplication"), args));
		BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		try {
			for (String command = input.readLine(); command != null; command = input.readLine()) {
				answer(command, switch (command) {
					case "fill" -> main.fill();
					case "data" -> main.data();
					case "logins" -> main.logins();
					case "count" -> List.of(Long.toString(main.cluster.metadata().increment("shop/orders")));
					default -> throw new IllegalArgumentException(command);
				});
			}
		}
		catch (RuntimeException ex) {
			ex.printStackTrace();
			Runtime.getRuntime().halt(1);
		}
		// The input ends when the test's JVM has exited.
		Runtime.getRuntime().halt(0);
	}

	private static void answer(String command, List<String> lines) throws IOException {
		Files.move(Files.write(Path.of("answer"), lines), Path.of(command + ".txt"), StandardCopyOption.ATOMIC_MOVE);
	}

	private List<String> fill() throws InterruptedException {
		this.cluster.metadata().put("shop/greeting", "Hello");
		this.cluster.metadata().put("shop/greeting", "Grüß Gott");
		this.cluster.metadata().put("shop/deleted", "gone");
		this.cluster.metadata().delete("shop/deleted");
		this.cluster.metadata().increment("shop/orders", 40);
		this.cluster.metadata().increment("shop/orders");
		Session session = this.sessions.createSession();
		session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "alice");
		session.setAttribute("language", "de");
		session.setMaxInactiveInterval(Duration.ofHours(8));
		this.sessions.save(session);
		// The first run starts with the application, and the next one an hour later.
		while (this.cluster.jobs()
			.find(JOB)
			.stream()
			.flatMap((job) -> job.history().stream())
			.noneMatch((run) -> run.outcome() == JobRun.Outcome.SUCCEEDED)) {
			Thread.sleep(50);
		}
		this.cluster.jobs().pause(JOB);
		return List.of();
	}

	private List<String> data() {
		List<String> lines = new ArrayList<>();
		this.cluster.metadata()
			.list("", byte[].class)
			.entries()
			.forEach((entry) -> lines.add("entry %s version %s created %s modified %s: %s".formatted(entry.key(),
					entry.version(), entry.createRevision(), entry.modRevision(),
					new String(entry.value(), StandardCharsets.UTF_8))));
		JobInfo job = this.cluster.jobs().find(JOB).orElseThrow();
		lines.add("job %s paused %s".formatted(job.name(), job.paused()));
		job.history()
			.forEach((run) -> lines.add("run %s token %s: %s".formatted(run.started(), run.token(), run.outcome())));
		return lines;
	}

	private List<String> logins() {
		return this.sessions.findByPrincipalName("alice")
			.values()
			.stream()
			.map((session) -> "%s language %s".formatted(session.getId(), session.getAttribute("language")))
			.toList();
	}

}
