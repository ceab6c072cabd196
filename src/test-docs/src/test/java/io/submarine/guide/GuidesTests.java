package io.submarine.guide;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.member.ClusterMembers;
import io.submarine.cluster.job.ClusterJobs;
import io.submarine.cluster.job.JobRun;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.workbench.NoteEvent;
import io.submarine.cluster.workbench.NoteEventType;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/** The code of the guides works as described. */
class GuidesTests {

	private static ConfigurableApplicationContext context;

	@BeforeAll
	static void start(@TempDir Path directory) {
		context = new SpringApplication(Visits.class, Beans.class).run("--server.port=0", "--server.address=127.0.0.1",
				"--submarine.cluster.data-dir=" + directory);

	}

	@AfterAll
	static void stop() {
		context.close();
	}

	@Test
	void serverListClusterSharesACounterAndSurvivesTheShutdownOfOneServer(@TempDir Path directory) {
		List<String> addresses = FreePorts.next(3).stream().map((port) -> "127.0.0.1:" + port).toList();
		String list = String.join(",", addresses);
		List<ConfigurableApplicationContext> processes = new ArrayList<>();
		try {
			for (String address : addresses) {
				processes.add(startInstance(list, directory.resolve("" + processes.size()), "self=" + address));
			}
			processes.add(startInstance(list, directory.resolve("client"), "role=client"));
			await().until(() -> visit(processes.get(0)) == 1);
			assertThat(visit(processes.get(1))).isEqualTo(2);
			assertThat(visit(processes.get(3))).as("client").isEqualTo(3);
			processes.remove(0).close();
			await().until(() -> visit(processes.get(1)) == 4);
		}
		finally {
			processes.forEach(ConfigurableApplicationContext::close);
		}
	}

	@Test
	void serverListJobRunsOnOnlyOneOfTwoInstances(@TempDir Path directory) {
		String list = "127.0.0.1:" + FreePorts.next(1).get(0);
		try (var first = startInstance(list, directory, "role=auto")) {
			await().until(() -> hasReported(first));
			try (var second = startInstance(list, directory, "role=client")) {
				assertThat(List.of(visit(first), visit(second))).containsExactly(1L, 2L);
				// Either instance may run the job, but only as a run that the cluster has
				// granted.
				await().untilAsserted(() -> {
					List<JobRun> runs = second.getBean(ClusterJobs.class).list().get(0).history();
					assertThat(runs).hasSizeGreaterThan(1).extracting(JobRun::planned).doesNotHaveDuplicates();
					assertThat(runs.stream().map(JobRun::instance).distinct()).hasSize(hasReported(second) ? 2 : 1);
				});
			}
		}
	}

	private static boolean hasReported(ConfigurableApplicationContext instance) {
		return instance.getBean(ScheduledTaskHolder.class)
			.getScheduledTasks()
			.stream()
			.anyMatch((scheduled) -> scheduled.getTask().getLastExecutionOutcome().executionTime() != null);
	}

	private static ConfigurableApplicationContext startInstance(String list, Path directory, String clusterProperty) {
		return SpringApplication.run(Visits.class, "--server.port=0", "--server.address=127.0.0.1",
				"--submarine.server.addr=" + list, "--submarine.cluster.data-dir=" + directory,
				"--submarine.cluster." + clusterProperty);
	}

	/**
	 * Records a visit and returns the new count. Returns 0 if the request fails, for
	 * example because there is no leader.
	 */
	private static long visit(ConfigurableApplicationContext server) {
		return RestClient.create()
			.get()
			.uri("http://127.0.0.1:%s/".formatted(port(server)))
			.exchange((request, response) -> response.getStatusCode().is2xxSuccessful() ? response.bodyTo(Long.class)
					: 0L);
	}

	@Test
	void exampleFilterRejectsCrossOriginRequestsAndUnknownHostNames() {
		assertThat(statusFor("127.0.0.1", "http://127.0.0.1:" + port(context))).isEqualTo(200);
		assertThat(statusFor("127.0.0.1", "https://example.com")).isEqualTo(403);
		assertThat(statusFor("[::ffff:127.0.0.1]", "http://[::ffff:127.0.0.1]:" + port(context)))
			.as("not a name of its own")
			.isEqualTo(403);
	}

	private static int statusFor(String host, String origin) {
		return RestClient.create()
			.get()
			.uri(URI.create("http://%s:%s/".formatted(host, port(context))))
			.header("Origin", origin)
			.exchange((request, response) -> response.getStatusCode().value());
	}

	private static String port(ConfigurableApplicationContext server) {
		return server.getEnvironment().getRequiredProperty("local.server.port");
	}

	@Test
	void exampleMemberCustomizerAndStatusListenerAreInvoked() {
		Beans beans = context.getBean(Beans.class);
		await().until(() -> beans.neighbours(context.getBean(ClusterMembers.class)).size() == 1);
		await().until(() -> beans.banner.shown().contains(false));
	}

	@Test
	void listenerWithAComposedAnnotationReceivesOnlyMatchingEvents() {
		ClusterEventPublisher events = context.getBean(ClusterEventPublisher.class);
		events.publish(NoteEvent.of(NoteEventType.DEL_NOTE, "7"));
		events.publish(NoteEvent.of(NoteEventType.NEW_NOTE, "8"));
		await().untilAsserted(() -> assertThat(context.getBean(Beans.class).newNotes).containsExactly("8"));
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60));
	}

}
