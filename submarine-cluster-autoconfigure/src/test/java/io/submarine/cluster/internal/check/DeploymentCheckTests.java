package io.submarine.cluster.internal.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.instance.ProcessRole;
import io.submarine.cluster.internal.properties.ClusterName;
import io.submarine.cluster.internal.properties.ClusterProperties;
import io.submarine.cluster.internal.setup.LocalData;
import io.submarine.cluster.internal.setup.ModeSetup;
import io.submarine.cluster.internal.setup.PropertyBinder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the checks for a Kubernetes pod, whose container is represented by files in a
 * temporary directory.
 */
@Tag("conditional")
@ExtendWith(OutputCaptureExtension.class)
class DeploymentCheckTests {

	private final MockEnvironment environment = new MockEnvironment()
		.withProperty("spring.main.cloud-platform", "kubernetes")
		.withProperty("submarine.server.addr", "10.0.0.1");

	@TempDir
	private Path root;

	@BeforeEach
	void createCorrectContainer() throws IOException {
		write("proc/self/status", "Name:\tjava\nPPid:\t0\n");
		write("proc/self/mounts", "overlay / overlay rw 0 0\n/dev/sda1 /shop-data ext4 rw 0 0\n");
	}

	@Test
	void correctDeploymentLogsNothing(CapturedOutput log) {
		check("/shop-data/submarine-server");
		assertThat(log).doesNotContain("DeploymentCheck");
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "compares a path with the mount points of Linux")
	void dataDirectoryOutsideAVolumeIsLoggedAsAnError(CapturedOutput log) {
		check("/shop-data-2");
		assertThat(log).containsPattern("ERROR.*shop-data-2 is not on a volume");
	}

	@ParameterizedTest
	@CsvSource({ "/bin/sh, 0000000000010002, true", "bash, 0000000000014002, false",
			"/sbin/tini, 0000000000000000, false" })
	void shellThatDoesNotForwardSigtermIsReported(String first, String handled, boolean reported, CapturedOutput log)
			throws IOException {
		write("proc/self/status", "PPid:\t7\n");
		write("proc/7/status", "PPid:\t1\n");
		write("proc/7/cmdline", "/bin/bash\0/opt/run.sh\0");
		write("proc/1/status", "PPid:\t0\nSigCgt:\t" + handled + "\n");
		write("proc/1/cmdline", first + "\0-c\0/opt/run.sh\0");
		check("/shop-data");
		assertThat(log.getOut().contains("This JVM will not receive SIGTERM")).isEqualTo(reported);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			readiness | include=readinessState, submarineCluster | true
			readiness | include=*                                | true
			readiness | show-details=always                      | true
			readiness | include=readinessState,db                | false
			readiness | exclude=submarineCluster                 | false
			liveness  | include[0]=submarineCluster              | true
			""")
	void probeHealthGroupThatIncludesTheClusterIndicatorIsReported(String group, String property, boolean reported,
			CapturedOutput log) {
		this.environment.setProperty(
				"management.endpoint.health.group.%s.%s".formatted(group, property.replaceFirst("=.*", "")),
				property.replaceFirst(".*=", ""));
		check("/shop-data");
		assertThat(log.getOut().contains("The health group '%s' includes".formatted(group))).isEqualTo(reported);
	}

	@ParameterizedTest
	@CsvSource({ "0.0.0.0:6060, 0.0.0.0", "[::]:6060, ::", "::1, ::1" })
	void workbenchClusterInheritsTheBindAddressWithoutItsPort(String configured, String inherited) {
		this.environment.setProperty("submarine.cluster.bind-address", configured);
		assertThat(PropertyBinder.bind(ClusterName.WORKBENCH, this.environment).bindAddress()).isEqualTo(inherited);
	}

	private void check(String data) {
		DeploymentCheck check = new DeploymentCheck(this.environment, new Container(this.root));
		ServerAddress self = ServerAddress.parse("10.0.0.1");
		ProcessRole role = new ProcessRole("submarine-server", List.of(self), self, "0.0.0.0", true, "test", false);
		ClusterProperties properties = PropertyBinder.bind(ClusterName.SUBMARINE, this.environment);
		LocalData local = new LocalData(ClusterName.SUBMARINE, this.environment, properties, List.of());
		ModeSetup.of(ClusterName.SUBMARINE, this.environment, properties)
			.warnOfMistakes(role, Path.of(data), local, check);
		check.checkProbes();
	}

	private void write(String file, String content) throws IOException {
		Files.createDirectories(this.root.resolve(file).getParent());
		Files.writeString(this.root.resolve(file), content);
	}

}
