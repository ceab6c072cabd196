package io.submarine.cluster.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests restarting a single server with a different address. */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class AddressChangedTests {

	private final int before = FreePorts.next();

	private final int after = FreePorts.next();

	@TempDir
	private Path home;

	@Test
	void dataSurvivesAPortChangeWhenTheDataDirectoryIsConfigured() {
		String directory = "submarine.cluster.data-dir=" + this.home;
		write(server(this.before).withPropertyValues(directory));
		assertKept(server(this.after).withPropertyValues(directory));
	}

	@Test
	void warningExplainsHowToMoveTheDefaultDataDirectoryAfterAPortChange(CapturedOutput log) throws IOException {
		write(server(this.before));
		server(this.after).run((context) -> assertThat(context).hasNotFailed());
		FileSystemUtils.deleteRecursively(directory(this.after));
		Files.move(directory(this.before), directory(this.after));
		assertKept(server(this.after));
		assertThat(log).containsOnlyOnce("its data is in " + directory(this.before))
			.contains("replace " + directory(this.after));
	}

	@Test
	void firstServerListFailsTheStartupUntilTheDataOfTheSingleInstanceIsMoved() {
		write(withoutAddress());
		Path embedded = directory(this.after).resolveSibling("embedded-shop");
		server(this.after).run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll(embedded.toString(), "has stored as a single instance"));
		assertKept(server(this.after).withPropertyValues("submarine.cluster.restore-from=" + embedded));
	}

	@Test
	void startupFailsAfterAHostNameChangeUntilTheOldDataIsRestored() {
		write(server(this.before));
		ApplicationContextRunner renamed = withoutAddress()
			.withPropertyValues("submarine.server.addr=localhost:" + this.before);

		renamed
			.run((context) -> assertThat(new ClusterFailureAnalyzer().analyze(context.getStartupFailure()).getAction())
				.contains("submarine.cluster.restore-from", directory(this.before).toString()));

		assertKept(renamed.withPropertyValues("submarine.cluster.restore-from=" + directory(this.before)));
	}

	private static void write(ApplicationContextRunner server) {
		server.run((context) -> context.getBean(ClusterMetadataOperations.class).put("a", "kept"));
	}

	private static void assertKept(ApplicationContextRunner server) {
		server.run((context) -> assertThat(context.getBean(ClusterMetadataOperations.class).get("a", String.class))
			.contains("kept"));
	}

	private Path directory(int port) {
		return this.home.resolve(".submarine-cluster/submarine-server/127.0.0.1_" + port);
	}

	private ApplicationContextRunner server(int port) {
		return withoutAddress().withPropertyValues("submarine.server.addr=127.0.0.1:" + port);
	}

	private ApplicationContextRunner withoutAddress() {
		return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withSystemProperties("user.home=" + this.home)
			.withPropertyValues("spring.application.name=shop", "submarine.cluster.operation-timeout=30s");
	}

}
