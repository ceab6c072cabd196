package io.submarine.cluster.autoconfigure;

import java.nio.file.Path;
import java.util.List;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.node.ClusterNode;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import io.submarine.cluster.testing.Instances;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.DefaultApplicationArguments;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Applications that find their cluster under a DNS name. */
@Tag("server")
class InstanceApplicationTests {

	private final int port = FreePorts.next();

	@TempDir
	private Path directory;

	/**
	 * The roll call takes two thirds of the heartbeat timeout, and a call gives up
	 * before.
	 */
	@Test
	void constructorUsesTheClusterThatItsInstanceBegins() {
		instance().withBean(Writer.class).run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void clientWithTheSameNameUsesTheInstance() {
		instance().withBean(Writer.class)
			.run((server) -> instance()
				.withPropertyValues("submarine.cluster.role=client", "submarine.cluster.operation-timeout=30s")
				.run((client) -> assertThat(
						client.getBean(ClusterMetadataOperations.class).get("started", Boolean.class))
					.contains(true)));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void nameWithoutANamespaceIsWarnedOfOnKubernetes(CapturedOutput log) {
		ApplicationContextRunner client = instance().withPropertyValues("submarine.cluster.role=client");
		client.run((context) -> assertThat(log).doesNotContain("does not include a Kubernetes namespace"));
		client.withPropertyValues("spring.main.cloud-platform=kubernetes")
			.run((context) -> assertThat(log).contains("Use 'dns:localhost.<namespace>.svc'"));
	}

	/**
	 * The event that the parent is ready does not reach its children, so a child that
	 * waited for that event would never be promoted.
	 */
	@Test
	void instanceInAChildContextIsEligibleForPromotionWithoutAReadyEvent() {
		new ApplicationContextRunner()
			.withBean("springApplicationArguments", ApplicationArguments.class, () -> new DefaultApplicationArguments())
			.run((parent) -> instance().withParent(parent)
				.run((child) -> assertThat(child.getBean(ClusterNode.class))
					.hasFieldOrPropertyWithValue("applicationReady", true)));
	}

	@ParameterizedTest
	@ValueSource(strings = { "0.0.0.0", "localhost" })
	void instanceFindsItselfUnderAnotherAddressAtWhichItListens(String bind) {
		ServerAddress self = new ServerAddress("own.invalid", this.port);
		ServerAddress other = new ServerAddress("192.0.2.1", this.port);
		assertThat(InstanceRole.withSelf(List.of(new ServerAddress("127.0.0.1", this.port), other), self,
				new ServerAddress(bind, this.port), LocalAddresses.ofThisMachine()))
			.containsExactly(self, other);
	}

	private ApplicationContextRunner instance() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.server.addr=dns:localhost:" + this.port,
					"submarine.cluster.data-dir=" + this.directory, "spring.lifecycle.timeout-per-shutdown-phase=5s");
	}

	static class Writer {

		Writer(ClusterMetadataOperations metadata) {
			metadata.put("started", true);
		}

	}

}
