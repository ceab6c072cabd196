package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ClusterStartException;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.node.ProcessRole;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests the defaults and the checks for a pod of a Deployment, whose container is
 * represented by files in a temporary directory.
 */
@ExtendWith(OutputCaptureExtension.class)
class DeploymentCheckTests {

	private static final String NAME = "shop-cluster.shop.svc";

	private final MockEnvironment environment = new MockEnvironment()
		.withProperty("spring.main.cloud-platform", "kubernetes")
		.withProperty("HOSTNAME", "shop-7d9c5b6f4-24567");

	private final LocalAddresses local = mock(LocalAddresses.class);

	@TempDir
	private Path root;

	@BeforeEach
	void createCorrectContainer() throws IOException {
		write("proc/self/status", "Name:\tjava\nPPid:\t0\n");
		write("proc/self/mounts", "overlay / overlay rw 0 0\n/dev/sda1 /shop-data ext4 rw 0 0\n");
		write("proc/self/maps", "7f00-7f01 r-xp 0 0:1 1 /lib/ld-musl-x86_64.so.1\n");
		write("etc/resolv.conf", "search shop.svc.cluster.local cluster.local\noptions ndots:5\n");
	}

	@Test
	void podOfADeploymentHasSafeDefaultsAndLogsNothing(CapturedOutput log) {
		assertThat(properties().ephemeral()).isTrue();
		assertThat(properties().bootstrapDelay()).isEqualTo(Duration.ofSeconds(40));
		check("/shop-data/submarine-server");
		assertThat(log).doesNotContain("DeploymentCheck");
	}

	@Test
	void otherPlatformsKeepTheGeneralDefaults() {
		this.environment.setProperty("spring.main.cloud-platform", "none");
		assertThat(properties().ephemeral()).isFalse();
		assertThat(properties().bootstrapDelay()).isZero();
	}

	@Test
	void podOfAStatefulSetIsNotAssumedToBeEphemeral(CapturedOutput log) {
		this.environment.setProperty("HOSTNAME", "shop-2");
		assertThat(properties().ephemeral()).isFalse();
		check("/shop-data");
		assertThat(log).contains("submarine.cluster.ephemeral is not set");
	}

	@Test
	void explicitValuesOverrideTheDefaultsAndAreReportedIfTheyAreUnsafe(CapturedOutput log) {
		this.environment.withProperty("submarine.cluster.ephemeral", "false")
			.withProperty("submarine.cluster.bootstrap-delay", "5s");
		assertThat(ClusterName.WORKBENCH.bind(this.environment).ephemeral()).isFalse();
		check("/shop-data");
		assertThat(log).containsPattern("ERROR.*submarine.cluster.ephemeral is false")
			.contains("submarine.cluster.bootstrap-delay is 5 s");
	}

	@Test
	void dataDirectoryOutsideAVolumeIsAnError(CapturedOutput log) {
		check("/shop-data-2");
		assertThat(log).containsPattern("ERROR.*shop-data-2 is not on a volume");
	}

	@Test
	void serviceThatIsNotHeadlessIsAnError(CapturedOutput log) {
		this.environment.setProperty("SHOP_CLUSTER_SERVICE_HOST", "10.96.0.7");
		check("/shop-data");
		assertThat(log).as("a Service in another namespace").doesNotContain("is not headless");
		given(this.local.addresses(NAME)).willReturn(List.of("10.96.0.7"));
		check("/shop-data");
		assertThat(log).containsPattern("ERROR.*The Service 'shop-cluster' .* is not headless");
	}

