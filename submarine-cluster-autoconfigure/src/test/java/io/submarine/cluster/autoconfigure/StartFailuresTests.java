package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.support.SpringFactoriesLoader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;

/** Tests the failure analysis that a user sees when the application fails to start. */
@Tag("server")
class StartFailuresTests {

	private final int port = FreePorts.next();

	private final String self = "127.0.0.1:" + this.port;

	@TempDir
	Path directory;

	@Test
	void environmentNameIsLimitedTo64Characters() {
		assertThat(fail("submarine.cluster.environment=" + "e".repeat(65)).getDescription())
			.contains("1 to 64 letters");
	}

	@Test
	void reportsThatNoListedAddressIsLocalWhenTheRoleIsServer() {
		FailureAnalysis analysis = fail("submarine.server.addr=233.252.0.1", "submarine.cluster.role=server");
		assertThat(analysis.getDescription()).contains("submarine.cluster.role", "'server'", "233.252.0.1:6060")
			.contains("127.0.0.1");
		assertThat(analysis.getAction()).startsWith("Add an address of this machine to submarine.server.addr.");
	}

	@Test
	void reportsAMalformedServerAddress() {
		FailureAnalysis analysis = fail("submarine.server.addr=10.0.0.1, 10.0.0.2:sixty");
		assertThat(analysis.getDescription()).contains("submarine.server.addr", "invalid", "'10.0.0.2:sixty'");
		assertThat(analysis.getAction())
			.startsWith("Specify each address as a host with an optional port, such as '10.0.0.1:6060, ");
	}

	@Test
	void reportsADuplicateServerAddress() {
		FailureAnalysis analysis = fail("submarine.server.addr=10.0.0.1, 10.0.0.2, 10.0.0.1:6060");
		assertThat(analysis.getDescription()).isEqualTo("submarine.server.addr lists the address 10.0.0.1:6060 twice.");
		assertThat(analysis.getAction()).startsWith("Remove the duplicate entry.");
	}

	@Test
	void reportsAMalformedWorkbenchServerAddress() {
		assertThat(fail("workbench.server.addr=[fd00::1").getDescription()).contains("workbench.server.addr", "invalid",
				"'[fd00::1'");
	}

	@Test
	void reportsThatABeanPostProcessorWrappedTheClusterBean() {
		BeanPostProcessor wrapper = new BeanPostProcessor() {
			@Override
			public Object postProcessAfterInitialization(Object bean, String name) {
				return (bean instanceof Cluster cluster) ? mock(Cluster.class, delegatesTo(cluster)) : bean;
			}
		};
		FailureAnalysis analysis = fail(runner("submarine.server.addr=" + this.self)
			.withInitializer((context) -> context.getBeanFactory().addBeanPostProcessor(wrapper)));
		assertThat(analysis.getDescription())
			.startsWith("The Cluster bean for submarine-server was replaced by a wrapper");
		assertThat(analysis.getAction()).contains("BeanPostProcessor");
	}

	@Test
	void reportsThatTheClusterPortIsInUse() throws IOException {
		try (ServerSocket other = new ServerSocket(this.port, 1, InetAddress.getLoopbackAddress())) {
			assertThat(other.isBound()).isTrue();
			FailureAnalysis analysis = fail("submarine.server.addr=" + this.self);
			assertThat(analysis.getDescription()).contains("cluster port " + this.self + " could not be opened");
			assertThat(analysis.getAction()).startsWith("Stop the process that is using the port");
		}
	}

	@Test
	void reportsThatAnotherServerIsUsingTheDataDirectory() {
		runner("submarine.server.addr=" + this.self).run((running) -> {
			assertThat(running).hasNotFailed();
			FailureAnalysis analysis = fail("submarine.server.addr=127.0.0.1:" + FreePorts.next());
			assertThat(analysis.getDescription()).isEqualTo("The cluster server could not start: data directory "
					+ this.directory.resolve("submarine-server") + " is in use by another server");
			assertThat(analysis.getAction()).isEqualTo(
					"Stop the other server, or set submarine.cluster.data-dir to a separate directory for each server.");
		});
	}

