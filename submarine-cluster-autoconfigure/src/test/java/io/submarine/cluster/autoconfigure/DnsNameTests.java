package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Applications whose servers are given by {@code dns:} and a name. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class DnsNameTests {

	private final int port = FreePorts.next();

	@TempDir
	private Path directory;

	private ApplicationContextRunner runner(String... properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=dns:localhost:" + this.port,
					"submarine.cluster.security.mode=none")
			.withPropertyValues(properties);
	}

	private ApplicationContextRunner instance(String... properties) {
		return runner("submarine.cluster.data-dir=" + this.directory, "submarine.cluster.min-free-disk=0",
				"submarine.cluster.self=127.0.0.1")
			.withPropertyValues(properties);
	}

	@Test
	void oneInstanceIsAClusterOnceItHasStartedAndAClientFindsIt(CapturedOutput output) {
		instance("submarine.cluster.server-count=2").run((instance) -> {
			Cluster cluster = instance.getBean(Cluster.class);
			assertThat(cluster.status()).isEqualTo(ClusterStatus.AVAILABLE);
			cluster.metadata().put("key", "value");
			runner("submarine.cluster.role=client").run((client) -> {
				assertThat(client.getBean(Cluster.class).view().role()).isEqualTo(RaftRole.CLIENT);
				assertThat(client.getBean(Cluster.class).metadata().get("key", String.class)).contains("value");
			});
		});
		assertThat(output)
			.contains("submarine.cluster.server-count is 2, but that many servers tolerate no more failures than 1");
	}

	@Test
	void clusterDoesNotBeginDuringTheBootstrapDelay() {
		instance("submarine.cluster.bootstrap-delay=10m", "submarine.cluster.heartbeat-interval=100ms",
				"submarine.cluster.heartbeat-timeout=1500ms", "submarine.cluster.await-quorum=12s")
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(
						"the following instances have been running for 600 s (submarine.cluster.bootstrap-delay)"));
	}

	@Test
	void deploymentIsCheckedOnKubernetes(CapturedOutput output) {
		instance("spring.main.cloud-platform=kubernetes", "HOSTNAME=shop-7d9c5b6f4-x2k4p",
				"submarine.cluster.ephemeral=false", "submarine.cluster.await-quorum=1ms")
			.run((context) -> assertThat(output).contains("submarine.cluster.ephemeral is false"));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					submarine.server.addr=dns:a,dns:b   | cannot be combined with other entries
					submarine.server.addr=dns:10.0.0.1  | is not a valid DNS name
					submarine.server.addr=dns:///shop   | is not a valid DNS name
					submarine.server.addr=dns:          | is not a valid DNS name
					submarine.cluster.server-count=0          | server-count is 0, but it must be between 1 and 9
					submarine.cluster.bootstrap-delay=40 | bootstrap-delay is PT0.04S, but it must be either 0 or between 1s and 10m
					submarine.cluster.restore-from=.    | is neither a data directory nor an archive
					""")
	void wrongSettingFailsTheStart(String property, String message) {
		instance(property).run((context) -> assertThat(context).getFailure()
			.satisfies(
					(ex) -> assertThat(NestedExceptionUtils.getMostSpecificCause(ex)).hasMessageContaining(message)));
	}

	@Test
	void settingsOfInstancesAreReportedAsUnusedWithAList(CapturedOutput output) {
		instance("submarine.server.addr=127.0.0.1:" + this.port, "submarine.cluster.self=127.0.0.1:" + this.port,
				"submarine.cluster.ephemeral=true")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).contains("Ignoring submarine.cluster.ephemeral because");
	}

}
