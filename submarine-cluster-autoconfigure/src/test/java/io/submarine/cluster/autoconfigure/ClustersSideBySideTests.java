package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Verifies that a failure of one cluster does not affect the other when an application
 * belongs to both.
 */
@Tag("server")
class ClustersSideBySideTests {

	private final String submarine = "127.0.0.1:" + FreePorts.next();

	private final String first = "127.0.0.1:" + FreePorts.next();

	private final String second = "127.0.0.1:" + FreePorts.next();

	@TempDir
	private Path directory;

	/**
	 * Returns an application that is a server of the workbench cluster at the given
	 * address.
	 */
	private ApplicationContextRunner application(String workbench, String... properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=" + this.submarine,
					"workbench.server.addr=" + this.first + "," + this.second, "workbench.cluster.self=" + workbench,
					"submarine.cluster.data-dir=" + this.directory.resolve(workbench.replace(':', '-')),
					"submarine.cluster.min-free-disk=0", "submarine.cluster.operation-timeout=60s")
			.withPropertyValues(properties);
	}

	@Test
	void lossOfOneClustersQuorumDoesNotDisturbTheOther() {
		application(this.first).run((one) -> {
			ClusterMetadataOperations submarineData = one.getBean(ClusterMetadataOperations.class);
			ClusterMetadataOperations workbenchData = workbench(one).metadata();
			application(this.second, "submarine.cluster.role=client", "workbench.cluster.role=server").run((two) -> {
				workbenchData.put("whose", "workbench");
				submarineData.put("whose", "submarine");
				assertThat(two.getBean(ClusterMetadataOperations.class).get("whose", String.class))
					.contains("submarine");
				assertThat(workbench(two).metadata().get("whose", String.class)).contains("workbench");
			});
			Awaitility.await()
				.atMost(Duration.ofSeconds(60))
				.until(() -> workbench(one).status() == ClusterStatus.READ_ONLY);
			assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> workbenchData.put("whose", "nobody"));
			assertThat(submarineData.put("whose", "still submarine").version()).isEqualTo(2);
			assertThat(one.getBean(Cluster.class).status()).isEqualTo(ClusterStatus.AVAILABLE);
		});
	}

	private static Cluster workbench(ApplicationContext application) {
		return application.getBean("workbenchCluster", Cluster.class);
	}

}