	@Test
	void reportsThatAServerOfAMultiServerClusterIsUsingTheDataDirectory() {
		runner("submarine.server.addr=%s,127.0.0.1:%s".formatted(this.self, FreePorts.next()),
				"submarine.cluster.self=" + this.self)
			.run((running) -> assertThat(fail("submarine.server.addr=127.0.0.1:" + FreePorts.next()).getDescription())
				.endsWith("is in use by another server"));
	}

	@Test
	void singleServerCannotChangeItsAddressAndAddServersInOneRestart() {
		runner("submarine.server.addr=" + this.self).run((context) -> assertThat(context).hasNotFailed());
		String moved = "127.0.0.1:" + FreePorts.next();
		FailureAnalysis analysis = fail("submarine.server.addr=" + moved + ", 127.0.0.1:" + FreePorts.next(),
				"submarine.cluster.self=" + moved);
		assertThat(analysis.getDescription()).contains("the data belongs to the single server " + this.self);
		assertThat(analysis.getAction()).startsWith("Start this server once with only its new address");
	}

	@Test
	void reportsThatTheDataDirectoryBelongsToADifferentServerAddress() {
		runner("submarine.server.addr=" + this.self).run((context) -> assertThat(context).hasNotFailed());
		String other = "127.0.0.1:" + FreePorts.next();
		FailureAnalysis analysis = fail("submarine.server.addr=" + this.self + "," + other,
				"submarine.cluster.self=" + other);
		assertThat(analysis.getDescription())
			.contains("records the server address '" + this.self + "' for the stored data, but this server uses '");
	}

	@Test
	void reportsACorruptRaftMetadataFile() throws IOException {
		runner("submarine.server.addr=" + this.self).run((context) -> assertThat(context).hasNotFailed());
		Path file = this.directory.resolve("submarine-server/meta/raft_meta");
		Files.writeString(file, Files.readString(file).replace("term=", "term=9"));
		FailureAnalysis analysis = fail("submarine.server.addr=" + this.self);
		assertThat(analysis.getDescription()).contains(file.toString()).contains("is corrupt");
		assertThat(analysis.getAction()).startsWith("Move the data directory to a backup location");
	}

	@Test
	void reportsThatMaxValueSizeIsSetTooHigh() {
		FailureAnalysis analysis = fail("submarine.cluster.metadata.max-value-size=2MB");
		assertThat(analysis.getDescription()).startsWith(
				"The configuration of cluster submarine-server is invalid: submarine.cluster.metadata.max-value-size is ");
		assertThat(analysis.getAction()).startsWith("Correct the property under submarine.cluster");
	}

	@Test
	void reportsThatThePortWouldBeExposedWithoutAuthentication() {
		FailureAnalysis analysis = fail("submarine.server.addr=" + this.self, "submarine.cluster.bind-address=0.0.0.0");
		assertThat(analysis.getDescription()).isEqualTo(
				"Cluster submarine-server cannot start because its port would be reachable from other machines, but no authentication is configured. Anyone who can connect to 0.0.0.0:"
						+ this.port + " could read and modify all data.");
		assertThat(analysis.getAction()).contains("submarine.cluster.security.secret")
			.contains("submarine.cluster.security.mode=none");
	}

	@Test
	void reportsThatTheSecretIsTooShort() {
		FailureAnalysis analysis = fail("submarine.cluster.security.secret=swordfish");
		assertThat(analysis.getDescription())
			.isEqualTo("Cannot set up shared-secret authentication for cluster submarine-server. Cause: The value of "
					+ "submarine.cluster.security.secret has fewer than 32 characters and could be guessed.");
		assertThat(analysis.getAction()).contains("openssl rand -base64 32");
	}

	@Test
	void reportsAMissingSecretOrSecretFile() {
		assertThat(fail("submarine.cluster.security.mode=secret").getDescription())
			.endsWith("0 secrets are configured, but between 1 and 8 are required.");
		assertThat(fail("submarine.cluster.security.secret-file=" + this.directory.resolve("none")).getDescription())
			.endsWith("none cannot be read (NoSuchFileException).");
	}

	@Test
	void reportsAnUnusableDataDirectoryWhenItsPathIsAFile() throws IOException {
		Path file = Files.createFile(this.directory.resolve("submarine-server"));
		FailureAnalysis analysis = fail("submarine.server.addr=" + this.self);
		assertThat(analysis.getDescription()).contains("data directory " + file + " cannot be used: ");
		assertThat(analysis.getAction()).startsWith("Make sure that the application can write");
	}