	@Test
	void nameThatMuslCannotResolveIsAnError(CapturedOutput log) throws IOException {
		write("etc/resolv.conf", "options timeout:1 ndots:2\n");
		check("/shop-data");
		assertThat(log).containsPattern("ERROR.*'shop-cluster.shop.svc.cluster.local'");
		write("proc/self/maps", "7f00-7f01 r-xp 0 0:1 1 /usr/lib/libc.so.6\n");
		assertThat(new Container(this.root).skipsSearchDomains(NAME)).isFalse();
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
	void probeThatDependsOnTheQuorumIsReported(String group, String property, boolean reported, CapturedOutput log) {
		this.environment.setProperty(
				"management.endpoint.health.group.%s.%s".formatted(group, property.replaceFirst("=.*", "")),
				property.replaceFirst(".*=", ""));
		check("/shop-data");
		assertThat(log.getOut().contains("The health group '%s' includes".formatted(group))).isEqualTo(reported);
	}

	@Test
	void missingReadinessProbeIsAnError(CapturedOutput log) {
		SimulatedScheduler time = new SimulatedScheduler();
		ReadinessProbeCheck probed = new ReadinessProbeCheck();
		probed.check();
		probed.expectProbe(time);
		new ClusterAvailability(() -> true, probed::probed).getReadinessState();
		time.advance(ReadinessProbeCheck.LIMIT.multipliedBy(2));
		assertThat(log).doesNotContain("No readiness probe");
		new ReadinessProbeCheck().expectProbe(time);
		time.advance(ReadinessProbeCheck.LIMIT.multipliedBy(2));
		assertThat(log).containsPattern("ERROR.*No readiness probe");
	}

	@Test
	void webApplicationWithoutActuatorIsReadyWhenItHasStarted() {
		Platform platform = new Platform(this.environment);
		assertThat(platform.isReadyWhenStarted((type) -> type.endsWith(".WebServer"))).isTrue();
		assertThat(platform.isReadyWhenStarted((type) -> true)).as("with Actuator").isFalse();
		assertThat(platform.isReadyWhenStarted((type) -> false)).as("without a web server").isFalse();
	}

	@Test
	void dnsDiscoveryIsRejectedOnAmazonEcsUnlessTheDetectionIsDisabled() {
		MockEnvironment ecs = new MockEnvironment().withProperty("ECS_CONTAINER_METADATA_URI_V4",
				"http://169.254.170.2/v4/a");
		DeploymentCheck check = new DeploymentCheck(ecs, new Container(this.root), this.local);
		assertThatExceptionOfType(ClusterStartException.class)
			.isThrownBy(() -> check.rejectUnsupportedPlatform(ClusterName.SUBMARINE, role()))
			.withMessageContaining("not supported on Amazon ECS");
		ecs.setProperty("spring.main.cloud-platform", "none");
		check.rejectUnsupportedPlatform(ClusterName.SUBMARINE, role());
	}

	@ParameterizedTest
	@CsvSource({ "0.0.0.0:6060, 0.0.0.0", "[::]:6060, ::", "::1, ::1" })
	void workbenchClusterInheritsTheBindAddressWithoutItsPort(String configured, String inherited) {
		this.environment.setProperty("submarine.cluster.bind-address", configured);
		assertThat(ClusterName.WORKBENCH.bind(this.environment).bindAddress()).isEqualTo(inherited);
	}

	@Test
	void databaseModeIsCheckedOnlyForSigterm(CapturedOutput log) throws IOException {
		ProcessRole role = new InstanceRole(ClusterName.SUBMARINE, this.local).resolveInDatabaseMode("shop",
				ClusterProperties.Role.AUTO, "10.0.0.1", null, null);
		write("proc/self/status", "PPid:\t1\n");
		write("proc/1/status", "PPid:\t0\nSigCgt:\t0000000000010002\n");
		write("proc/1/cmdline", "/bin/sh\0-c\0/opt/run.sh\0");
		new DeploymentCheck(this.environment, new Container(this.root), this.local).check(ClusterName.SUBMARINE, role,
				properties(), Path.of("/no-volume"));
		assertThat(log).contains("will not receive SIGTERM", "lose the most recent writes")
			.doesNotContain("not on a volume", "DNS", "all data");
		MockEnvironment ecs = new MockEnvironment().withProperty("ECS_CONTAINER_METADATA_URI_V4", "set");
		new DeploymentCheck(ecs, new Container(this.root), this.local).rejectUnsupportedPlatform(ClusterName.SUBMARINE,
				role);
	}

	private void check(String data) {
		DeploymentCheck check = new DeploymentCheck(this.environment, new Container(this.root), this.local);
		check.check(ClusterName.SUBMARINE, role(), properties(), Path.of(data));
		check.checkProbes();
	}

	private ClusterProperties properties() {
		return ClusterName.SUBMARINE.bind(this.environment);
	}

	private static ProcessRole role() {
		return new ProcessRole("submarine-server", List.of(ServerAddress.parse(NAME)), true,
				ServerAddress.parse("10.0.0.1"), "0.0.0.0", true, "test", false);
	}

	private void write(String file, String content) throws IOException {
		Files.createDirectories(this.root.resolve(file).getParent());
		Files.writeString(this.root.resolve(file), content);
	}

}
