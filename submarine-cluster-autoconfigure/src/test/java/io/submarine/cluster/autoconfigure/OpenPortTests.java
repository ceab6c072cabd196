package io.submarine.cluster.autoconfigure;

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

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a port that is reachable from other machines while authentication is explicitly
 * disabled.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class OpenPortTests {

	@Test
	void serverLogsOneWarningWhenItsPortIsExposedWithAuthenticationDisabled(CapturedOutput log,
			@TempDir Path directory) {
		int port = FreePorts.next();
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ClusterAutoConfiguration.class))
			.withPropertyValues("submarine.cluster.data-dir=" + directory, "submarine.server.addr=127.0.0.1:" + port,
					"submarine.cluster.bind-address=0.0.0.0", "submarine.cluster.security.mode=none")
			.run((context) -> {
				assertThat(context).hasNotFailed();
				context.getBean(ClusterMetadataOperations.class).put("a", "1");
			});
		assertThat(log.getAll()).containsOnlyOnce("Anyone who can connect to 0.0.0.0:" + port
				+ " can read and modify all data of cluster submarine-server, because authentication is disabled (submarine.cluster.security.mode is 'none')");
	}

}
