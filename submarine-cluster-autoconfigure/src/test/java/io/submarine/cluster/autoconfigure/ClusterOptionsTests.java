package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.node.ClusterNode;
import io.submarine.cluster.internal.server.ServerSettings;
import org.junit.jupiter.api.Test;

import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.backoff.BackOffExecution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

class ClusterOptionsTests {

	@Test
	void eventIsTriedFiveTimesWithPausesThatDouble() {
		BackOffExecution pauses = new ClusterOptions("submarine-server").listenerBackOff.start();
		assertThat(LongStream.generate(pauses::nextBackOff).limit(5).boxed()).containsExactly(500L, 1000L, 2000L, 4000L,
				BackOffExecution.STOP);
	}

	@Test
	void serverOptionsReachTheEngine() {
		ServerSettings server = settings((options) -> {
			options.setReportInterval(Duration.ofSeconds(7));
			options.setSnapshotInterval(Duration.ofMinutes(3));
			options.setMaxLogEntriesInFlight(9);
		}).server();
		assertThat(server.reportInterval()).hasSeconds(7);
		assertThat(server.snapshots().interval()).hasMinutes(3);
		assertThat(server.writes().maxInFlight()).isEqualTo(9);
	}

	@Test
	void clientOptionsReachTheEngine() {
		ClientSettings client = settings((options) -> {
			options.setSessionTimeout(Duration.ofSeconds(45));
			options.setSubmissionShutdownTimeout(Duration.ofSeconds(11));
		}).client();
		assertThat(client.sessionTtl()).hasSeconds(45);
		assertThat(client.retryQueue().drainTimeout()).hasSeconds(11);
	}

	@Test
	void usageWindowMustHoldAtLeastOneHeartbeat() {
		assertThatNoException().isThrownBy(() -> apply((options) -> options.setUsageWindow(Duration.ofSeconds(3))));
		assertRejected((options) -> options.setUsageWindow(Duration.ofSeconds(2)), "usageWindow is PT2S");
	}

	@Test
	void invalidValueIsRejectedWithTheNameOfTheOption() {
		assertRejected((options) -> options.setReportInterval(Duration.ZERO), "reportInterval is PT0S");
		assertRejected((options) -> options.setSnapshotInterval(Duration.ZERO), "snapshotInterval is PT0S");
		assertRejected((options) -> options.setMaxLogEntriesInFlight(0), "maxLogEntriesInFlight is 0");
		assertRejected((options) -> options.setSessionTimeout(Duration.ZERO), "sessionTimeout");
		assertRejected((options) -> options.setSubmissionShutdownTimeout(Duration.ofSeconds(-1)),
				"'submissionShutdownTimeout' must not be negative, but is PT-1S");
	}

	private static void assertRejected(ClusterCustomizer customizer, String message) {
		assertThatExceptionOfType(ClusterStartException.class).isThrownBy(() -> apply(customizer))
			.withMessageContaining(message);
	}

	private static void apply(ClusterCustomizer customizer) {
		settings(customizer).usage().get().close();
	}

	private static ClusterNode.Settings settings(ClusterCustomizer customizer) {
		ClusterName name = ClusterName.SUBMARINE;
		MockEnvironment environment = new MockEnvironment();
		ClusterProperties properties = name.bind(environment);
		ClusterOptions options = new ClusterOptions(name.cluster());
		customizer.customize(options);
		ModeSetup setup = ModeSetup.of(name, environment, properties);
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			context.refresh();
			return new EngineSettings(name, setup.role(), properties, options, setup, context).node(Path.of("target"),
					"client");
		}
	}

}