	@Test
	void reportsTheUnreachableServersWhenAwaitQuorumTimesOut() {
		FailureAnalysis analysis = fail("submarine.server.addr=127.0.0.1:1, 127.0.0.1:2, 127.0.0.1:3",
				"submarine.cluster.role=client", "submarine.cluster.await-quorum=100ms");
		assertThat(analysis.getDescription()).contains("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
		assertThat(analysis.getAction()).startsWith("Start a majority of the servers")
			.contains("'submarine.cluster.await-quorum'");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					submarine.server.addr=, | submarine.server.addr contains 0 addresses | List only the servers
					submarine.cluster.metadata.max-store-size=100TB | The configuration of cluster submarine-server is invalid: submarine.cluster.metadata.max-store-size is 104857600 MB, but this data is kept in memory | Correct the property
					submarine.cluster.topics.buffer-size=100TB | The configuration of cluster submarine-server is invalid: submarine.cluster.topics.buffer-size is 104857600 MB | Correct the property
					submarine.cluster.bind-address=http://0.0.0.0 | The value of submarine.cluster.bind-address is invalid: An address starts with 'http://' | Specify a host name
					submarine.server.addr=10.0.0.1:0 | submarine.server.addr contains the address 10.0.0.1:0, but port 0 | Specify a fixed port
					submarine.cluster.role=client | submarine.cluster.role is 'client', which requires server addresses, but submarine.server.addr lists none | Set
					submarine.cluster.await-quorum=-1s | The property submarine.cluster.await-quorum is PT-1S | Set submarine.cluster.await-quorum to a positive duration
					submarine.cluster.startup-timeout=120 | submarine.cluster.startup-timeout is PT0.12S | Specify a duration with a unit
					submarine.interpreter.group-id=a//b | submarine.interpreter.group-id is 'a//b', which is not a valid member ID | Choose an ID
					submarine.cluster.bind-address=0.0.0.0:0 | The value of submarine.cluster.bind-address is invalid: | Specify a host name
					submarine.cluster.environment=my shop | The configuration of cluster submarine-server is invalid: environment | Correct the property
					submarine.cluster.security.ssl.server-names=a | Cannot set up mutual TLS for cluster submarine-server | Set
					submarine.cluster.security.secret=$MY_CLUSTER_SECRET | Cannot set up shared-secret authentication for cluster submarine-server | Configure
					submarine.cluster.security.secret=${MY_CLUSTER_SECRET} | The value of submarine.cluster.security.secret contains the unresolved placeholder | Define
					submarine.server.address=a | The property submarine.server.address does not exist | If you meant submarine.server.addr
					submarine.cluster.metadata.max-leases=2000000000 | The configuration of cluster submarine-server is invalid: submarine.cluster.metadata.max-leases is 2000000000, but must not exceed 10000000 | Correct the property
					submarine.cluster.metadata.max-leases=0 | The configuration of cluster submarine-server is invalid: | Correct the property
					""")
	void reportsAnInvalidPropertyWithACorrectiveAction(String property, String description, String action) {
		FailureAnalysis analysis = fail(property);
		assertThat(analysis.getDescription()).startsWith(description);
		assertThat(analysis.getAction()).startsWith(action);
	}

	@Test
	void dataOfAnotherEnvironmentIsRejectedUntilTheEnvironmentFileIsDeleted() throws IOException {
		String list = "submarine.server.addr=" + this.self;
		runner(list).run((context) -> context.getBean(Cluster.class).metadata().put("a", "kept"));
		runner(list, "submarine.cluster.environment=production").run((context) -> assertThat(context).hasNotFailed());

		assertThat(fail(list).getDescription())
			.endsWith("environment 'production', but this instance has no environment configured");
		FailureAnalysis analysis = fail(list, "submarine.cluster.environment=staging");
		assertThat(analysis.getDescription())
			.endsWith("environment 'production', but this instance is configured for 'staging'");
		assertThat(analysis.getAction()).contains("submarine.cluster.environment", "delete the file 'environment'");

		Files.delete(this.directory.resolve("submarine-server/environment"));
		runner(list, "submarine.cluster.environment=staging")
			.run((context) -> assertThat(context.getBean(Cluster.class).metadata().get("a", String.class))
				.contains("kept"));
	}

	@Test
	void workbenchClusterFailureRefersOnlyToWorkbenchProperties() throws IOException {
		try (ServerSocket other = new ServerSocket(this.port, 1, InetAddress.getLoopbackAddress())) {
			assertThat(other.isBound()).isTrue();

			assertThat(fail("workbench.server.addr=" + this.self).getAction()).contains("workbench.server.addr")
				.doesNotContain("submarine.");
		}
	}

	static Stream<Named<Consumer<Cluster>>> uses() {
		return Stream.of(Named.of("read", (cluster) -> cluster.metadata().get("a", String.class)),
				Named.of("write", (cluster) -> cluster.metadata().put("a", "b")),
				Named.of("submit", (cluster) -> cluster.metadata().submit("a", "b").join()),
				Named.of("list", (cluster) -> cluster.metadata().list("a", String.class)),
				Named.of("lease", (cluster) -> cluster.metadata().leases().hold(Duration.ofMinutes(1))),
				Named.of("lock", (cluster) -> cluster.locks().tryAcquire("a", Duration.ofSeconds(1))),
				Named.of("members", (cluster) -> cluster.members().list()));
	}

	@ParameterizedTest
	@MethodSource("uses")
	@ExtendWith(OutputCaptureExtension.class)
	void reportsTheServerStartupFailureWhenABeanCallsTheClusterDuringInitialization(Consumer<Cluster> use,
			CapturedOutput log) throws IOException {
		Files.createFile(this.directory.resolve("submarine-server"));

		FailureAnalysis analysis = fail(using(use, "submarine.server.addr=" + this.self));

		assertThat(analysis.getAction()).contains("can write", "submarine.cluster.data-dir");
		assertThat(log).doesNotContain("ServerStartException");
	}

	@Test
	void reportsWhichBeanCalledALeaderlessClusterDuringInitialization() {
		FailureAnalysis analysis = fail(using((cluster) -> cluster.metadata().put("a", "b"),
				"submarine.server.addr=127.0.0.1:1", "submarine.cluster.role=client",
				"submarine.cluster.operation-timeout=100ms", "submarine.cluster.startup-timeout=0"));

		assertThat(analysis.getDescription())
			.startsWith("The bean 'user' could not be created because it calls the cluster during its initialization");
		assertThat(analysis.getAction()).contains("submarine.cluster.startup-timeout");
	}

	@Test
	void reportsANoQuorumFailureThatOccursOutsideBeanCreation() {
		FailureAnalysis analysis = analyze(
				new NotAppliedException(NotAppliedException.Reason.NO_QUORUM, "no leader", null));
		assertThat(analysis.getDescription())
			.startsWith("The application failed because it calls the cluster during startup");
	}

	private ApplicationContextRunner using(Consumer<Cluster> use, String... properties) {
		return runner(properties).withInitializer(
				(context) -> ((GenericApplicationContext) context).registerBean("user", Object.class, () -> {
					use.accept(context.getBean(Cluster.class));
					return new Object();
				}));
	}

	private FailureAnalysis fail(String... properties) {
		return fail(runner(properties));
	}

	private FailureAnalysis fail(ApplicationContextRunner runner) {
		FailureAnalysis[] analysis = new FailureAnalysis[1];
		runner.run((context) -> {
			assertThat(context).hasFailed();
			analysis[0] = analyze(context.getStartupFailure());
		});
		assertThat(analysis[0]).as("an analysis of the failure").isNotNull();
		return analysis[0];
	}

	private ApplicationContextRunner runner(String... properties) {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + this.directory)
			.withPropertyValues(properties);
	}

	/** Runs the failure analyzers that this library registers with Spring Boot. */
	private static FailureAnalysis analyze(Throwable failure) {
		List<FailureAnalyzer> analyzers = SpringFactoriesLoader.forDefaultResourceLocation()
			.load(FailureAnalyzer.class, (type, name, ex) -> {
				// Skip analyzers that need a bean factory, because they do not belong to
				// this library.
			});
		return analyzers.stream()
			.filter((analyzer) -> analyzer.getClass().getName().startsWith("io.submarine."))
			.map((analyzer) -> analyzer.analyze(failure))
			.filter((analysis) -> analysis != null)
			.findFirst()
			.orElse(null);
	}

}
