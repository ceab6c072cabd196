package io.submarine.cluster.starter;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ClusterServer;
import io.submarine.cluster.event.ClusterEventListener;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.internal.member.FeedClusterMembers;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The starter without Actuator, Micrometer's metrics, or a web server. Their classes are
 * not on the class path here.
 */
@ExtendWith(OutputCaptureExtension.class)
class StarterAloneTests {

	@ParameterizedTest
	@ValueSource(strings = { "org.springframework.boot.actuate.endpoint.annotation.Endpoint",
			"org.springframework.boot.health.contributor.HealthIndicator",
			"io.micrometer.core.instrument.MeterRegistry", "org.springframework.boot.web.server.WebServer" })
	void starterDoesNotPutOptionalLibrariesOnTheClasspath(String type) {
		assertThat(ClassUtils.isPresent(type, getClass().getClassLoader())).isFalse();
	}

	@Test
	void applicationWithOnlyTheStarterRunsAsASingleInstanceCluster(@TempDir Path directory, CapturedOutput output) {
		try (ConfigurableApplicationContext context = SpringApplication.run(Application.class,
				"--submarine.cluster.data-dir=" + directory)) {
			assertThat(output).contains("Started").doesNotContain("MissingStarterCheck");
			ClusterMetadataOperations metadata = context.getBean(ClusterMetadataOperations.class);
			metadata.put("greeting", List.of("hello"));
			assertThat(metadata.get("greeting", String[].class).orElseThrow()).containsExactly("hello");
			assertThat(context.getBean(ClusterServer.class).isRunning()).isTrue();
			await().atMost(Duration.ofSeconds(30))
				.until(() -> context.getBean(FeedClusterMembers.class).self().isPresent());
			context.getBean(ClusterEventPublisher.class).publish(new Greeting("hello"));
			await().atMost(Duration.ofSeconds(30))
				.until(() -> context.getBean(Application.class).heard.equals(List.of("hello")));
		}
	}

	@ClusterEventType("greeting")
	record Greeting(String text) {

	}

	@SpringBootApplication
	static class Application {

		final List<String> heard = new CopyOnWriteArrayList<>();

		@ClusterEventListener
		void on(Greeting greeting) {
			this.heard.add(greeting.text());
		}

	}

}
